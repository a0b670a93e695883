import { expect, test } from "vitest";
import { DOCTOR_CHECKS, runChecks } from "#analysis/doctor/index";
import { attributeFindings } from "#analysis/status/attribution";
import { listFaultOwners } from "#analysis/status/fault-owners";
import { DeploymentState } from "#deployment/state/deployment-state";
import { DeploymentFixture } from "#test/harness/analysis/deployment-fixture";

test.each([
  [false, "az1", { kind: "zone", name: "az1" }],
  [false, "deleted-zone", { kind: "ic", name: "" }],
  [false, null, { kind: "ic", name: "" }],
  [true, "az1", { kind: "tenant", name: "ts1" }],
])("a finding with isTenantFault=%s in zone %s has the owner %j", (isTenantFault, zone, owner) => {
  const { dumps } = new DeploymentFixture().set("az1.nb", "Logical_Router_Port", "lr1-ts1", {
    enabled: false,
  });
  const deployment = new DeploymentState(dumps);
  const faults = attributeFindings(deployment, runChecks(deployment, DOCTOR_CHECKS).findings);
  const [first] = faults.flatMap((fault) => listFaultOwners(deployment, { ...fault, isTenantFault, zone }));
  expect(first).toMatchObject(owner);
});
