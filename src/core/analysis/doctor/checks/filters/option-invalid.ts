import { defineDiagnosticCheck } from "#core/analysis/doctor/framework/diagnostic-check";
import { removeOptionFix } from "#core/analysis/fixes/fixes";
import { isNewerThanTable } from "#core/deployment/releases";

export const optionInvalid = defineDiagnosticCheck({
  code: "IC0506",
  name: "option-invalid",
  severity: "warning",
  title: "an option has an invalid value and is ignored",
  reasons: ["invalid-option"],
  getKey: ({ subject, decidedBy }) => `${subject.uuid} ${decidedBy?.option}`,
  // A newer release may accept the value.
  fix: ({ subject, decidedBy }, zone) =>
    decidedBy?.option === undefined || isNewerThanTable(zone.view)
      ? []
      : [removeOptionFix(zone, subject, decidedBy.option)],
});
