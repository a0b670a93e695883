import { defineCheck } from "#analysis/doctor/framework/check";
import { reportPortFaults, toFinding } from "#analysis/doctor/framework/report-port-faults";
import { findPreferredGateway, resolvePortGateways } from "#core/model/gateways";
import { icPortRef } from "#core/model/index";
import { listZoneTransitPorts } from "#deployment/resolved-ports";

export const portNotBound = defineCheck({
  code: "IC0404",
  name: "port-not-bound",
  subject: "interconnection",
  severity: "error",
  awaits: "northd",
  dependsOnGateway: true,
  title: "a router port is not claimed by any gateway chassis",
  findInUnread: (zone, deployment) =>
    listZoneTransitPorts(deployment, zone).flatMap(({ name, kind, transit, binding }) => {
      if (kind !== "router" || binding?.gateway !== "") return [];
      const text = `port ${name} on ${transit} is not bound to a gateway`;
      return toFinding(deployment, {
        cause: "port-not-bound",
        zone: zone.name,
        row: icPortRef(binding),
        text,
      });
    }),
  findIn: reportPortFaults(
    "IC0404", // Waiting helps only if a working gateway is about to claim the port.
    ({ row }, { view, liveness }) => {
      const port = view.nb.Logical_Router_Port.get(row.uuid);
      const preferred = port && findPreferredGateway(resolvePortGateways(view, port));
      const gateway = liveness.gateways.find(({ name }) => name === preferred?.chassis);
      return gateway?.liveness.state === "working" ? {} : { pending: [] };
    },
  ),
});
