/** The options and rows through which a router takes part in a routing protocol such as BGP. */
import type { Route } from "../../schema/ic-sb.ts";
import { DYNAMIC_ROUTING_OPTION, ROUTE_ROUTER_KEY, ROUTE_SOURCE_KEY } from "../../schema/keys/index.ts";
import type { LogicalRouter } from "../../schema/nb.ts";

/** Checks whether a router exchanges routes with a routing protocol (ovn-nb(5), `dynamic-routing`). */
export function hasDynamicRouting(router: LogicalRouter): boolean {
  return DYNAMIC_ROUTING_OPTION.get(router);
}

/**
 * Checks whether a zone has an IC-SB route from a routing protocol. The origin is not conclusive, because it is
 * `connected` in OVN 26.03. Only such a route has its router as the source row.
 */
export function isDynamicIcRoute(route: Route): boolean {
  return ROUTE_SOURCE_KEY.has(route) && ROUTE_SOURCE_KEY.get(route) === ROUTE_ROUTER_KEY.get(route);
}
