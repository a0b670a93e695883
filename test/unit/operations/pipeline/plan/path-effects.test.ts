/** Tests the paths that a plan breaks. ovn-trace judges the plans in test/oracle/operations/change. */

import { expect, onTestFinished, test, vi } from "vitest";
import { selectChangedDomains } from "#analysis/reachability/changed-domains";
import { analyzeReachability, predictReachability } from "#analysis/reachability/index";
import { TrafficClassifier } from "#analysis/reachability/probes/traffic-classes";
import type { DatabaseEdit } from "#core/model/tables/database-edit";
import { DeploymentState } from "#deployment/state/deployment-state";
import { setGatewayDrained } from "#operations/gateway/gateway-drain";
import { planChange } from "#operations/pipeline/index";
import { SimulatedDeployment } from "#operations/pipeline/simulate/simulated-deployment";
import { setZoneDrained } from "#operations/pipeline/simulate/zone-drain";
import type { FixtureMutation } from "#test/harness/analysis/fixture-mutations";
import { addPolicy } from "#test/unit/analysis/reachability/fixtures";
import { createDeploymentWithVms } from "#test/unit/analysis/trace/fixtures";
import { addChassis, assign, setEncapType } from "#test/unit/deployment/gateway-mutations";
import { listEditsBetween } from "../state-edits.ts";

const editAz1 = (fill: DatabaseEdit<"nb">["fill"]): DatabaseEdit<"nb"> => ({
  database: "nb",
  zone: "az1",
  fill,
});

const DRAIN_GATEWAY = editAz1((txn) => setGatewayDrained(txn, "gw1", true));
const DRAIN_ZONE = editAz1((txn) => setZoneDrained(txn));

/** Adds the port that `detach` has removed to az1's transit switch. */
const ATTACH = editAz1((txn) => {
  const port = txn.insert("Logical_Switch_Port", {
    name: "ts1-az1",
    type: "router",
    addresses: ["router"],
    options: { "router-port": "lr1-ts1" },
  });
  for (const { _uuid, name, ports } of txn.rows("Logical_Switch"))
    if (name === "ts1") txn.update("Logical_Switch", _uuid, { ports: [...ports, port] });
});

/** Also removes the datapath of the transit switch from az1, so that the simulation must assign its key. */
const detach: FixtureMutation = (fixture) => {
  for (const zone of ["az1", "az2"] as const)
    fixture
      .drop(`${zone}.nb`, "Logical_Switch_Port", "ts1-az1")
      .set(`${zone}.nb`, "Logical_Switch", "ts1", { ports: ["ts1-az2"] })
      .drop(`${zone}.sb`, "Port_Binding", "ts1-az1");
  fixture
    .drop("ic.sb", "Port_Binding", "ts1-az1")
    .drop("az1.sb", "Port_Binding", "ts1-az2")
    .drop("az1.sb", "Datapath_Binding", "ts1");
};

const unbindAz2: FixtureMutation = (fixture) =>
  fixture.set("az2.sb", "Port_Binding", "cr-lr2-ts1", { chassis: null });

function buildDeployment(...mutations: FixtureMutation[]): DeploymentState {
  const fixture = createDeploymentWithVms().drop("az1.nb", "Gateway_Chassis");
  for (const mutate of [addChassis("gw3", "registered"), assign("gw1", "gw3"), ...mutations]) mutate(fixture);
  return new DeploymentState(fixture.dumps);
}

const VXLAN_STANDBY = setEncapType("gw3", "vxlan");

test.each<[string, boolean, DatabaseEdit<"nb">, FixtureMutation[]]>([
  ["a drain onto an equivalent gateway", false, DRAIN_GATEWAY, []],
  ["a drain onto another encapsulation", true, DRAIN_GATEWAY, [VXLAN_STANDBY]],
  ["a drain while the paths are already broken", false, DRAIN_GATEWAY, [unbindAz2]],
  ["a drain that adds a fault to broken paths", true, DRAIN_GATEWAY, [VXLAN_STANDBY, unbindAz2]],
  ["the drain of a zone", false, DRAIN_ZONE, []],
  ["an attachment", false, ATTACH, [detach]],
  ["an attachment with another encapsulation", true, ATTACH, [detach, setEncapType("gw1", "vxlan")]],
  ["an attachment next to a zone without a gateway", false, ATTACH, [detach, unbindAz2]],
])("%s is refused for a broken path: %s", async (_, isRefused, edit, mutations) => {
  const { errors } = await planChange(buildDeployment(...mutations), { edits: [edit] });
  const texts = errors.map(({ text }) => text).join("\n");
  expect(texts.includes("would be broken"), texts).toBe(isRefused);
});

const DETACH = editAz1((txn) => {
  for (const { _uuid, ports } of txn.rows("Logical_Switch")) {
    const others = ports.filter((port) => txn.get("Logical_Switch_Port", port)?.name !== "ts1-az1");
    txn.update("Logical_Switch", _uuid, { ports: others });
  }
  for (const { _uuid, ports } of txn.rows("Logical_Router")) {
    const others = ports.filter((port) => txn.get("Logical_Router_Port", port)?.name !== "lr1-ts1");
    txn.update("Logical_Router", _uuid, { ports: others });
  }
});

test.each<[string, string | null, DatabaseEdit<"nb">, FixtureMutation[]]>([
  ["a drain onto an equivalent gateway", null, DRAIN_GATEWAY, []],
  ["the drain of a zone", null, DRAIN_ZONE, []],
  ["a drain onto another encapsulation", "the change causes IC0650", DRAIN_GATEWAY, [VXLAN_STANDBY]],
  ["the detachment of the last router", "no path of az1, az2 remains", DETACH, []],
])("the predicted failure of %s is: %s", async (_, predictedFailure, edit, mutations) => {
  const plan = await planChange(buildDeployment(...mutations), { edits: [edit] });
  expect(plan.predictedFailure).toBe(predictedFailure);
});

const addSnat: FixtureMutation = (fixture) =>
  fixture
    .add("az1.nb", "NAT", {
      _uuid: "snat",
      type: "snat",
      external_ip: "198.51.100.7",
      logical_ip: "10.0.1.0/24",
    })
    .set("az1.nb", "Logical_Router", "lr1", { nat: ["snat"] });

const divertHalf: FixtureMutation = (fixture) =>
  addPolicy(fixture, { match: "ip4.dst == 10.0.2.128/25", action: "reroute", nexthops: ["10.0.1.99"] });

async function planAttachment(...mutations: FixtureMutation[]) {
  const { errors, warnings } = await planChange(buildDeployment(detach, ...mutations), { edits: [ATTACH] });
  return { waivers: errors.map(({ waiver }) => waiver), warnings: warnings.map(({ text }) => text) };
}

test("an attachment with a total loss is refused once for each cause", async () => {
  const { waivers } = await planAttachment(addSnat);
  expect(waivers).toEqual([expect.stringMatching(/^IC0627:/)]);
  const both = await planAttachment(addSnat, divertHalf);
  expect(both.waivers.toSorted()).toEqual([...waivers, expect.stringContaining(":az1/lr1/policy=")]);
});

test.each([
  ["a policy that diverts a part of the traffic", divertHalf],
  ["an existing fault in another zone", unbindAz2],
])("an attachment with %s only warns about its broken paths", async (_, mutate) => {
  const { waivers, warnings } = await planAttachment(mutate);
  expect(waivers).toEqual([]);
  expect(warnings).toContainEqual(expect.stringContaining("would be broken"));
});

test.each<[string, boolean, FixtureMutation]>([
  ["a policy of one of its routers", true, divertHalf],
  [
    "an option of a zone",
    true,
    (fixture) => fixture.set("az1.nb", "NB_Global", "az1", { options: { a: "b" } }),
  ],
  [
    "another router",
    false,
    (fixture) => fixture.add("az1.nb", "Logical_Router", { _uuid: "lr9", name: "lr9" }),
  ],
])("a domain is traced after a change to %s: %s", async (_, isTraced, mutate) => {
  const before = buildDeployment();
  const simulation = new SimulatedDeployment(before);
  for (const edit of listEditsBetween(before, buildDeployment(mutate))) await simulation.apply(edit);
  const after = simulation.getState();
  predictReachability(before, after, selectChangedDomains(before, after));
  expect(analyzeReachability(after).groups.length > 0).toBe(isTraced);
});

const addUnknownPolicy: FixtureMutation = (fixture) => addPolicy(fixture, { match: "ip4", action: "jump" });
const ADD_LABEL = editAz1((txn) => {
  for (const { _uuid } of txn.rows("NB_Global")) txn.setKey("NB_Global", _uuid, "external_ids", "label", "a");
});

test.each<[string, DatabaseEdit<"nb">, FixtureMutation[], string[]]>([
  ["the drain of a gateway", DRAIN_GATEWAY, [], ["moved"]],
  ["the drain of a zone", DRAIN_ZONE, [], ["lost"]],
  ["an attachment", ATTACH, [detach], ["gained"]],
  ["an unrelated change next to unknown paths", ADD_LABEL, [addUnknownPolicy], []],
])("lists the effect of %s on the paths", async (_, edit, mutations, effects) => {
  const { paths } = await planChange(buildDeployment(...mutations), { edits: [edit] });
  expect(paths.map(({ effect }) => effect)).toEqual(effects);
});

test.each<[string, DatabaseEdit<"nb">, FixtureMutation[]]>([
  ["the drain of a gateway", DRAIN_GATEWAY, []],
  ["an attachment", ATTACH, [detach]],
])("the plan for %s evaluates each pair of routers once", async (_, edit, mutations) => {
  const classify = vi.spyOn(TrafficClassifier.prototype, "classify");
  onTestFinished(() => classify.mockRestore());
  await planChange(buildDeployment(...mutations), { edits: [edit] });
  expect(classify).toHaveBeenCalledTimes(2);
});

test("a simulated attachment has the bindings and tunnel keys that make its paths reachable", async () => {
  const simulation = new SimulatedDeployment(buildDeployment(detach));
  await simulation.apply(ATTACH);
  await simulation.converge();
  const { groups } = analyzeReachability(simulation.getState());
  expect(groups.map(({ verdict }) => verdict)).toEqual(["reachable", "reachable"]);
});

test("a new port whose network contains a next hop makes the paths unknown on OVN 23.03", async () => {
  const addPort = editAz1((txn) => {
    const columns = { name: "lr1-lan", mac: "02:00:00:00:09:01", networks: ["169.254.0.1/16"] };
    const port = txn.insert("Logical_Router_Port", columns);
    for (const { _uuid, ports } of txn.rows("Logical_Router"))
      txn.update("Logical_Router", _uuid, { ports: [...ports, port] });
  });
  const deployment = buildDeployment((fixture) => fixture.runOvnController("az1", "23.03.1"));
  const { paths } = await planChange(deployment, { edits: [addPort] });
  expect(paths).toMatchObject([
    { effect: "unknown", text: expect.stringContaining("the output port is not predictable") },
  ]);
});
