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
import type { CommitOutcome, InsertOperation, Reconciler, WatchListener } from "../plan/index.ts";
import { isInsertionApplied } from "../plan/index.ts";
import type { ItemWrites } from "./staged-writes.ts";
import type { WorkItemState } from "./work-item-state.ts";
import { isDue, isInFlight } from "./work-item-state.ts";
import type { WorkQueue } from "./work-queue.ts";

export class InsertionTracker {
  readonly #queue: WorkQueue;
  /** The planned insertions of each tracked work item whose rows have not arrived yet. */
  readonly #awaited = new Map<WorkItemState, readonly InsertOperation[]>();

  constructor(queue: WorkQueue) {
    this.#queue = queue;
  }

  /** Starts to track a work item that has just been planned, if it only inserts rows into one database. */
  track(item: WorkItemState, writes: ItemWrites): void {
    const operations = writes.length === 1 ? writes[0]?.[1] : undefined;
    if (operations?.every((operation) => operation.kind === "insert")) this.#awaited.set(item, operations);
  }

  /** Stops tracking a work item, because its plan may be out of date. */
  forget(item: WorkItemState): void {
    this.#awaited.delete(item);
  }

  /** Stops tracking all work items of a reconciler. */
  forgetAll(reconciler: Reconciler): void {
    for (const item of this.#awaited.keys()) if (item.reconciler === reconciler) this.#awaited.delete(item);
  }

  /** Creates the listener for a reconciler's watches. */
  createListener(reconciler: Reconciler): WatchListener {
    return {
      isOwnInsertion: ({ key, row }) => this.#receive(this.#queue.get(reconciler, key), row),
      // A lazy list is computed later and from the replica, so it may omit an item whose row has not arrived.
      onLazyKeys: () => this.forgetAll(reconciler),
    };
  }

  /** Stops tracking a work item whose transaction has completed, and dequeues the item if it is up to date. */
  finish(item: WorkItemState, { status }: CommitOutcome, now: number): void {
    const hasAllRows = this.#awaited.get(item)?.length === 0;
    this.#awaited.delete(item);
    if (hasAllRows && status === "committed" && isDue(item, now)) this.#queue.remove(item);
  }

  /** Records the arrival of a new row, and returns whether the work item was waiting for that row. */
  #receive(item: WorkItemState | undefined, row: object): boolean {
    // A row that arrives before the insertion is sent was written by another transaction.
    if (item === undefined || !isInFlight(item)) return false;
    const awaited = this.#awaited.get(item) ?? [];
    const index = awaited.findIndex((operation) => isInsertionApplied(row, operation));
    if (index >= 0) this.#awaited.set(item, awaited.toSpliced(index, 1));
    return index >= 0;
  }
}
