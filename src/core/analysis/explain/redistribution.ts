/** Determines whether a router redistributes a learned route into a routing protocol such as BGP. */

import { hasBehavior } from "#core/deployment/releases";
import type { ZoneView } from "#core/model/index";
import { isLearnedRoute, isTrue, STATIC_ROUTES_BY_NETWORK } from "#core/model/index";
import type { LogicalRouter } from "#core/schema/nb";

/** How a router redistributes a learned route into a dynamic routing protocol. */
export interface Redistribution {
  /** The `dynamic-routing-redistribute` value that applies to the route. */
  readonly token: "connected" | "static" | "hub-spoke";
  /**
   * The router ports that announce the route. A port announces the route if its
   * `dynamic-routing-redistribute` option includes `token`.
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
  if (!isTrue(router.options.get("dynamic-routing"))) return null;
  const learned = STATIC_ROUTES_BY_NETWORK.find(view, router, network).find(isLearnedRoute);
  if (learned === undefined) return null;
  return getRedistributionByOrigin(view, router, learned.options.get("origin"));
}

/** Determines how a router would redistribute a learned route that has the given origin. */
export function getRedistributionByOrigin(
  view: ZoneView,
  router: LogicalRouter,
  origin: string | undefined,
): Redistribution {
  const option = "dynamic-routing-redistribute";
  const token = getRedistributeToken(view, origin);
  const ports = router.ports
    .flatMap((uuid) => view.nb.Logical_Router_Port.get(uuid) ?? [])
    .filter(({ options }) =>
      (options.get(option) ?? router.options.get(option) ?? "")
        .split(",")
        .some((word) => word.trim() === token),
    );
  return { token, ports: ports.map(({ name }) => name).sort() };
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
