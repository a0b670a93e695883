import { defineCheck } from "#analysis/doctor/model/check";
import { reportPortFaults } from "#analysis/doctor/reporting/report-port-faults";

export const portOnNonIcGateway = defineCheck({
  code: "IC0405",
  name: "port-on-non-ic-gateway",
  subject: "interconnection",
  severity: "error",
  title: "a port's gateway chassis is not an interconnection gateway",
  requires: [],
  findIn: reportPortFaults(),
});
