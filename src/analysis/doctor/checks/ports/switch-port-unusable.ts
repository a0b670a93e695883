import { defineCheck } from "#analysis/doctor/model/check";
import { reportPortFaults } from "#analysis/doctor/reporting/report-port-faults";

export const switchPortUnusable = defineCheck({
  code: "IC0419",
  name: "switch-port-unusable",
  subject: "interconnection",
  severity: "error",
  title: "other zones cannot reach a port of type switch",
  requires: [],
  findIn: reportPortFaults(),
});
