// Moves az1's transit port from gw1 to gw3.
import { assert, describe, expect, test } from "vitest";
import type { DatabaseEdit } from "#core/model/tables/database-edit";
import { ProblemError } from "#core/util/problem";
import { DeploymentState } from "#deployment/state/deployment-state";
import type { ChangeOptions, ChangeRequest, Verification } from "#operations/pipeline/index";
import { planChange } from "#operations/pipeline/index";
import type { ChangePlan } from "#operations/pipeline/plan/change";
import type { Probed } from "#operations/pipeline/plan/probe-components";
import { MoveGuard } from "#operations/pipeline/verify/move-guard";
import type { VerificationFacts } from "#operations/pipeline/verify/results";
import { NOTHING_COMPARED } from "#operations/pipeline/verify/results";
import { verifyChange } from "#operations/pipeline/verify/verify-change";
import { STOPPED, UNRESPONSIVE } from "#test/harness/analysis/deployment-fixture";
import type { FixtureMutation } from "#test/harness/analysis/fixture-mutations";
import { addChassis, assign, bind, publish } from "#test/unit/deployment/gateway-mutations";
import type { LivenessScript } from "../../liveness-results.ts";
import { FROM_CRON, UNKNOWN, withGateway } from "../../liveness-results.ts";
import type { ZoneAccess } from "../fixture-states.ts";
import { buildState, formatProblems } from "../fixture-states.ts";
import { buildFault, ScriptedSession } from "../scripted-session.ts";
import { listEditsBetween } from "../state-edits.ts";

const PEER: ZoneAccess = { az2: "peer" };
const build = (mutations: FixtureMutation[] = [], access: ZoneAccess = {}) =>
  buildState([addChassis("gw3", "registered"), assign("gw1", "gw3"), ...mutations], access);
const preferGw3: FixtureMutation = (fixture) =>
  fixture.set("az1.nb", "Gateway_Chassis", "gw3", { priority: 20 });
const follow: FixtureMutation = (fixture) =>
  fixture.set("az2.sb", "Port_Binding", "ts1-az1", { chassis: "gw3" });
const addNetwork: FixtureMutation = (fixture) =>
  fixture.set("az1.nb", "Logical_Router_Port", "lr1-ls1", { networks: ["10.0.1.1/24", "10.0.9.1/24"] });
const removeGw1: FixtureMutation = (fixture) =>
  bind(null)(fixture.drop("az1.sb", "Chassis", "gw1").drop("az1.sb", "Encap", "gw1"));
const PUBLISHED = [preferGw3, bind("gw3"), publish];

async function planEdits(access: ZoneAccess, changes: FixtureMutation[], setup: FixtureMutation[] = []) {
  const before = build(setup, access);
  const edits = listEditsBetween(before, build([...setup, ...changes], access));
  return { before, plan: await planChange(before, { edits }) };
}

const MOVE = await planEdits({}, [preferGw3]);
const MOVE_WITH_PEER = await planEdits(PEER, [preferGw3]);
const UNPUBLISHED_MOVE = await planEdits(PEER, [preferGw3], [publish]);
const MOVE_AND_ROUTE = await planEdits({}, [preferGw3, addNetwork]);
const NO_MOVE = await planEdits(PEER, [addNetwork]);

const SILENT_PEER = { az2: { controller: UNRESPONSIVE } };
const FAILED_GW1 = { az1: withGateway("gw1", UNRESPONSIVE) };
const WAIVED = { allow: ["unreachable-zone=az2"] };
const CRON_FAULT = buildFault("az2", { liveness: FROM_CRON.controller, runsFromCron: true });
const SIGNAL = new AbortController().signal;

interface Scenario {
  readonly change?: { readonly before: DeploymentState; readonly plan: ChangePlan };
  /** The rows when the guard reads them again. Default: those of the plan. */
  readonly live?: DeploymentState;
  readonly liveness?: LivenessScript;
  readonly options?: ChangeOptions;
  readonly request?: Partial<ChangeRequest>;
  readonly faults?: readonly Probed[];
}

function createGuard(scenario: Scenario) {
  const { change: { before, plan } = MOVE_WITH_PEER, live = before, faults = [] } = scenario;
  const scripted = new ScriptedSession(live, scenario.liveness);
  const guard = new MoveGuard(scripted.session, { timeout: 5000, ...scenario.options });
  const request = { edits: [], ...scenario.request };
  const check = () => guard.check(before, plan, request, faults);
  return { scripted, guard, request, check, plan, expected: { ...plan, request, faults, isWritten: true } };
}

/** Returns a guard whose plan has been written. */
async function commit(scenario: Scenario) {
  const created = createGuard(scenario);
  await created.check();
  for (const step of created.plan.steps) created.guard.recordCommit(step);
  created.scripted.probes.length = 0;
  return created;
}

describe("check", () => {
  const lostTraffic = (reason: string) => ({
    zone: "az2",
    text: `traffic from this peer may be lost: its controller ${reason}`,
    waiver: "unreachable-zone=az2",
  });
  const SILENT = lostTraffic("is not responding");
  const UNTESTED = lostTraffic("is not tested");
  const CRON = { zone: "az2", text: expect.stringContaining("runs from cron"), waiver: "cron-zone=az2" };
  const BOTH = { ...SILENT_PEER, ...FAILED_GW1 };

  test.each<[string, Scenario, object]>([
    ["a silent peer", { liveness: SILENT_PEER }, SILENT],
    [
      "a peer that IC-SB does not list",
      { liveness: { az2: null } },
      lostTraffic("was not tested: IC-SB cannot be read"),
    ],
    ["a waived peer", { options: WAIVED, liveness: FAILED_GW1 }, UNTESTED],
    ["a waived peer in a dry run", { options: { ...WAIVED, dryRun: true } }, UNTESTED],
    [
      "a silent peer and an untested gw1",
      { liveness: { ...SILENT_PEER, az1: withGateway("gw1", UNKNOWN) } },
      SILENT,
    ],
    [
      "a silent peer and a stopped ovn-northd that hides gw1",
      { liveness: BOTH, faults: [buildFault("az1", { kind: "northd" })] },
      SILENT,
    ],
    ["a zone that runs from cron", { change: MOVE, faults: [CRON_FAULT] }, CRON],
    [
      "a zone that runs from cron in a dry run",
      { change: MOVE, faults: [CRON_FAULT], options: { dryRun: true } },
      CRON,
    ],
  ])("%s is an error", async (_, scenario, risk) => {
    const { errors, warnings } = await createGuard(scenario).check();
    expect({ errors, warnings }).toEqual({ errors: [risk], warnings: [] });
  });

  test.each<[string, Scenario, object]>([
    ["a silent peer if gw1 has failed", { liveness: BOTH }, SILENT],
    [
      "a silent peer if gw1 and unrelated components have failed",
      { liveness: BOTH, faults: [buildFault("az1"), buildFault("az2", { kind: "northd" })] },
      SILENT,
    ],
    [
      "a silent peer if gw1 has been removed",
      { liveness: SILENT_PEER, live: build([removeGw1], PEER) },
      SILENT,
    ],
    ["a silent peer if IC-SB did not have gw1", { liveness: SILENT_PEER, change: UNPUBLISHED_MOVE }, SILENT],
    [
      "a silent peer during an undo",
      { liveness: SILENT_PEER, request: { gatewayDrain: { isUndo: true } } },
      SILENT,
    ],
    [
      "a silent peer in a dry run",
      { liveness: SILENT_PEER, options: { dryRun: true } },
      { ...SILENT, hints: [{ parts: expect.arrayContaining([{ option: "dryRun" }]) }] },
    ],
    ["cron if gw1 has failed", { change: MOVE, faults: [CRON_FAULT], liveness: FAILED_GW1 }, CRON],
    [
      "cron during an undo",
      { change: MOVE, faults: [CRON_FAULT], request: { gatewayDrain: { isUndo: true } } },
      CRON,
    ],
  ])("%s is a warning", async (_, scenario, risk) => {
    const { errors, warnings } = await createGuard(scenario).check();
    expect({ errors, warnings }).toEqual({ errors: [], warnings: [risk] });
  });

  test.each<[string, Scenario, number]>([
    ["a peer that responds", {}, 1],
    [
      "a silent peer that the plan already requires",
      { liveness: SILENT_PEER, request: { requiresPeers: true } },
      0,
    ],
    [
      "a change that moves no port",
      { change: NO_MOVE, liveness: SILENT_PEER, faults: [buildFault("az1")] },
      0,
    ],
    ["cron in a zone without the port", { change: MOVE, faults: [{ ...CRON_FAULT, zone: "az3" }] }, 0],
    ["an optional controller", { change: MOVE, faults: [buildFault("az2", { isRequired: false })] }, 0],
    [
      "a failed new gateway",
      { change: MOVE, faults: [buildFault("az1", { kind: "gateway", chassis: "gw3" })] },
      0,
    ],
  ])("%s is accepted without a test of gw1", async (_, scenario, probes) => {
    const { check, scripted } = createGuard(scenario);
    expect(await check()).toEqual({ errors: [], warnings: [], faults: scenario.faults ?? [] });
    expect(scripted.probes).toHaveLength(probes);
  });

  test.each([false, true])(
    "with dryRun=%s, a silent peer is tested only for the first plan",
    async (dryRun) => {
      const { check, scripted } = createGuard({ liveness: SILENT_PEER, options: { dryRun } });
      expect(await check()).toEqual(await check());
      const gateway = { gateways: ["gw1"], increment: !dryRun };
      expect(scripted.probes).toMatchObject([{ zones: ["az2"], increment: !dryRun }, gateway, gateway]);
    },
  );

  const FAULTS = [
    buildFault("az2"),
    buildFault("az2", { kind: "gateway", chassis: "gw2", isSender: true }),
    buildFault("az1", { kind: "gateway", chassis: "gw3" }),
    buildFault("az1", { runsFromCron: true }),
    buildFault("az2", { kind: "northd", liveness: UNKNOWN }),
  ];

  test.each<[string, Scenario, boolean[]]>([
    ["a move off a working gateway", {}, [true, true, true, true, true]],
    ["a move off a failed gateway", { liveness: FAILED_GW1 }, [false, false, true, false, true]],
    [
      "such a move with a new route",
      { liveness: FAILED_GW1, change: MOVE_AND_ROUTE },
      [true, true, true, false, true],
    ],
    ["an undo", { request: { gatewayDrain: { isUndo: true } } }, [true, true, true, false, true]],
  ])("%s requires only the components that protect its traffic", async (_, scenario, required) => {
    const { faults } = await createGuard({ change: MOVE, faults: FAULTS, ...scenario }).check();
    expect(faults.map(({ isRequired }) => isRequired)).toEqual(required);
  });
});

describe("confirmInPeers", () => {
  const live = build(PUBLISHED, PEER);
  const CONFIRMED = ["az2: the move was confirmed by the peer's controller."];
  const underlayNotes = [expect.stringMatching(/^Not tested: the underlay of gateway gw3\. /)];
  const unconfirmed = (reason: string) => ({
    findings: [{ zone: "az2", text: `the move is not confirmed: the peer's controller ${reason}` }],
    notes: [],
  });
  const INCOMPLETE = { lagging: ["az2"], ...unconfirmed("was not tested: the move is not complete") };
  const unbind: FixtureMutation = (fixture) =>
    fixture.set("ic.sb", "Port_Binding", "ts1-az1", { gateway: "" });

  test.each<[string, Scenario, object]>([
    ["a peer that responds", { live }, { notes: CONFIRMED, underlayNotes }],
    ["an undo", { live, request: { gatewayDrain: { isUndo: true } } }, { notes: CONFIRMED }],
    [
      "a silent peer",
      { live, liveness: SILENT_PEER },
      { lagging: ["az2"], ...unconfirmed("is not responding"), underlayNotes },
    ],
    ["a waived peer", { live, options: WAIVED }, { ...unconfirmed("was not tested"), underlayNotes }],
    ["gw1 in IC-SB", {}, INCOMPLETE],
    ["no gateway in IC-SB", { live: build([unbind], PEER) }, INCOMPLETE],
    ["gw1 in IC-SB and a waived peer", { options: WAIVED }, unconfirmed("was not tested")],
    ["no peer", { change: MOVE, live: build(PUBLISHED) }, { underlayNotes }],
  ])("reports a move with %s", async (_, scenario, expected) => {
    const awaited: unknown[] = [];
    const reporter = { onVerifying: (text: unknown) => awaited.push(text) };
    const { guard, request } = await commit({ ...scenario, options: { ...scenario.options, reporter } });
    expect(await guard.confirmInPeers(request, "verified", SIGNAL)).toEqual({
      isOwn: true,
      lagging: [],
      findings: [],
      underlayNotes: [],
      ...expected,
    });
    expect(awaited).toEqual(
      scenario.change ? [] : ["the controllers of the peers have not confirmed the move"],
    );
  });

  test.each([
    ["verified", { lagging: [], findings: [], notes: CONFIRMED }, [{ awaitedGateways: ["gw3"] }]],
    ["pending", INCOMPLETE, []],
  ] as const)("reports the move of an earlier run whose rows are %s", async (result, expected, probes) => {
    const { guard, request, scripted } = createGuard({
      live,
      request: { gatewayDrain: { awaitedPorts: ["ts1-az1"] } },
    });
    expect(await guard.confirmInPeers(request, result, SIGNAL)).toEqual({
      isOwn: false,
      underlayNotes: [],
      ...expected,
    });
    expect(scripted.probes).toMatchObject(probes);
  });
});

const NO_FACTS: VerificationFacts = { manualSteps: [], rows: NOTHING_COMPARED };
const LAGGING_PEER = { move: { isOwn: true, lagging: ["az2"], findings: [], underlayNotes: [] } };

describe("assessRollback", () => {
  const live = build(PUBLISHED);
  const assess = async (scenario: Scenario, facts: Partial<VerificationFacts> = {}, signal = SIGNAL) => {
    const { guard, expected } = await commit({ change: MOVE, live, ...scenario });
    return guard.assessRollback(expected, { ...NO_FACTS, ...facts }, signal);
  };

  test.each<[string, Scenario, string[], boolean]>([
    ["az2 has not followed", {}, ["az2"], true],
    ["no zone has followed", { live: build([preferGw3]) }, ["az1", "az2"], true],
    [
      "az2 has become unreadable",
      { live: build([...PUBLISHED, follow], { az2: "unreachable" }) },
      ["az2"],
      true,
    ],
    ["all zones have followed", { live: build([...PUBLISHED, follow]) }, [], false],
    ["gw1 has failed", { liveness: FAILED_GW1 }, ["az2"], false],
    ["the move is an undo", { request: { gatewayDrain: { isUndo: true } } }, ["az2"], false],
    ["az2 runs from cron", { faults: [CRON_FAULT] }, ["az2"], false],
  ])("finds the users of gw1 if %s", async (_, scenario, users, canRollBack) => {
    const fallback = await assess(scenario);
    expect(fallback).toMatchObject({ users, canRollBack });
    expect(fallback.advice).toHaveLength(Math.min(users.length, 1));
  });

  test("does not roll back a cancelled change", async () => {
    expect(await assess({}, {}, AbortSignal.abort())).toMatchObject({ users: ["az2"], canRollBack: false });
  });

  test.each<[Scenario, Partial<VerificationFacts>, RegExp]>([
    [{}, {}, /attach az1\/lr1 ts1 --gateway gw1:9 --gateway gw3:8$/],
    [{ faults: [CRON_FAULT] }, {}, /gw3:8 --allow cron-zone=az2$/],
    [
      { request: { gatewayDrain: { reversal: { argv: ["undrain"] } } } },
      LAGGING_PEER,
      /^undrain --allow unreachable-zone=az2$/,
    ],
  ])("suggests the reversal with its waivers (case %$)", async (scenario, facts, command) => {
    const [advice] = (await assess(scenario, facts)).advice;
    const [hint] = advice?.hints ?? [];
    assert(typeof hint === "object" && "argv" in hint);
    expect(advice?.text).toBe("traffic to port ts1-az1 may be lost until every zone has followed the move");
    expect(hint.argv.join(" ")).toMatch(command);
  });
});

const RESTORE: DatabaseEdit<"nb"> = {
  database: "nb",
  zone: "az1",
  fill: (txn) => void txn.insert("Logical_Router", { name: "restored" }),
};
const REVERSAL = {
  gatewayDrain: { reversal: { argv: ["undrain"], edit: RESTORE, state: "gw1 is not drained" } },
};
const restored = (use: string, state = "gw1 is not drained") =>
  `restored the gateway settings of port ts1-az1, because zone az2 ${use} gateway gw1; ${state}`;

describe("rollBack", () => {
  const problem = (text: string) => ({ zone: null, text });
  const FACTS = {
    ...NO_FACTS,
    faults: [problem("known")],
    fallback: { users: ["az2"], canRollBack: true, advice: [] },
  };
  const findings = [problem("known"), problem("new")];

  async function prepare(live = build(PUBLISHED), request: Partial<ChangeRequest> = REVERSAL) {
    const committed = await commit({ change: MOVE, live, request });
    const { guard, scripted } = committed;
    const returns: ChangeRequest[] = [];
    const rollBack = async (result: Verification["result"] = "unverified", facts = {}) => {
      const rollback = await guard.rollBack(committed.request, { ...FACTS, ...facts }, async (back) => {
        returns.push(back);
        return { result, impact: [], findings };
      });
      expect(scripted.nb.table("Logical_Router").size).toBe(rollback.isRestored ? 1 : 0);
      return formatProblems(rollback.findings);
    };
    return { scripted, returns, rollBack };
  }

  test.each<[Verification["result"], object, string[]]>([
    ["unverified", {}, [restored("still used"), "known"]],
    ["pending", {}, [restored("still used"), "known", "after the rollback, new"]],
    ["unverified", LAGGING_PEER, [restored("may still have used"), "known"]],
  ])("reports a return that is %s (case %$)", async (result, facts, texts) => {
    expect(await (await prepare()).rollBack(result, facts)).toEqual(texts);
  });

  test("waits until every zone and IC-SB bind the port to gw1 again", async () => {
    const { rollBack, returns } = await prepare();
    await rollBack();
    const reasons = [[bind("gw3")], [follow], [publish], []].map((rows) =>
      returns[0]?.findPendingReason?.(build(rows)),
    );
    expect(reasons).toEqual([
      ...["az1", "az2", "IC-SB"].map((name) => `${name} does not bind port ts1-az1 to gw1 yet`),
      null,
    ]);
  });

  const UNVERIFIED = [
    restored("may still have used"),
    "known",
    "after the rollback, the outcome is unverified: outage",
  ];

  test.each([
    ["icSb", "after", PUBLISHED, [expect.stringMatching(/^not rolled back: IC-SB became unreachable/)]],
    ["icSb", "before", [preferGw3], UNVERIFIED],
    ["icNb", "after", PUBLISHED, UNVERIFIED],
  ] as const)("reports an outage of %s %s the move is published", async (database, _, rows, texts) => {
    const live = build([...rows]);
    const { scripted, rollBack } = await prepare(live);
    scripted.catchUp = async () => {
      const failure = {
        database,
        remote: "unix:none",
        kind: "unreachable" as const,
        reason: "connection refused",
      };
      scripted.setState(new DeploymentState({ ...live.dumps, [database]: failure }));
      throw new ProblemError("outage", { code: "unreachable" });
    };
    expect(await rollBack()).toEqual(texts);
  });

  test("reports a failed write, but throws an unexpected error", async () => {
    const { scripted, rollBack } = await prepare(undefined, {});
    scripted.writeError = new ProblemError("no leader", { code: "unreachable" });
    expect(await rollBack()).toEqual(["cannot restore the previous gateways: no leader"]);
    scripted.writeError = new TypeError("bug");
    await expect(rollBack()).rejects.toThrow(TypeError);
  });

  test("keeps a move whose steps did not update the previous rows", async () => {
    const { guard, check, request } = createGuard({ change: MOVE });
    await check();
    for (const step of MOVE.plan.steps)
      guard.recordCommit({ ...step, simulated: { ...step.simulated, changes: [] } });
    expect(await guard.rollBack(request, FACTS, () => expect.unreachable())).toEqual({
      isRestored: false,
      findings: [problem("not rolled back: the rows that selected the previous gateways were deleted")],
    });
  });
});

describe("verifyChange", () => {
  const STOPPED_AZ2 = { change: MOVE, request: REVERSAL, liveness: { az2: { controller: STOPPED } } };

  test("rolls back a move that a stopped controller does not follow, and waits for the return", async () => {
    const { scripted, guard, expected } = await commit({ ...STOPPED_AZ2, live: build(PUBLISHED) });
    scripted.onWait = () => {
      if (scripted.nb.table("Logical_Router").size > 0) scripted.setState(MOVE.before);
    };
    const { result, findings } = await verifyChange(
      scripted.session,
      expected,
      { timeout: 5000, signal: SIGNAL },
      guard,
    );
    expect([result, ...formatProblems(findings)]).toEqual([
      "rolled-back",
      restored("still used"),
      "az2: the controller is stopped or paused",
      "az2: port ts1-az1 is still bound to its old gateway gw1",
    ]);
  });

  test("keeps a move that az2 followed before it became unreadable", async () => {
    const live = build([...PUBLISHED, follow]);
    const request = { ...REVERSAL, findPendingReason: () => "not yet" };
    const { scripted, guard, expected } = await commit({ change: MOVE, request, live });
    scripted.onWait = () => scripted.setState(build(PUBLISHED, { az2: "unreachable" }));
    const { result } = await verifyChange(
      scripted.session,
      expected,
      { timeout: 250, signal: SIGNAL },
      guard,
    );
    expect([result, scripted.nb.table("Logical_Router").size]).toEqual(["pending", 0]);
  });
});
