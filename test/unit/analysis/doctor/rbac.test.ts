// Tests doctor, status and the route commands on deployments with RBAC.
import { expect, test } from "vitest";
import { checkRows } from "#analysis/doctor/diagnose-change";
import { DOCTOR_CHECKS, runChecks } from "#analysis/doctor/index";
import { listRoutes } from "#analysis/explain/index";
import { computeStatus } from "#analysis/status/status";
import type { DeploymentDumps } from "#deployment/state/deployment-state";
import { DeploymentState } from "#deployment/state/deployment-state";
import { decodeDumpResult, encodeDumpResult } from "#deployment/state/dump-codec";
import { DeploymentFixture } from "#test/harness/analysis/deployment-fixture";
import { addOwnedRoute } from "./cases/rbac.ts";

const diagnose = ({ dumps }: { readonly dumps: DeploymentDumps }) =>
  runChecks(new DeploymentState(dumps), DOCTOR_CHECKS).findings.map(
    ({ severity, code, zone }) => `${severity} ${code} ${zone ?? "ic"}`,
  );

test("finds no findings with one restricted and one unrestricted controller", () => {
  expect(diagnose(new DeploymentFixture().enableRbac("az2"))).toEqual([]);
});

test.each([
  ["ic.nb", "IC_NB_Global", "OVN_IC_Northbound"],
  ["ic.sb", "IC_SB_Global", "OVN_IC_Southbound"],
] as const)("reports missing RBAC tables in %s, but not to write commands", (database, table, name) => {
  const fixture = new DeploymentFixture().set(database, table, "", {
    options: { "ovn-ic-rbac": "true" },
  });
  const deployment = new DeploymentState(fixture.dumps);
  expect(computeStatus(deployment).ic).toMatchObject({
    state: "degraded",
    code: "IC0913",
    text: `${name}: RBAC was enabled, but the RBAC tables are missing: zones are not isolated`,
  });
  expect(checkRows(deployment)).toEqual([]);
});

test("reports RBAC tables without the zone role in a stored dump", () => {
  const { dumps } = new DeploymentFixture().enableRbac("az2");
  const icSb = decodeDumpResult({ ...encodeDumpResult(dumps.icSb), hasZoneRole: false });
  expect(diagnose({ dumps: { ...dumps, icSb } })).toEqual(["warning IC0913 ic"]);
});

test("reports a misowned route once, and does not list it or expect zones to learn it", () => {
  const fixture = addOwnedRoute("az2")(new DeploymentFixture());
  expect(diagnose(fixture)).toEqual(["error IC0218 ic"]);
  const listed = (source: DeploymentFixture) => JSON.stringify(listRoutes(new DeploymentState(source.dumps)));
  expect(listed(fixture)).not.toContain("10.0.9.0/24");
  expect(listed(addOwnedRoute("az1")(new DeploymentFixture()))).toContain("10.0.9.0/24");
});

test("warns when the only unrestricted controller has stopped", () => {
  const fixture = new DeploymentFixture().enableRbac("az2");
  fixture.stopController("az1");
  expect(diagnose(fixture)).toEqual(["error IC0215 az1", "warning IC0217 ic"]);
});

test("skips the search for an unrestricted controller if a controller's state is unknown", () => {
  const fixture = new DeploymentFixture().enableRbac("az2");
  fixture.liveness.delete("az1");
  const { findings, skipped } = runChecks(new DeploymentState(fixture.dumps), DOCTOR_CHECKS);
  expect(findings).toEqual([]);
  expect(skipped.flatMap(({ checks }) => checks)).toContain("IC0217");
});

test("does not blame a restricted controller for a missing Datapath_Binding", () => {
  const withoutKey = (...restricted: readonly ("az1" | "az2")[]) =>
    diagnose(new DeploymentFixture().enableRbac(...restricted).drop("ic.sb", "Datapath_Binding"));
  expect(withoutKey("az2")).toEqual(["warning IC0206 az1"]);
  expect(withoutKey("az1", "az2")).toEqual(["error IC0217 ic"]);
});

test("ignores the restricted option after OVN's controller has taken over", () => {
  const fixture = new DeploymentFixture().enableRbac("az1", "az2").runOvnController("az1", "26.03.1");
  expect(diagnose(fixture.set("ic.sb", "Route", "az1", { rbac_owner: "" }))).toEqual([]);
});
