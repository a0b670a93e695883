import { defineCheck } from "#analysis/doctor/model/check";
import type { Finding } from "#analysis/fixes/finding";
import type { ChangeFinding, SimulatedChange } from "#analysis/fixes/simulated-change";
import { createFaultId } from "#core/model/diagnostics/faults";
import { isGatewayRouter } from "#core/model/gateways/chassis";
import { listGatewayPorts, listLoadBalancers, loadBalancerRef, routerRef } from "#core/model/index";
import { detectNorthdRelease, findNextChange, hasBehavior } from "#core/model/releases/releases";
import { listInterconnectionPorts } from "#deployment/ports/resolved-ports";
import type { LoadedZone } from "#deployment/state/deployment-state";

const FIXED_BEHAVIOR = "load-balancer-on-all-gateway-ports";

export const loadBalancerOnOnePort = defineCheck({
  code: "IC0624",
  name: "load-balancer-on-one-port",
  subject: "tenant",
  severity: "warning",
  title: "ovn-northd serves a load balancer on only one of a router's gateway ports",
  requires: [],
  inChange: { validation: "local-harm", find: findAddedPorts },
  findIn: findAffectedRouters,
});

function* findAffectedRouters({ name: zone, view }: LoadedZone): Iterable<Finding> {
  if (hasBehavior(view, FIXED_BEHAVIOR)) return;
  const { release, certain } = detectNorthdRelease(view);
  const northd = `ovn-northd ${certain ? release : `before ${findNextChange(release, FIXED_BEHAVIOR)}`}`;
  const varies = hasBehavior(view, "load-balancer-port-varies")
    ? ", which any change in the zone can switch"
    : "";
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
        `and several gateway ports (${names.join(", ")}), but ${northd} serves load balancers on only one port${varies}`,
      rows: [routerRef(router), loadBalancerRef(first)],
      key: [routerRef(router), [first, ...others].map(loadBalancerRef)],
      faults: [first, ...others].flatMap(({ _uuid }) => [
        createFaultId("not-translated", zone, _uuid),
        createFaultId("reply-mismatch", zone, _uuid),
      ]),
      fix: [],
    };
  }
}

/** Each further gateway port can take the load balancers away from the port that has served them. */
function* findAddedPorts({ unchanged, after }: SimulatedChange): Iterable<ChangeFinding> {
  for (const zone of after.loadedZones.values())
    for (const finding of findAffectedRouters(zone)) {
      const [before, now] = [unchanged.loadedZones.get(zone.name), zone].map((state) => {
        const router = state?.view.nb.Logical_Router.get(finding.rows[0]?.uuid);
        return state && router && listGatewayPorts(state.view, router).length;
      });
      if (before && now && before < now)
        yield { ...finding, rows: finding.rows.slice(0, 1), severity: "error" };
    }
}
