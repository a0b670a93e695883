import { setGatewayFix } from "#core/diagnostics/fixes";
import { defineDiagnosticCheck } from "#core/doctor/framework/diagnostic-check";

export const portNotBound = defineDiagnosticCheck({
  code: "IC0404",
  name: "port-not-bound",
  severity: "error",
  title: "a transit switch port is not claimed by any gateway chassis",
  reasons: ["gateway-not-bound"],
  fix: ({ decidedBy }, zone) => [
    {
      ...setGatewayFix(zone, decidedBy),
      condition:
        "the chassis is not yet assigned to the port; otherwise, start ovn-controller on the chassis",
    },
  ],
});
