import { defineCheck } from "#analysis/doctor/model/check";
import { showRowFix, traceFix } from "#analysis/fixes/fixes";
import { findBackendLosses } from "#analysis/reachability/index";
import { getFaultId } from "#core/model/diagnostics/faults";
import { groupByKeys } from "#core/util/group-by";

const LOSS_TEXTS = {
  requests: "loses requests to",
  replies: "loses replies from",
  probes: "cannot probe",
};

/** Reports one finding for each load balancer, zone of its backends, and direction. */
export const backendUnreachable = defineCheck({
  code: "IC0642",
  name: "backend-unreachable",
  subject: "tenant",
  severity: "warning",
  degrades: "backends-unreachable",
  title: "a load balancer cannot reach or probe a backend in another zone",
  requires: [],
  inChange: {
    // A change that only reveals the loss, such as a zone's first attach, must remain possible.
    validation: "lost-paths",
    needsPaths: true,
  },
  *findIn({ name: zone }, _planned, deployment) {
    const losses = groupByKeys(
      findBackendLosses(deployment).filter((loss) => loss.zone === zone),
      ({ loadBalancer, backendZone, direction }) => [`${loadBalancer.uuid} ${backendZone} ${direction}`],
    );
    for (const [first] of losses.values()) {
      if (first === undefined) continue;
      const { loadBalancer, vip, backend, backendZone, direction, obstacle, trace } = first;
      const location = backendZone === null ? "" : ` in zone ${backendZone}`;
      yield {
        zone,
        text: `VIP ${vip} of load balancer ${loadBalancer.name} ${LOSS_TEXTS[direction]} backend ${backend}${location}: ${obstacle.text}`,
        rows: [loadBalancer],
        key: [loadBalancer, direction, backendZone ?? "unknown"],
        causedBy: [getFaultId(obstacle), ...(obstacle.causedBy ?? [])],
        fix: [trace === undefined ? showRowFix(zone, loadBalancer) : traceFix(trace)],
      };
    }
  },
});
