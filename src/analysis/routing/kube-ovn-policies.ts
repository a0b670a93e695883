/** Recognizes the routers and policies that kube-ovn maintains. */

import { VENDOR_KEY } from "#core/schema/keys/index";
import type { LogicalRouter, LogicalRouterPolicy } from "#core/schema/nb";

const GATEWAY_POLICY_PRIORITY = 29000;

/**
 * Checks whether a policy reroutes the traffic of pods to a gateway. A few seconds after the router has learned a
 * route, kube-ovn exempts the route's prefix from these policies.
 */
export function isKubeOvnGatewayPolicy(
  router: LogicalRouter,
  policy: Pick<LogicalRouterPolicy, "priority">,
): boolean {
  return isKubeOvnRouter(router) && Number(policy.priority) === GATEWAY_POLICY_PRIORITY;
}

export function isKubeOvnRouter(router: LogicalRouter): boolean {
  return VENDOR_KEY.get(router) === "kube-ovn";
}
