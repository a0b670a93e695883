import { isDiscarded, listActiveAggregates } from "#analysis/doctor/facts/routes/aggregates";
import { defineCheck } from "#analysis/doctor/model/check";
import type { ZoneView } from "#core/model/index";
import {
  isLearnedRoute,
  listLoadBalancers,
  loadBalancerRef,
  routerRef,
  STATIC_ROUTES_BY_NETWORK,
} from "#core/model/index";
import { formatSupernet } from "#core/net/prefix";
import { parseVip } from "#core/net/vips";
import type { LogicalRouter } from "#core/schema/nb";
import type { DeploymentState } from "#deployment/state/deployment-state";

/**
 * Reports load balancer VIPs that are inside a learned network. Load balancing happens before routing, so
 * traffic to such a VIP does not follow the learned route.
 */
export const vipShadowsLearnedRoute = defineCheck({
  code: "IC0622",
  name: "vip-shadows-learned-route",
  subject: "tenant",
  severity: "warning",
  title: "a load balancer VIP is inside another zone's network",
  requires: [],
  *findIn({ name: zone, view }, _planned, deployment) {
    for (const router of view.nb.Logical_Router)
      for (const loadBalancer of listLoadBalancers(view, router))
        for (const key of loadBalancer.vips.keys()) {
          const learned = findCoveringLearnedNetwork(view, router, key);
          if (learned === undefined || isInUnusedAggregatePart(deployment, learned, key)) continue;
          yield {
            zone,
            text: `VIP ${key} of load balancer ${loadBalancer.name} on router ${router.name} is in learned network ${learned}: traffic to it never reaches the other zone`,
            rows: [loadBalancerRef(loadBalancer)],
            key: [routerRef(router), loadBalancerRef(loadBalancer), learned],
            fix: [],
          };
        }
  },
});

/** Checks whether a learned network is an aggregate whose router would discard the traffic to a VIP. */
function isInUnusedAggregatePart(deployment: DeploymentState, network: string, key: string): boolean {
  const vip = parseVip(key);
  return listActiveAggregates(deployment).some(
    (active) => vip !== null && active.aggregate.text === network && isDiscarded(active, vip),
  );
}

/**
 * Returns the learned network that contains a VIP. Learned host routes are ignored, because a host route to
 * the VIP indicates that another zone offers the same service.
 */
function findCoveringLearnedNetwork(view: ZoneView, router: LogicalRouter, key: string): string | undefined {
  const vip = parseVip(key);
  for (let length = (vip?.length ?? 0) - 1; vip !== null && length > 0; length--) {
    const network = formatSupernet(vip, length);
    const found = STATIC_ROUTES_BY_NETWORK.find(view, router, network);
    if (found.some(isLearnedRoute)) return network;
  }
  return undefined;
}
