import { setGatewayFix } from "#core/diagnostics/fixes";
import { defineDiagnosticCheck } from "#core/doctor/framework/diagnostic-check";
import { isGatewayBindingPending } from "#core/doctor/shared/northd-progress";

export const portWithoutGateway = defineDiagnosticCheck({
  code: "IC0403",
  name: "port-without-gateway",
  severity: "error",
  title: "a router port on a transit switch has no gateway chassis",
  reasons: ["no-gateway-chassis"],
  // The diagnostic is based on the SB database, which may be out of date until ovn-northd processes the
  // latest changes.
  shouldIgnore: ({ decidedBy }, { view }) => {
    const port = view.nb.Logical_Router_Port.get(decidedBy?.uuid ?? "");
    return port !== undefined && isGatewayBindingPending(view, port);
  },
  fix: ({ decidedBy }, zone) => [setGatewayFix(zone, decidedBy)],
});
