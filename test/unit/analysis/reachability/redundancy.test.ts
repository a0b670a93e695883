/** Tests the paths of two zones that share two transit switches, and the effects of drains. */
import { expect, test } from "vitest";
import { DOCTOR_CHECKS, runChecks } from "#analysis/doctor/index";
import { analyzeReachability, compareReachability } from "#analysis/reachability/index";
import type { DatabaseEdit } from "#core/model/tables/database-edit";
import { DeploymentState } from "#deployment/state/deployment-state";
import { SimulatedDeployment } from "#operations/pipeline/index";
import { setZoneDrained } from "#operations/pipeline/simulate/zone-drain";
import type { DeploymentFixture } from "#test/harness/analysis/deployment-fixture";
import { listZoneViews } from "#test/harness/analysis/zone-view";
import { createDeploymentWithVms } from "../trace/fixtures.ts";
import { addPolicy, addSecondChassis } from "./fixtures.ts";

/** Attaches both routers to ts2. The simulated controllers add the remote ports and the routes. */
function createDeploymentWithTwoSwitches(): DeploymentFixture {
  const fixture = createDeploymentWithVms().add("ic.nb", "Transit_Switch", { name: "ts2" });
  for (const n of [1, 2] as const) {
    const [nb, lr, port] = [`az${n}.nb`, `lr${n}`, `lr${n}-ts2`] as const;
    fixture
      .add(nb, "Logical_Switch", {
        name: "ts2",
        other_config: { "interconn-ts": "ts2" },
        ports: [`ts2-az${n}`],
      })
      .add(nb, "Logical_Switch_Port", {
        name: `ts2-az${n}`,
        type: "router",
        addresses: ["router"],
        options: { "router-port": port },
      })
      .add(nb, "Gateway_Chassis", { name: `${port}-gw`, chassis_name: `gw${n}` })
      .add(nb, "Logical_Router_Port", {
        name: port,
        mac: `aa:aa:aa:aa:bb:0${n}`,
        networks: [`169.254.101.${n}/24`],
        gateway_chassis: [`${port}-gw`],
      })
      .set(nb, "Logical_Router", lr, { ports: [`${lr}-ts1`, `${lr}-ls1`, port] });
  }
  return fixture;
}

async function settle(
  { dumps }: DeploymentFixture,
  ...edits: DatabaseEdit<"nb">[]
): Promise<DeploymentState> {
  const simulation = new SimulatedDeployment(new DeploymentState(dumps));
  for (const edit of edits) await simulation.apply(edit);
  expect((await simulation.converge()).converged).toBe(true);
  return simulation.getState();
}

function listVerdicts(deployment: DeploymentState): string[] {
  return analyzeReachability(deployment).groups.map(({ verdict }) => verdict);
}

test("a fault on one of two transit switches makes the paths partly broken", async () => {
  const healthy = await settle(createDeploymentWithTwoSwitches());
  expect(listVerdicts(healthy)).toEqual(["reachable", "reachable"]);
  const faulty = await settle(
    createDeploymentWithTwoSwitches().set("az2.sb", "Port_Binding", "cr-lr2-ts1", { chassis: null }),
  );
  expect(listVerdicts(faulty)).toEqual(["partly-broken", "partly-broken"]);
  expect(compareReachability(healthy, faulty)).toMatchObject([{ effect: "lost" }, { effect: "lost" }]);
});

test("a fault on one of two transit switches closes paths that have already failed on one chassis", async () => {
  const build = () => addSecondChassis(createDeploymentWithTwoSwitches(), "vxlan");
  const baseline = await settle(build());
  expect(listVerdicts(baseline)).toEqual(["partly-broken", "partly-broken"]);
  const faulty = await settle(build().set("az2.sb", "Port_Binding", "cr-lr2-ts1", { chassis: null }));
  expect(runChecks(faulty, DOCTOR_CHECKS, { baseline }).losses).toMatchObject({ closed: 2, narrowed: 0 });
});

test("a fault on one of two transit switches closes paths although a failed chassis is repaired", async () => {
  const build = (type: "geneve" | "vxlan") => addSecondChassis(createDeploymentWithTwoSwitches(), type);
  const baseline = await settle(build("vxlan"));
  const faulty = await settle(build("geneve").set("az2.sb", "Port_Binding", "cr-lr2-ts1", { chassis: null }));
  expect(runChecks(faulty, DOCTOR_CHECKS, { baseline }).losses).toMatchObject({ closed: 2, narrowed: 0 });
});

test("a policy for one port only narrows paths although their failed transit switch gets a second fault", async () => {
  const build = () =>
    createDeploymentWithTwoSwitches().set("az2.sb", "Port_Binding", "cr-lr2-ts1", { chassis: null });
  const baseline = await settle(build());
  const changed = addPolicy(build(), { match: "tcp.dst == 23", action: "drop" });
  const now = await settle(changed.set("az1.nb", "Logical_Router_Port", "lr1-ts1", { enabled: false }));
  expect(runChecks(now, DOCTOR_CHECKS, { baseline }).losses).toMatchObject({ closed: 0, narrowed: 2 });
});

test("the removal of one of two transit switches closes no path although a chassis has failed", async () => {
  const baseline = await settle(addSecondChassis(createDeploymentWithTwoSwitches(), "vxlan"));
  const now = await settle(addSecondChassis(createDeploymentWithVms(), "vxlan"));
  expect(runChecks(now, DOCTOR_CHECKS, { baseline }).losses).toMatchObject({ closed: 0, removed: 0 });
});

test("the removal of one of two transit switches loses only redundancy", async () => {
  const change = { effect: "redundancy-lost", after: "reachable", addedCrossings: [] };
  const [before, after] = [
    await settle(createDeploymentWithTwoSwitches()),
    await settle(createDeploymentWithVms()),
  ];
  expect(compareReachability(before, after)).toMatchObject([change, change]);
});

test("the paths of a drained zone are blocked", async () => {
  const drain: DatabaseEdit<"nb"> = { database: "nb", zone: "az1", fill: (txn) => setZoneDrained(txn) };
  expect(new Set(listVerdicts(await settle(createDeploymentWithVms(), drain)))).toEqual(new Set(["blocked"]));
});

test("a peer whose port has left the subnet of one transit switch sends its requests over the other", async () => {
  const fixture = createDeploymentWithTwoSwitches().set("az2.nb", "Logical_Router_Port", "lr2-ts2", {
    networks: ["169.254.77.2/24"],
  });
  const [view] = listZoneViews(await settle(fixture));
  const requests = (view ? analyzeReachability(view).groups : [])
    .filter(({ sources }) => sources[0]?.zone === "az2")
    .flatMap(({ crossings }) => crossings.filter(({ from }) => from.zone === "az2"));
  expect(requests.map(({ transit }) => transit)).toEqual(["ts1"]);
});
