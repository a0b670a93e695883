import { defineCheck } from "#analysis/doctor/model/check";
import { createFaultId } from "#core/model/diagnostics/faults";
import { isGatewayRouter } from "#core/model/gateways/chassis";
import { listGatewayPorts, listLoadBalancers, loadBalancerRef, routerRef } from "#core/model/index";
import { detectNorthdRelease, findNextChange, hasBehavior } from "#core/model/releases/releases";
import { listInterconnectionPorts } from "#deployment/ports/resolved-ports";

const FIXED_BEHAVIOR = "load-balancer-on-all-gateway-ports";

export const loadBalancerOnOnePort = defineCheck({
  code: "IC0624",
  name: "load-balancer-on-one-port",
  subject: "tenant",
  severity: "warning",
  title: "ovn-northd serves a load balancer on only one of a router's gateway ports",
  requires: [],
  inChange: { validation: "local-harm" },
  *findIn({ name: zone, view }) {
    if (hasBehavior(view, FIXED_BEHAVIOR)) return;
    const { release, certain } = detectNorthdRelease(view);
    const northd = `ovn-northd ${certain ? release : `before ${findNextChange(release, FIXED_BEHAVIOR)}`}`;
    for (const router of view.nb.Logical_Router) {
      if (isGatewayRouter(router)) continue;
      const ports = listGatewayPorts(view, router);
      if (ports.length < 2 || listInterconnectionPorts(view, router).length === 0) continue;
      const [first, ...others] = listLoadBalancers(view, router)
        .filter(({ vips }) => vips.size > 0)
        .sort((left, right) => (left.name < right.name ? -1 : 1));
      if (first === undefined) continue;
      const names = ports.map(({ name }) => name).sort();
      yield {
        zone,
        text:
          `router ${router.name} has load balancer ${first.name}${others.length > 0 ? ` (and ${others.length} more)` : ""} ` +
          `and several gateway ports (${names.join(", ")}), but ${northd} serves load balancers on only one port`,
        rows: [routerRef(router), loadBalancerRef(first)],
        key: [routerRef(router), [first, ...others].map(loadBalancerRef)],
        faults: [first, ...others].flatMap(({ _uuid }) => [
          createFaultId("not-translated", zone, _uuid),
          createFaultId("reply-mismatch", zone, _uuid),
        ]),
        fix: [],
      };
    }
  },
});
