// The pipeline for all operations that modify databases: plan, validate, confirm, commit and verify. Steps that
// have already been applied are omitted from a plan, so an interrupted operation can be run again. The plan that is
// committed is always computed under the writer lock.

import { onAbort, waitFor } from "ovsdb-client-ts/internal";
import { wrapClientError } from "#core/connection/client-errors";
import { requireValidTimeout } from "#core/connection/timeouts";
import { withChangeComment } from "#core/connection/transaction-comment";
import { ConflictError } from "#core/model/tables/database-edit";
import { formatCountedNoun } from "#core/util/counted-noun";
import type { Hint, ProblemErrorOptions } from "#core/util/problem";
import { ProblemError } from "#core/util/problem";
import type { WriterLock, WriterLockOptions } from "./commit/writer-lock.ts";
import { LockLostError, LockUnavailableError } from "./commit/writer-lock.ts";
import { describeJoin } from "./plan/domain-joins.ts";
import type { ChangeOptions, ChangeResult, LockEvent, PreparedPlan, Verification } from "./plan/run-types.ts";
import { ChangeError } from "./plan/run-types.ts";
import { formatWaiver, isWaived, selectOverride } from "./plan/waivers.ts";

/**
 * The maximum number of planning attempts. Planning is repeated if the writer lock is lost, or after a conflict with
 * a client that does not take the lock.
 */
const MAX_PLAN_ATTEMPTS = 10;

/** A change that is not applied because it failed validation or differs from the expected plan. */
export class RefusalError extends ProblemError {
  override readonly name = "RefusalError";
  /** The message without the first error, for a caller that has already listed the errors of the plan. */
  readonly summary: string;

  constructor(message: string, options: ProblemErrorOptions & { readonly summary?: string }) {
    super(message, options);
    this.summary = options.summary ?? message;
  }
}

/** Plans, commits and verifies one kind of change. `applyChange` has the driver for changes to rows. */
export interface ChangeDriver<Plan extends PreparedPlan> {
  /** If false, a `ConflictError` fails the change instead of causing a new plan. */
  readonly canReplan: boolean;
  /** Aborted when the connections are closed. The change then fails with the reason. */
  readonly closedSignal?: AbortSignal | undefined;
  /** @throws LockUnavailableError */
  acquireLock(options: Omit<WriterLockOptions, "timeout">): Promise<WriterLock>;
  /**
   * Computes the remaining steps from the current state. Called again after a confirmation or a conflict.
   *
   * @param confirmed the plan that has just been confirmed
   */
  prepare(confirmed?: Plan): Promise<Plan>;
  /**
   * Writes a step.
   *
   * @param confirmLock must be awaited immediately before the write
   * @throws ConflictError if the step is out of date
   * @throws ProblemError with the code `outcome-unknown` if the step may have been written
   */
  commit(step: Plan["steps"][number], confirmLock: () => Promise<void>): Promise<void>;
  /** Reverts a written step after a later step has failed. Returns false if the step remains written. */
  rollBack?(step: Plan["steps"][number]): Promise<boolean>;
  /** Checks the live databases after all steps have been written. Also called for a plan without steps. */
  verify(plan: Plan, signal: AbortSignal): Promise<Verification>;
}

/**
 * Runs a change through the pipeline.
 *
 * @throws ChangeError if a plan is refused or cannot be committed
 * @throws ProblemError if no plan can be made
 */
export function executeChange<Plan extends PreparedPlan>(
  driver: ChangeDriver<Plan>,
  options: ChangeOptions<Plan>,
): Promise<ChangeResult<Plan>> {
  return new ChangeRun(driver, options).run();
}

class ChangeRun<Plan extends PreparedPlan> {
  readonly #driver: ChangeDriver<Plan>;
  readonly #options: ChangeOptions<Plan>;
  /** Ends all waits, when the caller cancels the change or the connections are closed. */
  readonly #cancel = new AbortController();
  /** The most recent plan; null until planning has succeeded. */
  #plan: Plan | null = null;
  /** The steps that have been committed and not rolled back, including those of earlier plans. */
  readonly #written = new Set<Plan["steps"][number]>();
  /** The step whose outcome is unknown, if any. */
  #uncertain: Plan["steps"][number] | null = null;
  /** Null while the lock is not needed, and in a forced change that cannot get it. */
  #lock: WriterLock | null = null;
  #wasLockLost = false;
  #wasLockSkipped = false;

  constructor(driver: ChangeDriver<Plan>, options: ChangeOptions<Plan>) {
    this.#driver = driver;
    this.#options = options;
  }

  async run(): Promise<ChangeResult<Plan>> {
    const { timeout, signal, dryRun, comment: text } = this.#options;
    requireValidTimeout(timeout);
    const removeListeners = [this.#driver.closedSignal, signal].map((source) => {
      const cancel = () => this.#cancel.abort(source?.reason);
      if (source?.aborted) cancel();
      return onAbort(source, cancel);
    });
    try {
      // Tracking the context slows down all promises on Node.js 20, and a dry run writes nothing.
      if (dryRun) return await this.#runAttempts();
      const change = {
        text,
        getPlanDigest: () => this.#plan?.digest,
        listWaivers: () => this.#plan?.waivers?.map(formatWaiver) ?? [],
      };
      return await withChangeComment(change, () => this.#runAttempts());
    } finally {
      for (const remove of removeListeners) remove();
    }
  }

  async #runAttempts(): Promise<ChangeResult<Plan>> {
    const { reporter } = this.#options;
    for (let attempt = 1; ; attempt++) {
      try {
        return await this.#attempt();
      } catch (error) {
        if (!this.#canReplanAfter(error) || attempt === MAX_PLAN_ATTEMPTS)
          throw await this.#handleFailure(error);
        reporter?.onReplan?.();
      } finally {
        await this.#releaseLock();
      }
    }
  }

  #canReplanAfter(error: unknown): boolean {
    const isPlanFixed = this.#options.expectedDigest !== undefined;
    // After the loss of the lock, a new plan can still match `expectedDigest`. That is impossible once a step
    // has been written, because the new plan omits that step.
    if (error instanceof LockLostError) return !isPlanFixed || this.#written.size === 0;
    return error instanceof ConflictError && this.#driver.canReplan && !isPlanFixed;
  }

  async #acquireLock(): Promise<void> {
    const { force = false, reporter } = this.#options;
    const { signal } = this.#cancel;
    if (this.#wasLockSkipped) return;
    let event: LockEvent = { state: "done" };
    try {
      const onWaiting = () => reporter?.onLock?.({ state: "waiting" });
      this.#lock = await this.#driver.acquireLock({ signal, onWaiting, isUrgent: force });
    } catch (error) {
      // An urgent repair must be possible while the holder is frozen or the leader is unreachable.
      if (!(force && error instanceof LockUnavailableError)) throw error;
      this.#wasLockSkipped = true;
      event = { state: "skipped", reason: error.message };
    } finally {
      reporter?.onLock?.(event);
    }
  }

  /**
   * Checks that the writer lock is still held. If a forced change loses the lock for the second time, it
   * continues without the lock.
   *
   * @throws LockLostError after any other loss of the lock
   */
  async #confirmLock(): Promise<void> {
    const { force = false, reporter } = this.#options;
    try {
      await this.#lock?.confirm();
    } catch (error) {
      const canSkip = force && this.#wasLockLost;
      this.#wasLockLost = true;
      if (!(canSkip && error instanceof LockLostError)) throw error;
      await this.#releaseLock();
      reporter?.onLock?.({ state: "skipped", reason: error.message });
    }
  }

  async #releaseLock(): Promise<void> {
    await this.#lock?.release();
    this.#lock = null;
  }

  async #attempt(): Promise<ChangeResult<Plan>> {
    const { dryRun = false, expectedDigest, isConfirmed = false, reporter } = this.#options;
    const { signal } = this.#cancel;
    const { closedSignal } = this.#driver;
    closedSignal?.throwIfAborted();
    const needsConfirmation = !isConfirmed && expectedDigest === undefined && reporter?.confirm !== undefined;
    if (!dryRun && !needsConfirmation) await this.#acquireLock();
    const plan = await this.#driver.prepare();
    closedSignal?.throwIfAborted();
    this.#plan = plan;
    await reporter?.onPlan?.(plan);
    if (expectedDigest !== undefined && expectedDigest !== plan.digest)
      throw new RefusalError(
        "the approved plan does not match the current plan: the databases or the arguments have changed",
        { code: "conflict" },
      );
    requireAcceptablePlan(plan, this.#options);
    if (dryRun) return this.#toResult(plan.steps.length === 0 ? "unchanged" : "planned", plan);
    if (needsConfirmation && !(await this.#confirm(plan))) {
      // An earlier attempt may have committed some steps before a conflict occurred.
      await this.#rollBack();
      return this.#toResult("planned", plan);
    }
    if (this.#written.size === 0) signal.throwIfAborted();
    for (const step of plan.steps) await this.#commit(step);
    await this.#releaseLock();

    reporter?.onVerifying?.(null);
    const verification = await this.#driver.verify(plan, signal);
    closedSignal?.throwIfAborted();
    return { ...this.#toResult(this.#written.size === 0 ? "unchanged" : "applied", plan), verification };
  }

  /**
   * Asks for approval, and then acquires the lock.
   *
   * @throws ConflictError if the plan has changed in the meantime
   */
  async #confirm(plan: Plan): Promise<boolean> {
    if (plan.steps.length === 0) return true;
    // The user may never answer the prompt, so stop waiting when the connections are closed.
    const answer = await waitFor<unknown>(
      { signal: this.#driver.closedSignal },
      {
        listen: (resolve, reject) => {
          Promise.resolve(this.#options.reporter?.confirm?.(plan)).then(resolve, reject);
          return () => {};
        },
        timeoutMessage: () => "the plan was not confirmed",
      },
    );
    // A JavaScript caller may return the text of a prompt, such as "no".
    if (answer !== true) return false;
    await this.#acquireLock();
    const current = await this.#driver.prepare(plan);
    // The digest omits the probes, and a gateway or a controller can fail while the prompt is open.
    if (current.digest !== plan.digest || current.errors.length > plan.errors.length)
      throw new ConflictError("the databases changed after planning");
    return true;
  }

  async #commit(step: Plan["steps"][number]): Promise<void> {
    try {
      await this.#driver.commit(step, () => this.#confirmLock());
    } catch (error) {
      if (error instanceof ProblemError && error.code === "outcome-unknown") this.#uncertain = step;
      throw error;
    }
    this.#written.add(step);
    this.#options.reporter?.onCommitted?.(step);
  }

  /**
   * Reverts the committed steps that support rollback, such as address reservations. If the outcome of a step
   * is unknown, nothing is reverted, because that step may depend on the earlier steps.
   */
  async #rollBack(): Promise<void> {
    if (this.#uncertain !== null) return;
    for (const step of [...this.#written].reverse())
      if (await this.#driver.rollBack?.(step)) this.#written.delete(step);
  }

  /** Rolls back the committed steps where possible, and returns the error to throw. */
  async #handleFailure(thrown: unknown): Promise<unknown> {
    const { closedSignal } = this.#driver;
    // Closing the connections causes various failures, which would hide the cause.
    const error: unknown = closedSignal?.aborted ? closedSignal.reason : wrapClientError(thrown);
    if (!(error instanceof ProblemError) || this.#plan === null) return error;
    await this.#rollBack();
    const status = error instanceof RefusalError ? "refused" : "failed";
    return new ChangeError(error, this.#toResult(status, this.#plan));
  }

  #toResult(status: ChangeResult["status"], plan: Plan): ChangeResult<Plan> {
    const steps = [...new Set([...this.#written, ...plan.steps])].map((step) => ({
      step,
      written: step === this.#uncertain ? null : this.#written.has(step),
    }));
    return { status, plan, steps, verification: null };
  }
}

/** @throws RefusalError if the plan has errors or joins tenants, unless the options allow that */
function requireAcceptablePlan(
  plan: PreparedPlan,
  { force = false, allow = [] }: Pick<ChangeOptions, "force" | "allow">,
): void {
  const accepted = [...allow, ...(plan.waivers ?? []).map(({ identity }) => identity)];
  const joins = (plan.domainJoins ?? []).map(describeJoin).filter((join) => !isWaived(join, accepted));
  const errors = force ? [] : plan.errors;
  const override = selectOverride(errors);
  const reason =
    override.option === "force"
      ? "no waiver is sufficient, because a precondition of the command is not met; "
      : "";
  const hint: Hint = {
    parts: [`${reason}correct the errors, or use `, override, " to apply the changes anyway"],
  };
  const hints = errors.length === 0 ? [] : [hint];
  const [join, ...others] = joins;
  if (join !== undefined) {
    const more = others.length === 0 ? "" : ` (and ${formatCountedNoun(others.length, "more join")})`;
    throw new RefusalError(`refused because ${join.text}${more}`, {
      code: "refused",
      hints: [
        {
          parts: [
            "check the names, or use ",
            selectOverride(joins),
            " if these networks should reach each other",
          ],
        },
        ...(join.hints ?? []),
        ...(plan.joinHints ?? []),
        ...hints,
      ],
    });
  }
  const [code, otherCode] = new Set(errors.map(({ errorCode }) => errorCode ?? "refused"));
  if (code === undefined) return;
  const first = `${errors.length === 1 ? ":" : ", the first of which is:"} ${errors[0]?.text}`;
  const summary = `refused because of ${formatCountedNoun(errors.length, "error")}`;
  throw new RefusalError(summary + first, {
    code: otherCode === undefined ? code : "refused",
    hints,
    summary,
  });
}
