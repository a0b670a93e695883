/** Simulates the logical router pipeline. */

import { nbctlFix, uniqueNameOrUuid } from "../diagnostics/fixes.ts";
import type { RouteExplanation } from "../explain/index.ts";
import { explainRoute } from "../explain/index.ts";
import type { RowRef, ZoneView } from "../model/index.ts";
import { listLoadBalancers, memoizeByRow, routerPortRef, routerRef } from "../model/index.ts";
import { hostKeys } from "../net/port-addresses.ts";
import type { Address } from "../net/prefix.ts";
import { formatAddress, parsePrefix, prefixContains } from "../net/prefix.ts";
import type { ForwardingChoice } from "../routing/route-lookup.ts";
import { lookupRoutes } from "../routing/route-lookup.ts";
import type { LogicalRouter, LogicalRouterPort, LogicalRouterStaticRoute, NAT } from "../schema/nb.ts";
import type { FleetState } from "../state/fleet-state.ts";
import { applyLoadBalancers, reverseRewrites, rewriteAddress } from "./address-rewrite.ts";
import type { NatMatch } from "./nat.ts";
import { findDnat, findSnat, isCentralized } from "./nat.ts";
import { findPortSwitch } from "./port-lookup.ts";
import { applyPolicies } from "./router-policies.ts";
import type { NextStage, TraceState } from "./trace-state.ts";
import {
  addObstacle,
  addSteps,
  checkPortGateway,
  endTrace,
  findGatewayChassis,
  moveToChassis,
} from "./trace-state.ts";
import { crossTransitRouter } from "./zone-crossing.ts";

/** The number of routers that a packet can traverse with the usual TTL of 64. */
const MAX_ROUTER_HOPS = 63;

export function traverseRouter(
  fleet: FleetState,
  { trail, port }: Pick<Extract<NextStage, { to: "router" }>, "trail" | "port">,
): NextStage[] {
  const { view } = trail.zone;
  const router = view.nbIndexes.routerByPort.get(port._uuid);
  if (router === undefined)
    return endTrace(
      addObstacle(trail, { cause: "no-router", text: `port ${port.name} does not belong to a router` }),
    );
  const home = view.sbIndexes.chassisByName.get(router.options.get("chassis") ?? "");
  const entered = checkRouterPortEnabled(checkRouterEnabled(trail, router), port);
  const here = reverseRewrites(
    home === undefined ? entered : moveToChassis(entered, home, undefined),
    router._uuid,
  );
  const nat = here.packet.isReply ? null : findDnat(view, router, port, here.packet);
  const translated = nat === null ? here : applyNat(here, router, "destination", nat);
  const loadBalancers = isCentralized(view, router, port) ? listLoadBalancers(view, router) : [];
  return applyLoadBalancers(translated, router._uuid, loadBalancers).flatMap((one) =>
    routePacket(fleet, one, router, port),
  );
}

/**
 * Simulates how a logical router processes a packet, and returns the possible next stages of the trace.
 * @param port the ingress port; null if the router itself sends the packet
 */
export function routePacket(
  fleet: FleetState,
  trail: TraceState,
  router: LogicalRouter,
  port: LogicalRouterPort | null,
): NextStage[] {
  const { packet, zone } = trail;
  const { view, name } = zone;
  const row = routerRef(router);
  const destination = formatAddress(packet.destination);
  if (hostKeys(listRouterPorts(view, router).flatMap(({ networks }) => networks)).includes(destination)) {
    const step = { kind: "delivery", zone: name, row, chassis: trail.chassis?.name ?? null } as const;
    return endTrace({ ...addSteps(trail, step), deliveredTo: row });
  }
  const visitKey = `${router._uuid} ${port?._uuid} ${destination}`;
  if (trail.visited.includes(visitKey))
    return endTrace(
      addObstacle(trail, {
        cause: "loop",
        text: `routing loop at router ${router.name}`,
        row,
      }),
    );
  if (trail.visited.length === MAX_ROUTER_HOPS)
    return endTrace(
      addObstacle(trail, { cause: "hop-limit", text: `TTL exceeded after ${MAX_ROUTER_HOPS} routers`, row }),
    );
  const now: TraceState = { ...trail, visited: [...trail.visited, visitKey] };
  const table = port?.options.get("route_table") ?? "";
  const choices = lookupRoutes(view, router, packet, table);
  if (choices.length === 0) {
    const bfdDown = findBfdDownRoute(view, router, packet.destination);
    if (bfdDown !== undefined)
      return endTrace(addObstacle(now, createBfdDownObstacle(name, router, bfdDown)));
    if (table !== "" && lookupRoutes(view, router, packet, "").length > 0)
      return endTrace(
        addObstacle(now, {
          cause: "no-route",
          text: `router ${router.name} has no route to ${destination} in route table ${table}, which port ${port?.name} uses`,
          row,
          fix: { zone: null, argv: ["ovn-icctl", "doctor"] },
        }),
      );
    const explanation = explainMissingRoute(fleet, name, router.name, destination);
    const text = `router ${router.name} has no route to ${destination}`;
    return endTrace(addObstacle(now, { cause: "no-route", text, row, explanation }));
  }
  const { trail: afterPolicies, legs: chosen } = applyPolicies(now, router, port, choices);
  return chosen.flatMap((choice) => forwardToNexthop(fleet, afterPolicies, router, port, choice));
}

/** Finds a matching static route that ovn-northd ignores because its BFD session is down. */
function findBfdDownRoute(
  { nb }: ZoneView,
  { static_routes: uuids }: LogicalRouter,
  destination: Address,
): LogicalRouterStaticRoute | undefined {
  return uuids
    .flatMap((uuid) => nb.Logical_Router_Static_Route.get(uuid) ?? [])
    .find(({ bfd, ip_prefix: text }) => {
      const prefix = bfd !== null && nb.BFD.get(bfd)?.status === "down" ? parsePrefix(text) : null;
      return prefix !== null && prefixContains(prefix, destination);
    });
}

function createBfdDownObstacle(
  zone: string,
  router: LogicalRouter,
  { _uuid: uuid, ip_prefix: name, nexthop }: LogicalRouterStaticRoute,
): Parameters<typeof addObstacle>[1] {
  return {
    cause: "no-route",
    text: `router ${router.name} ignores its route to ${name}: the BFD session with ${nexthop} is down`,
    row: { database: "nb", table: "Logical_Router_Static_Route", uuid, name },
    fix: {
      ...nbctlFix(zone, ["clear", "Logical_Router_Static_Route", uuid, "bfd"]),
      condition: "the next hop does not run BFD",
    },
  };
}

/** Caches route explanations, because many packet paths can fail due to the same missing route. */
const explanationCache = memoizeByRow((_: FleetState) => new Map<string, RouteExplanation>());

function explainMissingRoute(
  fleet: FleetState,
  zone: string,
  router: string,
  text: string,
): RouteExplanation {
  const key = `${zone} ${router} ${text}`;
  const known =
    explanationCache(fleet).get(key) ?? explainRoute(fleet, { text, from: null, to: { zone, router } });
  explanationCache(fleet).set(key, known);
  return known;
}

function forwardToNexthop(
  fleet: FleetState,
  trail: TraceState,
  router: LogicalRouter,
  from: LogicalRouterPort | null,
  { port, nexthop, route: taken }: ForwardingChoice,
): NextStage[] {
  const { view, name: zone } = trail.zone;
  const row = routerRef(router);
  if (port === null) {
    const text = `dropped by discard route ${taken?.network} on router ${router.name}`;
    return endTrace(addObstacle(trail, { cause: "discard-route", text, row: taken?.row ?? row }));
  }
  const mtu = Number(port.options.get("gateway_mtu")) || null;
  const sent = addSteps(trail, {
    kind: "router",
    zone,
    row,
    from: from?.name ?? null,
    route: taken,
    nexthop: formatAddress(nexthop),
    port: port.name,
    mtu,
  });
  const there = redirectToGateway(checkRouterPortEnabled(sent, port), port);
  const nat = there.packet.isReply ? null : findSnat(view, router, port, there.packet);
  const translated = nat === null ? there : applyNat(there, router, "source", nat);
  return leaveRouterPort(fleet, translated, router, port, nexthop);
}

function leaveRouterPort(
  fleet: FleetState,
  trail: TraceState,
  router: LogicalRouter,
  port: LogicalRouterPort,
  nexthop: Address,
): NextStage[] {
  const { view } = trail.zone;
  const peer = view.nbIndexes.routerPortByName.get(port.peer ?? "");
  if (peer !== undefined) return [{ to: "router", trail, port: peer }];
  for (const switchPort of view.nbIndexes.switchPortByRouterPort.find(port.name)) {
    const ls = switchPort.type === "router" ? findPortSwitch(view, switchPort) : undefined;
    if (ls !== undefined) return [{ to: "switch", trail, ls, port: switchPort, nexthop }];
  }
  const crossed = crossTransitRouter(fleet, trail, router, port);
  if (crossed !== null) return leaveRouterPort(fleet, crossed.trail, router, crossed.port, nexthop);
  const text = `port ${port.name} of router ${router.name} is not connected to a switch`;
  return endTrace(addObstacle(trail, { cause: "no-switch-port", text, row: routerPortRef(port) }));
}

/** Moves the packet to the gateway chassis if it leaves through a distributed gateway port. */
function redirectToGateway(trail: TraceState, port: LogicalRouterPort): TraceState {
  const { view } = trail.zone;
  const binding = view.sbIndexes.portByName.get(`cr-${port.name}`);
  if (binding === undefined) return trail;
  const chassis = findGatewayChassis(view, port);
  return chassis === undefined
    ? { ...checkPortGateway(trail, trail.zone, port), chassis: null }
    : moveToChassis(trail, chassis, binding);
}

function applyNat(
  trail: TraceState,
  router: LogicalRouter,
  side: "source" | "destination",
  { rule, address }: NatMatch,
): TraceState {
  return rewriteAddress(trail, { place: router._uuid, row: natRef(rule), side, to: address });
}

function natRef({ _uuid: uuid, type, logical_ip, external_ip }: NAT): RowRef {
  return { database: "nb", table: "NAT", uuid, name: `${type} ${logical_ip} ${external_ip}` };
}

function listRouterPorts({ nb }: ZoneView, router: LogicalRouter): LogicalRouterPort[] {
  return router.ports.flatMap((uuid) => nb.Logical_Router_Port.get(uuid) ?? []);
}

function checkRouterEnabled(trail: TraceState, router: LogicalRouter): TraceState {
  if (router.enabled !== false) return trail;
  const { view, name } = trail.zone;
  const record = uniqueNameOrUuid(router, view.nb.Logical_Router);
  return addObstacle(trail, {
    cause: "router-disabled",
    text: `router ${router.name} is disabled`,
    row: routerRef(router),
    fix: nbctlFix(name, ["set", "Logical_Router", record, "enabled=true"]),
  });
}

function checkRouterPortEnabled(trail: TraceState, port: LogicalRouterPort): TraceState {
  if (port.enabled !== false) return trail;
  return addObstacle(trail, {
    cause: "router-port-disabled",
    text: `router port ${port.name} is disabled`,
    row: routerPortRef(port),
    fix: nbctlFix(trail.zone.name, ["lrp-set-enabled", port.name, "enabled"]),
  });
}
