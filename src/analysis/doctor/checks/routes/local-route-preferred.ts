import { defineCheck } from "#analysis/doctor/model/check";
import { reportRejectedRoutes } from "#analysis/doctor/reporting/report-rejected-routes";
import { inspectRouteFixes } from "#analysis/fixes/fixes";

export const localRoutePreferred = defineCheck({
  code: "IC0606",
  name: "local-route-preferred",
  subject: "tenant",
  severity: "note",
  title: "a route is not learned because a local route takes precedence",
  requires: "inferred-ic",
  findIn: reportRejectedRoutes({
    reasons: ["own-static-route-wins", "own-load-balancer-wins"],
    because: ({ decidedBy }) => `local ${decidedBy?.table} ${decidedBy?.name} takes precedence`,
    fix: ({ decidedBy, example }, { name }) =>
      inspectRouteFixes(name, decidedBy ?? example.subject, example.text),
  }),
});
