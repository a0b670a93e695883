import { reportObservedFaults } from "#analysis/doctor/facts/gateways/observed-faults";
import { defineCheck } from "#analysis/doctor/model/check";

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
