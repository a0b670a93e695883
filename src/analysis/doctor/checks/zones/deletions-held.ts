import { defineCheck } from "#analysis/doctor/model/check";
import { reportDiagnostics } from "#analysis/doctor/reporting/report-diagnostics";

export const deletionsHeld = defineCheck({
  code: "IC0222",
  name: "deletions-held",
  subject: "interconnection",
  severity: "warning",
  title: "a zone keeps rows during the grace period after a reset of IC-SB",
  findIn: reportDiagnostics({
    reasons: ["ic-sb-recreated"],
    formatMessage: (fact, _diagnostic, zone) => `zone ${zone.name}: ${fact}`,
    getKey: ({ subject }) => [subject],
    fix: () => [],
  }),
});
