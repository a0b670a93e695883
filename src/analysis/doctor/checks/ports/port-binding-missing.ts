import { defineCheck } from "#analysis/doctor/model/check";
import { reportPortFaults } from "#analysis/doctor/reporting/report-port-faults";

export const portBindingMissing = defineCheck({
  code: "IC0402",
  name: "port-binding-missing",
  subject: "interconnection",
  severity: "error",
  awaits: "northd",
  title: "a transit switch port has no SB port binding",
  requires: [],
  findIn: reportPortFaults(),
});
