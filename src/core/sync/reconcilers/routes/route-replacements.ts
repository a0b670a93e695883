/**
 * The routes that replace a withdrawn route. A replacement overlaps the route, is in the same route table, and
 * leads to the same transit port, and therefore to the same router on the same transit switch. A route that a
 * filter rejects is never inserted, so it is not a replacement. A removed or drained port has no routes to
 * insert, so its withdrawals never wait.
 *
 * Some routes overlap others without replacing them, so they must not delay a withdrawal: a default route
 * overlaps every route, and VIPs and dynamic routes are never aggregated.
 */
import type { TransitPort, ZoneView } from "#core/model/index";
import {
  addressKey,
  findIcRoutesForRouter,
  isAggregateRoute,
  isLearnedRoute,
  joinKey,
  listAttachedRouters,
  listRouterTransitPorts,
  listTransitPorts,
  memoizePerPass,
  networkKey,
  prefixKey,
  splitKey,
} from "#core/model/index";
import type { Prefix } from "#core/net/prefix";
import { isDefaultRoute, parseNexthop, parseRoutePrefix, prefixesOverlap, unmapIpv4 } from "#core/net/prefix";
import type { Route } from "#core/schema/ic-sb";
import { ORIGIN_OPTION } from "#core/schema/keys/index";
import type { LogicalRouter, LogicalRouterStaticRoute } from "#core/schema/nb";
import type { ReplacementRule } from "#core/sync/plan/index";
import { groupByKeys } from "#core/util/group-by";
import { DISCARD_WARNINGS } from "../shared/rejection.ts";
import { passesFilters, selectNexthop } from "./advertising-rules.ts";
import { listCoveredPrefixes } from "./covered-prefixes.ts";
import { findLearnRejection, isNexthopOnLink, wouldLearnAgain } from "./learning-rules.ts";
import { createOverlapFinder } from "./overlapping-prefixes.ts";
import { groupAggregatesByPrefix, listRouteCandidates } from "./route-candidates.ts";
import { passesPrefixRules } from "./route-filters.ts";

/** The shortest prefix length of a replacement, which excludes default routes. */
const MIN_REPLACEMENT_LENGTH = 1;

/** The origins of the routes that are never aggregated. */
const NON_REPLACING_ORIGINS: ReadonlySet<string> = new Set(["loadbalancer", "connected-dynamic"]);

/** The overlap lookups for the tables whose rows can contribute to an aggregate. */
const LOCAL_PREFIX_FINDERS = [
  createOverlapFinder(
    (view) => view.nb.Logical_Router_Static_Route,
    (route) => (isLearnedRoute(route) ? [] : [route.ip_prefix]),
  ),
  createOverlapFinder(
    (view) => view.nb.Logical_Router_Port,
    (port) => port.networks,
  ),
];

const findOverlappingIcPrefixes = createOverlapFinder(
  (view) => view.icSb.Route,
  (route) => (NON_REPLACING_ORIGINS.has(route.origin) ? [] : [route.ip_prefix]),
);

/**
 * Checks whether the deletion of a route may wait for a replacement. Default routes and routes to VIPs never
 * wait. A dynamic route may wait, because it can be an aggregate that was learned back from a routing
 * protocol.
 */
function isReplaceable(prefix: Prefix, origin: string | undefined): boolean {
  return !isDefaultRoute(prefix) && origin !== "loadbalancer";
}

/** Identifies a route's table and the port behind its next hop. A port can have a next hop in each family. */
const getScope: ReplacementRule["getScope"] = ({ route_table, nexthop }, view) => {
  const address = addressKey(String(nexthop));
  return joinKey(String(route_table), view.icSbIndexes.portByAddress.get(address)?._uuid ?? address);
};

/** The replacements of this zone's IC-SB routes. */
export const ADVERTISED_ROUTE_REPLACEMENTS: ReplacementRule = {
  getScope,
  *listKeys(_key, uuid, view) {
    const route = view.icSb.Route.get(uuid);
    const prefix = parseRoutePrefix(route?.ip_prefix ?? "");
    if (route === undefined || prefix === null || !isReplaceable(prefix, route.origin)) return;
    if (isFiltered(view, route, prefix)) return;
    for (const [text, [first]] of groupAggregatesByPrefix(view, route.transit_switch))
      if (first !== undefined && prefixesOverlap(first.aggregate, prefix))
        yield joinKey(route.transit_switch, text);
    for (const findOverlapping of LOCAL_PREFIX_FINDERS)
      for (const text of findOverlapping(view, prefix, MIN_REPLACEMENT_LENGTH))
        yield joinKey(route.transit_switch, prefixKey(text));
  },
};

/**
 * Checks whether a filter rejects an advertised route. If the route's source was deleted, only its prefix can be
 * checked. The filters do not apply to an aggregate, but to the routes that it covers.
 */
function isFiltered(view: ZoneView, route: Route, prefix: Prefix): boolean {
  const listSources = (text: string, isAggregate: boolean) =>
    listRouteCandidates(view, route.transit_switch, text).filter(
      ({ kind, port, routeTable }) =>
        (kind === "aggregate") === isAggregate &&
        routeTable === route.route_table &&
        selectNexthop(port, prefix) === route.nexthop,
    );
  const text = prefixKey(route.ip_prefix);
  const sources = listSources(text, isAggregateRoute(route));
  const [first] = sources;
  if (first === undefined)
    return (
      !isAggregateRoute(route) &&
      view.nb.Logical_Router.follow(listAttachedRouters(view, route.transit_switch))
        .flatMap((router) => listTransitPorts(view, router, route.transit_switch))
        .filter((port) => selectNexthop(port, prefix) === route.nexthop)
        .some((port) => !passesPrefixRules("adv", { view, port, prefix }))
    );
  if (first.aggregate === undefined)
    return !sources.some((candidate) =>
      passesFilters({ view, plan: DISCARD_WARNINGS, port: candidate.port, candidate, text, prefix }),
    );
  if (first.aggregate.hasContributor) return false;
  for (const covered of listCoveredPrefixes(view, first.aggregate, "more-specific"))
    if (listSources(covered, false).length > 0) return true;
  return false;
}

/** The replacements of a router's learned routes. */
export const LEARNED_ROUTE_REPLACEMENTS: ReplacementRule = {
  getScope,
  *listKeys(key, uuid, view) {
    const [routerId = "", network = ""] = splitKey(key);
    const router = view.nb.Logical_Router.get(routerId);
    const row = view.nb.Logical_Router_Static_Route.get(uuid);
    const prefix = parseRoutePrefix(network);
    if (router === undefined || row === undefined || prefix === null) return;
    if (!isReplaceable(prefix, ORIGIN_OPTION.get(row))) return;
    // If the route is still advertised to the router, a learning rule has rejected it.
    if (isAdvertisedToRouter(view, router, row)) return;
    const ports = listNexthopPorts(view, router, row);
    if (ports.length > 0 && !ports.some((port) => wouldLearnAgain(view, port, row))) return;
    // If the router keeps a route to this network through another next hop, do not wait for a shorter prefix.
    // The remaining route is the longer match, so the shorter prefix would not get the traffic.
    const hasOtherPath = listLearnableTables(view, router, network).has(row.route_table);
    const minLength = hasOtherPath ? prefix.length : MIN_REPLACEMENT_LENGTH;
    for (const text of findOverlappingIcPrefixes(view, prefix, minLength))
      yield joinKey(routerId, networkKey(text));
  },
};

/**
 * Returns the IC-SB routes that equal a learned route. The lookup must not scan the routes, because it runs
 * once for each deleted member of an ECMP group.
 */
export function findEqualIcRoutes(view: ZoneView, router: LogicalRouter, row: LogicalRouterStaticRoute) {
  return groupIcRoutes(view, router, networkKey(row.ip_prefix)).get(getRouteKey(row)) ?? [];
}

/** Checks whether a transit switch of a router has an IC-SB route that equals one of the router's learned routes. */
export function isAdvertisedToRouter(
  view: ZoneView,
  router: LogicalRouter,
  row: LogicalRouterStaticRoute,
): boolean {
  return findEqualIcRoutes(view, router, row).some(
    (route) => listTransitPorts(view, router, route.transit_switch).length > 0,
  );
}

const getRouteKey = (route: Route | LogicalRouterStaticRoute) =>
  joinKey(route.ip_prefix, route.nexthop, route.route_table);

const groupIcRoutes = memoizePerPass((view: ZoneView, router: LogicalRouter, network: string) =>
  groupByKeys(findIcRoutesForRouter(view, router, network), (route) => [getRouteKey(route)]),
);

/** Returns the route tables in which a router can learn a route to a network. */
const listLearnableTables = memoizePerPass((view: ZoneView, router: LogicalRouter, network: string) => {
  const learnable = findIcRoutesForRouter(view, router, network).filter((route) =>
    listTransitPorts(view, router, route.transit_switch).some(
      (port) => findLearnRejection({ view, plan: DISCARD_WARNINGS, port, route, own: [] }) === null,
    ),
  );
  return new Set(learnable.map(({ route_table }) => route_table));
});

/** Returns the transit ports through which a router reaches the next hop of a learned route. */
function listNexthopPorts(
  view: ZoneView,
  router: LogicalRouter,
  row: LogicalRouterStaticRoute,
): TransitPort[] {
  const nexthop = parseNexthop(row.nexthop);
  if (nexthop === null) return [];
  return listRouterTransitPorts(view, router).filter((port) => isNexthopOnLink(port, unmapIpv4(nexthop)));
}
