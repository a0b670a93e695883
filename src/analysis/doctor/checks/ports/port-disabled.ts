import { defineFaultCheck } from "#analysis/doctor/framework/fault-check";

export const portDisabled = defineFaultCheck({
  code: "IC0412",
  name: "port-disabled",
  severity: "error",
  title: "a port or router that connects zones is disabled",
});
