import { defineCheck } from "#analysis/doctor/model/check";
import { reportPortFaults, toFinding } from "#analysis/doctor/reporting/report-port-faults";
import { isPresumedWorking } from "#core/connection/component-liveness";
import { findPreferredGateway, resolvePortGateways } from "#core/model/gateways/gateways";
import { findUnreadPortFault } from "#deployment/gateways/port-outages";
import { listZoneTransitPorts } from "#deployment/ports/resolved-ports";

export const portNotBound = defineCheck({
  code: "IC0404",
  name: "port-not-bound",
  subject: "interconnection",
  severity: "error",
  awaits: "northd",
  title: "a router port is not claimed by any gateway chassis",
  requires: [],
  findInUnread: (zone, deployment) =>
    listZoneTransitPorts(deployment, zone)
      .flatMap((port) => findUnreadPortFault(zone, port) ?? [])
      .map((fault) => toFinding(deployment, fault)),
  // Waiting helps only if a working gateway is about to claim the port.
  findIn: reportPortFaults(({ row }, { view, liveness }) => {
    const port = view.nb.Logical_Router_Port.get(row.uuid);
    const preferred = port && findPreferredGateway(resolvePortGateways(view, port));
    const gateway = liveness.gateways.find(({ name }) => name === preferred?.chassis);
    return isPresumedWorking(gateway?.liveness) ? {} : { pending: [] };
  }),
});
