import { reportObservedFaults } from "#analysis/doctor/facts/gateways/observed-faults";
import { defineCheck } from "#analysis/doctor/model/check";

export const tunnelDown = defineCheck({
  code: "IC0112",
  name: "tunnel-down",
  subject: "interconnection",
  severity: "error",
  title: "a tunnel between active gateways is down",
  requires: [],
  find: (deployment) => reportObservedFaults(deployment, "tunnel-down"),
});
