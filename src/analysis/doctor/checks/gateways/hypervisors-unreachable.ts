import { defineCheck } from "#analysis/doctor/framework/check";
import { reportObservedFaults } from "#analysis/doctor/shared/observed-faults";

export const hypervisorsUnreachable = defineCheck({
  code: "IC0114",
  name: "hypervisors-unreachable",
  subject: "interconnection",
  severity: "error",
  title: "an active gateway reaches no hypervisor",
  requires: [],
  find: (deployment) => reportObservedFaults(deployment, "hypervisors-unreachable"),
});
