import { defineCheck } from "#analysis/doctor/model/check";
import { reportPortFaults } from "#analysis/doctor/reporting/report-port-faults";

export const brokenPath = defineCheck({
  code: "IC0650",
  name: "broken-path",
  reports: "unrelated-faults",
  // Each finding takes the subject of its fault.
  subject: "interconnection",
  severity: "error",
  title: "a fault stops traffic between the networks of two routers",
  requires: [],
  findIn: reportPortFaults(),
});
