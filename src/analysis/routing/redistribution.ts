/** Determines whether a router redistributes a learned route into a routing protocol such as BGP. */

import type { ZoneView } from "#core/model/index";
import { hasDynamicRouting, isLearnedRoute, STATIC_ROUTES_BY_NETWORK } from "#core/model/index";
import { hasBehavior } from "#core/model/releases/releases";
import { findOutputPort } from "#core/model/routing/next-hops";
import { ORIGIN_OPTION, REDISTRIBUTE_OPTION } from "#core/schema/keys/index";
import type { LogicalRouter, LogicalRouterPort, LogicalRouterStaticRoute } from "#core/schema/nb";

/** How a router redistributes a learned route into a dynamic routing protocol. */
export interface Redistribution {
  /** The `dynamic-routing-redistribute` value that applies to the route. */
  readonly token: "connected" | "static" | "hub-spoke";
  /**
   * The transit ports for which ovn-northd writes an SB `Advertised_Route`. Empty if the route is not
   * redistributed.
   */
  readonly ports: readonly string[];
}

/**
 * Determines how a router redistributes a learned network into a routing protocol. Returns null if dynamic
 * routing is disabled or the router has not learned the network.
 */
export function findRedistribution(
  view: ZoneView,
  router: LogicalRouter,
  network: string,
): Redistribution | null {
  if (!hasDynamicRouting(router)) return null;
  const learned = STATIC_ROUTES_BY_NETWORK.find(view, router, network).filter(isLearnedRoute);
  const redistributed = learned.filter((route) => isRedistributed(view, router, route));
  const example = redistributed[0] ?? learned[0];
  if (example === undefined) return null;
  const ports = new Set(redistributed.flatMap((route) => findOutputPort(view, router, route)?.name ?? []));
  return { token: getRedistributeToken(view, ORIGIN_OPTION.get(example)), ports: [...ports].sort() };
}

/** Checks whether a router redistributes a static or learned route into a routing protocol. */
export function isRedistributed(
  view: ZoneView,
  router: LogicalRouter,
  route: LogicalRouterStaticRoute,
): boolean {
  const port = hasDynamicRouting(router) ? findOutputPort(view, router, route) : undefined;
  return port !== undefined && redistributesOrigin(view, router, port, ORIGIN_OPTION.get(route));
}

/**
 * Checks whether a router redistributes the routes that have the given origin and output port. ovn-northd reads
 * the option of the route's output port, not that of the uplink (observed in 26.03.1).
 */
export function redistributesOrigin(
  view: ZoneView,
  router: LogicalRouter,
  outputPort: LogicalRouterPort,
  origin: string | undefined,
): boolean {
  const tokens = (REDISTRIBUTE_OPTION.get(outputPort) ?? REDISTRIBUTE_OPTION.get(router) ?? "").split(",");
  const token = getRedistributeToken(view, origin);
  return hasDynamicRouting(router) && tokens.some((word) => word.trim() === token);
}

/**
 * Maps a route's origin to a `dynamic-routing-redistribute` value. An unknown origin is treated as static, as
 * in ovn-northd.
 */
function getRedistributeToken(view: ZoneView, origin: string | undefined): Redistribution["token"] {
  if (origin === "connected") return "connected";
  return origin === "connected-dynamic" && hasBehavior(view, "connected-dynamic-origin")
    ? "hub-spoke"
    : "static";
}
