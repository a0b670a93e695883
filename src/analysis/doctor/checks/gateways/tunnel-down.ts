import { defineCheck } from "#analysis/doctor/framework/check";
import { reportObservedFaults } from "#analysis/doctor/shared/observed-faults";

export const tunnelDown = defineCheck({
  code: "IC0112",
  name: "tunnel-down",
  subject: "interconnection",
  severity: "error",
  title: "a tunnel between active gateways is down",
  requires: [],
  find: (deployment) => reportObservedFaults(deployment, "tunnel-down"),
});
