// Tests the states of both switches of a router that has a fault on one of them.
import { afterEach, beforeEach, describe, expect, test, vi } from "vitest";
import { DOCTOR_CHECKS, runChecks } from "#analysis/doctor/index";
import { buildMonitorDiagnosis } from "#analysis/monitoring/reports/monitor-diagnosis";
import type { DeploymentStatus } from "#analysis/status/health";
import { computeStatus } from "#analysis/status/status";
import { buildTopology } from "#analysis/topology/index";
import { buildStatusResults } from "#commands/icctl/health/results";
import { selectDomains } from "#deployment/scope/select-domains";
import { DeploymentState } from "#deployment/state/deployment-state";
import { SimulatedDeployment } from "#operations/pipeline/index";
import type { DeploymentFixture } from "#test/harness/analysis/deployment-fixture";
import type { FixtureMutation } from "#test/harness/analysis/fixture-mutations";
import { buildDeployment, combine } from "#test/harness/analysis/fixture-mutations";
import { PORT_CASES, withdrawPort } from "../doctor/cases/ports.ts";
import { buildTenantFixture } from "../doctor/tenant-fixture.ts";
import { Follower, TIMEOUT_MS } from "../monitoring/follower.ts";
import { addSecondSwitch } from "./second-switch.ts";
import { buildTaggedTenants, selectRed } from "./tagged-tenants.ts";

const deleteSwitchPort = (fixture: DeploymentFixture) =>
  fixture
    .set("az1.nb", "Logical_Switch", "ts1", { ports: ["ts1-az2"] })
    .drop("az1.nb", "Logical_Switch_Port", "ts1-az1")
    .drop("az1.sb", "Port_Binding", "ts1-az1");

const recreateSwitch = (fixture: DeploymentFixture) => {
  for (const zone of ["az1", "az2"] as const)
    fixture
      .set(`${zone}.nb`, "Logical_Switch", "ts1", { ports: [] })
      .drop(`${zone}.nb`, "Logical_Switch_Port", "ts1-az1", "ts1-az2")
      .drop(`${zone}.sb`, "Port_Binding", "ts1-az1", "ts1-az2");
};

const deleteSwitch = (fixture: DeploymentFixture) => fixture.drop("ic.nb", "Transit_Switch", "ts1");

/** Gives the lost port a name that does not refer to its switch. */
const renamePort = (fixture: DeploymentFixture) =>
  fixture
    .set("az1.nb", "Logical_Router_Port", "lr1-ts1", { _uuid: "lr1-ts1", name: "uplink" })
    .set("az1.sb", "Port_Binding", "lr1-ts1", { logical_port: "uplink" })
    .set("az1.sb", "Port_Binding", "cr-lr1-ts1", { logical_port: "cr-uplink" });

/** Moves az2's port on ts20 to lr2, so that both switches connect the same routers. */
const shareRouter = (fixture: DeploymentFixture) =>
  fixture
    .set("az2.nb", "Logical_Router", "t20-lr2", { ports: ["t20-lr2-ls1"], static_routes: [] })
    .drop("az2.nb", "Logical_Router_Static_Route", "t20-lr2")
    .link("az2.nb", ["Logical_Router", "lr2", "ports"], "t20-lr2-ts20");

async function converge(...mutations: FixtureMutation[]): Promise<DeploymentState> {
  const simulation = new SimulatedDeployment(
    new DeploymentState(combine(...mutations)(buildTenantFixture(1)).dumps),
  );
  await simulation.converge();
  return simulation.getState();
}

const listFaulty = ({ transits, detachedRouters }: DeploymentStatus) =>
  [...transits, ...detachedRouters].flatMap(({ name, state }) =>
    state === "healthy" ? [] : `${name} ${state}`,
  );

test("the deployment with a second switch is healthy", () => {
  expect(computeStatus(buildDeployment(addSecondSwitch))).toMatchObject({
    state: "healthy",
    transits: [{ name: "ts1" }, { name: "ts20" }],
  });
});

test.each(PORT_CASES.map((own, index) => ({ ...own, index })))(
  "port fault $index ($code) does not count against the router's second switch",
  ({ mutate }) => {
    const deployment = buildDeployment(mutate, addSecondSwitch);
    const { zones, ic, transits } = computeStatus(deployment);
    // A fault of a gateway or a controller is not confined to one port.
    const isShared = [ic, ...zones].some(({ state }) => state !== "healthy");
    const second = transits.find(({ name }) => name === "ts20");
    expect(second?.cause, second?.text).not.toBe("tenant");
    if (isShared) return;
    expect(second?.state).toBe("healthy");
    expect(computeStatus(selectDomains(deployment, { switches: ["ts20"] })).state).toBe("healthy");
  },
);

describe.each<[string, FixtureMutation[], string[]]>([
  ["a deleted switch port", [deleteSwitchPort, addSecondSwitch], ["ts1 failed"]],
  [
    "a deleted switch port of a port with another name",
    [deleteSwitchPort, addSecondSwitch, renamePort],
    ["ts1 failed"],
  ],
  [
    "a deleted switch port that the second switch replaces",
    [deleteSwitchPort, addSecondSwitch, shareRouter],
    ["ts1 degraded"],
  ],
  ["a recreated switch", [recreateSwitch, addSecondSwitch], ["ts1 failed"]],
  ["a withdrawn port", [withdrawPort, addSecondSwitch], ["az1/lr1 failed"]],
])("%s", (_title, mutations, faulty) => {
  let deployment: DeploymentState;
  beforeEach(async () => {
    deployment = await converge(...mutations);
    vi.useFakeTimers({ toFake: ["performance"] });
  });
  afterEach(() => void vi.useRealTimers());

  test(`gives ${faulty.join(" and ")} in the status and the topology`, () => {
    const status = computeStatus(deployment);
    expect(listFaulty(status)).toEqual(faulty);
    const { tenants } = buildTopology(deployment, runChecks(deployment, DOCTOR_CHECKS));
    expect(tenants.map(({ verdict }) => verdict.state)).toEqual(status.transits.map(({ state }) => state));
  });

  test("is reported for the router and its former switch, but not for the second switch", () => {
    const { report } = new Follower(deployment).advance(TIMEOUT_MS);
    const selectors = [
      { switches: ["ts20"] },
      { routers: ["az1/lr1"] },
      ...(faulty[0]?.startsWith("ts1") ? [{ switches: ["ts1"] }] : []),
    ];
    const expected = selectors.map((_, i) => (i === 0 ? "healthy" : faulty[0]?.split(" ")[1]));
    expect(selectors.map((selector) => computeStatus(selectDomains(deployment, selector)).state)).toEqual(
      expected,
    );
    expect(
      selectors.map(
        (selector) => buildStatusResults(buildMonitorDiagnosis(report, selector), []).status.state,
      ),
    ).toEqual(expected);
  });

  test("does not count against the second switch in a monitor that has seen the paths work", async () => {
    const healthy = await converge(
      ...mutations.filter((own) => own === addSecondSwitch || own === shareRouter),
    );
    const { health } = new Follower(healthy).change(deployment).advance(TIMEOUT_MS).report;
    const states = health.tenants.map(({ name, state }) => `${name} ${state}`);
    expect(states).toEqual(expect.arrayContaining(["ts20 healthy", ...faulty]));
    expect(health.owners.map(({ name }) => name)).not.toContain("ts20");
  });
});

const disconnectBlue = (fixture: DeploymentFixture) =>
  fixture
    .set("az1.nb", "Logical_Switch", "ts1", { ports: ["ts1-r1-1", "ts1-r2-1", "ts1-r2-2"] })
    .drop("az1.nb", "Logical_Switch_Port", "ts1-r1-2")
    .drop("az1.sb", "Port_Binding", "ts1-r1-2");

test("a lost port on a shared switch counts only against the tenant with its route tag", async () => {
  const deployment = await buildTaggedTenants(disconnectBlue);
  expect(listFaulty(computeStatus(deployment))).toEqual(["ts1/blue failed"]);
  expect(computeStatus(selectRed(deployment)).state).toBe("healthy");
  expect(computeStatus(selectDomains(deployment, { routers: ["az1/r1-2"] })).state).toBe("failed");
  expect(listFaulty(computeStatus(selectDomains(deployment, { switches: ["ts1"] })))).toContain(
    "ts1/blue failed",
  );
  expect(computeStatus(selectDomains(deployment, { routers: ["az2/r2-2"] })).state).toBe("failed");
});

test("a lost port that only learns a tag counts against the tenant with that tag", async () => {
  const options = { "ic-route-learn-tag-rules": "allow:blue" };
  const deployment = await buildTaggedTenants((fixture) =>
    disconnectBlue(fixture).set("az1.nb", "Logical_Router_Port", "r1-2-ts1", { options }),
  );
  expect(listFaulty(computeStatus(deployment))).toEqual(["ts1/blue failed"]);
});

test("a deleted switch fails the zones, but not the second switch", async () => {
  const status = computeStatus(await converge(recreateSwitch, deleteSwitch, addSecondSwitch));
  expect(status).toMatchObject({
    zones: [{ state: "failed" }, { state: "failed" }],
    transits: [{ name: "ts20", state: "healthy" }],
  });
});

const deleteRouterPort = (fixture: DeploymentFixture) =>
  fixture
    .set("az1.nb", "Logical_Router", "lr1", { ports: ["lr1-ls1"] })
    .drop("az1.nb", "Logical_Router_Port", "lr1-ts1")
    .drop("az1.nb", "Gateway_Chassis", "lr1-ts1")
    .drop("az1.sb", "Port_Binding", "lr1-ts1", "cr-lr1-ts1");

test.each<[string, FixtureMutation[]]>([
  ["a deleted switch", [recreateSwitch, deleteSwitch]],
  ["a deleted attachment", [deleteSwitchPort, deleteRouterPort]],
])("the paths that %s loses do not count against the second switch", async (_title, mutations) => {
  const baseline = await converge(addSecondSwitch);
  const status = computeStatus(await converge(...mutations, addSecondSwitch), { baseline });
  expect(status.state).not.toBe("healthy");
  expect(status.transits.at(-1)).toMatchObject({ name: "ts20", state: "healthy" });
});
