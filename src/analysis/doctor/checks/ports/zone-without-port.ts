import { defineCheck } from "#analysis/doctor/model/check";
import { restorePortTypeFixes } from "#analysis/faults/fault-fixes";
import { asAlternative, attachFix, detachFix, icNbctlFix, nbctlFix } from "#analysis/fixes/fixes";
import { applyManifestFix, preferManifest } from "#analysis/fixes/manifest-fixes";
import { nbCommand } from "#analysis/fixes/nb-writes";
import type { ExcusableFinding, SimulatedChange } from "#analysis/fixes/simulated-change";
import { createFaultId } from "#core/model/diagnostics/faults";
import { routerPortRef } from "#core/model/index";
import type { PortBinding } from "#core/schema/ic-sb";
import { PORT_ROUTER_KEY } from "#core/schema/keys/index";
import type { LogicalRouter, LogicalRouterPort } from "#core/schema/nb";
import type { Fix } from "#core/util/problem";
import {
  describeDisconnectedPort,
  findFormerSwitch,
  findMistypedSwitchPort,
  isDisconnectedGatewayPort,
  listBindingsInSubnet,
  listDisconnectedGatewayPorts,
  listRecordedSwitches,
  sharesSubnet,
} from "#deployment/domains/former-switches";
import { listNearestTransits } from "#deployment/domains/local-parts";
import { findPortManifest } from "#deployment/domains/port-manifests";
import { isHub } from "#deployment/domains/shared-transits";
import {
  findConnectedRouter,
  findZoneByUuid,
  listInterconnectionPorts,
  listZoneTransitPorts,
} from "#deployment/ports/resolved-ports";
import type { DeploymentState, LoadedZone } from "#deployment/state/deployment-state";
import { isLoaded } from "#deployment/state/deployment-state";

/** Reports the router ports that remain after a transit switch or its switch port was deleted or got another type. */
export const zoneWithoutPort = defineCheck({
  code: "IC0414",
  name: "zone-without-port",
  subject: "interconnection",
  severity: "error",
  degrades: "redundancy-lost",
  title: "a router has lost its connection to a transit switch",
  inChange: { excuse: excuseEarlierLoss },
  *findIn(zone, _planned, deployment) {
    const { name, row, view } = zone;
    const ports = listDisconnectedGatewayPorts(view);
    if (row === undefined || ports.length === 0) return;
    const isAttached = (router: LogicalRouter) => listInterconnectionPorts(view, router).length > 0;
    const isZoneAttached = [...view.nb.Logical_Router].some(isAttached);
    const otherZones = [...deployment.loadedZones.values()].filter((other) => other.name !== name);
    const disconnected = otherZones.flatMap((other) =>
      listDisconnectedGatewayPorts(other.view).map((port) => ({
        other,
        port,
        former: findFormerSwitch(other.view, port),
      })),
    );
    const transitPorts = listZoneTransitPorts(deployment, zone);
    for (const port of ports) {
      const router = view.nbIndexes.routerByPort.get(port._uuid);
      const mistyped = findMistypedSwitchPort(view, port);
      const transitSwitch = findFormerSwitch(view, port);
      const bindings =
        transitSwitch === undefined
          ? listBindingsInSubnet(view, port)
          : view.icSbIndexes.portBySwitch.find(transitSwitch);
      // A recreated switch has no ports, so only the other disconnected ports show which routers it connected.
      const stranded = disconnected.filter((candidate) =>
        transitSwitch === undefined
          ? sharesSubnet(port, candidate.port.networks)
          : candidate.former === transitSwitch,
      );
      const hasPeer = transitSwitch !== undefined || bindings.length > 0 || stranded.length > 0;
      // If no row links the port to a transit switch or to another port in its subnet, the port may be
      // unrelated to the interconnection.
      if (router === undefined || (isZoneAttached && !hasPeer)) continue;
      // A hub is a transit switch or router that is marked as shared, and connects tenants to common
      // services. A remaining port on a hub replaces the disconnected port only if that port was on a hub
      // too.
      const wasOnHub = transitSwitch !== undefined && isHub(deployment, transitSwitch);
      const remaining = transitPorts
        .filter(({ routerPort: other }) => other && other !== port && router.ports.includes(other._uuid))
        .map(({ transit }) => transit)
        .filter((transit) => wasOnHub || !isHub(deployment, transit));
      const isReached = [
        ...bindings
          .filter((otherBinding) => !view.isOwnRow(otherBinding))
          .map((otherBinding) => listBindingTransits(deployment, otherBinding)),
        ...stranded.map(({ other, port: { _uuid } }) =>
          listRouterTransits(deployment, other, other.view.nbIndexes.routerByPort.get(_uuid)?._uuid),
        ),
      ].map((transits) => transits.some((transit) => remaining.includes(transit)));
      // If the former switch is unknown, the other routers were found by subnet, and some can belong to other
      // tenants. In that case, report a loss only if none of them is still reached.
      const losesRouters =
        isReached.includes(false) && (transitSwitch !== undefined || !isReached.includes(true));
      const isCutOff = !isAttached(router);
      const effect = losesRouters ? ", and no other port reaches the same routers" : "";
      yield {
        zone: name,
        severity: isCutOff || losesRouters ? "error" : "warning",
        text:
          describeDisconnectedPort(view, router, port) +
          (isCutOff ? ", so the router cannot reach other zones" : effect),
        rows: [routerPortRef(port)],
        faults: [
          createFaultId("no-switch-port", name, port._uuid),
          ...(mistyped ? [createFaultId("port-type-not-exchanged", name, mistyped._uuid)] : []),
        ],
        fix: mistyped
          ? restorePortTypeFixes(zone, routerPortRef(port))
          : suggestFixes(zone, router, port, transitSwitch, stranded.length > 0),
      };
    }
  },
});

/**
 * Accepts a port that was already disconnected, unless the change removes a port. Each zone is repaired with its own
 * command, and the first repair can reveal what the other zones have lost.
 */
function excuseEarlierLoss(
  { zone = null, rows = [] }: ExcusableFinding,
  { unchanged, diff }: SimulatedChange,
): "warn" | null {
  const view = unchanged.loadedZones.get(zone)?.view;
  const port = view?.nb.Logical_Router_Port.get(rows[0]?.uuid);
  const wasLost = view !== undefined && port !== undefined && isDisconnectedGatewayPort(view, port);
  return wasLost && ![...diff.removed.values()].some(({ kind }) => kind === "port") ? "warn" : null;
}

function listRouterTransits(deployment: DeploymentState, { name }: LoadedZone, uuid = ""): string[] {
  return listNearestTransits(deployment, { kind: "router", zone: name, uuid });
}

/** Lists the transit switches and routers over which other zones can reach the router of an IC-SB port. */
function listBindingTransits(deployment: DeploymentState, binding: PortBinding): string[] {
  const owner = findZoneByUuid(deployment, binding.availability_zone);
  if (isLoaded(owner))
    return listRouterTransits(
      deployment,
      owner,
      findConnectedRouter(owner.view, binding.logical_port)?._uuid,
    );
  return deployment.ic.icSbIndexes.portByZone
    .find(binding.availability_zone)
    .filter((other) => PORT_ROUTER_KEY.get(other) === PORT_ROUTER_KEY.get(binding))
    .map((other) => other.transit_switch);
}

/**
 * Builds the commands that reattach a port. An unknown switch is a placeholder. It may have been deleted, so the
 * operator must either recreate it or finish the removal. If only its name links the port to a switch that has other
 * ports, another tenant may have reused the name.
 *
 * @param isLostElsewhere whether another zone has lost its port too, as after the deletion of the switch in IC-NB.
 * Attaching is then no default, because it can join two tenants.
 */
function suggestFixes(
  zone: LoadedZone,
  router: LogicalRouter,
  port: LogicalRouterPort,
  formerSwitch: string | undefined,
  isLostElsewhere: boolean,
): Fix[] {
  const condition = "the router should be attached to this transit switch";
  const attach = { ...attachFix(zone, router, port, formerSwitch ?? "SWITCH"), condition };
  const manifest = findPortManifest(zone.view, port);
  if (formerSwitch !== undefined) {
    const isSafe =
      listRecordedSwitches(zone.view, router, port).includes(formerSwitch) ||
      zone.view.icSbIndexes.portBySwitch.find(formerSwitch).length === 0;
    if (isSafe) return preferManifest(zone.name, manifest, attach);
    const keep = {
      ...attach,
      condition: `router ${router.name} is meant to reach the other ports of ${formerSwitch}`,
    };
    return [
      ...preferManifest(zone.name, manifest, isLostElsewhere ? asAlternative(keep) : keep),
      asAlternative({
        ...detachFix(zone, router, port, formerSwitch),
        condition: `instead router ${router.name} belongs only to a deleted switch with that name`,
      }),
    ];
  }
  const remove = asAlternative({
    ...nbctlFix(zone.name, [nbCommand("lrp-del", [port.name])]),
    condition: "instead this port was on a transit switch that was deleted on purpose",
  });
  // The manifest names the switch.
  if (manifest !== undefined) return [applyManifestFix(zone.name, manifest), remove];
  const placeholders = ["SWITCH"];
  const create = icNbctlFix("--may-exist", "ts-add", "SWITCH");
  return [
    {
      ...create,
      placeholders,
      condition: "you have checked the name, and the transit switch was deleted by mistake",
    },
    { ...attach, placeholders },
    remove,
  ];
}
