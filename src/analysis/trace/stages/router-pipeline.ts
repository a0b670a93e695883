/** Simulates the logical router pipeline. */

import { nbctlFix, removeOptionFix } from "#analysis/fixes/fixes";
import { clearColumn } from "#analysis/fixes/nb-writes";
import { isAggregateDiscard } from "#analysis/routing/aggregate-discards";
import { isEcho } from "#analysis/routing/packet";
import type { ForwardingChoice } from "#analysis/routing/route-lookup";
import { hasRouteTable, lookupRoutes } from "#analysis/routing/route-lookup";
import { hasTransitPort } from "#analysis/routing/transit-routes";
import { findRedirectBinding, findRedirectChassis, getPinnedChassis } from "#core/model/gateways/chassis";
import type { RowRef, ZoneView } from "#core/model/index";
import {
  listRouterPorts,
  listStaticRoutes,
  memoizePerPass,
  routerPortRef,
  routerRef,
} from "#core/model/index";
import { hasBehavior } from "#core/model/releases/releases";
import {
  describeBfdDownRoute,
  findAttachedSwitch,
  findDownBfdSession,
  getRouterAddresses,
  hasAdjacentPort,
  isExternalPort,
} from "#core/model/routing/next-hops";
import { findGatewayFault } from "#core/model/routing/router-link-faults";
import { findPortSwitch, hasLocalnetPort } from "#core/model/workloads/switch-ports";
import { isMulticastMac } from "#core/net/port-addresses";
import type { Address } from "#core/net/prefix";
import { formatAddress, isSameAddress, parseNexthop, parsePrefix, prefixContains } from "#core/net/prefix";
import { GATEWAY_MTU_OPTION, REDIRECT_TYPE_OPTION, ROUTE_TABLE_OPTION } from "#core/schema/keys/index";
import type { LogicalRouter, LogicalRouterPort, LogicalRouterStaticRoute } from "#core/schema/nb";
import type { Chassis } from "#core/schema/sb";
import { compareNatural } from "#core/util/natural-order";
import { describeDisconnectedPort } from "#deployment/domains/former-switches";
import { listDisabledFaults } from "#deployment/ports/port-faults";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { locateGatewayPort, recordChassisSettings } from "../state/chassis-dependencies.ts";
import { recordLookup } from "../state/lookups.ts";
import type { NextStage, TraceState } from "../state/trace-state.ts";
import {
  addFaults,
  addObstacle,
  addSteps,
  endTrace,
  moveToChassis,
  updateTrace,
} from "../state/trace-state.ts";
import { checkAddedRoutes } from "./added-routes.ts";
import { bypassTranslation, findTranslatingRow } from "./connections.ts";
import { relyOnLimitation } from "./limitations.ts";
import { findMatchingVip, lacksBackend } from "./load-balancers.ts";
import { explainMissingRoute, findAddressee, findIgnoredRoute, isForOtherTables } from "./missed-routes.ts";
import { hasNatAddress, listLoadBalancerPorts, translateOnEgress, translateOnIngress } from "./nat.ts";
import { checkUpperSource } from "./point-to-point.ts";
import { applyPolicies } from "./router-policies.ts";
import { checkTunnelReturn } from "./tunnel-return.ts";
import {
  checkEnumerations,
  checkOutputPort,
  checkRouterLinkType,
  checkSettings,
  reportUnsupported,
} from "./unsupported-settings.ts";
import { crossTransitRouter } from "./zone-crossing.ts";

/** The number of routers that a packet can traverse with the usual TTL of 64. */
const MAX_ROUTER_HOPS = 63;

export function traverseRouter(
  deployment: DeploymentState,
  { trace, port, isHairpin = false }: Extract<NextStage, { to: "router" }>,
): NextStage[] {
  const { view } = trace.zone;
  const router = view.nbIndexes.routerByPort.get(port._uuid);
  if (router === undefined)
    return endTrace(
      addObstacle(trace, { cause: "no-router", text: `port ${port.name} does not belong to a router` }),
    );
  const home = view.sbIndexes.chassisByName.get(getPinnedChassis(router));
  const entered = checkRouterPort(trace, router, port);
  const { chassis, binding } = home
    ? { chassis: home, binding: undefined }
    : locateGatewayPort(view, port.name);
  const here = chassis === null ? entered : moveToChassis(entered, chassis, undefined, trace.zone, binding);
  const hasOwnSource = !isHairpin && isRouterAddress(view, router, here.packet.source);
  const checked = hasOwnSource
    ? reportOwnSource(here, router)
    : isHairpin
      ? here
      : checkUpperSource(here, router);
  // A packet that returns to the router is followed further, because a loop can be the cause.
  if (hasOwnSource && !hasVisited(here, router)) return endTrace(checked);
  // When a router is pinged at its own address, it replies without first applying NAT to the ICMP echo
  // request.
  const isPing = isEchoRequest(here) && isRouterAddress(view, router, here.packet.destination);
  return (isPing ? [checked] : translateOnIngress(checked, router, port, isHairpin)).flatMap((branch) => {
    if (lacksBackend(branch)) return endTrace(branch);
    return isDestinationTranslated(checked, branch) &&
      isRouterAddress(view, router, branch.packet.destination)
      ? endTrace(reportTranslationToRouter(branch, router))
      : routePacket(deployment, branch, router, port);
  });
}

/**
 * Simulates how a logical router processes a packet, and returns the possible next stages of the trace.
 * @param port the ingress port; null if the router itself sends the packet
 */
export function routePacket(
  deployment: DeploymentState,
  trace: TraceState,
  router: LogicalRouter,
  port: LogicalRouterPort | null,
): NextStage[] {
  const { packet, zone } = trace;
  const { view, name } = zone;
  const row = routerRef(router);
  const destination = formatAddress(packet.destination);
  if (isForRouter(trace, router, port)) {
    if (packet.service !== null && !packet.isReply) {
      const text = `${destination} is an address of router ${router.name}, which does not accept ${packet.service.protocol.toUpperCase()}`;
      const checked =
        port === null ? trace : checkSettings(trace, routerPortRef(port), port, "router-service");
      return endTrace(addObstacle(checked, { cause: "no-service", text, row }));
    }
    const step = { kind: "delivery", zone: name, row, chassis: trace.chassis?.name ?? null } as const;
    return endTrace(updateTrace(addSteps(trace, step), { deliveredTo: row, requestPort: port }));
  }
  const visitKey = getVisitKey(trace, router, port);
  if (trace.visited.includes(visitKey)) return endTrace(reportLoop(trace, router, visitKey));
  if (trace.visited.length === MAX_ROUTER_HOPS)
    return endTrace(
      addObstacle(trace, { cause: "hop-limit", text: `TTL exceeded after ${MAX_ROUTER_HOPS} routers`, row }),
    );
  const now = updateTrace(checkAddedRoutes(checkEnumerations(trace, router), router), {
    visited: [...trace.visited, visitKey],
  });
  const table = ROUTE_TABLE_OPTION.get(port) ?? "";
  recordLookup(now, { kind: "routes", router, routeTable: table });
  const choices = lookupRoutes(view, router, packet, table);
  if (choices.length === 0) {
    const skipped = reportSkippedLoadBalancer(now, router);
    if (skipped !== null) return endTrace(skipped);
    const bfdDown = findBfdDownRoute(view, router, packet.destination);
    if (bfdDown !== undefined) return endTrace(reportBfdDown(now, router, bfdDown));
    const ignored = findIgnoredRoute(view, router, packet.destination, table);
    // A router without a transit port relies on its static routes, so the exchange of routes explains nothing.
    if (ignored !== undefined && !hasTransitPort(view, router))
      return endTrace(addObstacle(now, { cause: "no-route", ...ignored }));
    const explanation = explainMissingRoute(
      deployment,
      name,
      router.name,
      destination,
      findAddressee(deployment, now),
    );
    const isInMainTable = table !== "" && lookupRoutes(view, router, packet, "").length > 0;
    // A learned connected route applies to all route tables, but the aggregate that replaces it does not.
    const isAggregated = explanation.paths.some(
      ({ suppressedBy, source }) => suppressedBy !== undefined && source.table === "Logical_Router_Port",
    );
    // A table without any route is a mistake in the port's option, and not a decision about this destination.
    const isIntended = hasRouteTable(view, router, table) && !isAggregated;
    if (isInMainTable || isForOtherTables(deployment, explanation, { view, router, table }))
      return endTrace(
        addObstacle(now, {
          cause: "no-route",
          text: `router ${router.name} has no route to ${destination} in route table ${table}, which port ${port?.name} uses`,
          row: port === null || isIntended ? row : routerPortRef(port),
        }),
      );
    const text = ignored?.text ?? `router ${router.name} has no route to ${destination}`;
    return endTrace(addObstacle(now, { cause: "no-route", text, row, explanation }));
  }
  return applyPolicies(now, router, port, choices).flatMap(({ trace: branch, legs }) =>
    legs.flatMap((choice) => forwardToNexthop(deployment, branch, router, port, choice)),
  );
}

/**
 * Returns the key by which a routing loop is detected. A packet that returns to a port is in a loop only if
 * nothing has changed on which a rule can depend.
 */
function getVisitKey(
  { packet, chassis, mark }: TraceState,
  router: LogicalRouter,
  port: LogicalRouterPort | null,
): string {
  const flow = `${formatAddress(packet.source)} ${formatAddress(packet.destination)} ${packet.service?.port}`;
  return `${router._uuid} ${port?._uuid} ${flow} ${chassis?.name} ${mark?.rule.uuid}`;
}

/**
 * Records a routing loop. The obstacle names the most specific static route in the loop, so that it is the
 * same wherever the packet enters the loop.
 *
 * Any `duplicate-address` obstacle is removed, because a loop also causes that drop when a packet returns to
 * the router that has its source address.
 */
function reportLoop(trace: TraceState, router: LogicalRouter, visitKey: string): TraceState {
  const hops = trace.steps.filter((step) => step.kind === "router").slice(trace.visited.indexOf(visitKey));
  const getLength = ({ name }: RowRef) => parsePrefix(name)?.length ?? 0;
  const [subject = { row: routerRef(router) }] = hops
    .flatMap(({ zone, route }) => (route?.kind === "static" ? { zone, row: route.row } : []))
    .sort(
      (left, right) =>
        getLength(right.row) - getLength(left.row) ||
        compareNatural(left.zone + left.row.uuid, right.zone + right.row.uuid),
    );
  const obstacles = trace.obstacles.filter(({ cause }) => cause !== "duplicate-address");
  const text = `routing loop at router ${router.name}`;
  return addObstacle(updateTrace(trace, { obstacles }), { cause: "loop", text, ...subject });
}

const listBfdDownRoutes = memoizePerPass((view: ZoneView, router: LogicalRouter) =>
  listStaticRoutes(view, router).filter((route) => findDownBfdSession(view, route) !== undefined),
);

/** Finds a matching static route that ovn-northd ignores because its BFD session is down. */
function findBfdDownRoute(
  view: ZoneView,
  router: LogicalRouter,
  destination: Address,
  minLength = 0,
): LogicalRouterStaticRoute | undefined {
  return listBfdDownRoutes(view, router).find((route) => {
    const prefix = parsePrefix(route.ip_prefix);
    return prefix !== null && prefix.length >= minLength && prefixContains(prefix, destination);
  });
}

function reportBfdDown(
  trace: TraceState,
  router: LogicalRouter,
  route: LogicalRouterStaticRoute,
): TraceState {
  const { _uuid: uuid, ip_prefix: name } = route;
  return addObstacle(trace, {
    cause: "no-route",
    // The session can come up without a change of the configuration.
    certain: trace.packet.header === undefined,
    text: describeBfdDownRoute(router, route),
    row: { database: "nb", table: "Logical_Router_Static_Route", uuid, name },
    fix: {
      ...nbctlFix(trace.zone.name, [clearColumn("Logical_Router_Static_Route", uuid, "bfd")]),
      condition: "the next hop does not run BFD",
    },
  });
}

function forwardToNexthop(
  deployment: DeploymentState,
  trace: TraceState,
  router: LogicalRouter,
  from: LogicalRouterPort | null,
  choice: ForwardingChoice,
): NextStage[] {
  const { port, nexthop, route: taken } = choice;
  const { view, name: zone } = trace.zone;
  const row = routerRef(router);
  if (port === null) {
    const aggregate = isAggregateDiscard(view, choice) ? parsePrefix(taken?.network ?? "") : null;
    const bfdDown =
      aggregate && findBfdDownRoute(view, router, trace.packet.destination, aggregate.length + 1);
    if (bfdDown) return endTrace(reportBfdDown(trace, router, bfdDown));
    const text = aggregate
      ? `dropped by the discard route of aggregate ${taken?.network}: router ${router.name} has no more specific route to ${formatAddress(trace.packet.destination)}`
      : `dropped by discard route ${taken?.network} on router ${router.name}`;
    return endTrace(addObstacle(trace, { cause: "discard-route", text, row: taken?.row ?? row }));
  }
  const configured = taken && view.nb.Logical_Router_Static_Route.get(taken.row.uuid);
  const hasNexthop = taken === null || (configured != null && parseNexthop(configured.nexthop) !== null);
  if (hasNexthop && isSameAddress(nexthop, trace.packet.destination))
    recordLookup(trace, { kind: "nexthop" });
  const routed = hasNexthop && !configured?.output_port ? checkOutputPort(trace, router, nexthop) : trace;
  const mtu = Number(GATEWAY_MTU_OPTION.get(port)) || null;
  const sent = addSteps(checkRouteSettings(routed, taken), {
    kind: "router",
    zone,
    row,
    from: from?.name ?? null,
    route: taken,
    nexthop: formatAddress(nexthop),
    port: port.name,
    mtu,
  });
  const there = redirectToGateway(checkRouterPort(sent, router, port), port);
  const skipped = isSameAddress(nexthop, there.packet.destination)
    ? reportSkippedLoadBalancer(sent, router)
    : null;
  if (skipped !== null && !hasAdjacentPort(view, port, nexthop)) return endTrace(skipped);
  const isHairpin = hasNatAddress(there, router, port);
  if (isHairpin && from?._uuid === port._uuid) {
    const text = `router ${router.name} has no NAT rule or connection that translates this packet to ${formatAddress(there.packet.destination)}`;
    return endTrace(
      addObstacle(updateTrace(there, { openSegment: null }), { cause: "not-translated", text, row }),
    );
  }
  const translated = translateOnEgress(there, router, from, port);
  // If a packet is addressed to one of the egress port's NAT addresses, the packet re-enters the router
  // through that port.
  if (isHairpin) return [{ to: "router", trace: translated, port, isHairpin }];
  const isReturnedWithNat = from?._uuid === port._uuid && translated.steps.length > there.steps.length;
  const checked = isReturnedWithNat ? reportNatOnIngressPort(translated, router, port) : translated;
  return [checked, ...bypassTranslation(there, findTranslatingRow(there, translated))].flatMap((branch) =>
    leaveRouterPort(deployment, branch, router, port, nexthop),
  );
}

/**
 * Makes the verdict unknown for a packet that is translated as it leaves through its ingress port. With OVN
 * 26.03.1, identical deployments sometimes delivered such a packet and sometimes lost it. The cause is not known.
 */
function reportNatOnIngressPort(
  trace: TraceState,
  router: LogicalRouter,
  port: LogicalRouterPort,
): TraceState {
  if (!hasBehavior(trace.zone.view, "nat-on-ingress-port-unreliable")) return trace;
  const text = `router ${router.name} translates the packet and returns it through port ${port.name}, which may lose it`;
  return addObstacle(trace, { cause: "unsupported", text, row: routerRef(router), certain: false });
}

/** Checks the settings of the route and of the policy that determined the next hop. */
function checkRouteSettings(trace: TraceState, route: ForwardingChoice["route"]): TraceState {
  const { nb } = trace.zone.view;
  const last = trace.steps.at(-1);
  const checked =
    last?.kind === "policy"
      ? checkSettings(trace, last.row, nb.Logical_Router_Policy.get(last.row.uuid))
      : trace;
  return route === null
    ? checked
    : checkSettings(checked, route.row, nb.Logical_Router_Static_Route.get(route.row.uuid));
}

function leaveRouterPort(
  deployment: DeploymentState,
  trace: TraceState,
  router: LogicalRouter,
  port: LogicalRouterPort,
  nexthop: Address,
): NextStage[] {
  const { view } = trace.zone;
  const peer = view.nbIndexes.routerPortByName.get(port.peer);
  if (peer !== undefined) return [{ to: "router", trace, port: peer }];
  for (const switchPort of view.nbIndexes.switchPortByRouterPort.find(port.name)) {
    const ls = switchPort.type === "router" ? findPortSwitch(view, switchPort) : undefined;
    if (ls !== undefined) return [{ to: "switch", trace, ls, port: switchPort, nexthop }];
  }
  const crossed = crossTransitRouter(deployment, trace, router, port, nexthop);
  if (crossed?.port !== undefined)
    return leaveRouterPort(deployment, crossed.trace, router, crossed.port, nexthop);
  if (crossed !== null) return endTrace(crossed.trace);
  const text = describeDisconnectedPort(view, router, port);
  const checked = checkRouterLinkType(trace, port);
  return endTrace(addObstacle(checked, { cause: "no-switch-port", text, row: routerPortRef(port) }));
}

/** Moves the packet to the gateway chassis if it leaves through a distributed gateway port. */
function redirectToGateway(trace: TraceState, port: LogicalRouterPort): TraceState {
  const { view } = trace.zone;
  const binding = findRedirectBinding(view, port.name);
  if (binding === undefined) return trace;
  const chassis = findRedirectChassis(view, port.name);
  return chassis === undefined
    ? updateTrace(addFaults(trace, findGatewayFault(trace.zone, port)), { chassis: null, binding: undefined })
    : moveToChassis(
        checkBridgedRedirect(checkTunnelReturn(trace, port, chassis), port, chassis),
        chassis,
        binding,
      );
}

/**
 * Checks a port with `options:redirect-type=bridged`. Other chassis reach its gateway through the localnet port of
 * its switch instead of a tunnel, and drop the packet if the switch has none (observed in 23.03.1 and 26.03.1).
 */
function checkBridgedRedirect(trace: TraceState, port: LogicalRouterPort, gateway: Chassis): TraceState {
  const { chassis, zone } = trace;
  if (REDIRECT_TYPE_OPTION.get(port) !== "bridged") return trace;
  recordChassisSettings(trace, "bridged-redirect");
  if (chassis?._uuid === gateway._uuid) return trace;
  const row = routerPortRef(port);
  const ls = findAttachedSwitch(zone.view, port);
  if (chassis === null || ls === undefined || hasLocalnetPort(zone.view, ls))
    return reportUnsupported(
      trace,
      row,
      `trace does not simulate options:redirect-type=bridged of ${row.table} ${row.name}`,
    );
  const text =
    `router port ${port.name} has options:redirect-type=bridged, ` +
    `and switch ${ls.name} has no localnet port to reach chassis ${gateway.name} from ${chassis.name}`;
  const fix = removeOptionFix(zone, row, REDIRECT_TYPE_OPTION.name);
  // ovn-trace(8) does not take the packet's chassis into account.
  return addObstacle(updateTrace(trace, { openSegment: null }), {
    cause: "no-localnet-port",
    text,
    row,
    fix,
  });
}

function isRouterAddress(view: ZoneView, router: LogicalRouter, address: Address): boolean {
  return getRouterAddresses(view, router).has(formatAddress(address));
}

function isEchoRequest({ packet }: TraceState): boolean {
  return isEcho(packet) && !packet.isReply;
}

function hasVisited({ visited }: TraceState, router: LogicalRouter): boolean {
  return visited.some((key) => key.startsWith(router._uuid));
}

/**
 * Whether a router accepts a packet as the final recipient. If the destination is also a NAT address of
 * another port, the router forwards the packet to that port for translation.
 */
function isForRouter(trace: TraceState, router: LogicalRouter, port: LogicalRouterPort | null): boolean {
  const { view } = trace.zone;
  if (!isRouterAddress(view, router, trace.packet.destination)) return false;
  recordLookup(trace, { kind: "protocol" });
  if (port === null || isEchoRequest(trace) || hasNatAddress(trace, router, port)) return true;
  return !listRouterPorts(view, router).some((other) => hasNatAddress(trace, router, other));
}

function isDestinationTranslated(before: TraceState, { packet }: TraceState): boolean {
  return !packet.isReply && !isSameAddress(before.packet.destination, packet.destination);
}

/**
 * Reports a request that a router translates to its own address. It gets no reply, because a router answers
 * requests in lr_in_ip_input, which precedes DNAT and load balancing.
 */
function reportTranslationToRouter(trace: TraceState, router: LogicalRouter): TraceState {
  const text = `router ${router.name} translates the request to its own address ${formatAddress(trace.packet.destination)}, and does not answer it`;
  const row = trace.steps.at(-1)?.row ?? routerRef(router);
  return addObstacle(relyOnLimitation(trace, "no-answer-after-translation", row), {
    cause: "no-service",
    text,
    row,
  });
}

function reportOwnSource(trace: TraceState, router: LogicalRouter): TraceState {
  const text = `router ${router.name} drops packets from its own address ${formatAddress(trace.packet.source)}`;
  return addObstacle(trace, { cause: "duplicate-address", text, row: routerRef(router) });
}

/**
 * Explains why a request to one of the router's VIPs has not been translated. Returns null if the packet is
 * not a request to a VIP.
 */
function reportSkippedLoadBalancer(trace: TraceState, router: LogicalRouter): TraceState | null {
  // This branch comes from `bypassTranslation`, so it is expected to skip all load balancers.
  if (trace.packet.header !== undefined && !trace.canCreateConnection) return null;
  const vip = findMatchingVip(trace, router);
  if (vip === null || trace.connections.some(({ row }) => row?.uuid === vip.row.uuid)) return null;
  const ports = listLoadBalancerPorts(trace.zone.view, router).map(({ name }) => name);
  const place = ports.length === 1 ? `the gateway chassis of port ${ports[0]}` : "a gateway chassis";
  const text =
    `load balancer ${vip.row.name} applies only on ${place} of router ${router.name}, ` +
    `but the packet enters the router on ${trace.chassis?.name ?? "another chassis"}`;
  return addObstacle(trace, { cause: "not-translated", text, row: vip.row });
}

function checkRouterPort(trace: TraceState, router: LogicalRouter, port: LogicalRouterPort): TraceState {
  const faults = listDisabledFaults(trace.zone, port);
  if (faults.length > 0) return addFaults(trace, ...faults);
  const { view } = trace.zone;
  const row = routerPortRef(port);
  if (isMulticastMac(port.mac))
    return addObstacle(trace, { cause: "multicast-mac", row, text: `port ${port.name} has a multicast MAC` });
  const checked = checkSettings(
    checkSettings(checkEnumerations(trace, router), routerRef(router), router),
    row,
    port,
  );
  return port.options.size > 0 && isExternalPort(view, port)
    ? checkSettings(checked, row, port, "localnet")
    : checked;
}
