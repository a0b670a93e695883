/** The options and rows through which a router takes part in a routing protocol such as BGP. */
import type { Route } from "../../schema/ic-sb.ts";
import { DYNAMIC_ROUTING_OPTION, ROUTE_ROUTER_KEY, ROUTE_SOURCE_KEY } from "../../schema/keys/index.ts";
import type { LogicalRouter } from "../../schema/nb.ts";

/** Checks whether a router exchanges routes with a routing protocol (ovn-nb(5), `dynamic-routing`). */
export function hasDynamicRouting(router: LogicalRouter): boolean {
  return DYNAMIC_ROUTING_OPTION.get(router);
}

/**
 * Checks whether an IC-SB route comes from a routing protocol. Only such a route names its router as its
 * source row, so that `nb-id` equals `lr-id`. The `origin` column is not conclusive, because OVN 26.03 sets
 * it to `connected`.
 */
export function isDynamicIcRoute(route: Route): boolean {
  return ROUTE_SOURCE_KEY.has(route) && ROUTE_SOURCE_KEY.get(route) === ROUTE_ROUTER_KEY.get(route);
}
