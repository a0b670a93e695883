import { defineDiversionCheck } from "#core/analysis/doctor/framework/diversion-check";

export const policyOverridesRoute = defineDiversionCheck({
  code: "IC0616",
  name: "policy-overrides-route",
  severity: "error",
  predictsLoss: true,
  title: "a router policy overrides a route to another zone",
  reports: "policy",
});
