import type { ZoneCheck } from "#core/doctor/framework/check";
import { loadBalancerRef } from "#core/doctor/shared/load-balancers";
import type { ZoneView } from "#core/model/index";
import { isLearnedRoute, listLoadBalancers, STATIC_ROUTES_BY_NETWORK } from "#core/model/index";
import { clearHostBits, formatPrefix } from "#core/net/prefix";
import { parseVip } from "#core/net/vips";
import type { LogicalRouter } from "#core/schema/nb";

/** A load balancer is asked before any route is. */
export const vipShadowsLearnedRoute: ZoneCheck = {
  code: "IC0622",
  name: "vip-shadows-learned-route",
  severity: "warning",
  title: "a load balancer takes packets for an address that is in another zone's network",
  *findIn({ name: zone, view }) {
    for (const router of view.nb.Logical_Router)
      for (const loadBalancer of listLoadBalancers(view, router))
        for (const key of loadBalancer.vips.keys()) {
          const learned = findCoveringLearnedNetwork(view, router, key);
          if (learned === undefined) continue;
          yield {
            zone,
            text: `load balancer ${loadBalancer.name} of router ${router.name} takes packets for ${key}, which is in ${learned} of another zone: they never get there`,
            rows: [loadBalancerRef(loadBalancer)],
            key: `${loadBalancer._uuid} ${router._uuid}`,
            fix: [],
          };
        }
  },
};

/** The learned network that has an address. One of this address alone is the same load balancer elsewhere. */
function findCoveringLearnedNetwork(view: ZoneView, router: LogicalRouter, key: string): string | undefined {
  const vip = parseVip(key);
  for (let length = (vip?.length ?? 0) - 1; vip !== null && length > 0; length--) {
    const network = formatPrefix(clearHostBits({ ...vip, length }));
    const found = STATIC_ROUTES_BY_NETWORK.find(view, router, network);
    if (found.some(isLearnedRoute)) return network;
  }
  return undefined;
}
