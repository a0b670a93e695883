import { defineFaultCheck } from "#analysis/doctor/framework/fault-check";

export const portWithoutGateway = defineFaultCheck({
  code: "IC0403",
  name: "port-without-gateway",
  severity: "error",
  title: "a router port on a transit switch has no gateway chassis",
});
