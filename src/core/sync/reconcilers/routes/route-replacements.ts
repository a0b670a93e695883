/**
 * The routes that replace a withdrawn route. A replacement overlaps the route, is in the same route table, and
 * leads to the same transit port, and therefore to the same router on the same transit switch. A route that a
 * filter rejects is never inserted, so it is not a replacement. A removed or drained port has no routes to
 * insert, so its withdrawals never wait.
 */
import type { ZoneView } from "#core/model/index";
import {
  addressKey,
  findIcRoutesForRouter,
  isAggregateRoute,
  isLearnedRoute,
  joinKey,
  listTransitPorts,
  networkKey,
  prefixKey,
  splitKey,
} from "#core/model/index";
import type { Prefix } from "#core/net/prefix";
import { parseRoutePrefix, prefixesOverlap } from "#core/net/prefix";
import { listVipPrefixes } from "#core/net/vips";
import type { Route } from "#core/schema/ic-sb";
import type { ReplacementRule } from "#core/sync/plan/index";
import { DISCARD_WARNINGS } from "../shared/rejection.ts";
import { passesFilters, selectNexthop } from "./advertising-rules.ts";
import { listCoveredPrefixes } from "./covered-prefixes.ts";
import { createOverlapFinder } from "./overlapping-prefixes.ts";
import { groupAggregatesByPrefix, listRouteCandidates } from "./route-candidates.ts";

/** The overlap lookups for the tables from which routes are advertised. */
const LOCAL_PREFIX_FINDERS = [
  createOverlapFinder(
    (view) => view.nb.Logical_Router_Static_Route,
    (route) => (isLearnedRoute(route) ? [] : [route.ip_prefix]),
  ),
  createOverlapFinder(
    (view) => view.nb.Logical_Router_Port,
    (port) => port.networks,
  ),
  createOverlapFinder(
    (view) => view.nb.Load_Balancer,
    (loadBalancer) => listVipPrefixes(loadBalancer),
  ),
  createOverlapFinder(
    (view) => view.sb.Learned_Route,
    (route) => [route.ip_prefix],
  ),
];

const findOverlappingIcPrefixes = createOverlapFinder(
  (view) => view.icSb.Route,
  (route) => [route.ip_prefix],
);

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
    if (route === undefined || prefix === null || isFiltered(view, route, prefix)) return;
    for (const [text, [first]] of groupAggregatesByPrefix(view, route.transit_switch))
      if (first !== undefined && prefixesOverlap(first.aggregate, prefix))
        yield joinKey(route.transit_switch, text);
    for (const findOverlapping of LOCAL_PREFIX_FINDERS)
      for (const text of findOverlapping(view, prefix)) yield joinKey(route.transit_switch, prefixKey(text));
  },
};

/**
 * Checks whether an advertised route is withdrawn although its source still exists, and not because of an
 * aggregate. The sources of an aggregate are the routes that it covers.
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
  if (first === undefined) return false;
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
    // If the route is still advertised to the router, a learning rule has rejected it.
    const isOffered = findIcRoutesForRouter(view, router, network).some(
      ({ ip_prefix, nexthop, route_table, transit_switch }) =>
        ip_prefix === row.ip_prefix &&
        nexthop === row.nexthop &&
        route_table === row.route_table &&
        listTransitPorts(view, router, transit_switch).length > 0,
    );
    if (isOffered) return;
    for (const text of findOverlappingIcPrefixes(view, prefix)) yield joinKey(routerId, networkKey(text));
  },
};
