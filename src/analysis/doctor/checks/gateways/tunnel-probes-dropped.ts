import { reportObservedFaults } from "#analysis/doctor/facts/gateways/observed-faults";
import { defineCheck } from "#analysis/doctor/model/check";

export const tunnelProbesDropped = defineCheck({
  code: "IC0115",
  name: "tunnel-probes-dropped",
  subject: "interconnection",
  severity: "warning",
  title: "a policy or an ACL drops the probes of a tunnel",
  requires: [],
  find: (deployment) => reportObservedFaults(deployment, "probes-dropped"),
});
