/**
 * Which of a router's routes to one network takes the packets. northd turns each into a flow, whose priority
 * depends on the length of the prefix, and then on the kind of route; how, on northd's release.
 */
import type { Subject, View } from "../../model/index.ts";
import {
  dynamicRoutesOf,
  isLearned,
  isTrue,
  networkKey,
  routerPortSubject,
  STATIC_ROUTES_BY_NETWORK,
} from "../../model/index.ts";
import type { LogicalRouter, LogicalRouterStaticRoute } from "../../schema/nb.ts";
import type { Northd } from "./northd.ts";
import { northdOf } from "./northd.ts";
import { portTowards } from "./outputs.ts";

export interface Contender {
  /** `learned`: from another zone. `dynamic`: by a routing protocol. */
  readonly kind: "connected" | "static" | "learned" | "dynamic";
  readonly row: Subject;
  readonly nexthop: string | null;
  /** The router's port by which it leads; null: by none, and northd leaves it out unless it discards. */
  readonly port: string | null;
  /** The route table that it is for; null: all of them. */
  readonly routeTable: string | null;
  /** Whether no other one goes before it. Of several that win one is taken, or all in turn. */
  readonly wins: boolean;
}

export interface Choice {
  readonly northd: Northd;
  readonly contenders: readonly Contender[];
}

interface Ranked extends Omit<Contender, "wins"> {
  readonly rank: number;
}

/** @param table the route table in which packets look; default: whichever it is */
export function choiceOf(view: View, router: LogicalRouter, network: string, table?: string): Choice {
  const northd = northdOf(view);
  const all = [
    ...connected(view, router, network),
    ...statics(view, router, network, northd.release),
    ...dynamics(view, router, network),
  ].filter(({ routeTable }) => table === undefined || routeTable === null || routeTable === table);
  const isRival = (a: Ranked, b: Ranked) =>
    a.routeTable === null || b.routeTable === null || a.routeTable === b.routeTable;
  const contenders = all.map(({ rank, ...one }): Contender => {
    const isBeaten = all.some(
      (other) => isUsed(other) && other.rank > rank && isRival(other, { rank, ...one }),
    );
    const wins = isUsed(one) && !isBeaten;
    return { ...one, wins };
  });
  return { northd, contenders };
}

/** What a static route says instead of a next hop, if it is there to drop packets. */
export const DISCARD = "discard";

/** Whether northd makes a flow of it. */
function isUsed({ port, nexthop }: Pick<Contender, "port" | "nexthop">): boolean {
  return port !== null || nexthop === DISCARD;
}

function connected(view: View, router: LogicalRouter, network: string): Ranked[] {
  const ports = router.ports.flatMap((uuid) => view.nb.Logical_Router_Port.get(uuid) ?? []);
  return ports
    .filter((port) => port.networks.some((text) => networkKey(text) === network))
    .map((port) => ({
      kind: "connected",
      row: routerPortSubject(port),
      nexthop: null,
      port: port.name,
      routeTable: null,
      rank: CONNECTED,
    }));
}

/** From 25.03 on; earlier ones know the first two alone. */
const [CONNECTED, STATIC, DYNAMIC] = [6, 4, 2];
/** From 26.09 on, of routes that ask to go before connected networks. */
const [OVERRIDING_STATIC, OVERRIDING_CONNECTED] = [10, 8];

function statics(view: View, router: LogicalRouter, network: string, release: string): Ranked[] {
  const routes = staticsTo(view, router, network);
  return routes.map((route) => {
    const rank = rankAmong(routes, route, release);
    return {
      kind: isLearned(route) ? "learned" : "static",
      row: {
        database: "nb",
        table: "Logical_Router_Static_Route",
        uuid: route._uuid,
        name: route.ip_prefix,
      },
      nexthop: route.nexthop,
      port: portTowards(view, router, route)?.name ?? null,
      routeTable: rank === CONNECTED ? null : route.route_table,
      rank,
    };
  });
}

function staticsTo(view: View, router: LogicalRouter, network: string): LogicalRouterStaticRoute[] {
  return STATIC_ROUTES_BY_NETWORK.of(view, router, network).filter((route) => route.policy !== "src-ip");
}

/** Whether a static route is in all route tables, as what northd takes for connected. */
export function isInAllTables(
  view: View,
  router: LogicalRouter,
  route: LogicalRouterStaticRoute,
  release: string,
): boolean {
  const routes = staticsTo(view, router, networkKey(route.ip_prefix));
  return rankAmong(routes, route, release) === CONNECTED;
}

/** @param routes all of the router's to the same network */
function rankAmong(
  routes: readonly LogicalRouterStaticRoute[],
  route: LogicalRouterStaticRoute,
  release: string,
): number {
  const namesakes = routes.filter(({ route_table }) => route_table === route.route_table);
  // Before 25.03 several routes to one network are balanced, whatever they stem from.
  const isBalanced = release < "25.03" && namesakes.length > 1;
  return isBalanced ? STATIC : rankOf(route, release);
}

function rankOf({ options }: LogicalRouterStaticRoute, release: string): number {
  const origin = options.get("origin");
  const overrides = release >= "26.09" && isTrue(options.get("override-connected"));
  const isConnected = origin === "connected" || (origin === "connected-dynamic" && release >= "26.09");
  if (isConnected) return overrides ? OVERRIDING_CONNECTED : CONNECTED;
  return overrides ? OVERRIDING_STATIC : STATIC;
}

function dynamics(view: View, router: LogicalRouter, network: string): Ranked[] {
  return dynamicRoutesOf(view, router)
    .filter((route) => networkKey(route.ip_prefix) === network)
    .map((route) => ({
      kind: "dynamic",
      row: { database: "sb", table: "Learned_Route", uuid: route._uuid, name: route.ip_prefix },
      nexthop: route.nexthop,
      port: view.sb.Port_Binding.get(route.logical_port)?.logical_port ?? null,
      routeTable: null,
      rank: DYNAMIC,
    }));
}
