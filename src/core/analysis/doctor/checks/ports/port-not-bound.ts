import { defineDiagnosticCheck } from "#core/analysis/doctor/framework/diagnostic-check";
import { addCondition } from "#core/analysis/fixes/fixes";
import { addGatewayFix, listUnassignedGateways } from "#core/analysis/fixes/gateway-fixes";
import { findPreferredGateway, resolvePortGateways } from "#core/deployment/gateways";
import type { Fix } from "#core/util/problem";

export const portNotBound = defineDiagnosticCheck({
  code: "IC0404",
  name: "port-not-bound",
  severity: "error",
  awaits: "northd",
  dependsOnGateway: true,
  title: "a transit switch port is not claimed by any gateway chassis",
  reasons: ["gateway-not-bound"],
  // A working gateway is about to claim the port.
  isPending: ({ decidedBy }, { view, liveness }) => {
    const port = view.nb.Logical_Router_Port.get(decidedBy?.uuid ?? "");
    const preferred = port && findPreferredGateway(resolvePortGateways(view, port));
    return liveness.gateways.find(({ name }) => name === preferred?.chassis)?.liveness.state === "working";
  },
  fix: ({ decidedBy }, zone): Fix[] => {
    const { view, name } = zone;
    const port = view.nb.Logical_Router_Port.get(decidedBy?.uuid ?? "");
    if (port === undefined) return [];
    const preferred = findPreferredGateway(resolvePortGateways(view, port));
    const assigned = preferred && view.sbIndexes.chassisByName.get(preferred.chassis);
    if (assigned === undefined) return [addGatewayFix(zone, port)];
    const start = {
      zone: name,
      argv: ["/usr/share/ovn/scripts/ovn-ctl", "start_controller"],
      host: assigned.hostname || assigned.name,
      condition: "ovn-controller is stopped",
    };
    return listUnassignedGateways(zone, port).length === 0
      ? [start]
      : [start, addCondition(addGatewayFix(zone, port), `${assigned.name} cannot be recovered`)];
  },
});
