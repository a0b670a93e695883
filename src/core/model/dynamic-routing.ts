/** The options and rows through which a router takes part in a routing protocol such as BGP. */
import type { Route } from "../schema/ic-sb.ts";
import type { LogicalRouter } from "../schema/nb.ts";
import { isTrue } from "./zone-view.ts";

/** The router port option that stops ovn-controller from learning dynamic routes at the port (ovn-nb(5)). */
export const NO_DYNAMIC_LEARNING_OPTION = "dynamic-routing-no-learning";

/** Checks whether a router exchanges routes with a routing protocol (ovn-nb(5), `dynamic-routing`). */
export function hasDynamicRouting({ options }: LogicalRouter): boolean {
  return isTrue(options.get("dynamic-routing"));
}

/**
 * Checks whether a zone has an IC-SB route from a routing protocol. The origin is not conclusive, because it is
 * `connected` in OVN 26.03. Only such a route has its router as the source row.
 */
export function isDynamicIcRoute({ external_ids: ids }: Route): boolean {
  return ids.has("nb-id") && ids.get("nb-id") === ids.get("lr-id");
}
