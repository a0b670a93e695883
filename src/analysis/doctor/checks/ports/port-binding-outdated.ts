import { defineCheck } from "#analysis/doctor/framework/check";
import { reportPortFaults } from "#analysis/doctor/framework/report-port-faults";

export const portBindingOutdated = defineCheck({
  code: "IC0416",
  name: "port-binding-outdated",
  subject: "interconnection",
  severity: "error",
  awaits: "controller",
  title: "a controller has not propagated the new gateway or address of a transit port",
  validation: "skip",
  findIn: reportPortFaults(),
});
