import { defineDiagnosticCheck } from "#analysis/doctor/framework/diagnostic-check";
import { removeRouteFixes } from "#analysis/fixes/fixes";

export const routeInvalid = defineDiagnosticCheck({
  code: "IC0607",
  name: "route-invalid",
  severity: "warning",
  title: "a route has an invalid prefix or an unusable next hop",
  reasons: ["invalid-prefix", "invalid-nexthop", "link-local-nexthop"],
  getKey: ({ subject }) => subject.uuid,
  // OVN still forwards by some malformed prefixes.
  fix: ({ subject }, { name, view }) =>
    removeRouteFixes(name, view, subject.uuid, { condition: "the route carries no traffic that is needed" }),
});
