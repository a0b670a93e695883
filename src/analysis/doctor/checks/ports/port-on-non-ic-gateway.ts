import { defineFaultCheck } from "#analysis/doctor/framework/fault-check";

export const portOnNonIcGateway = defineFaultCheck({
  code: "IC0405",
  name: "port-on-non-ic-gateway",
  severity: "error",
  dependsOnGateway: true,
  title: "a port's gateway chassis is not an interconnection gateway",
});
