import { defineDiversionCheck } from "#core/analysis/doctor/framework/diversion-check";

export const routeRestricted = defineDiversionCheck({
  code: "IC0631",
  name: "route-restricted",
  severity: "warning",
  title: "a policy or src-ip route restricts traffic to another zone",
  reports: "restriction",
});
