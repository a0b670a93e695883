/** Describes the effect of forced SNAT on a distributed router, for which OVN does not implement it. */

import { isGatewayRouter } from "#core/model/gateways/chassis";
import { parsePrefix } from "#core/net/prefix";
import { FORCED_SNAT_OPTION } from "#core/schema/keys/index";
import type { LogicalRouter } from "#core/schema/nb";

/**
 * Checks whether a router leaves the replies of its load balancers untranslated (lr_out_undnat, observed in 23.03.1
 * and 26.03.1). A distributed router ignores the value `router_ip`.
 */
export function skipsLoadBalancerReplies(router: LogicalRouter): boolean {
  const [first = ""] = FORCED_SNAT_OPTION.get(router)?.split(" ") ?? [];
  return !isGatewayRouter(router) && parsePrefix(first) !== null;
}
