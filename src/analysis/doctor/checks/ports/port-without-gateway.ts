import { defineCheck } from "#analysis/doctor/model/check";
import { reportPortFaults } from "#analysis/doctor/reporting/report-port-faults";

export const portWithoutGateway = defineCheck({
  code: "IC0403",
  name: "port-without-gateway",
  subject: "interconnection",
  severity: "error",
  title: "a router port on a transit switch has no gateway chassis",
  requires: [],
  findIn: reportPortFaults(),
});
