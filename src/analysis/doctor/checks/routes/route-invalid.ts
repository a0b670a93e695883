import { defineCheck } from "#analysis/doctor/model/check";
import { reportDiagnostics } from "#analysis/doctor/reporting/report-diagnostics";
import { inspectRouteFixes } from "#analysis/fixes/fixes";

export const routeInvalid = defineCheck({
  code: "IC0607",
  name: "route-invalid",
  subject: "tenant",
  severity: "warning",
  title: "a route has an invalid prefix or an unusable next hop",
  findIn: reportDiagnostics({
    reasons: ["invalid-prefix", "invalid-nexthop", "link-local-nexthop"],
    getKey: ({ subject }) => [subject],
    fix: ({ subject }, { name }) => inspectRouteFixes(name, subject, subject.name),
  }),
});
