import { defineDiversionCheck } from "#core/analysis/doctor/framework/diversion-check";

export const sourceRouteOverridesRoute = defineDiversionCheck({
  code: "IC0630",
  name: "source-route-overrides-route",
  severity: "error",
  predictsLoss: true,
  title: "a src-ip route overrides a route to another zone",
  reports: "source-route",
});
