// Runs the decisions of a verification against scripted facts and a simulated clock.
import { describe, expect, test } from "vitest";
import type { Problem } from "#core/util/problem";
import type { VerificationAction, VerificationPolicy } from "#operations/pipeline/verify/next-action";
import { advanceVerification, startVerification } from "#operations/pipeline/verify/next-action";
import type { Comparison, VerificationFacts } from "#operations/pipeline/verify/results";
import { buildVerification, NOTHING_COMPARED } from "#operations/pipeline/verify/results";

const TIMEOUT_MS = 10_000;
const WAIT_MS = 250;

interface Scenario extends Partial<Omit<VerificationFacts, "rows" | "recheck">> {
  readonly policy?: Partial<VerificationPolicy>;
  /** The comparison, optionally as a function of the time. */
  readonly rows?: Partial<Comparison> | ((now: number) => Partial<Comparison>);
  readonly recheck?: Partial<Comparison>;
  /** Returns the broken paths at a time. */
  readonly traces?: (now: number) => Problem[];
  readonly stall?: Comparison["stall"];
  /** The problem that a revision reports. */
  readonly overwrite?: Problem;
  readonly revisionMs?: number;
  /** Whether the databases change during each wait. */
  readonly isBusy?: boolean;
  readonly distanceMs?: number;
  readonly isAborted?: boolean;
}

const problem = (text: string): Problem => ({ zone: "az2", text });
const MISSING_ROUTE = { pending: [problem("route")], isTrafficPending: true };
const MISSING_COPY = { pending: [problem("copy")] };
const ERROR = { errors: [problem("error")] };
const UNCLAIMED = { unclaimed: [problem("unclaimed")] };
const BROKEN = () => [problem("path")];
const MANUAL_STEPS = [problem("manual")];
const SLOW = { causes: [], isFinal: false, isScheduled: false };
const STOPPED = { causes: [problem("stopped")], isFinal: true, isScheduled: false };
const CRON = { causes: [problem("cron")], isFinal: true, isScheduled: true };
const CONFIRMED = { isOwn: true, lagging: [], findings: [], underlayNotes: ["underlay"] };
const LAGGING = { ...CONFIRMED, lagging: ["peer"], findings: [problem("peer")] };
const FALLBACK = { users: ["az2"], canRollBack: true, advice: [problem("advice")] };
const RESTORED = { isRestored: true, findings: [problem("restored")] };

function verify(scenario: Scenario) {
  const { rows = {}, recheck = {}, stall = SLOW, overwrite = null, manualSteps = [] } = scenario;
  const { distanceMs = 0, isAborted = false, flows = { pending: [], unverified: [] } } = scenario;
  const { faults = [], move, fallback, rollback } = scenario;
  let [now, version] = [0, 0];
  let facts: VerificationFacts = { manualSteps, rows: NOTHING_COMPARED };
  const update = (changes: Partial<Comparison>, base = facts.recheck ?? facts.rows) => ({
    [facts.flows ? "recheck" : "rows"]: { ...base, ...changes },
  });
  const perform: Record<VerificationAction, () => Partial<VerificationFacts> | undefined> = {
    compare: () =>
      update(facts.flows ? recheck : typeof rows === "function" ? rows(now) : rows, NOTHING_COMPARED),
    wait() {
      now += WAIT_MS;
      if (scenario.isBusy) version++;
      return {};
    },
    revise() {
      now += scenario.revisionMs ?? 0;
      return update({ revert: overwrite });
    },
    "probe-stall": () => update({ stall }),
    "probe-faults": () => ({ faults, peers: scenario.peers ?? [] }),
    "wait-for-flows": () => ({ flows }),
    "trace-paths": () => ({ brokenPaths: scenario.traces?.(now) ?? [] }),
    "probe-peers": () => move && { move },
    "probe-previous-gateways": () => fallback && { fallback },
    "roll-back": () => rollback && { rollback },
    finish: () => ({}),
  };
  const policy = {
    deadline: TIMEOUT_MS,
    isWritten: true,
    prediction: "effects",
    mayBeReverted: false,
  } as const;
  let progress = startVerification({ ...policy, ...scenario.policy }, now);
  const log: { action: VerificationAction; at: number }[] = [];
  while (progress.action !== "finish") {
    if (log.push({ action: progress.action, at: now }) > 1000)
      throw new Error("the verification does not end");
    facts = { ...facts, ...perform[progress.action]() };
    progress = advanceVerification(progress, { facts, version, distanceMs, isAborted }, now);
  }
  const listTimes = (wanted: VerificationAction) =>
    log.flatMap(({ action, at }) => (action === wanted ? at : []));
  return { ...buildVerification(facts), endedAt: now, actions: log.map(({ action }) => action), listTimes };
}

describe("results", () => {
  test.each<[string, string, Scenario, string[]]>([
    ["matching rows and flows", "verified", {}, []],
    ["a move that the peers confirm", "verified", { move: CONFIRMED }, []],
    ["an error that clears", "verified", { rows: (now) => (now < 5000 ? ERROR : {}) }, []],
    ["an unclaimed port", "unverified", { rows: UNCLAIMED }, ["unclaimed"]],
    ["a faulty component", "unverified", { faults: [problem("fault")] }, ["fault"]],
    ["unknown flows", "unverified", { flows: { pending: [], unverified: [problem("flows")] } }, ["flows"]],
    ["a waived peer", "unverified", { move: { ...LAGGING, lagging: [] } }, ["peer"]],
    [
      "a stopped controller without traffic",
      "unverified",
      { rows: MISSING_COPY, stall: STOPPED },
      ["stopped", "copy"],
    ],
    ["a route that awaits cron", "scheduled", { rows: MISSING_ROUTE, stall: CRON }, ["cron", "route"]],
    [
      "an outdated port that awaits cron",
      "pending",
      { rows: { ...MISSING_ROUTE, isPortOutdated: true }, stall: CRON },
      ["cron", "route"],
    ],
    [
      "a drain that awaits cron",
      "pending",
      { rows: { ...MISSING_COPY, isGoalPending: true }, stall: CRON },
      ["cron", "copy"],
    ],
    [
      "cron and a lagging peer",
      "pending",
      { rows: MISSING_COPY, stall: CRON, move: LAGGING },
      ["cron", "copy", "peer"],
    ],
    ["a slow controller", "pending", { rows: MISSING_COPY, manualSteps: MANUAL_STEPS }, ["copy"]],
    [
      "a fault that also stalls a route",
      "pending",
      { rows: MISSING_ROUTE, stall: STOPPED, faults: STOPPED.causes },
      ["stopped", "route"],
    ],
    ["outdated flows", "pending", { flows: { pending: [problem("flows")], unverified: [] } }, ["flows"]],
    [
      "a move off a failed gateway with a lagging peer",
      "pending",
      { move: LAGGING, fallback: { ...FALLBACK, canRollBack: false }, rollback: RESTORED },
      ["peer", "advice"],
    ],
    [
      "a rollback that fails",
      "pending",
      { move: LAGGING, fallback: FALLBACK, rollback: { isRestored: false, findings: [problem("kept")] } },
      ["peer", "kept", "advice"],
    ],
    [
      "an error and a lagging peer",
      "rolled-back",
      { rows: ERROR, move: LAGGING, fallback: FALLBACK, rollback: RESTORED },
      ["restored"],
    ],
    [
      "outdated flows of a change without effects",
      "pending",
      {
        policy: { prediction: "empty" },
        flows: { pending: [problem("flows")], unverified: [] },
        recheck: ERROR,
      },
      ["flows"],
    ],
    ["a broken path", "failed", { traces: BROKEN, faults: [problem("fault")] }, ["path", "fault"]],
    ["a path that recovers", "verified", { traces: (now) => (now < 5000 ? BROKEN() : []) }, []],
    [
      "a broken path after a move",
      "failed",
      { traces: BROKEN, move: CONFIRMED, fallback: FALLBACK, rollback: RESTORED },
      ["path"],
    ],
    [
      "a broken path of a change without effects",
      "failed",
      { traces: BROKEN, policy: { prediction: "empty" } },
      ["path"],
    ],
    [
      "a broken path whose zone is no longer read",
      "failed",
      { traces: (now) => (now === 0 ? BROKEN() : []), recheck: MISSING_ROUTE },
      ["path"],
    ],
    [
      "a broken path whose change is overwritten",
      "reverted",
      { traces: BROKEN, recheck: MISSING_ROUTE, overwrite: problem("overwrite") },
      ["overwrite"],
    ],
    ["a lasting error", "failed", { rows: ERROR, manualSteps: MANUAL_STEPS }, ["error"]],
    [
      "a late error of a change without effects",
      "failed",
      { policy: { prediction: "empty" }, recheck: ERROR },
      ["error"],
    ],
    [
      "a reverted option",
      "reverted",
      { rows: { revert: problem("revert") }, faults: [problem("fault")], move: LAGGING },
      ["revert"],
    ],
    ["overwritten rows", "reverted", { rows: MISSING_ROUTE, overwrite: problem("overwrite") }, ["overwrite"]],
    [
      "a lagging peer",
      "rolled-back",
      { move: LAGGING, fallback: FALLBACK, rollback: RESTORED },
      ["restored"],
    ],
    [
      "a zone that does not follow a move",
      "rolled-back",
      { rows: MISSING_ROUTE, move: CONFIRMED, fallback: FALLBACK, rollback: RESTORED },
      ["restored"],
    ],
    [
      "manual steps",
      "incomplete",
      { manualSteps: MANUAL_STEPS, faults: [problem("fault")] },
      ["manual", "fault"],
    ],
    [
      "manual steps and a stopped controller",
      "incomplete",
      { manualSteps: MANUAL_STEPS, rows: MISSING_ROUTE, stall: STOPPED },
      ["manual", "stopped", "route"],
    ],
    [
      "undeletable leftover routes",
      "incomplete",
      { rows: { ...MISSING_ROUTE, cleanupFailure: problem("cleanup") } },
      ["cleanup"],
    ],
  ])("reports %s as %s", (_, result, scenario, texts) => {
    const verification = verify(scenario);
    expect([verification.result, verification.findings.map(({ text }) => text)]).toEqual([result, texts]);
  });

  test("omits the peers of a change that fails after its flows were confirmed", () => {
    const scenario = { policy: { prediction: "empty" }, peers: ["az3"] } as const;
    expect([verify(scenario).peers, verify({ ...scenario, recheck: ERROR }).peers]).toEqual([
      ["az3"],
      undefined,
    ]);
  });

  test("mentions the underlay only after a complete move", () => {
    expect(verify({ move: CONFIRMED }).notes).toEqual(["underlay"]);
    expect(verify({ move: LAGGING, fallback: { ...FALLBACK, canRollBack: false } }).notes).toBeUndefined();
  });
});

describe("actions", () => {
  test("does not wait if the first comparison matches", () => {
    expect(verify({}).actions).toEqual([
      "compare",
      "probe-faults",
      "wait-for-flows",
      "trace-paths",
      "probe-peers",
    ]);
  });

  test("skips the flows while a route is missing", () => {
    expect(verify({ rows: MISSING_ROUTE }).actions).not.toContain("wait-for-flows");
  });

  test.each<[string, Scenario]>([
    ["a route awaits cron", { rows: MISSING_ROUTE, stall: CRON }],
    ["the flows are outdated", { flows: { pending: [problem("flows")], unverified: [] } }],
    ["the rows have a late error", { policy: { prediction: "empty" }, recheck: ERROR }],
  ])("traces no path while %s", (_, scenario) => {
    expect(verify(scenario).actions).not.toContain("trace-paths");
  });

  test("probes a slow controller periodically until the deadline", () => {
    expect(verify({ rows: MISSING_ROUTE }).listTimes("probe-stall")).toEqual([
      2000,
      4000,
      6000,
      8000,
      TIMEOUT_MS,
    ]);
  });

  test("does not probe while the controllers make progress", () => {
    const rows = (now: number) => (now < 5000 ? { pending: [problem(`route ${now}`)] } : {});
    expect(verify({ rows }).actions).not.toContain("probe-stall");
  });

  test.each<[string, number, Scenario]>([
    ["a stopped controller", 2000, { rows: MISSING_ROUTE, stall: STOPPED }],
    ["a distant stopped controller", 3000, { rows: MISSING_ROUTE, stall: STOPPED, distanceMs: 1000 }],
    ["an unclaimed port", 2000, { rows: UNCLAIMED }],
    ["an unclaimed port of an empty plan", 0, { rows: UNCLAIMED, policy: { isWritten: false } }],
    ["an option that a platform may revert", 2000, { policy: { mayBeReverted: true } }],
    ["a new error", TIMEOUT_MS, { rows: ERROR }],
    ["a broken path", TIMEOUT_MS, { traces: BROKEN }],
    ["a broken path after a cancellation", 0, { traces: BROKEN, isAborted: true }],
    ["an error of an empty plan", 2000, { rows: ERROR, policy: { isWritten: false } }],
    ["a missing route after a cancellation", 0, { rows: MISSING_ROUTE, isAborted: true }],
  ])("stops waiting for %s at %i ms of simulated time", (_, endedAt, scenario) => {
    expect(verify(scenario).endedAt).toBe(endedAt);
  });

  test("revises the prediction once for unchanged databases", () => {
    expect(verify({ rows: MISSING_ROUTE }).listTimes("revise")).toEqual([500]);
  });

  test("pauses for the duration of a slow revision, and revises once more at the deadline", () => {
    const { listTimes } = verify({ rows: MISSING_ROUTE, isBusy: true, revisionMs: 3000 });
    expect(listTimes("revise")).toEqual([500, 6500, TIMEOUT_MS]);
  });

  test.each<[string, Scenario]>([
    ["the goal of the request is pending", { rows: { ...MISSING_ROUTE, isGoalPending: true } }],
    ["the prediction is met while a revert is still possible", { policy: { mayBeReverted: true } }],
    ["there is no prediction", { rows: MISSING_ROUTE, policy: { prediction: "none" } }],
  ])("does not revise if %s", (_, scenario) => {
    expect(verify(scenario).actions).not.toContain("revise");
  });

  test("does not roll back the move of an earlier run", () => {
    const { result } = verify({ move: { ...LAGGING, isOwn: false }, fallback: FALLBACK, rollback: RESTORED });
    expect(result).toBe("pending");
  });
});
