/**
 * Finds routes whose next hop is on a transit switch. Learned routes and manually added routes are treated
 * alike.
 */

import type { ZoneView } from "#core/model/index";
import { listOwnStaticRoutes, listRouterPorts, listStaticRoutes } from "#core/model/index";
import { findOutputPort } from "#core/model/routing/next-hops";
import { matchesDestination } from "#core/model/tables/enumerations";
import { isOnTransitSwitch } from "#core/model/transit/transit-ports";
import type { Address, Prefix } from "#core/net/prefix";
import { clearHostBits, parseRoutePrefix } from "#core/net/prefix";
import type { LogicalRouter, LogicalRouterStaticRoute } from "#core/schema/nb";
import type { TracePacket } from "./packet.ts";

/** A destination-based route to another zone. */
export interface TransitRoute {
  readonly route: LogicalRouterStaticRoute;
  /** The destination network, without host bits. */
  readonly prefix: Prefix;
}

/**
 * Yields a router's routes to other zones.
 * @param kind `static` omits the learned routes
 */
export function* listTransitRoutes(
  view: ZoneView,
  router: LogicalRouter,
  kind: "all" | "static" = "all",
): Generator<TransitRoute> {
  // A router can have 100,000 routes, but the routes share a few next hops.
  const isTransitByNexthop = new Map<string, boolean>();
  for (const route of (kind === "static" ? listOwnStaticRoutes : listStaticRoutes)(view, router)) {
    if (!matchesDestination(route.policy)) continue;
    const key = `${route.nexthop} ${route.output_port} ${route.bfd}`;
    const isTransit =
      isTransitByNexthop.get(key) ?? isOnTransitSwitch(view, findOutputPort(view, router, route));
    isTransitByNexthop.set(key, isTransit);
    const prefix = isTransit ? parseRoutePrefix(route.ip_prefix) : null;
    if (prefix !== null) yield { route, prefix: clearHostBits(prefix) };
  }
}

/**
 * Returns an address near the start of a network and an address in the network's upper half. A more specific
 * route can cover one of these addresses, but not both.
 */
export function listProbeAddresses(network: Prefix): Address[] {
  const { family, words, length } = clearHostBits(network);
  const bits = words.length * 32;
  const setBit = (from: readonly number[], bit: number) =>
    from.map((word, i) => (i === bit >> 5 ? (word | (0x80000000 >>> (bit & 31))) >>> 0 : word));
  // Host number 2 avoids the network address and the usual router address.
  const first = length < bits - 1 ? setBit(words, bits - 2) : words;
  return (length < bits ? [first, setBit(words, length)] : [first]).map((addressWords) => ({
    family,
    words: addressWords,
  }));
}

/** Builds an ICMP echo request. The default source is the unspecified address. */
export function buildProbePacket(
  destination: Address,
  source: Address = { family: destination.family, words: destination.words.map(() => 0) },
): TracePacket {
  return { source, destination, service: null, isReply: false };
}

/** Checks whether a router has a port on a transit switch, and can therefore learn routes. */
export function hasTransitPort(view: ZoneView, router: LogicalRouter | undefined): boolean {
  return router !== undefined && listRouterPorts(view, router).some((port) => isOnTransitSwitch(view, port));
}
