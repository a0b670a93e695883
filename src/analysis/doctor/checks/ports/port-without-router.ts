import { defineFaultCheck } from "#analysis/doctor/framework/fault-check";

export const portWithoutRouter = defineFaultCheck({
  code: "IC0401",
  name: "port-without-router",
  severity: "error",
  title: "a switch port is not connected to a router",
});
