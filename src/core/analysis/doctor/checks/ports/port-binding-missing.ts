import { defineDiagnosticCheck } from "#core/analysis/doctor/framework/diagnostic-check";
import { restartNorthdFix } from "#core/analysis/fixes/fixes";

export const portBindingMissing = defineDiagnosticCheck({
  code: "IC0402",
  name: "port-binding-missing",
  severity: "error",
  awaits: "northd",
  title: "a transit switch port has no SB port binding",
  reasons: ["no-southbound-port-binding"],
  fix: (_diagnostic, { name }) => [restartNorthdFix(name)],
});
