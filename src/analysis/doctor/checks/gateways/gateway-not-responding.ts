import { defineCheck } from "#analysis/doctor/model/check";
import { recoverChassisFixes } from "#analysis/fixes/fixes";
import { createFaultId } from "#core/model/diagnostics/faults";
import { chassisRef } from "#core/model/index";
import { listActivePorts } from "#deployment/ports/resolved-ports";

export const gatewayNotResponding = defineCheck({
  code: "IC0108",
  name: "gateway-not-responding",
  subject: "interconnection",
  severity: "error",
  degrades: "redundancy-lost",
  title: "ovn-controller on a gateway is not responding",
  requires: [],
  inChange: { validation: "skip" },
  *findIn(state, _planned, deployment) {
    const { name: zone, view } = state;
    for (const { name, liveness } of state.liveness.gateways) {
      const chassis = view.sbIndexes.chassisByName.get(name);
      if (liveness.state !== "not-working" || chassis === undefined) continue;
      const [port, ...others] = listActivePorts(deployment, state, name);
      const more = others.length === 0 ? "" : ` (and ${others.length} more)`;
      const role =
        port === undefined ? "it cannot take over a port" : `it is the active gateway of port ${port}${more}`;
      yield {
        zone,
        severity: port === undefined ? "warning" : "error",
        text: `ovn-controller on gateway ${name} ${liveness.text}; ${role}`,
        rows: [chassisRef(chassis)],
        faults: [createFaultId("gateway-not-working", zone, name)],
        fix: recoverChassisFixes(zone, chassis, "restart"),
      };
    }
  },
});
