import { defineCheck } from "#analysis/doctor/model/check";
import { recoverChassisFixes } from "#analysis/fixes/fixes";
import { chassisRef } from "#core/model/index";
import { describeLateHypervisors, listLateHypervisors } from "#deployment/domains/late-hypervisors";

export const hypervisorNotResponding = defineCheck({
  code: "IC0110",
  name: "hypervisor-not-responding",
  subject: "interconnection",
  severity: "warning",
  degrades: "hypervisor-not-responding",
  title: "ovn-controller on a hypervisor is not responding",
  requires: [],
  inChange: { validation: "skip" },
  *findIn(zone, _planned, deployment) {
    const late = listLateHypervisors(deployment, zone);
    const [first] = late;
    if (first === undefined) return;
    yield {
      zone: zone.name,
      text: `${describeLateHypervisors(late.map(({ name }) => name))}; VMs there may not reach other zones`,
      rows: late.map(chassisRef),
      // The monitor evaluates routing domains separately, and their findings must merge.
      key: [],
      fix: recoverChassisFixes(zone.name, first, "restart"),
    };
  },
});
