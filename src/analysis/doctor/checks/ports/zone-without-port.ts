import { defineCheck } from "#analysis/doctor/framework/check";
import { attachFix, icNbctlFix } from "#analysis/fixes/fixes";
import { findFormerSwitch, listDisconnectedGatewayPorts } from "#analysis/fixes/former-switches";
import { createFaultId } from "#core/model/faults";
import type { ZoneView } from "#core/model/index";
import { networkKey, routerPortRef } from "#core/model/index";
import type { LogicalRouter, LogicalRouterPort } from "#core/schema/nb";
import type { Fix } from "#core/util/problem";
import { listInterconnectionPorts } from "#deployment/resolved-ports";
import type { LoadedZone } from "#deployment/state/deployment-state";
import { isLoaded } from "#deployment/state/deployment-state";

/** Reports the router ports that remain after a transit switch or its switch port was deleted. */
export const zoneWithoutPort = defineCheck({
  code: "IC0414",
  name: "zone-without-port",
  subject: "interconnection",
  severity: "error",
  degrades: "redundancy-lost",
  title: "a router has lost its connection to a transit switch",
  *findIn(zone, _planned, { zones }) {
    const { name, row, view } = zone;
    const ports = listDisconnectedGatewayPorts(view);
    if (row === undefined || ports.length === 0) return;
    const isAttached = (router: LogicalRouter) => listInterconnectionPorts(view, router).length > 0;
    const isZoneAttached = [...view.nb.Logical_Router].some(isAttached);
    const peerNetworks = [...zones.values()]
      .flatMap((peer) =>
        !isLoaded(peer) || peer.name === name ? [] : listDisconnectedGatewayPorts(peer.view),
      )
      .flatMap(({ networks }) => networks);
    for (const port of ports) {
      const router = view.nbIndexes.routerByPort.get(port._uuid);
      const transitSwitch = findFormerSwitch(view, port);
      const hasPeer =
        transitSwitch !== undefined || hasTransitSubnet(view, port) || sharesSubnet(port, peerNetworks);
      // A port without a peer in its subnet may be unrelated to the interconnection.
      if (router === undefined || (isZoneAttached && !hasPeer)) continue;
      const isCutOff = !isAttached(router);
      yield {
        zone: name,
        severity: isCutOff ? "error" : "warning",
        text:
          `port ${port.name} of router ${router.name} is not connected to a switch` +
          (isCutOff ? ", so the router cannot reach other zones" : ""),
        rows: [routerPortRef(port)],
        faults: [createFaultId("no-switch-port", name, port._uuid)],
        fix: reattachFixes(zone, router, port, transitSwitch),
      };
    }
  },
});

function sharesSubnet(port: LogicalRouterPort, networks: readonly string[]): boolean {
  return port.networks.some((own) => networks.some((other) => networkKey(own) === networkKey(other)));
}

/** Checks whether any transit switch has a port in the same subnet as `port`. */
function hasTransitSubnet({ icSb, icNbIndexes }: ZoneView, port: LogicalRouterPort): boolean {
  return [...icSb.Port_Binding].some(
    ({ address, transit_switch: name }) =>
      icNbIndexes.transitSwitchByName.has(name) && sharesSubnet(port, address.split(" ").slice(1)),
  );
}

/** Builds the commands that reattach a port. An unknown switch is a placeholder, and may have to be created first. */
function reattachFixes(
  zone: LoadedZone,
  router: LogicalRouter,
  port: LogicalRouterPort,
  formerSwitch: string | undefined,
): Fix[] {
  const condition = "the router should be attached to this transit switch";
  const attach = { ...attachFix(zone, router, port, formerSwitch ?? "SWITCH"), condition };
  if (formerSwitch !== undefined) return [attach];
  const placeholders = ["SWITCH"];
  const create = icNbctlFix("--may-exist", "ts-add", "SWITCH");
  return [
    {
      ...create,
      placeholders,
      condition: "you have checked the name, and the transit switch was deleted by mistake",
    },
    { ...attach, placeholders },
  ];
}
