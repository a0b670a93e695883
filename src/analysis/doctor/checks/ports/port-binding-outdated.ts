import { defineFaultCheck } from "#analysis/doctor/framework/fault-check";

export const portBindingOutdated = defineFaultCheck({
  code: "IC0416",
  name: "port-binding-outdated",
  severity: "error",
  awaits: "controller",
  title: "a controller has not propagated the new gateway or address of a transit port",
});
