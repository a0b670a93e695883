/**
 * Recognizes the rows that a work item has inserted when they arrive in the replica. Such a row would otherwise
 * requeue its work item, and every route of a cold start would be planned twice.
 *
 * A work item is up to date without another plan if all of these conditions hold:
 * - Its plan consisted of insertions, and the server committed them.
 * - Each inserted row arrived with the planned values while the transaction was in flight.
 * - No other change has affected the item since it was planned.
 *
 * In every other case, the item is planned again after its commit, like any other item.
 */
import type { InsertOperation, PlannedOperation, Reconciler } from "../plan/index.ts";
import { isInsertionApplied } from "../plan/index.ts";
import type { WorkItemState } from "./work-item-state.ts";
import { isInFlight } from "./work-item-state.ts";

export class InsertionTracker {
  /** The planned insertions of each tracked work item whose rows have not arrived yet. */
  readonly #awaited = new Map<WorkItemState, readonly InsertOperation[]>();

  /** Starts to track a work item that has just been planned, unless it also updates or deletes a row. */
  track(item: WorkItemState, operations: readonly PlannedOperation[]): void {
    if (operations.every((operation) => operation.kind === "insert")) this.#awaited.set(item, operations);
  }

  /** Stops tracking a work item, because its plan may be out of date. */
  forget(item: WorkItemState): void {
    this.#awaited.delete(item);
  }

  /** Stops tracking all work items of a reconciler. */
  forgetAll(reconciler: Reconciler): void {
    for (const item of this.#awaited.keys()) if (item.reconciler === reconciler) this.#awaited.delete(item);
  }

  /** Records the arrival of a new row, and returns whether the work item was waiting for that row. */
  receive(item: WorkItemState, row: object): boolean {
    // A row that arrives before the insertion is sent was written by another transaction.
    const awaited = isInFlight(item) ? this.#awaited.get(item) : undefined;
    const index = awaited?.findIndex((operation) => isInsertionApplied(row, operation)) ?? -1;
    if (awaited === undefined || index < 0) return false;
    this.#awaited.set(item, awaited.toSpliced(index, 1));
    return true;
  }

  /** Stops tracking a work item whose transaction has completed, and returns whether all its rows arrived. */
  finish(item: WorkItemState): boolean {
    const awaited = this.#awaited.get(item);
    this.#awaited.delete(item);
    return awaited?.length === 0;
  }
}
