/**
 * Which of a router's routes to one network takes the packets. northd turns each into a flow, whose priority
 * depends on the length of the prefix, and then on the kind of route; how, on northd's release.
 */
import type { RowRef, ZoneView } from "../model/index.ts";
import {
  isLearnedRoute,
  isTrue,
  listDynamicRoutes,
  networkKey,
  routerPortRef,
  STATIC_ROUTES_BY_NETWORK,
} from "../model/index.ts";
import type { LogicalRouter, LogicalRouterStaticRoute } from "../schema/nb.ts";
import type { NorthdRelease } from "./northd-release.ts";
import { detectNorthdRelease } from "./northd-release.ts";
import { findOutputPort } from "./output-port.ts";

/** One of a router's routes to a prefix. */
export interface CompetingRoute {
  /** `learned`: from another zone. `dynamic`: by a routing protocol. */
  readonly kind: "connected" | "static" | "learned" | "dynamic";
  readonly row: RowRef;
  readonly nexthop: string | null;
  /** The router's port by which it leads; null: by none, and northd leaves it out unless it discards. */
  readonly port: string | null;
  /** The route table that it is for; null: all of them. */
  readonly routeTable: string | null;
  /** Whether no other one goes before it. Of several that win one is taken, or all in turn. */
  readonly best: boolean;
}

/** A router's routes to a prefix, and which of them ovn-northd selects. */
export interface BestRouteSelection {
  readonly northd: NorthdRelease;
  readonly candidates: readonly CompetingRoute[];
}

interface RankedRoute extends Omit<CompetingRoute, "best"> {
  readonly rank: number;
}

/** @param table the route table in which packets look; default: whichever it is */
export function selectBestRoute(
  view: ZoneView,
  router: LogicalRouter,
  network: string,
  table?: string,
): BestRouteSelection {
  const northd = detectNorthdRelease(view);
  const all = [
    ...rankConnectedRoutes(view, router, network),
    ...rankStaticRoutes(view, router, network, northd.release),
    ...rankDynamicRoutes(view, router, network),
  ].filter(({ routeTable }) => table === undefined || routeTable === null || routeTable === table);
  const sharesRouteTable = (a: RankedRoute, b: RankedRoute) =>
    a.routeTable === null || b.routeTable === null || a.routeTable === b.routeTable;
  const candidates = all.map(({ rank, ...one }): CompetingRoute => {
    const isBeaten = all.some(
      (other) => isInstalled(other) && other.rank > rank && sharesRouteTable(other, { rank, ...one }),
    );
    const best = isInstalled(one) && !isBeaten;
    return { ...one, best };
  });
  return { northd, candidates };
}

/** What a static route says instead of a next hop, if it is there to drop packets. */
export const DISCARD_NEXTHOP = "discard";

/** Whether northd makes a flow of it. */
function isInstalled({ port, nexthop }: Pick<CompetingRoute, "port" | "nexthop">): boolean {
  return port !== null || nexthop === DISCARD_NEXTHOP;
}

function rankConnectedRoutes(view: ZoneView, router: LogicalRouter, network: string): RankedRoute[] {
  const ports = router.ports.flatMap((uuid) => view.nb.Logical_Router_Port.get(uuid) ?? []);
  return ports
    .filter((port) => port.networks.some((text) => networkKey(text) === network))
    .map((port) => ({
      kind: "connected",
      row: routerPortRef(port),
      nexthop: null,
      port: port.name,
      routeTable: null,
      rank: RANK_CONNECTED,
    }));
}

/** From 25.03 on; earlier ones know the first two alone. */
const [RANK_CONNECTED, RANK_STATIC, RANK_DYNAMIC] = [6, 4, 2];
/** From 26.09 on, of routes that ask to go before connected networks. */
const [RANK_OVERRIDING_STATIC, RANK_OVERRIDING_CONNECTED] = [10, 8];

function rankStaticRoutes(
  view: ZoneView,
  router: LogicalRouter,
  network: string,
  release: string,
): RankedRoute[] {
  const routes = findStaticRoutes(view, router, network);
  return routes.map((route) => {
    const rank = getEffectiveRank(routes, route, release);
    return {
      kind: isLearnedRoute(route) ? "learned" : "static",
      row: {
        database: "nb",
        table: "Logical_Router_Static_Route",
        uuid: route._uuid,
        name: route.ip_prefix,
      },
      nexthop: route.nexthop,
      port: findOutputPort(view, router, route)?.name ?? null,
      routeTable: rank === RANK_CONNECTED ? null : route.route_table,
      rank,
    };
  });
}

function findStaticRoutes(
  view: ZoneView,
  router: LogicalRouter,
  network: string,
): LogicalRouterStaticRoute[] {
  return STATIC_ROUTES_BY_NETWORK.find(view, router, network).filter((route) => route.policy !== "src-ip");
}

/** Whether a static route is in all route tables, as what northd takes for connected. */
export function isInAllRouteTables(
  view: ZoneView,
  router: LogicalRouter,
  route: LogicalRouterStaticRoute,
  release: string,
): boolean {
  const routes = findStaticRoutes(view, router, networkKey(route.ip_prefix));
  return getEffectiveRank(routes, route, release) === RANK_CONNECTED;
}

/** @param routes all of the router's to the same network */
function getEffectiveRank(
  routes: readonly LogicalRouterStaticRoute[],
  route: LogicalRouterStaticRoute,
  release: string,
): number {
  const sameTable = routes.filter(({ route_table }) => route_table === route.route_table);
  // Before 25.03 several routes to one network are balanced, whatever they stem from.
  const isBalanced = release < "25.03" && sameTable.length > 1;
  return isBalanced ? RANK_STATIC : getOriginRank(route, release);
}

function getOriginRank({ options }: LogicalRouterStaticRoute, release: string): number {
  const origin = options.get("origin");
  const overrides = release >= "26.09" && isTrue(options.get("override-connected"));
  const isConnected = origin === "connected" || (origin === "connected-dynamic" && release >= "26.09");
  if (isConnected) return overrides ? RANK_OVERRIDING_CONNECTED : RANK_CONNECTED;
  return overrides ? RANK_OVERRIDING_STATIC : RANK_STATIC;
}

function rankDynamicRoutes(view: ZoneView, router: LogicalRouter, network: string): RankedRoute[] {
  return listDynamicRoutes(view, router)
    .filter((route) => networkKey(route.ip_prefix) === network)
    .map((route) => ({
      kind: "dynamic",
      row: { database: "sb", table: "Learned_Route", uuid: route._uuid, name: route.ip_prefix },
      nexthop: route.nexthop,
      port: view.sb.Port_Binding.get(route.logical_port)?.logical_port ?? null,
      routeTable: null,
      rank: RANK_DYNAMIC,
    }));
}
