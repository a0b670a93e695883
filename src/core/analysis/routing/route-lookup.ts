/** Looks up routes with the same precedence rules as ovn-northd. */

import { DISCARD_NEXTHOP, findOutputPort } from "#core/deployment/next-hops";
import { hasBehavior } from "#core/deployment/releases";
import type { ZoneView } from "#core/model/index";
import { memoizePerPass, networkKey, STATIC_ROUTES_BY_NETWORK } from "#core/model/index";
import type { Address, Prefix } from "#core/net/prefix";
import { clearHostBits, formatPrefix, parseNexthop } from "#core/net/prefix";
import type { LogicalRouter, LogicalRouterPort } from "#core/schema/nb";
import type { CompetingRoute } from "./best-route.ts";
import { selectBestRoute } from "./best-route.ts";
import type { TracePacket } from "./packet.ts";

/** The route with which a router forwards a packet. */
export interface ChosenRoute extends Pick<CompetingRoute, "kind" | "row" | "tie"> {
  readonly network: string;
}

/** One way in which a router can forward a packet. */
export interface ForwardingChoice {
  /** null for a discard route. */
  readonly port: LogicalRouterPort | null;
  readonly nexthop: Address;
  /** null if a policy chose the next hop. */
  readonly route: ChosenRoute | null;
}

/** Looks up the best routes for a packet. Returns several for a tie (see `ChosenRoute`), and none if no route matches. */
export function lookupRoutes(
  view: ZoneView,
  router: LogicalRouter,
  { source, destination }: TracePacket,
  table: string,
): ForwardingChoice[] {
  const cache = getLookupCache(view, router, table);
  const byDestination = findLongestMatch(cache.byDestination, destination, (length) =>
    lookupExactRoutes(view, router, destination, length, table),
  );
  const lookupSource = (length: number) =>
    lookupSourceRoutes(view, router, formatPrefix(clearHostBits({ ...source, length })), destination, table);
  const { length } = findLongestMatch(cache.bySource, source, lookupSource);
  // At the same prefix length, src-ip routes have lower priority than dst-ip routes. They are looked up again,
  // because the cached choices can be for another destination.
  return length > byDestination.length ? lookupSource(length) : [...byDestination.choices];
}

/** The routes with the longest prefix that contains an address. The length is -1 if no route matches. */
interface LongestMatch {
  readonly length: number;
  readonly choices: readonly ForwardingChoice[];
}

/** The matches in one route table, by address. The reachability analysis looks up each address many times. */
const getLookupCache = memoizePerPass((_view: ZoneView, _router: LogicalRouter, _table: string) => ({
  byDestination: new Map<string, LongestMatch>(),
  bySource: new Map<string, LongestMatch>(),
}));

function findLongestMatch(
  cache: Map<string, LongestMatch>,
  { words }: Address,
  lookup: (length: number) => ForwardingChoice[],
): LongestMatch {
  const key = words.join();
  const cached = cache.get(key);
  if (cached !== undefined) return cached;
  let match: LongestMatch = { length: -1, choices: [] };
  for (let length = words.length * 32; length >= 0 && match.length < 0; length--) {
    const choices = lookup(length);
    if (choices.length > 0) match = { length, choices };
  }
  cache.set(key, match);
  return match;
}

/** Looks up the best of the routes that contain all of `prefix`. Ignores src-ip routes. */
export function lookupCoveringRoutes(
  view: ZoneView,
  router: LogicalRouter,
  prefix: Prefix,
  table: string,
): ForwardingChoice[] {
  for (let { length } = prefix; length >= 0; length--) {
    const chosen = lookupExactRoutes(view, router, prefix, length, table);
    if (chosen.length > 0) return chosen;
  }
  return [];
}

/** Looks up the best of the routes to `destination` that have the given prefix length. */
function lookupExactRoutes(
  view: ZoneView,
  router: LogicalRouter,
  destination: Address,
  length: number,
  table: string,
): ForwardingChoice[] {
  const network = formatPrefix(clearHostBits({ ...destination, length }));
  return selectBestRoute(view, router, network, table)
    .candidates.filter(({ best }) => best)
    .map(({ kind, row, nexthop, port, tie }) => ({
      port: port === null ? null : (view.nbIndexes.routerPortByName.get(port) ?? null),
      nexthop: (nexthop === null ? null : parseNexthop(nexthop)) ?? destination,
      route: { kind, row, network, tie },
    }));
}

function lookupSourceRoutes(
  view: ZoneView,
  router: LogicalRouter,
  network: string,
  destination: Address,
  table: string,
): ForwardingChoice[] {
  const isInTable = (name: string) =>
    name === table || (name === "" && hasBehavior(view, "source-route-in-all-tables"));
  const usable = STATIC_ROUTES_BY_NETWORK.find(view, router, network)
    .filter((route) => route.policy === "src-ip" && isInTable(route.route_table))
    .flatMap((route) => {
      const [port, nexthop] =
        route.nexthop === DISCARD_NEXTHOP
          ? [null, destination]
          : [findOutputPort(view, router, route), parseNexthop(route.nexthop)];
      if (port === undefined || nexthop === null) return [];
      const { _uuid: uuid, ip_prefix: name } = route;
      const row = { database: "nb", table: "Logical_Router_Static_Route", uuid, name } as const;
      return [{ port, nexthop, row }];
    });
  const tie = usable.length > 1 ? "ecmp" : null;
  return usable.map(({ port, nexthop, row }) => ({
    port,
    nexthop,
    route: { kind: "static", row, network: networkKey(row.name), tie },
  }));
}
