/**
 * Routes that this zone learns: what others advertise on a transit switch becomes static routes of the
 * routers that have a port there. A unit is a network of a router: all routes to it decide about each other,
 * whatever host bits their texts have.
 */
import type { Reason, TransitPort, View } from "../../model/index.ts";
import {
  icRouteSubject,
  isLearned,
  isTrue,
  joinKey,
  learnedFrom,
  networkKey,
  routerPortSubject,
  routersOfRoute,
  routesAround,
  STATIC_ROUTES_BY_NETWORK,
  splitKey,
  transitPortsOn,
} from "../../model/index.ts";
import { parseNexthop, unmapped } from "../../net/prefix.ts";
import type { Desired, Plan, Planner } from "../../planning/index.ts";
import { reconcile } from "../../planning/index.ts";
import type { Route } from "../../schema/ic-sb.ts";
import type { LogicalRouter, LogicalRouterStaticRoute } from "../../schema/nb.ts";
import type { Drop } from "../drops.ts";
import { describeDrop, SILENT } from "../drops.ts";
import { formerPortsOn } from "../former-zone.ts";
import { inZone } from "../ports/port-mistakes.ts";
import { whyNotLearned } from "./learning-rules.ts";
import { LEARNING_FEEDS, leftoversOf, offeredTo } from "./learning-units.ts";
import { dropByOwnAddress, overridesConnected, ROUTE_QUOTA } from "./route-guards.ts";

export const learnedRoutes: Planner = {
  name: "learned-routes",
  writes: ["nb"],
  leads: false,
  independent: true,
  // 100,000 routes take seconds to come: what has come is learned meanwhile.
  partial: ["icSb.Route"],
  feeds: LEARNING_FEEDS,
  nameOf(key, view) {
    const [uuid = "", text = ""] = splitKey(key);
    return `${text} of router ${view.nb.Logical_Router.get(uuid)?.name ?? uuid}`;
  },
  *units(view) {
    for (const router of view.nb.Logical_Router) yield* offeredTo(view, router._uuid);
  },
  *leftovers(view) {
    for (const router of view.nb.Logical_Router) yield* leftoversOf(view, router._uuid);
  },
  plan(key, view, plan) {
    if (view.zone === null) return;
    const [uuid = "", network = ""] = splitKey(key);
    const router = view.nb.Logical_Router.get(uuid);
    if (router === undefined) return;
    // Which of a zone's routes came first can't be told while they come.
    if (ROUTE_QUOTA.isSet(view) && view.incomplete.has("icSb.Route")) {
      plan.wait();
      return;
    }
    const { learned, own } = routesTo(view, router, network);
    const accepted = acceptedRoutes(view, plan, router, network, own);
    if (isInOrder(view, learned, accepted)) return;
    // What is not to be learned from what has come may be from what comes.
    if (learned.length > 0 && view.incomplete.has("icSb.Route")) {
      plan.wait();
      return;
    }
    reconcile(view, plan, {
      database: "nb",
      table: "Logical_Router_Static_Route",
      existing: learned,
      // The same route under another uuid is taken over, not replaced: that costs the data path nothing.
      keysOf: (route) => keysOfLearned(view, route, accepted),
      desired: accepted.map(({ port, route }) => desiredRoute(view, port, route)),
      whyNot: (row) => `learned-routes: ${describeRemoval(view, router, row, own)}`,
      holder: () => ({ table: "Logical_Router", uuid: router._uuid, column: "static_routes" }),
    });
  },
};

/** Explains why a learned route is removed from a router. */
function describeRemoval(
  view: View,
  router: LogicalRouter,
  row: LogicalRouterStaticRoute,
  own: readonly LogicalRouterStaticRoute[],
): string {
  const name = `ISB Route ${row.ip_prefix} via ${row.nexthop}`;
  const offers = routesAround(view, router, networkKey(row.ip_prefix))
    .filter(
      ({ ip_prefix, nexthop, route_table }) =>
        ip_prefix === row.ip_prefix && nexthop === row.nexthop && route_table === row.route_table,
    )
    .flatMap((route) => learningPorts(view, router, route).map((port) => ({ port, route })));
  const offer = offers.find(({ route }) => route._uuid === learnedFrom(row)) ?? offers[0];
  if (offer === undefined) {
    const table = row.route_table === "" ? "" : ` in route table ${row.route_table}`;
    return `no ${name}${table} on a transit switch that router ${router.name} is attached to`;
  }
  const drop = whyNotLearned({ view, plan: SILENT, ...offer, own });
  const verdict = drop === null ? "represented by another static route" : describeDrop(drop);
  return `${name} on ${offer.route.transit_switch} for router ${router.name} is ${verdict}`;
}

/** What a router has to a network: what it has learned, and what wins over that. */
export function routesTo(view: View, router: LogicalRouter, network: string) {
  const learned: LogicalRouterStaticRoute[] = [];
  const own: LogicalRouterStaticRoute[] = [];
  for (const route of STATIC_ROUTES_BY_NETWORK.of(view, router, network)) {
    if (isLearned(route)) learned.push(route);
    // One that names something else than a row is advertised, but wins over none.
    else if (!route.external_ids.has("ic-learned-route")) own.push(route);
  }
  return { learned, own };
}

/** Returns the keys that match a row with an advertised route. As in OVN, a new origin replaces the row. */
function routeKeys(
  route: { readonly ip_prefix: string; readonly nexthop: string; readonly route_table: string },
  origin: string,
  icRoute: string,
): string[] {
  const key = joinKey(route.ip_prefix, route.nexthop, route.route_table, origin);
  return [joinKey(key, icRoute), key];
}

/** A route that is to be learned, and the port that leads to it. */
interface Accepted {
  readonly port: TransitPort;
  readonly route: Route;
}

function acceptedRoutes(
  view: View,
  plan: Plan,
  router: LogicalRouter,
  network: string,
  own: readonly LogicalRouterStaticRoute[],
): Accepted[] {
  const accepted: Accepted[] = [];
  if (!isTrue(view.options.get("ic-route-learn")) && plan.explain === null) return accepted;
  for (const route of routesAround(view, router, network)) {
    let wrong: { readonly port: TransitPort; readonly reason: Reason } | null = null;
    for (const port of learningPorts(view, router, route)) {
      const drop = whyNotLearned({ view, plan, port, route, own });
      if (drop !== null) {
        explainDrop(plan, port, route, drop);
        if (MISTAKES.has(drop.reason)) wrong ??= { port, reason: drop.reason };
        continue;
      }
      accepted.push({ port, route });
      wrong = null;
      warnOfOwnNexthop(view, plan, port, route);
      break;
    }
    if (wrong !== null) findMistake(view, plan, wrong.port, wrong.reason, route);
  }
  if (accepted.length > 1) accepted.sort((a, b) => (a.route._uuid < b.route._uuid ? -1 : 1));
  return accepted;
}

/** The ports by which a router could learn a route. */
export function learningPorts(view: View, router: LogicalRouter, route: Route): readonly TransitPort[] {
  const ports = transitPortsOn(view, router, route.transit_switch);
  if (ports.length > 0) return ports;
  const zone = route.availability_zone;
  return formerPortsOn(view, router, route.transit_switch).filter(
    ({ binding }) => binding.availability_zone !== zone,
  );
}

/**
 * Whether there is one row, and it is what is wanted: so are nearly all, and to see that here takes half the
 * time.
 */
function isInOrder(
  view: View,
  learned: readonly LogicalRouterStaticRoute[],
  accepted: readonly Accepted[],
): boolean {
  const [row, first] = [learned[0], accepted[0]];
  if (learned.length > 1 || accepted.length > 1 || row === undefined || first === undefined)
    return learned.length + accepted.length === 0;
  return isAsWanted(view, row, first);
}

/** A row that somebody has given to several routers is not changed for one of them: that gets its own. */
function keysOfLearned(view: View, row: LogicalRouterStaticRoute, accepted: readonly Accepted[]): string[] {
  const keys = routeKeys(row, row.options.get("origin") ?? "", learnedFrom(row) ?? "");
  if (routersOfRoute(view, row).length === 1) return keys;
  return accepted.some((one) => isAsWanted(view, row, one)) ? keys.slice(0, 1) : [];
}

function isAsWanted(view: View, row: LogicalRouterStaticRoute, { port, route: wanted }: Accepted): boolean {
  const override = overridesConnected(view, port, wanted) ? "true" : undefined;
  return (
    row.external_ids.get("ic-learned-route") === wanted._uuid &&
    row.ip_prefix === wanted.ip_prefix &&
    row.nexthop === wanted.nexthop &&
    row.route_table === wanted.route_table &&
    row.options.get("origin") === wanted.origin &&
    row.options.get("override-connected") === override
  );
}

function desiredRoute(
  view: View,
  port: TransitPort,
  route: Route,
): Desired<"nb", "Logical_Router_Static_Route"> {
  const zone = view.icSb.Availability_Zone.get(route.availability_zone)?.name ?? "?";
  return {
    keys: routeKeys(route, route.origin, route._uuid),
    columns: { ip_prefix: route.ip_prefix, nexthop: route.nexthop, route_table: route.route_table },
    mapKeys: {
      external_ids: { "ic-learned-route": route._uuid },
      options: {
        origin: route.origin,
        "override-connected": overridesConnected(view, port, route) ? "true" : null,
      },
    },
    why: `learned-routes: ISB Route ${route.ip_prefix} via ${route.nexthop} from ${zone} on ${port.transitSwitch}`,
  };
}

/** What nobody would configure on purpose, and what is wrong then. */
const MISTAKES: ReadonlyMap<string, (port: TransitPort, nexthop: string) => string> = new Map([
  [
    "nexthop-not-on-network",
    ({ routerPort }, nexthop) =>
      `the next hop ${nexthop} is in no network of port ${routerPort.name} (${routerPort.networks.join(" ")})`,
  ],
  [
    "nexthop-is-own-address",
    ({ routerPort }, nexthop) =>
      `the next hop ${nexthop} is this router's own address (port ${routerPort.name}): on a transit switch each port needs an address of its own`,
  ],
]);

function findMistake(
  view: View,
  plan: Plan,
  port: TransitPort,
  reason: Reason,
  route: Route,
  outcome: "learns" | "does not learn" = "does not learn",
): void {
  const zone = view.icSb.Availability_Zone.get(route.availability_zone)?.name ?? "?";
  const where = `router ${port.router.name} ${outcome} ${route.ip_prefix} of zone ${zone} on ${port.transitSwitch}`;
  plan.finding?.(
    inZone(view, {
      reason,
      text: `${where}: ${MISTAKES.get(reason)?.(port, route.nexthop)}`,
      subject: icRouteSubject(route),
      decidedBy: routerPortSubject(port.routerPort),
    }),
  );
}

/** Reports a route that is learned, as in OVN, although its next hop is the learning router itself. */
function warnOfOwnNexthop(view: View, plan: Plan, port: TransitPort, route: Route): void {
  const nexthop = plan.finding === null ? null : parseNexthop(route.nexthop);
  const drop = nexthop && dropByOwnAddress(view, port, unmapped(nexthop));
  if (drop !== null) findMistake(view, plan, port, drop.reason, route, "learns");
}

function explainDrop(plan: Plan, port: TransitPort, route: Route, drop: Drop): void {
  const subject = icRouteSubject(route);
  plan.explain?.({
    decidedBy: subject,
    ...drop,
    text: `${route.ip_prefix} via ${route.nexthop} on ${route.transit_switch} is not learned by router ${port.router.name}`,
    subject,
  });
}
