import { defineCheck } from "#analysis/doctor/model/check";
import { reportPortFaults } from "#analysis/doctor/reporting/report-port-faults";

export const portDisabled = defineCheck({
  code: "IC0412",
  name: "port-disabled",
  subject: "interconnection",
  severity: "error",
  title: "a port or router that connects zones is disabled",
  requires: [],
  findIn: reportPortFaults(),
});
