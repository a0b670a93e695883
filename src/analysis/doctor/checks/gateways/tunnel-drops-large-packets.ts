import { defineCheck } from "#analysis/doctor/framework/check";
import { reportObservedFaults } from "#analysis/doctor/shared/observed-faults";

export const tunnelDropsLargePackets = defineCheck({
  code: "IC0113",
  name: "tunnel-drops-large-packets",
  subject: "interconnection",
  severity: "warning",
  degrades: "large-packets-lost",
  title: "a tunnel between active gateways drops large packets",
  requires: [],
  find: (deployment) => reportObservedFaults(deployment, "large-packets-lost"),
});
