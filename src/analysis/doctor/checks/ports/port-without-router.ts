import { defineCheck } from "#analysis/doctor/model/check";
import { reportPortFaults } from "#analysis/doctor/reporting/report-port-faults";

export const portWithoutRouter = defineCheck({
  code: "IC0401",
  name: "port-without-router",
  subject: "interconnection",
  severity: "error",
  title: "a switch port is not connected to a router",
  requires: [],
  findIn: reportPortFaults(),
});
