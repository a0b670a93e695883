import { setGatewayFix } from "#core/diagnostics/fixes";
import { defineDiagnosticCheck } from "#core/doctor/framework/diagnostic-check";

export const portNotBound = defineDiagnosticCheck({
  code: "IC0404",
  name: "port-not-bound",
  severity: "error",
  title: "no gateway chassis has taken a port on a transit switch",
  reasons: ["gateway-not-bound"],
  fix: ({ decidedBy }, zone) => [
    {
      ...setGatewayFix(zone, decidedBy),
      condition: "that is not its gateway chassis yet; if it is, start ovn-controller there",
    },
  ],
});
