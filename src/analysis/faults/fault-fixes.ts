/** The fixes of the fault catalog that depend on other rows than the subject. */

import { findRedirectChassis, listGatewayChassis } from "#core/model/gateways/chassis";
import {
  findPreferredGateway,
  listAssignedGateways,
  resolvePortGateways,
} from "#core/model/gateways/gateways";
import type { RowRef } from "#core/model/index";
import { hasGatewayChassis, listLoadBalancers, listTransitPorts, routerRef } from "#core/model/index";
import { isConnectedOrigin } from "#core/model/tables/southbound-enumerations";
import { findPeerRouterPort, findPeerSwitchPort } from "#core/model/workloads/switch-ports";
import { parseAddress, parsePrefix, prefixContains } from "#core/net/prefix";
import {
  CREATOR_KEY,
  FORCED_SNAT_OPTION,
  ROUTER_PORT_OPTION,
  TRANSIT_ROUTER_OPTION,
  TRANSIT_SWITCH_KEY,
  WITHDRAWN_KEY,
} from "#core/schema/keys/index";
import type { LogicalRouterPort } from "#core/schema/nb";
import type { Fix } from "#core/util/problem";
import { findFormerSwitch, findMistypedSwitchPort } from "#deployment/domains/former-switches";
import { findPortManifest } from "#deployment/domains/port-manifests";
import type { LoadedZone } from "#deployment/state/deployment-state";
import { assignFirstGatewayFix } from "../fixes/automatic-fixes.ts";
import {
  addCondition,
  asAlternative,
  attachFix,
  chassisSettingFix,
  denyRouteFixes,
  detachFix,
  icNbctlFix,
  nbctlFix,
  recoverChassisFixes,
  removeOptionFix,
  uniqueNameOrUuid,
} from "../fixes/fixes.ts";
import {
  addGatewayFix,
  findEvidentGateway,
  listUnassignedGateways,
  mergeIfIncomplete,
  needsPinnedChassis,
  replaceGatewaysFixes,
  requestChassisFix,
  translatesAddresses,
} from "../fixes/gateway-fixes.ts";
import { preferManifest } from "../fixes/manifest-fixes.ts";
import { changeElement, nbCommand, setColumn, setKey } from "../fixes/nb-writes.ts";
import { skipsLoadBalancerReplies } from "../routing/forced-snat.ts";

/** Gives a router port its first gateway. */
export function assignGatewayFixes(zone: LoadedZone, port: LogicalRouterPort): Fix[] {
  return [buildAutomaticFix(zone, port) ?? addGatewayFix(zone, port)];
}

/**
 * Returns null if assigning a gateway could affect traffic that currently works. Two kinds of traffic are at
 * risk. The first is traffic that the router translates. The second is traffic to this zone's other ports on
 * the transit switch, because such traffic does not pass through a gateway yet.
 */
function buildAutomaticFix(zone: LoadedZone, port: LogicalRouterPort): Fix | null {
  const { nb, nbIndexes } = zone.view;
  const router = nbIndexes.routerByPort.get(port._uuid);
  const chassis = findEvidentGateway(zone, port);
  if (router === undefined || chassis === undefined) return null;
  if (hasGatewayChassis(port) || translatesAddresses(router)) return null;
  const localPorts = nbIndexes.switchPortByRouterPort
    .find(port.name)
    .flatMap(({ _uuid }) => nbIndexes.switchByPort.get(_uuid)?.ports ?? [])
    .filter((uuid) => nb.Logical_Switch_Port.get(uuid)?.type !== "remote");
  return localPorts.length === 1 ? assignFirstGatewayFix(zone.name, router, port, chassis) : null;
}

/**
 * Returns the next steps for a port that no chassis has claimed. Several gateways elect the active one through BFD,
 * so none may claim the port although ovn-controller runs on all of them.
 */
export function claimPortFixes(zone: LoadedZone, port: LogicalRouterPort): Fix[] {
  const { view, name, liveness } = zone;
  const gateways = resolvePortGateways(view, port);
  const preferred = findPreferredGateway(gateways);
  const assigned = preferred && view.sbIndexes.chassisByName.get(preferred.chassis);
  if (assigned === undefined) return [addGatewayFix(zone, port)];
  const showBfd = { zone: name, host: assigned.hostname || assigned.name, argv: ["ovs-appctl", "bfd/show"] };
  const states = gateways.candidates
    .filter(({ canClaim }) => canClaim)
    .map(({ chassis }) => liveness.gateways.find((gateway) => gateway.name === chassis)?.liveness);
  const usesBfd = states.length > 1;
  if (usesBfd && states.every((gatewayState) => gatewayState?.state === "working")) return [showBfd];
  const fixes = recoverChassisFixes(name, assigned, "start");
  if (usesBfd && !states.some((gatewayState) => gatewayState?.state === "not-working"))
    fixes.push(addCondition(showBfd, "ovn-controller is running"));
  if (listUnassignedGateways(zone, port).length > 0)
    fixes.push(
      asAlternative(addCondition(addGatewayFix(zone, port), `${assigned.name} cannot be recovered`)),
    );
  return fixes;
}

/** Makes the chassis of a port an interconnection gateway, or moves the port to one. */
export function useIcGatewayFixes(zone: LoadedZone, port: LogicalRouterPort): Fix[] {
  const chassis = findRedirectChassis(zone.view, port.name);
  if (chassis === undefined) return [];
  const enable = chassisSettingFix(zone.name, chassis, "ovn-is-interconn=true");
  const assigned = listAssignedGateways(zone.view, port).map((gateway) => gateway.chassis);
  const gateways = listGatewayChassis(zone.view);
  if (!assigned.includes(chassis.name) || gateways.length === 0) return [enable];
  const condition = "the port should move to another gateway instead";
  const hasStandby = gateways.some(({ name }) => assigned.includes(name));
  return [
    { ...enable, condition: `${chassis.name} should be an interconnection gateway` },
    ...replaceGatewaysFixes(zone, port, [chassis.name], hasStandby).map((fix) =>
      asAlternative(addCondition(fix, condition)),
    ),
  ];
}

/** Makes a gateway router distributed, unless its NAT rules or load balancers depend on its chassis. */
export function unpinRouterFixes(zone: LoadedZone, port: LogicalRouterPort): Fix[] {
  const { nb, nbIndexes } = zone.view;
  const router = nbIndexes.routerByPort.get(port._uuid);
  if (router === undefined || needsPinnedChassis(zone.view, router)) return [];
  const record = uniqueNameOrUuid(router, nb.Logical_Router);
  const unpin = nbctlFix(zone.name, [
    changeElement("remove", "Logical_Router", record, "options", "chassis"),
  ]);
  const commands =
    listAssignedGateways(zone.view, port).length > 0 ? [unpin] : [unpin, addGatewayFix(zone, port)];
  return mergeIfIncomplete(commands).map((fix) => ({
    ...fix,
    condition: "the router does not have to run on one chassis",
  }));
}

/**
 * Builds the alternatives for a withdrawn port. None is the default, because one deletes the port and the other can join
 * tenants. Only the operator can decide which tenant the port belongs to.
 */
export function resolveWithdrawalFixes(zone: LoadedZone, { uuid, name }: RowRef): Fix[] {
  const { nb, nbIndexes } = zone.view;
  const port = nb.Logical_Switch_Port.get(uuid);
  const transit = TRANSIT_SWITCH_KEY.get(nbIndexes.switchByPort.get(uuid));
  if (port === undefined || transit === undefined) return [];
  const routerPort = findPeerRouterPort(zone.view, port);
  const router = nbIndexes.routerByPort.get(routerPort?._uuid);
  const subject = router === undefined ? "the port" : `router ${router.name}`;
  const addConditions = (remove: Fix, keep: Fix) =>
    [
      addCondition(remove, `${subject} belongs only to the deleted switch`),
      ...preferManifest(
        zone.name,
        routerPort && findPortManifest(zone.view, routerPort),
        addCondition(keep, `instead ${subject} is meant to reach the other ports of the new ${transit}`),
      ),
    ].map(asAlternative);
  if (router === undefined || routerPort === undefined)
    return addConditions(
      nbctlFix(zone.name, [nbCommand("lsp-del", [name])]),
      nbctlFix(zone.name, [
        changeElement("remove", "Logical_Switch_Port", name, "external_ids", WITHDRAWN_KEY.name),
        nbCommand("lsp-set-enabled", [name, "enabled"]),
      ]),
    );
  return addConditions(
    detachFix(zone, router, routerPort, transit),
    attachFix(zone, router, routerPort, transit),
  );
}

/**
 * Builds the commands for a switch port of type `router` that has lost its router port.
 *
 * If exactly one unconnected router port used to be on the same transit switch, the fix connects that port.
 * Any other port may belong to another tenant. Otherwise, the operator chooses between attaching the router
 * again and deleting the switch port.
 */
export function repairRouterLinkFixes(zone: LoadedZone, subject: RowRef): Fix[] {
  const { name, view } = zone;
  const switchPort = view.nb.Logical_Switch_Port.get(subject.uuid);
  if (switchPort?.type !== "router") return [];
  const transitSwitch = TRANSIT_SWITCH_KEY.get(view.nbIndexes.switchByPort.get(subject.uuid));
  const isFree = (port: string) => !view.nbIndexes.switchPortByRouterPort.has(port);
  const [free, ...others] = [...view.nb.Logical_Router_Port].filter(
    (port) =>
      port.peer === null &&
      isFree(port.name) &&
      transitSwitch !== undefined &&
      findFormerSwitch(view, port) === transitSwitch,
  );
  const connect = (routerPort: string) =>
    nbctlFix(name, [
      setKey("Logical_Switch_Port", subject.name, "options", ROUTER_PORT_OPTION.name, routerPort),
    ]);
  if (free !== undefined && others.length === 0) return [connect(free.name)];
  const missing = ROUTER_PORT_OPTION.get(switchPort);
  const isDeclared = view.icNbIndexes.transitSwitchPortByName.has(subject.name);
  const attach =
    transitSwitch === undefined || !missing || isDeclared
      ? [{ ...connect("ROUTER_PORT"), placeholders: ["ROUTER_PORT"] }]
      : preferManifest(
          name,
          CREATOR_KEY.get(switchPort),
          addCondition(
            attachFix(zone, null, { name: missing }, transitSwitch, subject.name),
            "the router port was deleted by mistake",
          ),
        );
  // The controller would recreate a declared port.
  const remove = isDeclared
    ? icNbctlFix("tsp-del", subject.name)
    : nbctlFix(name, [nbCommand("lsp-del", [subject.name])]);
  return [...attach, asAlternative({ ...remove, condition: "the router should stay detached instead" })];
}

/** Restores the type of the switch port that names a disconnected router port. Returns no fix without such a port. */
export function restorePortTypeFixes({ name: zone, view }: LoadedZone, { uuid }: RowRef): Fix[] {
  const routerPort = view.nb.Logical_Router_Port.get(uuid);
  const port = routerPort && findMistypedSwitchPort(view, routerPort);
  if (port === undefined) return [];
  const fix = nbctlFix(zone, [nbCommand("lsp-set-type", [port.name, "router"])]);
  return [addCondition(fix, "the router should be connected to this switch")];
}

/** Connects a port of type `switch` to a peer, or else pins it to a gateway. */
export function repairSwitchLinkFixes({ name: zone, view }: LoadedZone, { uuid, name }: RowRef): Fix[] {
  const port = view.nb.Logical_Switch_Port.get(uuid);
  if (port === undefined || findPeerSwitchPort(view, port) !== undefined)
    return [requestChassisFix(zone, name)];
  const link = (from: string, to: string) => nbCommand("lsp-set-type", [from, "switch", `peer=${to}`]);
  return [nbctlFix(zone, [link(name, "PORT"), link("PORT", name)], { placeholders: ["PORT"] })];
}

/** Enables a switch port, a router port or a router. */
export function enableRowFixes({ name: zone, view }: LoadedZone, { table, uuid, name }: RowRef): Fix[] {
  const write =
    table === "Logical_Router"
      ? setColumn(table, uniqueNameOrUuid({ _uuid: uuid, name }, view.nb.Logical_Router), "enabled", "true")
      : nbCommand(table === "Logical_Router_Port" ? "lrp-set-enabled" : "lsp-set-enabled", [name, "enabled"]);
  const condition = "the port or router was disabled by mistake";
  return [{ ...nbctlFix(zone, [{ ...write, column: "enabled" }]), condition }];
}

/**
 * Stops advertising the uplink network of a NAT rule. Other zones then reach its external address through the uplink,
 * where the rule translates both directions.
 */
export function withdrawUplinkFixes(zone: LoadedZone, { uuid }: RowRef): Fix[] {
  const { view } = zone;
  const address = parseAddress(view.nb.NAT.get(uuid)?.external_ip ?? "");
  const router = view.nb.Logical_Router.index("nat").get(uuid);
  if (address === null || router === undefined) return [];
  return view.icSbIndexes.routeByZone.find(view.zone).flatMap((route) => {
    const prefix = isConnectedOrigin(route.origin) ? parsePrefix(route.ip_prefix) : null;
    if (prefix === null || !prefixContains(prefix, address)) return [];
    if (listTransitPorts(view, router, route.transit_switch).length === 0) return [];
    return denyRouteFixes(zone, router, route._uuid, route.ip_prefix);
  });
}

/** Removes the option that stops the routers of a load balancer from translating its replies. */
export function removeForcedSnatFixes(zone: LoadedZone, { uuid }: RowRef): Fix[] {
  return [...zone.view.nb.Logical_Router]
    .filter((router) => skipsLoadBalancerReplies(zone.view, router))
    .filter((router) => listLoadBalancers(zone.view, router).some(({ _uuid }) => _uuid === uuid))
    .map((router) => removeOptionFix(zone, routerRef(router), FORCED_SNAT_OPTION.name));
}

/** Suggests a further port on a transit router, which makes the zone of a pinned port forward its ARP replies. */
export function addRemotePortFixes({ name: zone, view }: LoadedZone, { uuid }: RowRef): Fix[] {
  const transit = TRANSIT_ROUTER_OPTION.get(view.nbIndexes.routerByPort.get(uuid));
  if (transit === undefined) return [];
  return [
    {
      ...icNbctlFix("trp-add", transit, "PORT", "MAC", "NETWORK", "chassis=CHASSIS"),
      placeholders: ["PORT", "MAC", "NETWORK", "CHASSIS"],
      condition: `the network is unused, and the chassis is a gateway outside zone ${zone}`,
    },
  ];
}
