import { defineFaultCheck } from "#analysis/doctor/framework/fault-check";

export const portBindingMissing = defineFaultCheck({
  code: "IC0402",
  name: "port-binding-missing",
  severity: "error",
  awaits: "northd",
  title: "a transit switch port has no SB port binding",
});
