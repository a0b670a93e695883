// Commits the steps of a plan. This is the only module of `ovn-icctl` that commits a `DatabaseEdit`.

import { OvsdbError } from "ovsdb-client-ts";
import type { DatabaseEdit } from "#core/model/database-edit";
import { ConflictError, PreconditionError } from "#core/model/database-edit";
import type { DatabaseName } from "#core/model/index";
import { commitEdit } from "#core/operations/pipeline/commit-edit";
import type { PlanStep } from "#core/operations/pipeline/index";
import { describeEdit, getRowSignature } from "#core/operations/pipeline/index";
import { simulateEdit } from "#core/operations/pipeline/simulate-edit";
import type { ChangeSession, OpenDatabase } from "./session.ts";

/**
 * How long to wait for the controller to create prerequisite rows. After this time, the command creates the
 * rows itself.
 */
const PREREQUISITE_WAIT_MS = 2000;

/** Commits steps, and records which steps were written to their databases. */
export class StepCommitter {
  /** The steps that have been committed and not rolled back, including those of earlier plans. */
  readonly written: PlanStep[] = [];
  /** The step whose outcome is unknown because the connection failed during its transaction. */
  uncertain: PlanStep | null = null;
  readonly #session: ChangeSession;
  readonly #timeoutMs: number;

  constructor(session: ChangeSession, timeoutMs: number) {
    this.#session = session;
    this.#timeoutMs = timeoutMs;
  }

  /**
   * Commits a step, provided that the step would still change exactly the rows listed in the plan.
   *
   * @throws ConflictError if the rows have changed since planning
   * @throws PreconditionError or OvsdbError if the transaction fails
   */
  async commit(step: PlanStep): Promise<void> {
    const { edit } = step;
    const target = this.#session.openTarget(edit);
    const planned = step.rows.map(getRowSignature).join();
    const isStillNeeded = async () => {
      const rows = describeEdit(edit.database, await simulateEdit(edit, target));
      if (rows.length > 0 && rows.map(getRowSignature).join() !== planned)
        throw new ConflictError("the database changed after planning");
      // The transaction is about to be sent. If the connection fails after this point, the outcome is
      // unknown.
      this.uncertain = rows.length > 0 ? step : null;
      return rows.length > 0;
    };
    await this.#waitForPrerequisite(edit, target);
    try {
      await commitEdit(edit, target.replica, this.#timeoutMs, isStillNeeded);
    } catch (error) {
      if (!(error instanceof OvsdbError)) this.uncertain = null;
      throw error;
    }
    this.uncertain = null;
    this.written.push(step);
  }

  /**
   * Reverts the committed steps that support rollback, such as address reservations. If the outcome of a step
   * is unknown, nothing is reverted, because that step may depend on the earlier steps. A step that cannot be
   * reverted remains in `written`.
   */
  async rollBack(): Promise<void> {
    if (this.uncertain !== null) return;
    for (const step of [...this.written].reverse()) {
      const { database, zone, rollback } = step.edit;
      if (rollback === undefined) continue;
      const edit: DatabaseEdit = { database, zone, fill: rollback };
      try {
        await commitEdit(edit, this.#session.openTarget(edit).replica, this.#timeoutMs);
        this.written.splice(this.written.indexOf(step), 1);
      } catch (error) {
        if (!(error instanceof OvsdbError || error instanceof PreconditionError)) throw error;
      }
    }
  }

  async #waitForPrerequisite<D extends DatabaseName>(
    { database, zone, prerequisite, prerequisiteError }: DatabaseEdit<D>,
    target: OpenDatabase<D>,
  ): Promise<void> {
    if (prerequisite === undefined) return;
    const isMet = async () =>
      (await simulateEdit({ database, zone, fill: prerequisite }, target)).changes.length === 0;
    if (await isMet()) return;
    const signal = AbortSignal.timeout(
      prerequisiteError === undefined ? PREREQUISITE_WAIT_MS : this.#timeoutMs,
    );
    try {
      for await (const _ of target.replica.changes({ signal })) if (await isMet()) return;
    } catch (error) {
      if (!signal.aborted) throw error;
    }
    if (prerequisiteError !== undefined) throw new PreconditionError(prerequisiteError);
  }
}
