/** Finds the routes that routers could advertise, together with the source row of each route. */
import { compareAtoms } from "ovsdb-client-ts/internal";
import type { Aggregate, TransitPort, ZoneView } from "#core/model/index";
import {
  DYNAMIC_ROUTES_BY_NETWORK,
  defineIndexes,
  findIcRoutesOnSwitch,
  getPortAggregates,
  groupByKeys,
  isAggregateRoute,
  isTransitPort,
  joinKey,
  LOAD_BALANCERS_BY_VIP,
  listAttachedRouters,
  listTransitPorts,
  loadBalancerRef,
  memoizePerPass,
  networkKey,
  OWN_ROUTES_BY_PREFIX,
  PORTS_BY_PREFIX,
  prefixKey,
  routerPortRef,
  routerRef,
  staticRouteRef,
} from "#core/model/index";
import { parsePrefix } from "#core/net/prefix";
import {
  AGGREGATE_KEY,
  OVERRIDE_CONNECTED_OPTION,
  ROUTE_ROUTER_KEY,
  ROUTE_SOURCE_KEY,
  ROUTE_TABLE_OPTION,
  ROUTE_TAG_KEY,
  ROUTE_TAG_OPTION,
} from "#core/schema/keys/index";
import type {
  LoadBalancer,
  LogicalRouter,
  LogicalRouterPort,
  LogicalRouterStaticRoute,
} from "#core/schema/nb";
import type { LearnedRoute } from "#core/schema/sb";
import { DISCARD_WARNINGS } from "../shared/rejection.ts";
import type { RouteCandidate, RouteSourceKind } from "./advertising-rules.ts";
import { passesFilters } from "./advertising-rules.ts";
import { listCoveredPrefixes } from "./covered-prefixes.ts";
import { usesAggregation } from "./tables.ts";

/**
 * Configured routes precede dynamic routes. A routing protocol can return a route that this zone advertises,
 * and the advertisement would oscillate if the returned route could replace it.
 */
const SOURCE_PRIORITY: Readonly<Record<RouteSourceKind, number>> = {
  static: 0,
  connected: 1,
  loadbalancer: 2,
  aggregate: 3,
  dynamic: 4,
};

const getAttachedRouterSet = memoizePerPass(
  (view: ZoneView, transitSwitch: string) => new Set(listAttachedRouters(view, transitSwitch)),
);

/**
 * Returns the local routes that could be advertised for a prefix on a transit switch, highest priority first.
 */
export function listRouteCandidates(view: ZoneView, transitSwitch: string, text: string): RouteCandidate[] {
  const found: RouteCandidate[][] = [];
  const routers = getAttachedRouterSet(view, transitSwitch);
  const getPorts = (router: LogicalRouter) => listTransitPorts(view, router, transitSwitch);
  for (const { router, row } of OWN_ROUTES_BY_PREFIX.findForRouters(view, routers, text)) {
    if (isAggregateRoute(row)) continue;
    for (const port of getPorts(router)) found.push([createStaticCandidate(view, row, port)]);
  }
  for (const { router, row } of PORTS_BY_PREFIX.findForRouters(view, routers, text)) {
    if (isTransitPort(view, router, row)) continue;
    for (const port of getPorts(router)) found.push(createConnectedCandidates(view, row, port));
  }
  for (const { router, row } of LOAD_BALANCERS_BY_VIP.findForRouters(view, routers, text))
    for (const port of getPorts(router)) found.push(createLoadBalancerCandidates(row, port));
  for (const { router, row } of DYNAMIC_ROUTES_BY_NETWORK.findForRouters(view, routers, networkKey(text))) {
    if (prefixKey(row.ip_prefix) !== text) continue;
    for (const port of getPorts(router)) found.push(createDynamicCandidates(view, row, port));
  }
  if (usesAggregation(view))
    for (const { port, aggregate } of groupAggregatesByPrefix(view, transitSwitch).get(text) ?? [])
      found.push(createAggregateCandidates(view, aggregate, port));
  // Load balancers with the same VIP produce the same route. OVN's ovn-ic may have recorded any one of them
  // in the IC-SB row. Prefer the recorded load balancer, so that the row is not rewritten when this
  // controller replaces ovn-ic.
  const isCurrent = ({ kind, source }: RouteCandidate) =>
    kind === "loadbalancer" &&
    findIcRoutesOnSwitch(view, transitSwitch, networkKey(text)).some(
      (route) => route.availability_zone === view.zone && ROUTE_SOURCE_KEY.get(route) === source.uuid,
    );
  return found
    .flat()
    .sort(
      (a, b) =>
        SOURCE_PRIORITY[a.kind] - SOURCE_PRIORITY[b.kind] ||
        Number(isCurrent(b)) - Number(isCurrent(a)) ||
        compareSources(a, b),
    );
}

/**
 * Returns a key that identifies the IC-SB row for a candidate route. If several candidates have the same key,
 * only the first is advertised.
 */
export function getIcRouteKey({ routeTable }: RouteCandidate, nexthop: string): string {
  return joinKey(routeTable, nexthop);
}

/** Builds the IC-SB Route columns for a candidate. */
export function buildAdvertisement(view: ZoneView, candidate: RouteCandidate, text: string, nexthop: string) {
  const { port, source, routeTable, origin, override } = candidate;
  return {
    columns: {
      transit_switch: port.transitSwitch,
      availability_zone: view.zone ?? "",
      route_table: routeTable,
      ip_prefix: text,
      nexthop,
      origin,
    },
    mapKeys: {
      options: { [OVERRIDE_CONNECTED_OPTION.name]: override ? "true" : null },
      external_ids: {
        [ROUTE_SOURCE_KEY.name]: source.uuid,
        [ROUTE_ROUTER_KEY.name]: port.router._uuid,
        // Other zones would reject a route with an empty tag.
        [ROUTE_TAG_KEY.name]: ROUTE_TAG_OPTION.get(port.routerPort) || null,
        [AGGREGATE_KEY.name]: candidate.kind === "aggregate" ? "true" : null,
      },
    },
  };
}

function compareSources(a: RouteCandidate, b: RouteCandidate): number {
  if (a.source.uuid !== b.source.uuid) return a.source.uuid < b.source.uuid ? -1 : 1;
  // Several routers may share the same source row, such as a load balancer. Break the tie so that the order
  // is deterministic.
  return Number(a.override) - Number(b.override) || compareAtoms(a.port.router._uuid, b.port.router._uuid);
}

function createStaticCandidate(
  view: ZoneView,
  route: LogicalRouterStaticRoute,
  port: TransitPort,
): RouteCandidate {
  return {
    kind: "static",
    origin: "static",
    port,
    source: staticRouteRef(route),
    routeTable: route.route_table,
    override: view.has("icSb", "Route", "options") && OVERRIDE_CONNECTED_OPTION.get(route),
    route,
  };
}

/**
 * Creates the candidate routes for a connected network. The candidates go in the main route table and in the
 * transit port's route table.
 */
function createConnectedCandidates(
  view: ZoneView,
  routerPort: LogicalRouterPort,
  port: TransitPort,
): RouteCandidate[] {
  const main: RouteCandidate = {
    kind: "connected",
    origin: "connected",
    port,
    source: routerPortRef(routerPort),
    routeTable: "",
    override: false,
    connectedPort: routerPort,
  };
  return [main, ...copyToPortRouteTable(view, main)];
}

/**
 * Copies a candidate route into the route table of its transit port. Makes no copy if the port has no route
 * table.
 */
function copyToPortRouteTable(view: ZoneView, main: RouteCandidate): RouteCandidate[] {
  const table = ROUTE_TABLE_OPTION.get(main.port.routerPort) ?? "";
  if (table === "" || !view.has("icSb", "Route", "options")) return [];
  return [{ ...main, origin: "connected", routeTable: table, override: true }];
}

function createLoadBalancerCandidates(loadBalancer: LoadBalancer, port: TransitPort): RouteCandidate[] {
  const source = loadBalancerRef(loadBalancer);
  const candidate: RouteCandidate = {
    kind: "loadbalancer",
    origin: "loadbalancer",
    port,
    source,
    routeTable: "",
    override: false,
  };
  return [candidate];
}

/** Creates candidates for a route that northd has learned through dynamic routing. */
function createDynamicCandidates(view: ZoneView, route: LearnedRoute, port: TransitPort): RouteCandidate[] {
  const known = view.allowsEnumValue("icSb", "Route", "origin", "connected-dynamic");
  const main: RouteCandidate = {
    kind: "dynamic",
    origin: known ? "connected-dynamic" : "connected",
    port,
    source: { ...routerRef(port.router), name: `${port.router.name} (${route.ip_prefix})` },
    routeTable: "",
    override: false,
  };
  return [main, ...copyToPortRouteTable(view, main)];
}

/** Returns the aggregates of the local ports on a transit switch, by canonical prefix. */
export const groupAggregatesByPrefix = memoizePerPass((view: ZoneView, transitSwitch: string) => {
  const all = view.nb.Logical_Router.follow(listAttachedRouters(view, transitSwitch))
    .flatMap((router) => listTransitPorts(view, router, transitSwitch))
    .flatMap((port) => getPortAggregates(port).aggregates.map((aggregate) => ({ port, aggregate })));
  return groupByKeys(all, ({ aggregate }) => [aggregate.text]);
});

/**
 * Creates the candidates for an aggregate, one for each route table in which the port can advertise routes.
 * The source is the transit port, so that the IC-SB row does not depend on any particular contributor.
 */
function createAggregateCandidates(
  view: ZoneView,
  aggregate: Aggregate,
  port: TransitPort,
): RouteCandidate[] {
  const tables = new Set(["", ROUTE_TABLE_OPTION.get(port.routerPort) ?? ""]);
  return [...tables].map((routeTable) => {
    const findRoute = (prefixes: Iterable<string>) => {
      for (const route of listPassingRoutes(view, port, prefixes))
        if (route.candidate.routeTable === routeTable) return route;
      return undefined;
    };
    const cache = getLastContributors(view);
    const key = joinKey(port.routerPort._uuid, routeTable, aggregate.text);
    const last = cache.get(key);
    const contributor =
      findRoute(last === undefined ? [] : [last]) ??
      findRoute(listCoveredPrefixes(view, aggregate, "more-specific"));
    if (cache.size >= MAX_CACHED_CONTRIBUTORS) cache.clear();
    if (contributor !== undefined) cache.set(key, contributor.text);
    const equalRoute = findRoute(listCoveredPrefixes(view, aggregate, "equal"))?.candidate.source;
    return {
      kind: "aggregate",
      origin: "static",
      port,
      source: routerPortRef(port.routerPort),
      routeTable,
      override: false,
      aggregate: { ...aggregate, hasContributor: contributor !== undefined, equalRoute },
    };
  });
}

/**
 * The prefix of the contributor that was last found for each aggregate. Checking that prefix first avoids
 * reading the filtered routes again. An outdated entry is harmless, because every entry is checked before use.
 */
const getLastContributors = defineIndexes(() => new Map<string, string>());

/** The size at which the cache of contributors is cleared, which drops the entries of removed aggregates. */
const MAX_CACHED_CONTRIBUTORS = 100_000;

/** A connected or static route that passes the filters of a transit port. */
export interface Contributor {
  /** The prefix in canonical form. A connected network keeps its host bits. */
  readonly text: string;
  readonly candidate: RouteCandidate;
}

/** Returns the routes that an aggregate suppresses on a port, in all route tables. */
export function listContributors(view: ZoneView, port: TransitPort, aggregate: Aggregate): Contributor[] {
  return [...listPassingRoutes(view, port, new Set(listCoveredPrefixes(view, aggregate, "more-specific")))];
}

function* listPassingRoutes(
  view: ZoneView,
  port: TransitPort,
  prefixes: Iterable<string>,
): Generator<Contributor, void, void> {
  const { router } = port;
  for (const text of prefixes) {
    const candidates = [
      ...OWN_ROUTES_BY_PREFIX.find(view, router, text)
        .filter((row) => !isAggregateRoute(row))
        .map((row) => createStaticCandidate(view, row, port)),
      ...PORTS_BY_PREFIX.find(view, router, text)
        .filter((row) => !isTransitPort(view, router, row))
        .flatMap((row) => createConnectedCandidates(view, row, port)),
    ];
    const prefix = parsePrefix(text);
    for (const candidate of candidates)
      if (passesFilters({ view, plan: DISCARD_WARNINGS, port, candidate, text, prefix }))
        yield { text, candidate };
  }
}
