import { expect, test } from "vitest";
import { ConflictError, PreconditionError } from "#core/model/database-edit";
import type {
  ChangeDriver,
  ChangeOptions,
  ChangeResult,
  PreparedPlan,
} from "#core/operations/pipeline/index";
import { ChangeError, executeChange, UnknownOutcomeError } from "#core/operations/pipeline/index";

type Plan = PreparedPlan<string>;

interface Scenario {
  readonly options?: ChangeOptions<Plan>;
  readonly errors?: Plan["errors"];
  /** The error of the first attempt to commit the second step. */
  readonly failure?: Error;
  readonly canReplan?: boolean;
}

/** Runs the steps "reserve" and "attach". Only "reserve" can be rolled back. */
async function runSteps({ options = {}, errors = [], failure, canReplan = true }: Scenario) {
  const written = new Set<string>();
  const failures = failure === undefined ? [] : [failure];
  const driver: ChangeDriver<Plan> = {
    canReplan,
    async prepare() {
      const steps = ["reserve", "attach"].filter((step) => !written.has(step));
      return { steps, errors, digest: steps.join() };
    },
    async commit(step) {
      if (step === "attach" && failures.length > 0) throw failures.shift();
      written.add(step);
    },
    rollBack: async (step) => step === "reserve" && written.delete(step),
    verify: async () => ({ result: "verified", impact: [], problems: [] }),
  };
  const result: ChangeResult<Plan> = await executeChange(driver, options).catch((error: unknown) => {
    if (!(error instanceof ChangeError)) throw error;
    return error.result;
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
    { failure: new PreconditionError("rejected") },
    ["failed", false, false],
  ],
  [
    "a step with an unknown outcome keeps the earlier step",
    { failure: new UnknownOutcomeError("connection lost") },
    ["failed", true, null],
  ],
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

test("a signal that is aborted before the first write rejects with its reason", async () => {
  const signal = AbortSignal.abort(new Error("cancelled"));
  await expect(runSteps({ options: { signal } })).rejects.toThrow("cancelled");
});
