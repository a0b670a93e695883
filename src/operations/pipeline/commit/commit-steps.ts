// Commits the steps of a plan. This is the only module that commits a `DatabaseEdit`.

import { OvsdbError } from "ovsdb-client-ts";
import { wrapClientError } from "#core/connection/client-errors";
import type { DatabaseName } from "#core/model/index";
import { SCHEMAS } from "#core/model/index";
import type { DatabaseEdit } from "#core/model/tables/database-edit";
import { ConflictError, PreconditionError } from "#core/model/tables/database-edit";
import type { RowDescription } from "#core/sync/plan/index";
import type { Problem } from "#core/util/problem";
import { getErrorHints, ProblemError } from "#core/util/problem";
import { getTable } from "#deployment/state/deployment-state";
import type { Detachment, PlanStep } from "../plan/change.ts";
import { planLeftoverRouteRemoval } from "../plan/leftover-routes.ts";
import type { ChangeSession, OpenDatabase } from "../session/session.ts";
import { describeEdit, getRowSignature } from "../simulate/describe-edit.ts";
import { simulateEdit } from "../simulate/simulate-edit.ts";
import { commitEdit } from "./commit-edit.ts";

/**
 * How long to wait for the controller to create prerequisite rows. After this time, the step creates the
 * rows itself.
 */
const PREREQUISITE_WAIT_MS = 2000;

/**
 * Commits a step, provided that the step would still change exactly the rows listed in the plan.
 *
 * @param confirmLock awaited before each attempt to send the transaction
 * @throws ConflictError if the rows have changed since planning, or if the writer lock was lost
 * @throws ProblemError if the transaction fails; its code is `outcome-unknown` if the connection failed meanwhile
 */
export async function commitStep(
  session: ChangeSession,
  step: PlanStep,
  timeoutMs: number,
  confirmLock: () => Promise<void>,
): Promise<void> {
  const { edit } = step;
  // The step can depend on rows that an earlier step has created, and that no monitor condition matches yet.
  await session.refresh();
  const target = session.openTarget(edit);
  const isRemaining = ({ table, uuid }: RowDescription) =>
    !edit.skipsDeletedRows || getTable(target, table).get(uuid ?? "") !== undefined;
  let isSent = false;
  const isStillNeeded = async () => {
    await confirmLock();
    const planned = step.rows.filter(isRemaining).map(getRowSignature).join();
    const rows = describeEdit(edit.database, await simulateEdit(edit, target));
    if (rows.length > 0 && rows.map(getRowSignature).join() !== planned)
      throw new ConflictError("the database changed after planning");
    // The transaction is about to be sent. If the connection fails after this point, the outcome is
    // unknown.
    isSent = rows.length > 0;
    return isSent;
  };
  const isOptional = edit.prerequisiteError === undefined;
  await waitForPrerequisite(
    edit,
    target,
    isOptional ? session.pool.allowForDistance(PREREQUISITE_WAIT_MS) : timeoutMs,
  );
  try {
    if (edit.complete === undefined) await commitEdit(edit, target.replica, timeoutMs, isStillNeeded);
    else {
      await commitEdit(edit.complete, edit.complete.replica, timeoutMs, isStillNeeded);
      // That replica of an IC database has its own connection.
      await session.catchUpDatabase({ database: edit.database, zone: null }, timeoutMs);
    }
  } catch (error) {
    const name = `${SCHEMAS[edit.database].name}${edit.zone === null ? "" : ` of zone ${edit.zone}`}`;
    throw isSent && error instanceof OvsdbError
      ? new ProblemError(`no result from ${name}: ${error.message}`, {
          code: "outcome-unknown",
          cause: error,
        })
      : wrapClientError(error, `cannot write to ${name}`);
  }
}

/** Commits an edit that restores earlier values. It is not simulated, and does not need the writer lock. */
export async function commitReversal(
  session: ChangeSession,
  edit: DatabaseEdit,
  timeoutMs: number,
): Promise<void> {
  await commitEdit(edit, session.openTarget(edit).replica, timeoutMs);
}

/** Reverts a committed step. Returns false if the step does not support rollback, or if the rollback fails. */
export async function rollBackStep(
  session: ChangeSession,
  step: PlanStep,
  timeoutMs: number,
): Promise<boolean> {
  const { database, zone, rollback } = step.edit;
  if (rollback === undefined) return false;
  const edit: DatabaseEdit = { database, zone, fill: rollback };
  try {
    await commitReversal(session, edit, timeoutMs);
    return true;
  } catch (error) {
    if (!(error instanceof OvsdbError || error instanceof ProblemError)) throw error;
    return false;
  }
}

/**
 * Deletes the routes that OVN's controller has left behind so far. The writer lock is not needed, because the
 * controller recreates the routes if the router is attached again.
 *
 * @returns the reason if a transaction has failed, or null
 */
export async function removeLeftoverRoutes(
  session: ChangeSession,
  detachments: readonly Detachment[],
): Promise<Problem | null> {
  if (detachments.length === 0) return null;
  for (const edit of planLeftoverRouteRemoval(await session.refresh(), detachments)) {
    try {
      await commitEdit(edit, session.openTarget(edit).replica, session.timeout);
    } catch (error) {
      if (!(error instanceof ProblemError || error instanceof OvsdbError)) throw error;
      return {
        zone: edit.zone,
        text: `cannot delete the routes that OVN's ovn-ic has left behind: ${error.message}`,
        hints: [...getErrorHints(error), "run the command again"],
      };
    }
  }
  return null;
}

async function waitForPrerequisite<D extends DatabaseName>(
  { database, zone, prerequisite, prerequisiteError }: DatabaseEdit<D>,
  target: OpenDatabase<D>,
  timeoutMs: number,
): Promise<void> {
  if (prerequisite === undefined) return;
  const isMet = async () =>
    (await simulateEdit({ database, zone, fill: prerequisite }, target)).changes.length === 0;
  if (await isMet()) return;
  const signal = AbortSignal.timeout(timeoutMs);
  try {
    for await (const _ of target.replica.changes({ signal })) if (await isMet()) return;
  } catch (error) {
    // After a lost connection, the commit reports the database.
    if (!signal.aborted && error !== target.replica.ended) throw error;
  }
  if (prerequisiteError !== undefined) throw new PreconditionError(prerequisiteError, { code: "timeout" });
}
