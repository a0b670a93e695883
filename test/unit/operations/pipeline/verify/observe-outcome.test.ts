// Compares the predictions of the planner with states in which the controllers have done part of their work.
import { assert, describe, expect, test } from "vitest";
import type { DatabaseName } from "#core/model/index";
import { ConflictError, PreconditionError } from "#core/model/tables/database-edit";
import { memoizeByIdentity } from "#core/model/tables/memoize";
import type { DeploymentState } from "#deployment/state/deployment-state";
import type { ChangeScope, PredictedOutcome } from "#operations/pipeline/plan/change";
import { planChange } from "#operations/pipeline/plan/plan-change";
import { SimulatedDeployment } from "#operations/pipeline/simulate/simulated-deployment";
import { observeOutcome } from "#operations/pipeline/verify/observe-outcome";
import { ChangeFootprint, revisePrediction } from "#operations/pipeline/verify/own-effects";
import {
  listTransitScopes,
  listZoneScopes,
  predictRemainingWork,
} from "#operations/pipeline/verify/remaining-work";
import type { FixtureMutation } from "#test/harness/analysis/fixture-mutations";
import { addChassis, assign, bind, publish, unbindInAz2 } from "#test/unit/deployment/gateway-mutations";
import { buildState } from "../fixture-states.ts";
import { listEditsBetween } from "../state-edits.ts";

const BASE = [addChassis("gw3", "registered"), assign("gw1", "gw3")];
const build = (...mutations: FixtureMutation[]) => buildState([...BASE, ...mutations]);

const setOption =
  (zone: "az1" | "az2", key: string, value: string): FixtureMutation =>
  (fixture) =>
    fixture.set(`${zone}.nb`, "NB_Global", zone, { options: { [key]: value } });
const setRouterPort =
  (name: string, columns: Record<string, unknown>): FixtureMutation =>
  (fixture) =>
    fixture.set("az1.nb", "Logical_Router_Port", name, columns);
const forgetRoutes =
  (n: 1 | 2): FixtureMutation =>
  (fixture) =>
    fixture
      .drop(`az${n}.nb`, "Logical_Router_Static_Route")
      .set(`az${n}.nb`, "Logical_Router", `lr${n}`, { static_routes: [] });

const stopAdvertising = setOption("az1", "ic-route-adv", "false");
const withdraw: FixtureMutation = (fixture) => fixture.drop("ic.sb", "Route", "az1");
const addNetwork = setRouterPort("lr1-ls1", { networks: ["10.0.1.1/24", "10.0.9.1/24"] });
const changeMac = setRouterPort("lr1-ts1", { mac: "aa:aa:aa:aa:aa:09" });
const tagRoutes = setRouterPort("lr1-ts1", { options: { "ic-route-tag": "red" } });
const addSwitch: FixtureMutation = (fixture) => fixture.add("ic.nb", "Transit_Switch", { name: "ts2" });
const preferGw3: FixtureMutation = (fixture) =>
  fixture.set("az1.nb", "Gateway_Chassis", "gw3", { priority: 20 });
const follow: FixtureMutation = (fixture) =>
  fixture.set("az2.sb", "Port_Binding", "ts1-az1", { chassis: "gw3" });

const deletePort: FixtureMutation = (fixture) =>
  fixture
    .drop("az1.nb", "Logical_Switch_Port", "ts1-az1")
    .set("az1.nb", "Logical_Switch", "ts1", { ports: ["ts1-az2"] });

/** Plans each change once. The tests only read the outcome. */
const predict = memoizeByIdentity(async (change: FixtureMutation): Promise<PredictedOutcome> => {
  const before = build();
  const { outcome } = await planChange(before, { edits: listEditsBetween(before, build(change)) });
  assert(outcome !== null);
  return outcome;
});

async function converge(state: DeploymentState): Promise<DeploymentState> {
  const simulation = new SimulatedDeployment(state);
  await simulation.converge();
  return simulation.getState();
}

function observe(state: DeploymentState, outcome: PredictedOutcome | null) {
  assert(outcome !== null);
  const { pending, errors, unclaimed, ...rest } = observeOutcome(state, outcome);
  const format = (problems: typeof pending) =>
    problems.map(({ zone, text }) => (zone === null ? text : `${zone}: ${text}`));
  return { ...rest, pending: format(pending), errors: format(errors), unclaimed: format(unclaimed) };
}

const ADVERTISED = "az1: the advertised route 10.0.1.0/24 has not been removed";
const LEARNED = "az2: the learned route 10.0.1.0/24 has not been removed";

describe("observeOutcome", () => {
  test.each<[string, FixtureMutation, FixtureMutation[], unknown[], "none" | "traffic" | "port"]>([
    ["a withdrawal", stopAdvertising, [], [ADVERTISED, LEARNED], "traffic"],
    ["a withdrawal that IC-SB shows", stopAdvertising, [withdraw], [LEARNED], "traffic"],
    [
      "a new network",
      addNetwork,
      [],
      [
        "az1: the advertised route 10.0.9.0/24 has not been added",
        "az2: the learned route 10.0.9.0/24 has not been added",
      ],
      "traffic",
    ],
    [
      "a new switch",
      addSwitch,
      [],
      ["az1", "az2"].map((zone) => `${zone}: transit switch ts2 has not been added`),
      "none",
    ],
    [
      "a route tag",
      tagRoutes,
      [],
      [expect.stringMatching(/^az1: Route 10.0.1.* has not been updated$/)],
      "none",
    ],
    [
      "a move that az1 shows",
      preferGw3,
      [bind("gw3")],
      ["az1: gateway gw3 of port ts1-az1 has not been published in IC-SB"],
      "port",
    ],
    [
      "a move that IC-SB shows",
      preferGw3,
      [bind("gw3"), publish],
      ["az2: port ts1-az1 is still bound to its old gateway gw1"],
      "port",
    ],
    ["a move that all zones show", preferGw3, [bind("gw3"), publish, follow], [], "none"],
  ])("lists the pending work of %s", async (_, change, progress, pending, effect) => {
    expect(observe(build(change, ...progress), await predict(change))).toMatchObject({
      pending,
      isTrafficPending: effect !== "none",
      isPortOutdated: effect === "port",
      errors: [],
    });
  });

  test("a port with an old MAC address in IC-SB is outdated", async () => {
    expect(observe(build(changeMac), await predict(changeMac))).toMatchObject({ isPortOutdated: true });
  });

  test("a move is unclaimed while the port is on its old gateway", async () => {
    const { unclaimed } = observe(build(preferGw3), await predict(preferGw3));
    expect(unclaimed).toEqual(["az1: gateway gw3 has not claimed port ts1-az1"]);
    expect(observe(build(preferGw3, bind("gw3"), publish), await predict(preferGw3)).unclaimed).toEqual([]);
  });

  test("a working port that no gateway claims after a move is an error", async () => {
    const unbind: FixtureMutation = (fixture) =>
      fixture
        .set("ic.sb", "Port_Binding", "ts1-az1", { gateway: "" })
        .set("az2.nb", "Logical_Switch_Port", "ts1-az1", { up: false });
    const { pending, errors } = observe(
      build(preferGw3, bind(null), unbind, unbindInAz2),
      await predict(preferGw3),
    );
    expect(pending).toEqual([]);
    expect(errors).toContainEqual(expect.stringMatching(/^az1: .*lr1-ts1/));
  });

  test("a zone that still binds a port without a published gateway is not outdated", async () => {
    const unpublish: FixtureMutation = (fixture) =>
      fixture.set("ic.sb", "Port_Binding", "ts1-az1", { gateway: "" });
    const observed = observe(build(preferGw3, bind(null), unpublish), await predict(preferGw3));
    expect(observed.isPortOutdated).toBe(false);
  });

  test("a zone without a port on the switch need not follow a move", async () => {
    const detachAz2: FixtureMutation = (fixture) =>
      fixture
        .drop("ic.sb", "Port_Binding", "ts1-az2")
        .drop("az2.nb", "Logical_Switch_Port", "ts1-az2")
        .set("az2.nb", "Logical_Switch", "ts1", { ports: ["ts1-az1"] });
    const observed = observe(build(preferGw3, bind("gw3"), publish, detachAz2), await predict(preferGw3));
    expect(observed.isPortOutdated).toBe(false);
  });

  test.each([
    [["az1", "az2"], false, ["no tunnel key has been allocated for transit switch ts2"]],
    [["az1", "az2"], true, []],
    [["az1"], false, []],
  ] as const)(
    "if RBAC restricts %j and a new switch has a key (%s), %j is pending",
    async (zones, hasKey, texts) => {
      const addKey: FixtureMutation = (fixture) =>
        hasKey &&
        fixture.add("ic.sb", "Datapath_Binding", {
          _uuid: "ts2",
          transit_switch: "ts2",
          tunnel_key: 16711690,
        });
      const live = build(addSwitch, addKey, (fixture) => fixture.enableRbac(...zones));
      const { pending } = observe(live, await predict(addSwitch));
      expect(pending.filter((text) => text.includes("tunnel key"))).toEqual(texts);
    },
  );

  test("a new error of a row that the change has not touched is ignored", async () => {
    const addInvalidOption: FixtureMutation = (fixture) =>
      fixture.set("az2.nb", "Logical_Router", "lr2", { options: { "ic-route-deny-adv": "10.9.0.0/33" } });
    const live = await converge(build(addSwitch, addInvalidOption));
    expect(observe(live, await predict(addSwitch))).toMatchObject({ pending: [], errors: [] });
    const scopes = [{ zone: "az1", transit: "ts1", router: "lr1" }];
    expect(observe(live, (await predictRemainingWork(live, { edits: [], scopes })).outcome).errors).toEqual(
      [],
    );
  });

  test("the impact omits the effects of another change", async () => {
    const { impact, ...rest } = observe(
      await converge(build(addNetwork, addSwitch)),
      await predict(addNetwork),
    );
    expect(rest).toMatchObject({ pending: [], errors: [], isTrafficPending: false });
    expect(JSON.stringify(impact)).toContain("10.0.9.0/24");
    expect(JSON.stringify(impact)).not.toContain("ts2");
  });

  test.each([
    ["on the same switch is an error", addNetwork, ["az1 loses 1 route via ts1, which was not planned"]],
    ["on another switch is ignored", addSwitch, []],
  ])("the unplanned loss of a route %s", async (_, change, errors) => {
    const live = await converge(build(change, setOption("az1", "ic-route-learn", "false")));
    expect(observe(live, await predict(change)).errors).toEqual(errors);
  });
});

describe("revisePrediction", () => {
  const listChanges = (outcome: PredictedOutcome | "overwritten") =>
    outcome === "overwritten"
      ? outcome
      : [...outcome.diff.added.values(), ...outcome.diff.removed.values()].map(({ kind }) => kind).sort();

  test.each<[string, FixtureMutation, FixtureMutation[], unknown]>([
    ["keeps pending additions", addNetwork, [addNetwork], ["advertisement", "learned-route"]],
    ["keeps pending removals", stopAdvertising, [stopAdvertising], ["advertisement", "learned-route"]],
    ["keeps a pending move", preferGw3, [preferGw3], ["gateway", "gateway"]],
    [
      "drops a route that az2 no longer learns",
      addNetwork,
      [addNetwork, setOption("az2", "ic-route-learn", "false")],
      ["advertisement"],
    ],
    ["detects a reverted addition", addNetwork, [], "overwritten"],
    ["detects a reverted removal", stopAdvertising, [], "overwritten"],
  ])("%s", async (_, change, live, expected) => {
    expect(listChanges(await revisePrediction(build(...live), await predict(change)))).toEqual(expected);
  });

  test.each([
    ["conflicts with its own result", new ConflictError("in use"), ["advertisement"]],
    [
      "can no longer be applied",
      new PreconditionError("missing", { code: "failed" }),
      ["advertisement", "learned-route"],
    ],
  ])("revises a prediction whose edit %s", async (_, error, expected) => {
    const outcome = await predict(addNetwork);
    const fill = () => {
      throw error;
    };
    const steps = outcome.steps.map((step) => ({ ...step, edit: { ...step.edit, fill } }));
    const live = build(addNetwork, setOption("az2", "ic-route-learn", "false"));
    expect(listChanges(await revisePrediction(live, { ...outcome, steps }))).toEqual(expected);
  });

  test("drops the expectations of a retired zone", async () => {
    const outcome = { ...(await predict(addNetwork)), retiredZones: ["az2"] };
    expect(listChanges(await revisePrediction(build(addNetwork), outcome))).toEqual(["advertisement"]);
  });

  test("keeps the expectations of a zone that has become unreadable", async () => {
    const live = buildState([...BASE, addNetwork], { az2: "unreachable" });
    expect(listChanges(await revisePrediction(live, await predict(addNetwork)))).toEqual([
      "advertisement",
      "learned-route",
    ]);
  });
});

describe("predictRemainingWork", () => {
  const ROUTER: ChangeScope = { zone: "az1", transit: "ts1", router: "lr1" };
  const UNLEARNED = "az2: the learned route 10.0.1.0/24 has not been added";
  const recheck = async (state: DeploymentState, scope: ChangeScope) =>
    observe(state, (await predictRemainingWork(state, { edits: [], scopes: [scope] })).outcome);

  test.each<[string, FixtureMutation[], ChangeScope, unknown[]]>([
    ["nothing if the zone is in sync", [], { zone: "az1" }, []],
    ["the withdrawal of a zone's routes", [stopAdvertising], { zone: "az1" }, [ADVERTISED, LEARNED]],
    ["no withdrawal in another zone", [stopAdvertising], { zone: "az2" }, []],
    ["a route to the router", [forgetRoutes(2)], ROUTER, [UNLEARNED]],
    [
      "a route that the router must learn",
      [forgetRoutes(1)],
      ROUTER,
      ["az1: the learned route 10.0.2.0/24 has not been added"],
    ],
    ["no route of another router", [forgetRoutes(2)], { ...ROUTER, router: "other" }, []],
    ["a route that the zone must learn", [forgetRoutes(2)], { zone: "az2" }, [UNLEARNED]],
    [
      "the tag of the router's routes",
      [tagRoutes],
      ROUTER,
      [expect.stringMatching(/^az1: Route .* not been updated$/)],
    ],
    ["no tag of another zone's routes", [tagRoutes], { zone: "az2" }, []],
    [
      "the copies of the switch",
      [addSwitch],
      { transit: "ts2" },
      ["az1", "az2"].map((zone) => `${zone}: transit switch ts2 has not been added`),
    ],
    ["no copy of another switch", [addSwitch], ROUTER, []],
    [
      "the zone's copy of a switch",
      [addSwitch],
      { zone: "az2" },
      ["az2: transit switch ts2 has not been added"],
    ],
    ["nothing in an unknown zone", [stopAdvertising], { zone: "az9" }, []],
    [
      "the new address of the router's port",
      [changeMac],
      ROUTER,
      expect.arrayContaining([
        "az1: the IC-SB binding of port ts1-az1 has not been added",
        "az2: remote port ts1-az1 has not been added",
      ]),
    ],
    ["no address of another router's port", [changeMac], { zone: "az1", transit: "ts1" }, []],
    [
      "the removal of a deleted port",
      [deletePort],
      { zone: "az1", transit: "ts1" },
      [
        expect.stringMatching(/^az1: .* has not been removed/),
        expect.stringMatching(/^az2: .* has not been removed/),
      ],
    ],
    ["no deleted port of another switch", [deletePort], { zone: "az1", transit: "ts2" }, []],
    ["no deleted port for a router", [deletePort], { ...ROUTER, router: "other" }, []],
    [
      "the removal of a route to a deleted port",
      [deletePort, withdraw, (fixture) => fixture.drop("ic.sb", "Port_Binding", "ts1-az1")],
      { zone: "az1", transit: "ts1" },
      expect.arrayContaining([expect.stringMatching(/^az2: .* has not been removed \(and 1 more\)$/)]),
    ],
  ])("awaits %s", async (_, mutations, scope, pending) => {
    expect((await recheck(build(...mutations), scope)).pending).toEqual(pending);
  });

  test.each([
    [ROUTER, ["az1: gateway gw3 has not claimed port ts1-az1"]],
    [{ ...ROUTER, transit: "ts2" }, []],
    [{ zone: "az1" }, []],
  ])("for the scope %j, the pending claims are %j", async (scope, unclaimed) => {
    expect((await recheck(build(preferGw3), scope)).unclaimed).toEqual(unclaimed);
  });

  test("awaits no claim of a disabled port", async () => {
    const state = build(preferGw3, setRouterPort("lr1-ts1", { enabled: false }));
    expect((await recheck(state, ROUTER)).unclaimed).toEqual([]);
  });

  /** Runs the recheck while ts1-az1 is unclaimed, and az2 also routes `prefix` through a port of az3. */
  const recheckUnclaimed = async (prefix: string) => {
    const addRouteToAz3: FixtureMutation = (fixture) =>
      fixture
        .add("ic.sb", "Port_Binding", {
          logical_port: "ts1-other",
          transit_switch: "ts1",
          availability_zone: "az3",
          tunnel_key: 9,
          address: "aa:aa:aa:aa:aa:09 169.254.100.9/24",
        })
        .add("ic.sb", "Availability_Zone", { name: "az3" })
        .add("az2.nb", "Logical_Router_Static_Route", {
          _uuid: "static",
          ip_prefix: prefix,
          nexthop: "169.254.100.9",
        })
        .set("az2.nb", "Logical_Router", "lr2", { static_routes: ["10.0.1.1/24", "static"] });
    const unpublish: FixtureMutation = (fixture) =>
      fixture.set("ic.sb", "Port_Binding", "ts1-az1", { gateway: "" });
    return recheck(await converge(build(bind(null), unpublish, unbindInAz2, addRouteToAz3)), ROUTER);
  };

  test.each([
    ["192.168.0.0/16", false],
    ["10.0.0.0/23", true],
  ])(
    "an unclaimed port takes traffic from an existing route to %s, which is an error: %s",
    async (prefix, isError) => {
      const { unclaimed, errors } = await recheckUnclaimed(prefix);
      expect([unclaimed, errors.length > 0]).toEqual([
        ["az1: gateway gw1 has not claimed port ts1-az1"],
        isError,
      ]);
    },
  );

  test("reports the errors of only the configured port", async () => {
    const state = await converge(build(setRouterPort("lr1-ts1", { networks: ["169.254.100.2/24"] })));
    expect((await recheck(state, ROUTER)).errors).not.toEqual([]);
    expect((await recheck(state, { zone: "az1" })).errors).toEqual([]);
  });

  test("needs ovn-northd in the readable zones of the switch, and lists the others", async () => {
    const state = buildState(BASE, { az2: "unreachable" });
    expect(listZoneScopes(state)).toEqual([{ zone: "az1" }]);
    expect(listTransitScopes(state, "az1")).toEqual([{ zone: "az1", transit: "ts1" }]);
    const edits = [{ database: "nb", zone: "az1", fill() {} }] as const;
    expect(await predictRemainingWork(state, { edits })).toMatchObject({
      unknownZones: ["az2"],
      components: [{ zone: "az1", kind: "northd" }],
    });
    expect((await predictRemainingWork(state, { edits, retiredZones: ["az2"] })).unknownZones).toEqual([]);
    expect((await predictRemainingWork(state, { edits, scopes: [] })).outcome).toBeNull();
  });
});

describe("ChangeFootprint", () => {
  const setRouterOption: FixtureMutation = (fixture) =>
    fixture.set("az1.nb", "Logical_Router", "lr1", { options: { a: "b" } });
  const labelSwitch: FixtureMutation = (fixture) =>
    fixture.set("ic.nb", "Transit_Switch", "ts1", { external_ids: { a: "b" } });
  const measure = async (change: FixtureMutation) =>
    new ChangeFootprint(build(change), await predict(change));

  test.each<[string, FixtureMutation, [string, DatabaseName, string, string], boolean]>([
    ["a move", preferGw3, ["az2", "sb", "Port_Binding", "ts1-az1"], true],
    ["a move", preferGw3, ["az1", "nb", "Logical_Router_Port", "lr1-ts1"], true],
    ["a move", preferGw3, ["az2", "nb", "Logical_Router_Port", "lr1-ts1"], false],
    ["a new address", changeMac, ["az2", "icSb", "Port_Binding", "ts1-az1"], true],
    ["a new switch", addSwitch, ["az1", "icNb", "Transit_Switch", "ts2"], true],
    ["a new switch", addSwitch, ["az1", "sb", "Transit_Switch", "ts2"], false],
    ["a label of a switch", labelSwitch, ["az1", "icNb", "Transit_Switch", "ts1"], false],
    ["an option", setRouterOption, ["az1", "nb", "Logical_Router", "lr1"], true],
  ])("decides whether %s causes a problem (case %$)", async (_, change, reference, expected) => {
    const [zone, database, table, name] = reference;
    const finding = { zone, rows: [{ database, table, name, uuid: "" }] };
    expect((await measure(change)).includesProblem(finding)).toBe(expected);
  });

  test.each<[string, FixtureMutation, boolean[]]>([
    ["an option of lr1", setRouterOption, [true, true, false, false]],
    ["an option of az1", setOption("az1", "a", "b"), [true, false, false, false]],
    ["a route tag", tagRoutes, [true, false, false, false]],
    ["a move", preferGw3, [true, false, false, true]],
    ["a new address", changeMac, [true, false, false, true]],
    ["a new switch", addSwitch, [false, false, false, false]],
  ])("selects the routes, NAT rules and gateways that %s can affect", async (_, change, expected) => {
    const footprint = await measure(change);
    const entry = { zone: "az1", name: "ts1-az1" };
    expect([
      footprint.includesRule({ ...entry, kind: "learned-route", router: "other", transitSwitch: "ts1" }),
      footprint.includesRule({ ...entry, kind: "nat", router: "lr1" }),
      footprint.includesRule({ ...entry, kind: "port", transitSwitch: "ts1" }),
      footprint.includesGateway({ ...entry, kind: "gateway" }),
    ]).toEqual(expected);
    expect(footprint.includesGateway({ ...entry, kind: "port" })).toBe(false);
  });
});
