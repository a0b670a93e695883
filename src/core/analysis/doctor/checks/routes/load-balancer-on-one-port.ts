import type { ZoneCheck } from "#core/analysis/doctor/framework/check";
import { loadBalancerRef } from "#core/analysis/doctor/shared/load-balancers";
import { detectNorthdRelease } from "#core/analysis/explain/index";
import { isGatewayRouter } from "#core/deployment/chassis";
import { listInterconnectionPorts } from "#core/deployment/transit-ports";
import { hasGatewayChassis, listLoadBalancers, listRouterPorts, routerRef } from "#core/model/index";

/** The oldest release that was observed to serve a load balancer on all gateway ports. */
const FIRST_FIXED_RELEASE = "25.03";

export const loadBalancerOnOnePort: ZoneCheck = {
  code: "IC0624",
  name: "load-balancer-on-one-port",
  severity: "error",
  title: "ovn-northd serves a load balancer on only one of a router's gateway ports",
  *findIn({ name: zone, view }) {
    const { release, certain } = detectNorthdRelease(view);
    if (release >= FIRST_FIXED_RELEASE) return;
    const northd = `ovn-northd ${certain ? release : `before ${FIRST_FIXED_RELEASE}`}`;
    for (const router of view.nb.Logical_Router) {
      if (isGatewayRouter(router)) continue;
      const ports = listRouterPorts(view, router).filter(hasGatewayChassis);
      if (ports.length < 2 || listInterconnectionPorts(view, router).length === 0) continue;
      const [first, ...others] = listLoadBalancers(view, router)
        .filter(({ vips }) => vips.size > 0)
        .sort((a, b) => (a.name < b.name ? -1 : 1));
      if (first === undefined) continue;
      const names = ports.map(({ name }) => name).sort();
      yield {
        zone,
        text:
          `router ${router.name} has load balancer ${first.name}${others.length > 0 ? ` (and ${others.length} more)` : ""} ` +
          `and several gateway ports (${names.join(", ")}), but ${northd} serves load balancers on only one port`,
        rows: [routerRef(router), loadBalancerRef(first)],
        fix: [],
      };
    }
  },
};
