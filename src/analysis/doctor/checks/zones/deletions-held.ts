import { defineDiagnosticCheck } from "#analysis/doctor/framework/diagnostic-check";

export const deletionsHeld = defineDiagnosticCheck({
  code: "IC0222",
  name: "deletions-held",
  severity: "warning",
  title: "a zone keeps rows during the grace period after a reset of IC-SB",
  reasons: ["ic-sb-recreated"],
  formatMessage: (fact, _diagnostic, zone) => `zone ${zone.name}: ${fact}`,
  getKey: ({ subject }) => subject.uuid,
  fix: () => [],
});
