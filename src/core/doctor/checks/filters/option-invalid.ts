import { removeOptionFix } from "#core/diagnostics/fixes";
import { defineDiagnosticCheck } from "#core/doctor/framework/diagnostic-check";

export const optionInvalid = defineDiagnosticCheck({
  code: "IC0506",
  name: "option-invalid",
  severity: "warning",
  title: "an option has an invalid value and is ignored",
  reasons: ["invalid-option"],
  getKey: ({ subject, decidedBy }) => `${subject.uuid} ${decidedBy?.option}`,
  fix: ({ subject, decidedBy }, zone) =>
    decidedBy?.option === undefined ? [] : [removeOptionFix(zone, subject, decidedBy.option)],
});
