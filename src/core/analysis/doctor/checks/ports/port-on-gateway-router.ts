import { defineDiagnosticCheck } from "#core/analysis/doctor/framework/diagnostic-check";
import { nbctlFix, uniqueNameOrUuid } from "#core/analysis/fixes/fixes";
import { addGatewayFix, translatesAddresses } from "#core/analysis/fixes/gateway-fixes";
import { listAssignedGateways } from "#core/deployment/gateways";

export const portOnGatewayRouter = defineDiagnosticCheck({
  code: "IC0406",
  name: "port-on-gateway-router",
  severity: "error",
  title: "a gateway router is attached to a transit switch",
  reasons: ["gateway-router"],
  formatMessage: (fact, { decidedBy }, { view }) => {
    const router = view.nbIndexes.routerByPort.get(decidedBy?.uuid ?? "");
    return router !== undefined && translatesAddresses(router)
      ? `${fact}; the router's NAT rules or load balancers depend on that option, so attach a separate distributed router instead`
      : fact;
  },
  fix: ({ decidedBy }, zone) => {
    const { nb, nbIndexes } = zone.view;
    const port = nb.Logical_Router_Port.get(decidedBy?.uuid ?? "");
    const router = port && nbIndexes.routerByPort.get(port._uuid);
    if (port === undefined || router === undefined || translatesAddresses(router)) return [];
    const record = uniqueNameOrUuid(router, nb.Logical_Router);
    const unpin = nbctlFix(zone.name, ["remove", "Logical_Router", record, "options", "chassis"]);
    const commands =
      listAssignedGateways(zone.view, port).length > 0 ? [unpin] : [unpin, addGatewayFix(zone, port)];
    return commands.map((fix) => ({ ...fix, condition: "the router does not have to run on one chassis" }));
  },
});
