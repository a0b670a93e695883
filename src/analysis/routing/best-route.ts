/**
 * Models how ovn-northd selects among a router's routes to one network. The priority of a route's flow
 * depends first on the prefix length and then on the kind of route. The order of the kinds varies between OVN
 * releases.
 */

import type { RowRef, ZoneView } from "#core/model/index";
import {
  isLearnedRoute,
  listDynamicRoutes,
  listRouterPorts,
  memoizePerPass,
  networkKey,
  routerPortRef,
  STATIC_ROUTES_BY_NETWORK,
  staticRouteRef,
} from "#core/model/index";
import type { NorthdRelease } from "#core/model/releases/releases";
import { detectNorthdRelease, hasBehavior } from "#core/model/releases/releases";
import { DISCARD_NEXTHOP, findOutputPort } from "#core/model/routing/next-hops";
import { matchesDestination } from "#core/model/tables/enumerations";
import { ORIGIN_OPTION, OVERRIDE_CONNECTED_OPTION } from "#core/schema/keys/index";
import type { LogicalRouter, LogicalRouterStaticRoute } from "#core/schema/nb";
import { groupByKeys } from "#core/util/group-by";
import { omitRouteCopies } from "./row-copies.ts";

/** One of a router's routes to a prefix. */
export interface CompetingRoute {
  /** A `learned` route comes from another zone. A `dynamic` route comes from a routing protocol. */
  readonly kind: "connected" | "static" | "learned" | "dynamic";
  readonly row: RowRef;
  readonly nexthop: string | null;
  /** The output port. If null, ovn-northd ignores the route unless it is a discard route. */
  readonly port: string | null;
  /** null if the route applies to all route tables. */
  readonly routeTable: string | null;
  /** True if no other route takes precedence over this route. */
  readonly best: boolean;
  /**
   * How the traffic is divided if this route and others are best; null otherwise.
   * - `ecmp`: each route carries a share of the connections.
   * - `unspecified`: ovn-northd writes flows with the same match and priority. One of them takes all traffic,
   *   and the databases do not show which.
   */
  readonly tie: "ecmp" | "unspecified" | null;
}

/** A router's routes to a prefix, and which of them ovn-northd selects. */
export interface BestRouteSelection {
  readonly northd: NorthdRelease;
  readonly candidates: readonly CompetingRoute[];
}

interface RankedRoute extends Omit<CompetingRoute, "best" | "tie"> {
  readonly rank: number;
  /** Whether ovn-northd can put the route into an ECMP group. */
  readonly supportsEcmp: boolean;
}

/**
 * Lists a router's routes to a network and determines which of them ovn-northd selects. Equal routes count once.
 * @param table the route table to search; defaults to all tables
 */
export function selectBestRoute(
  view: ZoneView,
  router: LogicalRouter,
  network: string,
  table?: string,
): BestRouteSelection {
  const northd = detectNorthdRelease(view);
  const all = [
    ...rankConnectedRoutes(view, router, network),
    ...rankStaticRoutes(view, router, network),
    ...rankDynamicRoutes(view, router, network),
  ].filter(({ routeTable }) => table === undefined || routeTable === null || routeTable === table);
  if (all.length === 0) return { northd, candidates: [] };
  const installed = all.filter(isInstalled);
  const topRanks = summarizeByTable(installed, (competing) =>
    competing.reduce((top, { rank }) => Math.max(top, rank), 0),
  );
  const best = new Set(installed.filter(({ rank, routeTable }) => rank === topRanks.get(routeTable)));
  const ties = summarizeByTable([...best], (tied): CompetingRoute["tie"] => {
    if (tied.length < 2) return null;
    return tied.every(({ supportsEcmp }) => supportsEcmp) ? "ecmp" : "unspecified";
  });
  const candidates = all.map((route): CompetingRoute => {
    const { kind, row, nexthop, port, routeTable } = route;
    const tie = best.has(route) ? (ties.get(routeTable) ?? null) : null;
    return { kind, row, nexthop, port, routeTable, best: best.has(route), tie };
  });
  return { northd, candidates };
}

/** Summarizes the routes that compete in each route table. */
function summarizeByTable<T>(routes: readonly RankedRoute[], summarize: (competing: RankedRoute[]) => T) {
  const listCompeting = (table: string | null) =>
    routes.filter(({ routeTable }) => table === null || routeTable === null || routeTable === table);
  const tables = new Set(routes.map(({ routeTable }) => routeTable));
  return new Map([...tables].map((table) => [table, summarize(listCompeting(table))]));
}

/** Whether ovn-northd installs a flow for the route. */
function isInstalled({ port, nexthop }: Pick<CompetingRoute, "port" | "nexthop">): boolean {
  return port !== null || nexthop === DISCARD_NEXTHOP;
}

const groupPortsByNetwork = memoizePerPass((view: ZoneView, router: LogicalRouter) =>
  groupByKeys(listRouterPorts(view, router), ({ networks }) => [...new Set(networks.map(networkKey))]),
);

function rankConnectedRoutes(view: ZoneView, router: LogicalRouter, network: string): RankedRoute[] {
  return (groupPortsByNetwork(view, router).get(network) ?? []).map((port) => ({
    kind: "connected",
    row: routerPortRef(port),
    nexthop: null,
    port: port.name,
    routeTable: null,
    rank: RANK_CONNECTED,
    supportsEcmp: false,
  }));
}

// The rank of each kind of route; a higher rank wins. Releases before 25.03 have no dynamic routes.
const RANK_CONNECTED = 6;
const RANK_STATIC = 4;
const RANK_DYNAMIC = 2;
// The ranks of routes that have options:override-connected.
const RANK_OVERRIDING_STATIC = 10;
const RANK_OVERRIDING_CONNECTED = 8;

function rankStaticRoutes(view: ZoneView, router: LogicalRouter, network: string): RankedRoute[] {
  const routes = STATIC_ROUTES_BY_NETWORK.find(view, router, network).filter(({ policy }) =>
    matchesDestination(policy),
  );
  return omitRouteCopies(routes).map((route) => {
    const rank = getOriginRank(view, route);
    return {
      kind: isLearnedRoute(route) ? "learned" : "static",
      row: staticRouteRef(route),
      nexthop: route.nexthop,
      port: findOutputPort(view, router, route)?.name ?? null,
      // A route with origin `connected` applies to all route tables, unless the route specifies a table.
      routeTable: rank === RANK_CONNECTED && route.route_table === "" ? null : route.route_table,
      rank,
      supportsEcmp: !hasConnectedOrigin(view, route) || !hasBehavior(view, "no-ecmp-for-connected-origin"),
    };
  });
}

/** Returns the rank that ovn-northd gives to a static route. The route with the highest rank is preferred. */
function getOriginRank(view: ZoneView, route: LogicalRouterStaticRoute): number {
  const overrides = OVERRIDE_CONNECTED_OPTION.get(route) && hasBehavior(view, "override-connected");
  if (hasConnectedOrigin(view, route)) return overrides ? RANK_OVERRIDING_CONNECTED : RANK_CONNECTED;
  return overrides ? RANK_OVERRIDING_STATIC : RANK_STATIC;
}

function hasConnectedOrigin(view: ZoneView, route: LogicalRouterStaticRoute): boolean {
  const origin = ORIGIN_OPTION.get(route);
  return (
    origin === "connected" ||
    (origin === "connected-dynamic" && hasBehavior(view, "connected-dynamic-origin"))
  );
}

const groupDynamicRoutes = memoizePerPass((view: ZoneView, router: LogicalRouter) =>
  groupByKeys(listDynamicRoutes(view, router), (route) => [networkKey(route.ip_prefix)]),
);

function rankDynamicRoutes(view: ZoneView, router: LogicalRouter, network: string): RankedRoute[] {
  return (groupDynamicRoutes(view, router).get(network) ?? []).map((route) => ({
    kind: "dynamic",
    row: { database: "sb", table: "Learned_Route", uuid: route._uuid, name: route.ip_prefix },
    nexthop: route.nexthop,
    port: view.sb.Port_Binding.follow(route.logical_port)?.logical_port ?? null,
    // The flow matches only the default table (`lr_in_ip_routing`, observed in 26.03.1).
    routeTable: "",
    rank: RANK_DYNAMIC,
    supportsEcmp: true,
  }));
}
