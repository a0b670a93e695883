/** Looks up routes with the same precedence rules as ovn-northd. */

import type { ZoneView } from "#core/model/index";
import {
  listDynamicRoutes,
  listRouterPorts,
  listStaticRoutes,
  memoizeByIdentity,
  memoizePerPass,
  networkKey,
  STATIC_ROUTES_BY_NETWORK,
  staticRouteRef,
} from "#core/model/index";
import { hasBehavior } from "#core/model/releases/releases";
import { DISCARD_NEXTHOP, findAdjacentRouterPort, findOutputPort } from "#core/model/routing/next-hops";
import { matchesSource } from "#core/model/tables/enumerations";
import type { Address, Prefix } from "#core/net/prefix";
import { formatPrefix, formatSupernet, parseNexthop, parseRoutePrefix } from "#core/net/prefix";
import type { LogicalRouter, LogicalRouterPort } from "#core/schema/nb";
import { getOrCreate } from "#core/util/maps";
import { compareNatural } from "#core/util/natural-order";
import type { CompetingRoute } from "./best-route.ts";
import { selectBestRoute } from "./best-route.ts";
import { isKubeOvnRouter } from "./kube-ovn-policies.ts";
import type { TracePacket } from "./packet.ts";
import { omitRouteCopies } from "./row-copies.ts";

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
): readonly ForwardingChoice[] {
  const cache = getLookupCache(view, router, table);
  const byDestination = lookupDestination(view, router, destination, table);
  if (cache.lengths.source.length === 0) return byDestination.choices;
  const lookupSource = (length: number) =>
    lookupSourceRoutes(view, router, formatSupernet(source, length), destination, table);
  const { length } = findLongestMatch(cache.bySource, source, cache.lengths.source, lookupSource);
  // The src-ip routes are looked up again, because the cached choices can be for another destination.
  const isBySource = length >= 0 && length >= getMinSourceLength(view, router, destination, table);
  return isBySource ? lookupSource(length).sort(compareChoices) : byDestination.choices;
}

/** Indexes the result of `lookupRoutes` by the UUID of the route. */
export const indexChoices = memoizeByIdentity(
  (choices: readonly ForwardingChoice[]) =>
    new Map(choices.map((choice) => [choice.route?.row.uuid, choice])),
);

/** Returns the prefix length that a src-ip route needs to take precedence over the best route to a destination. */
export function getMinSourceLength(
  view: ZoneView,
  router: LogicalRouter,
  destination: Address,
  table: string,
): number {
  const { length } = lookupDestination(view, router, destination, table);
  // kube-ovn patches ovn-northd so that a src-ip route takes precedence only over a default route.
  if (isKubeOvnRouter(router)) return length > 0 ? Number.POSITIVE_INFINITY : 0;
  // At the same prefix length, src-ip routes have lower priority than dst-ip routes.
  return length + 1;
}

function lookupDestination(
  view: ZoneView,
  router: LogicalRouter,
  destination: Address,
  table: string,
): LongestMatch {
  const { byDestination, lengths } = getLookupCache(view, router, table);
  return findLongestMatch(byDestination, destination, lengths.destination, (length) =>
    lookupExactRoutes(view, router, destination, length, table),
  );
}

/** Orders tied routes by their values. A simulation gives its rows random UUIDs, which must not affect a plan. */
function compareChoices(left: ForwardingChoice, right: ForwardingChoice): number {
  const getKey = ({ port, nexthop, route }: ForwardingChoice) =>
    `${route?.kind} ${nexthop.words.join()} ${port?.name}`;
  return compareNatural(getKey(left), getKey(right));
}

/** The routes with the longest prefix that contains an address. The length is -1 if no route matches. */
interface LongestMatch {
  readonly length: number;
  readonly choices: readonly ForwardingChoice[];
}

/** The word of an IPv4 address, or the joined words of an IPv6 address. */
type AddressKey = number | string | undefined;

const NO_MATCH: LongestMatch = { length: -1, choices: [] };

/** The matches in one route table, by address. The reachability analysis looks up each address many times. */
const getLookupCache = memoizePerPass((view: ZoneView, router: LogicalRouter, _table: string) => ({
  lengths: listPrefixLengths(view, router),
  byDestination: new Map<AddressKey, LongestMatch>(),
  bySource: new Map<AddressKey, LongestMatch>(),
  byPrefix: new Map<string, readonly ForwardingChoice[]>(),
}));

/** All prefix lengths, the longest first. */
const ALL_LENGTHS = Array.from({ length: 129 }, (_, i) => 128 - i);
/** With more routes, trying every prefix length is faster than finding the lengths that are in use. */
const MAX_SCANNED_ROUTES = 1000;

/** Lists the prefix lengths at which a router can have a route, the longest first. */
function listPrefixLengths(view: ZoneView, router: LogicalRouter) {
  const dynamic = listDynamicRoutes(view, router);
  if (router.static_routes.length + router.ports.length + dynamic.length > MAX_SCANNED_ROUTES)
    return { source: ALL_LENGTHS, destination: ALL_LENGTHS };
  const toLengths = (prefixes: readonly string[]) =>
    [...new Set(prefixes.map((text) => parseRoutePrefix(text)?.length ?? 0))].sort(
      (left, right) => right - left,
    );
  const routes = listStaticRoutes(view, router);
  return {
    source: toLengths(routes.filter(({ policy }) => matchesSource(policy)).map((route) => route.ip_prefix)),
    destination: toLengths([
      ...[...routes, ...dynamic].map((route) => route.ip_prefix),
      ...listRouterPorts(view, router).flatMap(({ networks }) => networks),
    ]),
  };
}

function findLongestMatch(
  cache: Map<AddressKey, LongestMatch>,
  { words }: Address,
  lengths: readonly number[],
  lookup: (length: number) => ForwardingChoice[],
): LongestMatch {
  if (lengths.length === 0) return NO_MATCH;
  const key = words.length === 1 ? words[0] : words.join();
  const cached = cache.get(key);
  if (cached !== undefined) return cached;
  let match = NO_MATCH;
  for (const length of lengths) {
    if (match !== NO_MATCH) break;
    if (length > words.length * 32) continue;
    const choices = lookup(length);
    if (choices.length > 0) match = { length, choices: choices.sort(compareChoices) };
  }
  cache.set(key, match);
  return match;
}

export const hasRouteTable = memoizePerPass((view: ZoneView, router: LogicalRouter, table: string) =>
  listStaticRoutes(view, router).some((route) => route.route_table === table),
);

/**
 * Checks whether two route tables are meant to have different routes. They must have different names, neither
 * may be the main table, and `table` must be in use on the router.
 */
export function isSeparateTable(
  view: ZoneView,
  router: LogicalRouter,
  table: string,
  other: string,
): boolean {
  return table !== "" && other !== "" && other !== table && hasRouteTable(view, router, table);
}

/** Looks up the best of the routes that contain all of `prefix`. Ignores src-ip routes. */
export function lookupCoveringRoutes(
  view: ZoneView,
  router: LogicalRouter,
  prefix: Prefix,
  table: string,
): readonly ForwardingChoice[] {
  const { byPrefix, lengths } = getLookupCache(view, router, table);
  return getOrCreate(byPrefix, formatPrefix(prefix), () => {
    for (const length of lengths.destination) {
      const chosen = length > prefix.length ? [] : lookupExactRoutes(view, router, prefix, length, table);
      if (chosen.length > 0) return chosen;
    }
    return [];
  });
}

/** Looks up the best of the routes to `destination` that have the given prefix length. */
function lookupExactRoutes(
  view: ZoneView,
  router: LogicalRouter,
  destination: Address,
  length: number,
  table: string,
): ForwardingChoice[] {
  const network = formatSupernet(destination, length);
  return selectBestRoute(view, router, network, table)
    .candidates.filter(({ best }) => best)
    .map(({ kind, row, nexthop, port, tie }) => ({
      port: view.nbIndexes.routerPortByName.get(port) ?? null,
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
  const usable = omitRouteCopies(STATIC_ROUTES_BY_NETWORK.find(view, router, network))
    .filter((route) => matchesSource(route.policy) && isInTable(route.route_table))
    .flatMap((route) => {
      const [port, nexthop] =
        route.nexthop === DISCARD_NEXTHOP
          ? [null, destination]
          : [findOutputPort(view, router, route), parseNexthop(route.nexthop)];
      if (port === undefined || nexthop === null) return [];
      return [{ port, nexthop, row: staticRouteRef(route) }];
    });
  const tie = usable.length > 1 ? "ecmp" : null;
  return usable.map(({ port, nexthop, row }) => ({
    port,
    nexthop,
    route: { kind: "static", row, network: networkKey(row.name), tie },
  }));
}

/** Checks whether a router is `owner`, or routes a network to `owner` through the routers of its own zone. */
export function leadsToRouter(
  view: ZoneView,
  router: LogicalRouter,
  owner: LogicalRouter,
  network: Prefix,
): boolean {
  const reached = new Set([router]);
  // The loop also visits the routers that it adds.
  for (const current of reached) {
    if (current._uuid === owner._uuid) return true;
    for (const { port, nexthop } of lookupCoveringRoutes(view, current, network, "")) {
      const adjacent = port === null ? undefined : findAdjacentRouterPort(view, port, nexthop);
      const next = view.nbIndexes.routerByPort.get(adjacent?._uuid);
      if (next !== undefined) reached.add(next);
    }
  }
  return false;
}
