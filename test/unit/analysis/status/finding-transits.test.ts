// Tests the transit switches that a finding counts against, and the zones in whose topology it appears.
import { expect, test } from "vitest";
import { DOCTOR_CHECKS, runChecks } from "#analysis/doctor/index";
import { attributeFindings } from "#analysis/status/attribution";
import { buildTopology } from "#analysis/topology/index";
import { DeploymentState } from "#deployment/state/deployment-state";
import { buildDeployment } from "#test/harness/analysis/fixture-mutations";
import { labelToUuid } from "#test/harness/memory/fixture-database";
import { buildTenantFixture } from "../doctor/tenant-fixture.ts";
import { createFinding } from "../monitoring/summary-fixtures.ts";

test.each([
  ["icNb", "Transit_Switch", "ts2"],
  ["nb", "Logical_Router", "t2-lr1"],
] as const)("a finding about the %s row %s %s counts only against ts2", (database, table, name) => {
  const rows = [{ database, table, name, uuid: labelToUuid(database, table, name) }];
  const deployment = new DeploymentState(buildTenantFixture(2).dumps);
  const finding = { ...createFinding("a"), rows };
  expect(attributeFindings(deployment, [finding])).toMatchObject([{ transits: ["ts2"] }]);
});

test("the topology of a zone has the faults of the other zones that its tenants depend on", () => {
  const deployment = buildDeployment((fixture) => fixture.stopController("az2"));
  const { findings } = buildTopology(deployment, runChecks(deployment, DOCTOR_CHECKS), ["az1"]);
  expect(findings).toMatchObject([{ zone: "az2" }]);
});
