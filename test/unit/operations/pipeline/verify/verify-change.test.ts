// Verifies a new network of az1 in simulated time.
import { assert, describe, expect, test } from "vitest";
import { ProblemError } from "#core/util/problem";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { removeAttachment } from "#operations/attach/attach";
import type { ChangeRequest } from "#operations/pipeline/index";
import { planChange, SimulatedDeployment } from "#operations/pipeline/index";
import type { Probed } from "#operations/pipeline/plan/probe-components";
import type { ExpectedChange } from "#operations/pipeline/verify/observe-outcome";
import { verifyChange } from "#operations/pipeline/verify/verify-change";
import { STOPPED, UNRESPONSIVE } from "#test/harness/analysis/deployment-fixture";
import type { FixtureMutation } from "#test/harness/analysis/fixture-mutations";
import type { LivenessScript } from "../../liveness-results.ts";
import { FROM_CRON, IMPAIRED, UNKNOWN } from "../../liveness-results.ts";
import { buildState, formatProblems } from "../fixture-states.ts";
import { buildFault, ScriptedSession } from "../scripted-session.ts";
import { listEditsBetween } from "../state-edits.ts";

const TIMEOUT_MS = 5000;
const addNetwork: FixtureMutation = (fixture) =>
  fixture.set("az1.nb", "Logical_Router_Port", "lr1-ls1", { networks: ["10.0.1.1/24", "10.0.9.1/24"] });

async function converge(state: DeploymentState): Promise<DeploymentState> {
  const simulation = new SimulatedDeployment(state);
  await simulation.converge();
  return simulation.getState();
}

const [BEFORE, WRITTEN] = [buildState(), buildState([addNetwork])];
const CONVERGED = await converge(WRITTEN);
const PLAN = await planChange(BEFORE, { edits: listEditsBetween(BEFORE, WRITTEN) });
assert(PLAN.outcome !== null);
const NO_EFFECT = {
  ...PLAN.outcome,
  before: new Map(),
  writes: [],
  diff: { added: new Map(), removed: new Map() },
};
const PENDING = [
  "az1: the advertised route 10.0.9.0/24 has not been added",
  "az2: the learned route 10.0.9.0/24 has not been added",
];
const FLOWS = "ovn-northd has not updated the logical flows";

interface Scenario extends Partial<Omit<ExpectedChange, "request">> {
  readonly live?: DeploymentState;
  readonly liveness?: LivenessScript;
  readonly request?: Partial<ChangeRequest>;
  readonly signal?: AbortSignal;
  readonly prepare?: (scripted: ScriptedSession) => void;
}

async function verify({ live = WRITTEN, liveness, request, signal, prepare, ...given }: Scenario) {
  const scripted = new ScriptedSession(live, liveness);
  prepare?.(scripted);
  const awaited: (string | null)[] = [];
  const expected = { ...PLAN, faults: [], isWritten: true, ...given, request: { edits: [], ...request } };
  const verification = await verifyChange(scripted.session, expected, {
    timeout: TIMEOUT_MS,
    signal: signal ?? new AbortController().signal,
    reporter: { onVerifying: (text) => awaited.push(text) },
  });
  const { waits, probes, now: endedAt } = scripted;
  return {
    ...verification,
    findings: formatProblems(verification.findings),
    awaited,
    waits,
    probes,
    endedAt,
  };
}

describe("rows", () => {
  test("a change is verified when its routes have appeared, and unchanged rows are not compared again", async () => {
    const prepare = (scripted: ScriptedSession) => {
      scripted.onWait = () => scripted.now === 500 && scripted.setState(CONVERGED);
    };
    const { impact, ...rest } = await verify({ prepare });
    expect(rest).toMatchObject({
      result: "verified",
      findings: [],
      awaited: [PENDING[0], null, FLOWS],
      endedAt: 500,
    });
    expect(JSON.stringify(impact)).toContain("10.0.9.0/24");
  });

  test("the wait lists the goal of the request before the missing rows", async () => {
    const request = { findPendingReason: () => "goal" };
    const { result, findings, awaited, waits } = await verify({ request });
    expect([result, findings, awaited]).toEqual(["pending", ["goal", ...PENDING], ["goal"]]);
    expect(waits.map(({ listPending }) => listPending())).toEqual([["goal", ...PENDING]]);
  });

  test("a change whose rows have their old values again is reverted", async () => {
    expect(await verify({ live: BEFORE })).toMatchObject({
      result: "reverted",
      findings: ["the rows of the change were modified again before it took effect"],
    });
  });

  test("a route that another change has filtered is no longer awaited", async () => {
    const stopLearning: FixtureMutation = (fixture) =>
      fixture.set("az2.nb", "NB_Global", "az2", { options: { "ic-route-learn": "false" } });
    const live = await converge(buildState([addNetwork, stopLearning]));
    expect(await verify({ live })).toMatchObject({ result: "verified", endedAt: 500 });
  });

  test.each<[string, Scenario, object]>([
    ["no prediction and no component", { outcome: null, components: [] }, { awaited: [null], endedAt: 0 }],
    ["no prediction", { outcome: null, request: { findPendingReason: () => "goal" } }, { result: "pending" }],
    ["a possible revert", { request: { findRevert: () => null } }, { endedAt: 2000 }],
    ["no possible revert", {}, { endedAt: 0 }],
    [
      "a revert",
      { request: { findRevert: () => ({ zone: "az1", text: "reset" }) } },
      { result: "reverted", findings: ["az1: reset"] },
    ],
    [
      "a manual step",
      { request: { manualSteps: [{ zone: null, text: "step" }] } },
      { result: "incomplete", findings: ["step"] },
    ],
    ["a cancellation", { live: WRITTEN, signal: AbortSignal.abort() }, { result: "pending", endedAt: 0 }],
  ])("reports a change with %s", async (_, scenario, expected) => {
    expect(await verify({ live: CONVERGED, ...scenario })).toMatchObject({ result: "verified", ...expected });
  });

  test.each([
    ["without effects twice, but reports its progress once", NO_EFFECT, 2],
    ["with effects once", PLAN.outcome, 1],
    ["without a prediction once", null, 1],
  ])("compares a change %s", async (_, outcome, count) => {
    let comparisons = 0;
    const findPendingReason = () => {
      comparisons++;
      return null;
    };
    const { result, awaited } = await verify({ live: CONVERGED, outcome, request: { findPendingReason } });
    expect([result, comparisons, awaited]).toEqual(["verified", count, [null, FLOWS]]);
  });

  test("leftover routes that cannot be deleted leave a detachment incomplete", async () => {
    const simulation = new SimulatedDeployment(
      buildState([
        (fixture) => fixture.runOvnController("az1", "23.03.1").drop("ic.sb", "Port_Binding", "ts1-az1"),
      ]),
    );
    await simulation.apply<"nb">({
      database: "nb",
      zone: "az1",
      fill: (txn) => removeAttachment(txn, "lr1", "ts1"),
    });
    const failWith = (error: Error) =>
      verify({
        live: simulation.getState(),
        outcome: null,
        request: { detachments: [{ zone: "az1", transit: "ts1" }] },
        prepare(scripted) {
          scripted.writeError = error;
        },
      });
    expect(await failWith(new ProblemError("no leader", { code: "unreachable" }))).toMatchObject({
      result: "incomplete",
      findings: ["az1: cannot delete the routes that OVN's ovn-ic has left behind: no leader"],
    });
    await expect(failWith(new TypeError("bug"))).rejects.toThrow(TypeError);
  });
});

describe("zones that are not read", () => {
  const [LOST, PEER] = [buildState([], { az2: "unreachable" }), buildState([], { az2: "peer" })];
  const NOT_READ = { result: "unverified", findings: ["az2: the zone's databases were not read"] };
  const VERIFIED = { result: "verified", findings: [] };

  test.each<[string, Scenario, object]>([
    [
      "a new outage",
      { live: LOST },
      { result: "pending", findings: ["az2: the zone's databases can no longer be read"] },
    ],
    ["an outage that the plan lists", { live: LOST, unknownZones: ["az2"] }, NOT_READ],
    ["a retired zone", { live: LOST, request: { retiredZones: ["az2"] } }, VERIFIED],
    ["an outage without a prediction", { live: LOST, outcome: null }, VERIFIED],
    ["a peer", { live: PEER, unknownZones: ["az2"] }, { ...VERIFIED, peers: ["az2"] }],
    ["a required peer", { live: PEER, unknownZones: ["az2"], request: { requiresPeers: true } }, NOT_READ],
  ])("reports %s", async (_, scenario, expected) => {
    const { result, findings, peers } = await verify({ outcome: NO_EFFECT, ...scenario });
    expect({ result, findings, peers }).toEqual(expected);
  });
});

describe("controllers", () => {
  const SLOW = { az1: { controller: UNRESPONSIVE } };
  const CRON = { az1: FROM_CRON };
  const earlier = (zone: string, properties: Partial<Probed> = {}) => [
    buildFault(zone, { liveness: UNRESPONSIVE, ...properties }),
  ];

  test.each<[string, Scenario, string, number]>([
    ["has stopped", { liveness: { az1: { controller: STOPPED } } }, "pending", 2000],
    ["is slow", { liveness: SLOW }, "pending", TIMEOUT_MS],
    ["was already slow", { liveness: SLOW, faults: earlier("az1") }, "pending", 2000],
    [
      "is slow and was unknown",
      { liveness: SLOW, faults: earlier("az1", { liveness: UNKNOWN }) },
      "pending",
      TIMEOUT_MS,
    ],
    [
      "is slow after faults of other components",
      { liveness: SLOW, faults: [...earlier("az2"), ...earlier("az1", { kind: "northd" })] },
      "pending",
      TIMEOUT_MS,
    ],
    ["runs from cron", { liveness: CRON }, "scheduled", 2000],
    [
      "runs from cron and is awaited",
      { liveness: CRON, request: { waitsForCron: true } },
      "pending",
      TIMEOUT_MS,
    ],
    ["runs from cron and az2 has a fault", { liveness: CRON, faults: earlier("az2") }, "pending", 2000],
  ])("reports missing routes if az1's controller %s", async (_, scenario, result, endedAt) => {
    const cause = `az1: the controller ${scenario.liveness?.az1?.controller?.text}`;
    expect(await verify(scenario)).toMatchObject({
      result,
      endedAt,
      findings: expect.arrayContaining([cause, ...PENDING]),
    });
  });

  test("names no cause if the controllers work or are unknown", async () => {
    expect(await verify({ liveness: { az1: { controller: UNKNOWN } } })).toMatchObject({
      result: "pending",
      findings: PENDING,
      endedAt: TIMEOUT_MS,
    });
  });

  const faults = [buildFault("az1", { liveness: IMPAIRED })];
  const STILL_IMPAIRED = { az1: { controller: IMPAIRED } };

  test.each<[string, Scenario, string[], number]>([
    ["an impaired controller that resumes", { faults }, [], 250],
    [
      "an impaired controller that remains so",
      { faults, liveness: STILL_IMPAIRED },
      ["az1: the controller cannot write"],
      2000,
    ],
    [
      "an impaired controller after a cancellation",
      { faults, signal: AbortSignal.abort() },
      ["az1: the controller cannot write"],
      0,
    ],
    [
      "a stopped controller",
      { faults: [buildFault("az1")] },
      ["az1: the controller is stopped or paused"],
      0,
    ],
    [
      "an impaired ovn-northd",
      { faults: [buildFault("az1", { kind: "northd", liveness: IMPAIRED })] },
      ["az1: ovn-northd cannot write"],
      0,
    ],
  ])("reports the earlier fault of %s", async (_, scenario, findings, endedAt) => {
    expect(await verify({ live: CONVERGED, ...scenario })).toMatchObject({ findings, endedAt });
  });
});
