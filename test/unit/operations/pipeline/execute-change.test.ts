import { assert, expect, test, vi } from "vitest";
import { ConflictError, PreconditionError } from "#core/model/tables/database-edit";
import type { ErrorCode } from "#core/util/error-code";
import { ProblemError } from "#core/util/problem";
import { LockLostError, LockUnavailableError } from "#operations/pipeline/commit/writer-lock";
import type { ChangeDriver, ChangeOptions, ChangeResult, PreparedPlan } from "#operations/pipeline/index";
import { ChangeError, executeChange } from "#operations/pipeline/index";

type Plan = PreparedPlan<string>;

interface Scenario {
  readonly options?: ChangeOptions<Plan>;
  readonly errors?: Plan["errors"];
  /** The error of the first attempt to commit the second step. */
  readonly failure?: Error;
  readonly canReplan?: boolean;
  readonly lock?: "unavailable" | "lost once" | "always lost";
  /** Receives "lock" and "unlock". */
  readonly events?: string[];
}

/** Runs the steps "reserve" and "attach". Only "reserve" can be rolled back. */
async function runSteps({
  options = {},
  errors = [],
  failure,
  canReplan = true,
  lock,
  events = [],
}: Scenario) {
  let confirmations = 0;
  const written = new Set<string>();
  const failures = failure === undefined ? [] : [failure];
  const driver: ChangeDriver<Plan> = {
    canReplan,
    async acquireLock() {
      if (lock === "unavailable") throw new LockUnavailableError("the lock is held", { code: "conflict" });
      events.push("lock");
      return {
        async confirm() {
          confirmations++;
          if (lock === "always lost" || (lock === "lost once" && confirmations === 1))
            throw new LockLostError("lost");
        },
        release: async () => void events.push("unlock"),
      };
    },
    async prepare() {
      const steps = ["reserve", "attach"].filter((step) => !written.has(step));
      return { steps, errors: [...errors], digest: steps.join() };
    },
    async commit(step, confirmLock) {
      await confirmLock();
      if (step === "attach" && failures.length > 0) throw failures.shift();
      written.add(step);
    },
    async rollBack(step) {
      if (step !== "reserve") return false;
      return written.delete(step);
    },
    verify: async () => ({ result: "verified", impact: [], findings: [] }),
  };
  const result: ChangeResult<Plan> = await executeChange(driver, options).catch((error: unknown) => {
    if (!(error instanceof ChangeError)) throw error;
    return error.result as ChangeResult<Plan>;
  });
  expect(result.steps.flatMap((entry) => (entry.written ? entry.step : []))).toEqual([...written]);
  return [result.status, ...result.steps.map((entry) => entry.written)];
}

const errors = [{ zone: null, text: "duplicate address" }];
const conflict = new ConflictError("the database changed");
const reject = { confirm: () => false };

test.each<[string, Scenario, unknown[]]>([
  ["a plan without a reporter is applied", {}, ["applied", true, true]],
  ["a dry run writes nothing", { options: { dryRun: true } }, ["planned", false, false]],
  ["a declined plan writes nothing", { options: { reporter: reject } }, ["planned", false, false]],
  ["a plan with an error is refused", { errors }, ["refused", false, false]],
  ["a forced plan with an error is applied", { errors, options: { force: true } }, ["applied", true, true]],
  [
    "a plan with another digest is refused, even if forced",
    { options: { expectedDigest: "attach", force: true } },
    ["refused", false, false],
  ],
  [
    "a plan with the expected digest needs no confirmation",
    { options: { expectedDigest: "reserve,attach", reporter: reject } },
    ["applied", true, true],
  ],
  ["a conflict causes a new plan for the remaining step", { failure: conflict }, ["applied", true, true]],
  [
    "a conflict fails a driver that cannot replan",
    { failure: conflict, canReplan: false },
    ["failed", false, false],
  ],
  [
    "a conflict fails a plan with an expected digest",
    { failure: conflict, options: { expectedDigest: "reserve,attach" } },
    ["failed", false, false],
  ],
  [
    "a rejected step rolls back the earlier step",
    { failure: new PreconditionError("rejected", { code: "failed" }) },
    ["failed", false, false],
  ],
  [
    "a step with an unknown outcome keeps the earlier step",
    { failure: new ProblemError("connection lost", { code: "outcome-unknown" }) },
    ["failed", true, null],
  ],
  [
    "a lost lock causes a new plan, even with an expected digest",
    { lock: "lost once", canReplan: false, options: { expectedDigest: "reserve,attach" } },
    ["applied", true, true],
  ],
  ["a lock that is always lost fails the change", { lock: "always lost" }, ["failed", false, false]],
  [
    "a forced change survives repeated losses of the lock",
    { lock: "always lost", options: { force: true } },
    ["applied", true, true],
  ],
  [
    "a forced change needs no lock",
    { lock: "unavailable", options: { force: true } },
    ["applied", true, true],
  ],
  ["a dry run needs no lock", { lock: "unavailable", options: { dryRun: true } }, ["planned", false, false]],
])("%s", async (_title, scenario, expected) => {
  expect(await runSteps(scenario)).toEqual(expected);
});

test("a conflict is reported between the two plans", async () => {
  const events: string[] = [];
  await runSteps({
    failure: conflict,
    options: {
      reporter: {
        onPlan: ({ digest }) => void events.push(`plan ${digest}`),
        onReplan: () => events.push("replan"),
        onCommitted: (step) => events.push(`committed ${step}`),
        onVerifying: () => events.push("verifying"),
      },
    },
  });
  expect(events).toEqual([
    "plan reserve,attach",
    "committed reserve",
    "replan",
    "plan attach",
    "committed attach",
    "verifying",
  ]);
});

test.each([
  ["without a prompt", false, ["lock", "plan", "reserve", "attach", "unlock", "verify"]],
  ["with a prompt", true, ["plan", "prompt", "lock", "reserve", "attach", "unlock", "verify"]],
])(
  "a change %s holds the lock for its commits, but not for verification",
  async (_title, prompts, expected) => {
    const events: string[] = [];
    const reporter = {
      onPlan: () => void events.push("plan"),
      ...(prompts && { confirm: () => events.push("prompt") > 0 }),
      onCommitted: (step: string) => events.push(step),
      onVerifying: () => events.push("verify"),
    };
    await runSteps({ events, options: { reporter } });
    expect(events).toEqual(expected);
  },
);

test("an error that appears during the prompt refuses the change, although the digest is unchanged", async () => {
  const probeErrors: typeof errors = [];
  const confirm = () => probeErrors.push(...errors) > 0;
  const result = await runSteps({ errors: probeErrors, options: { reporter: { confirm } } });
  expect(result).toEqual(["refused", false, false]);
});

test("a refused change releases the lock", async () => {
  const events: string[] = [];
  await runSteps({ events, errors });
  expect(events).toEqual(["lock", "unlock"]);
});

test("a signal that is aborted before the first write rejects with its reason", async () => {
  const signal = AbortSignal.abort(new Error("cancelled"));
  await expect(runSteps({ options: { signal } })).rejects.toThrow("cancelled");
});

test.each<[string, (ErrorCode | undefined)[], ErrorCode]>([
  ["errors without a cause", [undefined], "refused"],
  ["only unreachable zones", ["unreachable", "unreachable"], "unreachable"],
  ["an unreachable zone and another error", ["unreachable", undefined], "refused"],
])("a plan with %s is refused with the code of their common cause", async (_, causes, code) => {
  const errors = causes.map((errorCode) => ({ zone: null, text: "failed", errorCode }));
  const driver: ChangeDriver<Plan> = {
    canReplan: false,
    acquireLock: () => expect.unreachable(),
    prepare: async () => ({ steps: ["attach"], errors, digest: "" }),
    commit: () => expect.unreachable(),
    verify: () => expect.unreachable(),
  };
  await expect(executeChange(driver, { dryRun: true })).rejects.toMatchObject({
    name: "ChangeError",
    code,
    result: { status: "refused" },
  });
});

/** Runs a change of one step. `driver` replaces the members of a driver whose operations succeed. */
function runOneStep(driver: Partial<ChangeDriver<Plan>>, options: ChangeOptions<Plan> = {}) {
  return executeChange<Plan>(
    {
      canReplan: true,
      acquireLock: async () => ({ confirm: async () => {}, release: async () => {} }),
      prepare: async () => ({ steps: ["attach"], errors: [], digest: "" }),
      commit: (_, confirmLock) => confirmLock(),
      verify: async () => ({ result: "verified", impact: [], findings: [] }),
      ...driver,
    },
    options,
  );
}

const withPlan = (plan: Partial<Plan>) => ({
  prepare: async () => ({ steps: ["attach"], errors: [], digest: "", ...plan }),
});

test.each<[Scenario["lock"], boolean, string[]]>([
  [undefined, true, ["lock", "done", "unlock"]],
  ["unavailable", true, ["skipped"]],
  ["always lost", true, ["lock", "done", "unlock", "lock", "done", "unlock", "skipped"]],
  ["lost once", false, ["lock", "done", "unlock", "lock", "done", "unlock"]],
])("a lock that is %s with force=%s causes the events %j", async (lock, force, expected) => {
  const events: string[] = [];
  const options: ChangeOptions<Plan> = { force, reporter: { onLock: ({ state }) => events.push(state) } };
  await runSteps({
    ...(lock && { lock }),
    events,
    options,
    ...(lock === "unavailable" && { failure: conflict }),
  });
  expect(events).toEqual(expected);
});

test("only a forced change skips the lock, and only if the lock is unavailable", async () => {
  await expect(runSteps({ lock: "unavailable" })).rejects.toThrow(LockUnavailableError);
  const acquireLock = () => Promise.reject(new TypeError("bug"));
  await expect(runOneStep({ acquireLock }, { force: true })).rejects.toThrow(TypeError);
});

test("a lock that is lost after the first step fails a plan with an expected digest", async () => {
  const scenario = { failure: new LockLostError("lost"), options: { expectedDigest: "reserve,attach" } };
  expect(await runSteps(scenario)).toEqual(["failed", false, false]);
});

test("a lasting conflict fails the tenth plan, and an unexpected error is not wrapped", async () => {
  const commit = vi.fn(() => Promise.reject(conflict));
  await expect(runOneStep({ commit })).rejects.toMatchObject({ name: "ChangeError", code: "conflict" });
  expect(commit).toHaveBeenCalledTimes(10);
  await expect(runOneStep({ commit: () => Promise.reject(new TypeError("bug")) })).rejects.toThrow(TypeError);
});

test("declining the plan that follows a conflict rolls back the first step", async () => {
  const answers = [true, false];
  const reporter = { confirm: () => answers.shift() === true };
  expect(await runSteps({ failure: conflict, options: { reporter } })).toEqual(["planned", false]);
});

test("a cancellation after the first write commits the remaining step, even after a conflict", async () => {
  const controller = new AbortController();
  const options = { signal: controller.signal, reporter: { onCommitted: () => controller.abort() } };
  expect(await runSteps({ failure: conflict, options })).toEqual(["applied", true, true]);
});

test("an empty plan is verified without a prompt", async () => {
  const reporter = { confirm: () => expect.unreachable() };
  expect(await runOneStep(withPlan({ steps: [] }), { reporter })).toMatchObject({
    status: "unchanged",
    verification: { result: "verified" },
  });
  expect(await runOneStep(withPlan({ steps: [] }), { dryRun: true })).toMatchObject({ status: "unchanged" });
});

test.each([
  ["start", [], "ProblemError"],
  ["prepare", ["prepare"], "ProblemError"],
  ["commit", ["prepare", "commit"], "ChangeError"],
  ["verify", ["prepare", "commit", "verify"], "ChangeError"],
])("connections that close at %s fail the change after %j", async (stage, expected, name) => {
  const closed = new AbortController();
  const stages: string[] = [];
  const close = () => closed.abort(new ProblemError("closed", { code: "closed" }));
  const enter = (current: string) => stages.push(current) && current === stage && close();
  if (stage === "start") close();
  const running = runOneStep({
    closedSignal: closed.signal,
    async prepare() {
      enter("prepare");
      return { steps: ["attach"], errors: [], digest: "" };
    },
    async commit() {
      enter("commit");
      if (closed.signal.aborted) throw new TypeError("no socket");
    },
    async verify(_, signal) {
      enter("verify");
      expect(signal.aborted).toBe(true);
      return { result: "pending", impact: [], findings: [] };
    },
  });
  await expect(running).rejects.toMatchObject({ name, code: "closed" });
  expect(stages).toEqual(expected);
});

const join = (name: string) =>
  ({ kind: "filter", domains: [], text: `joins ${name}`, waiver: `join-domains:${name}` }) as const;
const WAIVABLE = { zone: null, text: "stopped", waiver: "cron-zone=az1" };

test.each<[Partial<Plan>, ChangeOptions<Plan>, string, RegExp[]]>([
  [{ errors }, {}, "refused because of 1 error: duplicate address", [/no waiver is sufficient.*"force"/]],
  [
    { errors: [WAIVABLE, WAIVABLE] },
    {},
    "refused because of 2 errors, the first of which is: stopped",
    [/\["correct the errors.*"cron-zone=az1"/],
  ],
  [
    { domainJoins: [join("a"), join("b")], errors },
    { force: true, allow: ["join-domains:a"] },
    "refused because the change joins b",
    [/\["join-domains:b"\]/, /keep the filter/],
  ],
  [
    { domainJoins: [join("a"), join("b")], errors },
    {},
    "refused because the change joins a (and 1 more join)",
    [/check the names/, /keep the filter/, /correct the errors/],
  ],
])("a refusal names its first cause and its overrides (case %$)", async (plan, options, message, hints) => {
  const error: unknown = await runOneStep(withPlan(plan), options).catch((thrown: unknown) => thrown);
  assert(error instanceof ChangeError);
  expect([error.message, ...error.hints.map((hint) => JSON.stringify(hint))]).toEqual([
    message,
    ...hints.map((pattern) => expect.stringMatching(pattern)),
  ]);
});

test("an invalid timeout is rejected", async () => {
  await expect(runOneStep({}, { timeout: -1 })).rejects.toThrow("timeout");
});
