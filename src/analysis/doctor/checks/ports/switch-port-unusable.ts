import { defineCheck } from "#analysis/doctor/framework/check";
import { reportPortFaults } from "#analysis/doctor/framework/report-port-faults";

export const switchPortUnusable = defineCheck({
  code: "IC0419",
  name: "switch-port-unusable",
  subject: "interconnection",
  severity: "error",
  title: "other zones cannot reach a port of type switch",
  requires: [],
  findIn: reportPortFaults(),
});
