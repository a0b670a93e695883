/** Tests the refusals, components, port moves and leftover routes that the planner derives from an edit. */
import { expect, test } from "vitest";
import type { DatabaseEdit } from "#core/model/tables/database-edit";
import { DeploymentState } from "#deployment/state/deployment-state";
import { removeAttachment, setPortGateways } from "#operations/attach/attach";
import type { ChangeRequest, Detachment } from "#operations/pipeline/index";
import { listPortBindings, planChange, SimulatedDeployment } from "#operations/pipeline/index";
import type { InvolvedComponent } from "#operations/pipeline/plan/change";
import { listDetachments, planLeftoverRouteRemoval } from "#operations/pipeline/plan/leftover-routes";
import { buildReturnEdits, listPortMoves } from "#operations/pipeline/plan/port-moves";
import type { Probed } from "#operations/pipeline/plan/probe-components";
import { describeFault } from "#operations/pipeline/plan/probe-components";
import { STOPPED } from "#test/harness/analysis/deployment-fixture";
import type { FixtureMutation } from "#test/harness/analysis/fixture-mutations";
import { runOvn } from "#test/harness/analysis/fixture-mutations";
import { fixtureUuid } from "#test/harness/memory/memory-zone";
import { createDeploymentWithVms } from "#test/unit/analysis/trace/fixtures";
import { addChassis, assign } from "#test/unit/deployment/gateway-mutations";

/** Builds a deployment in which az1's port is assigned to gw1, and gw3 is a spare gateway. */
function buildDeployment(...mutations: FixtureMutation[]): DeploymentState {
  const fixture = createDeploymentWithVms().drop("az1.nb", "Gateway_Chassis");
  for (const mutate of [addChassis("gw3", "registered"), assign("gw1"), ...mutations]) mutate(fixture);
  return new DeploymentState(fixture.dumps);
}

/** Omits az2 from the configuration, which makes it a peer. */
const withPeer = ({ dumps, rows }: DeploymentState) =>
  new DeploymentState(
    { ...dumps, zones: dumps.zones.slice(0, 1), liveness: undefined },
    { ...rows, zones: rows.zones.slice(0, 1) },
  );

async function applyEdits(state: DeploymentState, edits: readonly DatabaseEdit[]): Promise<DeploymentState> {
  const simulation = new SimulatedDeployment(state);
  for (const edit of edits) await simulation.apply(edit);
  return simulation.getState();
}

const editAz1 = (fill: DatabaseEdit<"nb">["fill"]): DatabaseEdit<"nb"> => ({
  database: "nb",
  zone: "az1",
  fill,
});
const editIcNb = (fill: DatabaseEdit<"icNb">["fill"]): DatabaseEdit<"icNb"> => ({
  database: "icNb",
  zone: null,
  fill,
});

const LR1 = fixtureUuid("nb", "Logical_Router", "lr1");
const setGateways = (...names: string[]) =>
  editAz1((txn) =>
    setPortGateways(txn, LR1, fixtureUuid("nb", "Logical_Router_Port", "lr1-ts1"), {
      gateways: names.map((chassis, i) => ({ chassis, priority: 9 - i })),
      suggested: [],
    }),
  );
const DETACH = editAz1((txn) => removeAttachment(txn, "lr1", "ts1"));
const DELETE_TS1 = editIcNb((txn) =>
  txn.delete("Transit_Switch", fixtureUuid("icNb", "Transit_Switch", "ts1")),
);
const ADD_TS2 = editIcNb((txn) => void txn.insert("Transit_Switch", { name: "ts2" }));
const SET_GLOBAL_OPTION = editIcNb((txn) => {
  for (const { _uuid } of txn.rows("IC_NB_Global"))
    txn.setKey("IC_NB_Global", _uuid, "options", "ic_probe_interval", "9000");
});

test.each([
  ["a configured zone", buildDeployment()],
  ["a peer", withPeer(buildDeployment())],
])(
  "the deletion of a transit switch is refused for the local port of each zone, including %s",
  async (_, state) => {
    const { errors } = await planChange(state, { edits: [DELETE_TS1] });
    expect(errors.filter(({ text }) => text.includes("would be deleted"))).toMatchObject(
      ["az1", "az2"].map((zone) => ({
        zone,
        text: `ts1 would be deleted, but port ts1-${zone} is still attached to it`,
      })),
    );
  },
);

const addTransitRouter: FixtureMutation = (fixture) =>
  fixture.add("ic.nb", "Transit_Router", { name: "tr1" });
const DELETE_TR1 = editIcNb((txn) =>
  txn.delete("Transit_Router", fixtureUuid("icNb", "Transit_Router", "tr1")),
);

test.each([
  ["a new transit switch", ADD_TS2, []],
  ["a detachment from its switch", DETACH, ["az2"]],
  ["a global option", SET_GLOBAL_OPTION, ["az2"]],
  ["the deletion of a transit router", DELETE_TR1, ["az2"]],
])("%s is refused for an affected peer only if the request requires peers", async (_, edit, zones) => {
  for (const requiresPeers of [false, true]) {
    const plan = await planChange(withPeer(buildDeployment(addTransitRouter)), {
      edits: [edit],
      requiresPeers,
    });
    expect(plan.unknownZones).toEqual(zones);
    expect(plan.errors.flatMap(({ zone, errorCode }) => (errorCode === "unknown-zone" ? zone : []))).toEqual(
      requiresPeers ? zones : [],
    );
  }
});

test("a zone that has used another IC-NB refuses a change, unless the zone is retired", async () => {
  const state = buildDeployment((fixture) =>
    fixture.set("az2.nb", "NB_Global", "az2", {
      external_ids: { "interconn-nb": fixtureUuid("icNb", "IC_NB_Global", "other") },
    }),
  );
  const listZones = async (retiredZones: string[]) =>
    (await planChange(state, { edits: [ADD_TS2], retiredZones })).errors.flatMap(({ zone, text }) =>
      text.includes("previously used a different IC-NB") ? zone : [],
    );
  expect([await listZones([]), await listZones(["az2"])]).toEqual([["az2"], []]);
});

test.each([
  ["the first standby", ["gw1"], ["gw1", "gw3"], true],
  ["a reordering", ["gw1", "gw3"], ["gw3", "gw1"], false],
  ["a replacement", ["gw1"], ["gw3"], false],
])("%s (%j to %j) warns about an interruption until BFD is up: %s", async (_, before, after, warns) => {
  const state = await applyEdits(buildDeployment(), [setGateways(...before)]);
  const { warnings } = await planChange(state, { edits: [setGateways(...after)] });
  expect(warnings.some(({ text }) => text.startsWith("the first standby gateway"))).toBe(warns);
});

const formatComponent = ({ zone, kind, chassis, isSender, isRequired }: InvolvedComponent) =>
  [zone, chassis ?? kind, isSender && "sender", !isRequired && "optional"].filter(Boolean).join(" ");

test.each<[string, ChangeRequest, string[]]>([
  [
    "a move",
    { edits: [setGateways("gw3")] },
    ["az1 controller", "az1 northd", "az1 gw3", "az2 controller", "az2 northd", "az2 gw2 sender"],
  ],
  [
    "a move that retires az2",
    { edits: [setGateways("gw3")], retiredZones: ["az2"], awaitedControllers: ["az2"] },
    ["az1 controller", "az1 northd", "az1 gw3"],
  ],
  ["a new standby", { edits: [setGateways("gw1", "gw3")] }, ["az1 northd"]],
  [
    "a new standby that awaits the controllers",
    { edits: [setGateways("gw1", "gw3")], awaitedControllers: ["az1", "az2", "az3"] },
    ["az1 controller", "az1 northd", "az2 controller optional"],
  ],
  [
    "a detachment that needs no ovn-northd",
    { edits: [DETACH], isOptional: ({ kind }) => kind === "northd" },
    ["az1 controller", "az1 northd optional", "az2 controller", "az2 northd optional"],
  ],
])("%s involves the listed components", async (_, request, expected) => {
  const { components } = await planChange(buildDeployment(), request);
  expect(components.map(formatComponent)).toEqual(expected);
});

test.each<[Partial<Probed>, string, boolean]>([
  [{}, "the controller is stopped or paused; the change would not take effect in this zone", true],
  [{ isIcSbFault: true }, "IC-SB is stopped or paused; the change would not take effect in this zone", false],
  [
    { kind: "northd", isRequired: false },
    "ovn-northd is stopped or paused; the change cannot be fully verified",
    false,
  ],
  [{ liveness: { state: "unknown", text: "is silent", hint: "" } }, "cannot be fully verified", false],
  [
    { kind: "gateway", chassis: "gw1" },
    "gw1 is stopped or paused; the gateway cannot take over a port",
    true,
  ],
  [{ kind: "gateway", chassis: "gw1", isSender: true }, "the gateway would keep sending traffic", true],
])("the fault %j is described as: %s", (properties, text, hasWaiver) => {
  const problem = describeFault({
    zone: "az1",
    configIndex: 0,
    kind: "controller",
    isRequired: true,
    changesFlows: true,
    liveness: STOPPED,
    runsFromCron: false,
    isIcSbFault: false,
    ...properties,
  });
  expect([problem.text, problem.waiver !== undefined]).toEqual([expect.stringContaining(text), hasWaiver]);
});

async function planMove(state: DeploymentState, edit: DatabaseEdit) {
  const { steps, outcome } = await planChange(state, { edits: [edit] });
  return { steps, moves: listPortMoves(state, outcome?.diff ?? expect.unreachable()) };
}

test("a new gateway is a move that names its peers and its reversal, unlike a detachment", async () => {
  const state = withPeer(buildDeployment());
  expect((await planMove(state, setGateways("gw3"))).moves).toMatchObject([
    {
      zone: "az1",
      port: "ts1-az1",
      from: "gw1",
      isPublished: true,
      peers: ["az2"],
      reverseArgv: expect.arrayContaining(["attach", "az1/lr1", "ts1", "--gateway", "gw1:9"]),
    },
  ]);
  expect((await planMove(state, DETACH)).moves).toEqual([]);
});

test("each zone reports the gateway that it uses for a port", () => {
  const state = buildDeployment((fixture) =>
    fixture.set("az2.sb", "Port_Binding", "ts1-az1", { chassis: "gw3" }),
  );
  expect(listPortBindings(state, ["ts1-az1", "unknown"])).toEqual([
    { zone: "az1", chassis: "gw1" },
    { zone: "az2", chassis: "gw3" },
  ]);
});

const pinRouter = (chassis: string) =>
  editAz1((txn) => txn.setKey("Logical_Router", LR1, "options", "chassis", chassis));

function describeGateways({ loadedZones }: DeploymentState) {
  const { nb } = loadedZones.get("az1")?.view ?? expect.unreachable();
  const gateways = [...nb.Gateway_Chassis].map(({ chassis_name, priority }) => `${chassis_name}:${priority}`);
  return [gateways.sort(), nb.Logical_Router.get(LR1)?.options.get("chassis")];
}

test.each<[string, DatabaseEdit[], DatabaseEdit, DatabaseEdit]>([
  ["a replaced gateway", [], setGateways("gw3"), setGateways("gw3", "gw1")],
  ["changed priorities", [setGateways("gw1", "gw3")], setGateways("gw3", "gw1"), setGateways("gw3")],
])(
  "the move by %s is returned, unless another client has changed the setting",
  async (_, setup, edit, other) => {
    const simulation = new SimulatedDeployment(buildDeployment());
    for (const step of setup) await simulation.apply(step);
    await simulation.converge();
    const before = simulation.getState();
    const { steps, moves } = await planMove(before, edit);
    const returning = buildReturnEdits(steps, moves);
    expect(describeGateways(await applyEdits(before, [edit, ...returning]))).toEqual(
      describeGateways(before),
    );
    await expect(applyEdits(before, [edit, other, ...returning])).rejects.toThrow(
      "another client has changed",
    );
  },
);

test("the move of a gateway router is returned, unless another client has pinned the router again", async () => {
  const before = await applyEdits(buildDeployment(), [pinRouter("gw1")]);
  const { steps } = await planChange(before, { edits: [pinRouter("gw3")] });
  const move = { zone: "az1", port: "ts1-az1", from: "gw1", isPublished: true, peers: [], reverseArgv: null };
  const returning = buildReturnEdits(steps, [{ ...move, rows: [LR1] }]);
  const after = await applyEdits(before, [pinRouter("gw3"), ...returning]);
  expect(describeGateways(after)).toEqual([["gw1:9"], "gw1"]);
  await expect(applyEdits(before, [pinRouter("gw9"), ...returning])).rejects.toThrow(
    "another client has changed",
  );
});

test("a return removes a new pin, and ignores the other writes of the change", async () => {
  const before = buildDeployment();
  const setLabel = editAz1((txn) => txn.setKey("Logical_Router", LR1, "options", "label", "a"));
  const edits = [ADD_TS2, setLabel, pinRouter("gw3")];
  const { steps } = await planChange(before, { edits });
  const move = { zone: "az1", port: "ts1-az1", from: "gw1", isPublished: true, peers: [], reverseArgv: null };
  const returning = buildReturnEdits(steps, [{ ...move, rows: [LR1] }]);
  expect(returning.map(({ database }) => database)).toEqual(["nb", "nb"]);
  const { loadedZones } = await applyEdits(before, [...edits, ...returning]);
  expect(loadedZones.get("az1")?.view.nb.Logical_Router.get(LR1)?.options).toEqual(new Map([["label", "a"]]));
  const deleteRouter = editAz1((txn) => txn.delete("Logical_Router", LR1));
  await expect(applyEdits(before, [deleteRouter, ...returning])).rejects.toThrow(
    "another client has changed",
  );
});

test("the reversal of a pinned router names its chassis instead of its unused priorities", async () => {
  const { outcome } = await planChange(buildDeployment(), { edits: [setGateways("gw3")] });
  const pinned = await applyEdits(buildDeployment(), [pinRouter("gw1")]);
  const moves = listPortMoves(pinned, outcome?.diff ?? expect.unreachable());
  expect(moves.map(({ reverseArgv }) => reverseArgv?.slice(-2))).toEqual([["--gateway", "gw1"]]);
});

test("an edit of a zone that is not configured is rejected", async () => {
  await expect(applyEdits(buildDeployment(), [{ ...DETACH, zone: "az9" }])).rejects.toThrow(
    "zone az9 is not configured",
  );
});

test("a detachment is derived from the port that a change removes from IC-SB", async () => {
  const state = buildDeployment();
  const { outcome } = await planChange(state, { edits: [DETACH] });
  expect(listDetachments(state, outcome?.diff ?? expect.unreachable())).toEqual([
    { zone: "az1", transit: "ts1", router: "lr1", addresses: ["169.254.100.1/24"] },
  ]);
});

const unregister: FixtureMutation = (fixture) => fixture.drop("ic.sb", "Port_Binding", "ts1-az1");
const withdraw: FixtureMutation = (fixture) => fixture.drop("ic.sb", "Route", "az2");
const unregisterAz2: FixtureMutation = (fixture) => fixture.drop("ic.sb", "Port_Binding", "ts1-az2");
const OLD = runOvn("23.03.1");

test.each<[string, FixtureMutation[], Partial<Detachment>, { learned: number; advertised: number }]>([
  ["this project's controller", [unregister], {}, { learned: 0, advertised: 0 }],
  ["OVN 23.03", [OLD, unregister], {}, { learned: 1, advertised: 1 }],
  ["OVN 26.09", [runOvn("26.09.0"), unregister], { router: "lr1" }, { learned: 1, advertised: 0 }],
  ["a port that is still registered", [OLD], {}, { learned: 0, advertised: 0 }],
  ["another switch", [OLD, unregister], { transit: "ts2" }, { learned: 0, advertised: 0 }],
  ["another router", [runOvn("23.09.0"), unregister], { router: "lr9" }, { learned: 0, advertised: 0 }],
  ["the router by name", [runOvn("23.09.0"), unregister], { router: "lr1" }, { learned: 1, advertised: 1 }],
  ["a zone that is not configured", [OLD, unregister], { zone: "az9" }, { learned: 0, advertised: 0 }],
  [
    "a static route through the switch",
    [
      OLD,
      unregister,
      (fixture) =>
        fixture.set("az1.nb", "Logical_Router_Static_Route", "10.0.2.1/24", {
          external_ids: { "ic-learned-route": undefined },
        }),
    ],
    {},
    { learned: 0, advertised: 1 },
  ],
  ["a withdrawn route via a remaining port", [OLD, unregister, withdraw], {}, { learned: 1, advertised: 1 }],
  [
    "a withdrawn route of unknown origin",
    [OLD, unregister, withdraw, unregisterAz2],
    {},
    { learned: 0, advertised: 1 },
  ],
  [
    "a withdrawn route in the deleted port's network",
    [OLD, unregister, withdraw, unregisterAz2],
    { addresses: ["169.254.100.1/24"] },
    { learned: 1, advertised: 1 },
  ],
])("a detachment with %s deletes the listed leftover routes", async (_, mutations, detachment, expected) => {
  const before = await applyEdits(buildDeployment(...mutations), [DETACH]);
  const edits = planLeftoverRouteRemoval(before, [{ zone: "az1", transit: "ts1", ...detachment }]);
  const after = await applyEdits(before, edits);
  const countLearned = ({ loadedZones }: DeploymentState) =>
    [...(loadedZones.get("az1")?.view.nb.Logical_Router_Static_Route ?? [])].length;
  expect({
    learned: countLearned(before) - countLearned(after),
    advertised: [...before.ic.icSb.Route].length - [...after.ic.icSb.Route].length,
  }).toEqual(expected);
});

test.each<[string, FixtureMutation[]]>([
  ["is registered", []],
  ["is not registered yet", [unregister]],
])("a router keeps its routes while its port on the switch %s", (_, mutations) => {
  expect(
    planLeftoverRouteRemoval(buildDeployment(OLD, ...mutations), [{ zone: "az1", transit: "ts1" }]),
  ).toEqual([]);
});

test("the removal of leftover routes succeeds if another client has deleted the rows", async () => {
  const before = await applyEdits(buildDeployment(OLD, unregister), [DETACH]);
  const edits = planLeftoverRouteRemoval(before, [{ zone: "az1", transit: "ts1" }]);
  const deleteRouter = editAz1((txn) => txn.delete("Logical_Router", LR1));
  const after = await applyEdits(before, [deleteRouter, ...edits, ...edits]);
  expect([...after.ic.icSb.Route].map(({ ip_prefix }) => ip_prefix)).toEqual(["10.0.2.1/24"]);
});
