import { defineCheck } from "#analysis/doctor/framework/check";
import { ovnCtlFix } from "#analysis/fixes/fixes";
import { createFaultId } from "#core/model/diagnostics/faults";
import { findActiveGateway } from "#core/model/gateways/gateways";
import { listInterconnectionPorts } from "#deployment/ports/resolved-ports";

export const gatewayNotResponding = defineCheck({
  code: "IC0108",
  name: "gateway-not-responding",
  subject: "interconnection",
  severity: "error",
  degrades: "redundancy-lost",
  title: "ovn-controller on a gateway is not responding",
  validation: "skip",
  *findIn({ name: zone, view, liveness: { gateways } }) {
    for (const { name, liveness } of gateways) {
      const chassis = view.sbIndexes.chassisByName.get(name);
      if (liveness.state !== "not-working" || chassis === undefined) continue;
      const [port, ...others] = [...view.nb.Logical_Router]
        .flatMap((router) => listInterconnectionPorts(view, router))
        .filter((one) => findActiveGateway(view, one)?.name === name);
      const more = others.length === 0 ? "" : ` (and ${others.length} more)`;
      const role =
        port === undefined
          ? "it cannot take over a port"
          : `it is the active gateway of port ${port.name}${more}`;
      yield {
        zone,
        severity: port === undefined ? "warning" : "error",
        text: `ovn-controller on gateway ${name} ${liveness.text}; ${role}`,
        rows: [{ database: "sb", table: "Chassis", uuid: chassis._uuid, name }],
        faults: [createFaultId("gateway-not-working", zone, name)],
        fix: [ovnCtlFix(zone, chassis.hostname || name, ["restart_controller"])],
      };
    }
  },
});
