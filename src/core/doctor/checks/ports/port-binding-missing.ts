import { restartNorthdFix } from "#core/diagnostics/fixes";
import { defineDiagnosticCheck } from "#core/doctor/framework/diagnostic-check";

export const portBindingMissing = defineDiagnosticCheck({
  code: "IC0402",
  name: "port-binding-missing",
  severity: "error",
  title: "ovn-northd has not made a port on a transit switch",
  reasons: ["no-southbound-port-binding"],
  fix: (_diagnostic, { name }) => [restartNorthdFix(name)],
});
