// Tests the releases and sizes that test/oracle/analysis/release-compatibility.test.ts does not run.

import { expect, test } from "vitest";
import { planUpgrade } from "#analysis/compatibility/upgrade-plan";
import { datapathKeysLimited, releaseIncompatible } from "#analysis/doctor/checks/registry";
import { runChecks } from "#analysis/doctor/index";
import { createLagId } from "#core/model/diagnostics/faults";
import type { DatabaseEdit } from "#core/model/tables/database-edit";
import type { DeploymentDumps } from "#deployment/state/deployment-state";
import { DeploymentState } from "#deployment/state/deployment-state";
import { planChange } from "#operations/pipeline/plan/plan-change";
import { DeploymentFixture } from "#test/harness/analysis/deployment-fixture";
import { setRelease } from "#test/harness/analysis/fixture-mutations";
import { limitKeysAfterUpgrade, loseLearnedRoutes } from "../doctor/cases/releases.ts";

const runOvn = (az1: string, az2: string) =>
  new DeploymentFixture().runOvnController("az1", az1).runOvnController("az2", az2);

/** Lists the warnings and errors. */
function diagnose(dumps: DeploymentDumps): string[] {
  const { findings } = runChecks(new DeploymentState(dumps), [datapathKeysLimited, releaseIncompatible]);
  return findings.flatMap(({ severity, id }) => (severity === "note" ? [] : `${severity} ${id}`));
}

const plan = ({ dumps }: DeploymentFixture, target: string) =>
  planUpgrade(new DeploymentState(dumps), target);

test.each([
  ["24.03.6", ["error IC0220:az1/router-id"]],
  ["24.03.7", []],
  ["24.09.3", ["error IC0220:az1/router-id"]],
  ["26.03.0", []],
])("a zone on %s that lacks the routes of a zone on 23.03 has the findings %j", (version, expected) => {
  expect(diagnose(loseLearnedRoutes(runOvn(version, "23.03.1")).dumps)).toEqual(expected);
});

test("a zone on 25.03.0 that has learned a route without lr-id has no finding", () => {
  expect(diagnose(runOvn("25.03.0", "23.03.1").dumps)).toEqual([]);
});

test.each([{ "ic-route-learn": "false" }, { "ic-route-denylist": "10.0.2.0/24" }])(
  "a zone on 25.03.0 that rejects the routes of 23.03 with %j has no finding",
  (options) => {
    const fixture = loseLearnedRoutes(runOvn("25.03.0", "23.03.1"));
    expect(diagnose(fixture.set("az1.nb", "NB_Global", "az1", { options }).dumps)).toEqual([]);
  },
);

test("a zone on 23.03 warns about a newer zone that was not read, unless its ports show 26.03", () => {
  const fixture = runOvn("23.03.1", "25.03.0");
  const readAz1 = () => ({ ...fixture.dumps, zones: fixture.dumps.zones.slice(0, 1) });
  expect(diagnose(readAz1())).toEqual([]);
  fixture.set("ic.sb", "Port_Binding", "ts1-az2", { nb_ic_uuid: null });
  expect(diagnose(readAz1())).toEqual(["warning IC0220:az2/router-id"]);
});

test.each([
  ["23.03.1", "23.03.1", "25.03.0", "unsafe", []],
  ["23.03.1", "23.03.1", "25.03.2", "safe", ["az1", "az2"]],
  ["24.03.9", "23.03.1", "25.03.0", "safe", ["az2", "az1"]],
  ["25.03.0", "23.03.1", "25.03.0", "safe", ["az2"]],
  ["26.03.1", "26.03.1", "25.03.0", "safe", []],
  ["26.03.1", "26.03.1", "27.03.0", "unknown", [null, "az1", "az2"]],
])("the upgrade of zones on %s and %s to %s is %s, with the steps %j", (az1, az2, target, verdict, zones) => {
  expect(plan(runOvn(az1, az2), target)).toMatchObject({ verdict, steps: zones.map((zone) => ({ zone })) });
});

test.each([
  [10, [], "safe"],
  [900, ["warning IC0801:az1"], "safe"],
  [1100, ["warning IC0801:az1"], "unsafe"],
])(
  "ic-vxlan_mode in a zone on 23.03 with %i switches gives %j, and 25.03 is %s",
  (count, findings, verdict) => {
    const fixture = limitKeysAfterUpgrade(count)(new DeploymentFixture());
    expect(diagnose(fixture.dumps)).toEqual(findings);
    expect([plan(fixture, "24.03.9").verdict, plan(fixture, "25.03.2").verdict]).toEqual(["safe", verdict]);
  },
);

test.each([
  [10, 0],
  [1100, 1],
])(
  "with %i switches under OVN's controller, a new transit switch and an upgrade have %i warnings",
  async (size, count) => {
    const switches = Array.from({ length: size }, (_, i) => ({ name: `net${i}` }));
    const createZones = (version: string) =>
      runOvn(version, version)
        .set("az1.nb", "Logical_Switch", "ts1", { other_config: { "ic-vxlan_mode": undefined } })
        .add("az1.nb", "Logical_Switch", ...switches);
    const isAboutKey = ({ text }: { text: string }) =>
      text.includes("ic-vxlan_mode on each new transit switch");
    const { steps } = plan(createZones("24.03.9"), "26.03.1");
    expect(steps.flatMap(({ findings }) => findings).filter(isAboutKey)).toHaveLength(count);

    const { dumps } = createZones("26.03.1");
    const edit: DatabaseEdit<"icNb"> = {
      database: "icNb",
      zone: null,
      fill: (txn) => void txn.insert("Transit_Switch", { name: "ts2" }),
    };
    const { warnings } = await planChange(new DeploymentState(dumps), { edits: [edit] });
    expect(warnings.filter(isAboutKey)).toHaveLength(count);
    expect(diagnose(dumps)).toEqual([]);
  },
);

test("an upgrade that activates an ignored filter is not reported as safe", () => {
  const options = { "ic-route-learn-tag-rules": "allow:red" };
  const fixture = runOvn("25.03.0", "25.03.0").set("az1.nb", "Logical_Router_Port", "lr1-ts1", { options });
  expect(plan(fixture, "26.03.1").verdict).toBe("safe");
  expect(plan(fixture, "26.09.0")).toMatchObject({
    verdict: "unknown",
    unknown: [expect.stringContaining("zone az1 ignores ic-route-learn-tag-rules")],
  });
});

test("a zone with ovn-northd 23.03 whose routes have lr-id is compatible with 25.03.0", () => {
  const options = { northd_internal_version: "23.03.1-20.27.0-70.6" };
  expect(diagnose(runOvn("25.03.0", "25.03.0").set("az2.nb", "NB_Global", "az2", { options }).dumps)).toEqual(
    [],
  );
});

const addTransitRouter = (fixture: DeploymentFixture, chassis: string) =>
  fixture
    .add("ic.nb", "Transit_Router_Port", { name: "tr1-a", chassis })
    .add("ic.nb", "Transit_Router", { name: "tr1", ports: ["tr1-a"] });

test.each([
  ["24.03.9", "gw1", ["error IC0220:az1/remote-router-ports"]],
  ["24.03.9", "gw2", []],
  ["25.03.0", "gw1", []],
])(
  "this controller with ovn-northd %s in az1, and a transit router port on %s, give %j",
  (version, chassis, expected) => {
    const options = { northd_internal_version: `${version}-20.27.0-70.6` };
    const fixture = new DeploymentFixture().set("az1.nb", "NB_Global", "az1", { options });
    expect(diagnose(addTransitRouter(fixture, chassis).dumps)).toEqual(expected);
  },
);

test("a transit router port under OVN's controller 24.03 also reports ovn-northd", () => {
  expect(diagnose(addTransitRouter(runOvn("24.03.9", "26.03.1"), "gw1").dumps)).toContain(
    "error IC0220:az1/remote-router-ports",
  );
});

test.each([
  ["OVN's", true],
  ["this project's", false],
])("an old ovn-northd explains the pending changes of %s controller: %s", (_, isOvn) => {
  const fixture = addTransitRouter(new DeploymentFixture(), "gw1");
  if (isOvn) fixture.runOvnController("az1", "24.09.3");
  else setRelease(1, "24.09.3")(fixture);
  const deployment = new DeploymentState(fixture.dumps);
  const findings = "find" in releaseIncompatible ? [...releaseIncompatible.find(deployment, deployment)] : [];
  expect(findings.find(({ key }) => key?.[0] === "remote-router-ports")).toMatchObject({
    zone: "az1",
    severity: "error",
    faults: isOvn ? [createLagId("az1")] : [],
  });
});
