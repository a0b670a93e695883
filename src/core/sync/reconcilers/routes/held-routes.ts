/** Finds the routes that make-before-break keeps in place, for `route explain`. */

import { joinKey, networkKey, prefixKey, splitKey } from "#core/model/index";
import type { Route } from "#core/schema/ic-sb";
import type { LogicalRouter } from "#core/schema/nb";
import type { ControllerView } from "#core/sync/plan/controller-view";
import type { Reconciler } from "#core/sync/plan/index";
import { findAwaitedReplacement } from "#core/sync/plan/index";
import { advertisedRouteReconciler } from "./advertised-routes.ts";
import { learnedRouteReconciler } from "./learned-routes.ts";

/**
 * A route that is no longer desired, but is not deleted until its replacement exists.
 *
 * @example const route: HeldRoute = { router: "lr1", replacement: "10.1.0.0/16" };
 */
export interface HeldRoute {
  /** The router that has learned the route; null for a route that the zone advertises. */
  readonly router: string | null;
  /** The network of one replacement that is missing. */
  readonly replacement: string;
}

/**
 * Lists a zone's advertised and learned routes to a network that wait for a replacement.
 *
 * @param routes the IC-SB routes to the network to check
 * @param routers the zone's routers to check
 */
export function listHeldRoutes(
  view: ControllerView,
  network: string,
  routes: readonly Route[],
  routers: readonly LogicalRouter[],
): HeldRoute[] {
  const check = (reconciler: Reconciler, key: string, router: string | null): HeldRoute[] => {
    const missing = findAwaitedReplacement(view, { reconciler, key });
    return missing === null ? [] : [{ router, replacement: networkKey(splitKey(missing.key)[1] ?? "") }];
  };
  const keys = routes
    .filter((route) => route.availability_zone === view.zone)
    .map(({ transit_switch, ip_prefix }) => joinKey(transit_switch, prefixKey(ip_prefix)));
  const advertised = [...new Set(keys)].flatMap((key) => check(advertisedRouteReconciler, key, null));
  const learned = routers.flatMap(({ _uuid, name }) =>
    check(learnedRouteReconciler, joinKey(_uuid, network), name),
  );
  return [...advertised, ...learned];
}
