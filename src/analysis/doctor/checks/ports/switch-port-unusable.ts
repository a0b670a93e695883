import { defineFaultCheck } from "#analysis/doctor/framework/fault-check";

export const switchPortUnusable = defineFaultCheck({
  code: "IC0419",
  name: "switch-port-unusable",
  severity: "error",
  title: "other zones cannot reach a port of type switch",
});
