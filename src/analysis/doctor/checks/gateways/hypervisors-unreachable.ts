import { reportObservedFaults } from "#analysis/doctor/facts/gateways/observed-faults";
import { defineCheck } from "#analysis/doctor/model/check";

export const hypervisorsUnreachable = defineCheck({
  code: "IC0114",
  name: "hypervisors-unreachable",
  subject: "interconnection",
  severity: "error",
  title: "an active gateway reaches no hypervisor",
  requires: [],
  find: (deployment) => reportObservedFaults(deployment, "hypervisors-unreachable"),
});
