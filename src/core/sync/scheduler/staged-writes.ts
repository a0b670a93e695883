/**
 * Collects the writes of an `independent` reconciler across turns of the event loop, and orders those writes.
 *
 * ovn-northd recomputes all routes after each NB transaction, so a large change is sent in few transactions.
 * Insertions are sent before deletions or together with them (make-before-break), so that replacing routes
 * with an aggregate, or the reverse, loses no packets.
 */
import type { DatabaseName } from "#core/model/index";
import type { PlannedOperation } from "../plan/index.ts";
import type { WorkItemState } from "./work-item-state.ts";

/**
 * The number of work items at which a transaction is split. A clustered server sends no heartbeats while it
 * commits, so a transaction must take much less time than the default election timer of 1 s. A long
 * transaction also delays small changes, which wait for the transaction in flight. See bench/NOTES.md.
 */
export const MAX_BULK_ITEMS = 5000;

/**
 * The minimum number of work items left for the next transaction when a transaction is split. Other zones
 * would treat a small remainder as urgent, and would apply the remainder's deletions before the previous
 * transaction's insertions.
 */
const MIN_REMAINDER_ITEMS = 500;

/**
 * The maximum number of event loop turns that staged writes wait while other work items are planned. These
 * limits apply if changes arrive faster than they can be planned. Deletions wait much longer than additions,
 * because a premature deletion can cause packet loss.
 */
const MAX_ADDITION_WAIT_TURNS = 50;
const MAX_DELETION_WAIT_TURNS = 500;

/** The operations of one work item, for each database that the item writes to. */
export type ItemWrites = readonly (readonly [DatabaseName, readonly PlannedOperation[]])[];

/**
 * How far a set of work items has been planned.
 * - `planning`: more items are about to be staged, so the staged writes wait.
 * - `retrying`: an item is delayed, waits for rows, or is planned again after its commit. That item may
 *   still insert rows, so deletions wait.
 * - `complete`: every item is staged or stalled.
 */
export type PlanningProgress = "planning" | "retrying" | "complete";

/** Checks whether the operations remove rows without adding or updating any row. */
export function onlyDeletes(operations: readonly PlannedOperation[]): boolean {
  return operations.every(({ kind }) => kind === "delete");
}

/** The writes of one reconciler that are planned but not yet sent. */
export class StagedWrites {
  /** The work items that insert or update a row. Such an item may also delete the row that it replaces. */
  readonly #additions = new Map<WorkItemState, ItemWrites>();
  readonly #deletions = new Map<WorkItemState, ItemWrites>();
  #additionWaitTurns = 0;
  #deletionWaitTurns = 0;

  add(item: WorkItemState, writes: ItemWrites): void {
    const isDeletion = writes.every(([, operations]) => onlyDeletes(operations));
    (isDeletion ? this.#deletions : this.#additions).set(item, writes);
  }

  has(item: WorkItemState): boolean {
    return this.#additions.has(item) || this.#deletions.has(item);
  }

  /** Discards the writes of a work item, so that the item is planned again. */
  discard(item: WorkItemState): void {
    this.#additions.delete(item);
    this.#deletions.delete(item);
  }

  clear(): void {
    this.#additions.clear();
    this.#deletions.clear();
  }

  /** Whether the staged additions fill a transaction. */
  get isFull(): boolean {
    return this.#additions.size >= MAX_BULK_ITEMS + MIN_REMAINDER_ITEMS;
  }

  /**
   * Removes and returns the writes of the next transaction, which may be empty.
   *
   * @param urgent the work items that do not wait for the other items, and their progress
   * @param progress the progress of all work items of the reconciler
   */
  take(
    urgent: { readonly items: readonly WorkItemState[]; readonly progress: PlanningProgress },
    progress: PlanningProgress,
  ): [WorkItemState, ItemWrites][] {
    const ready = new Map<WorkItemState, ItemWrites>();
    const select = (staged: ReadonlyMap<WorkItemState, ItemWrites>, items: Iterable<WorkItemState>) => {
      for (const item of items) {
        if (ready.size >= MAX_BULK_ITEMS + MIN_REMAINDER_ITEMS) return;
        const writes = staged.get(item);
        if (writes !== undefined) ready.set(item, writes);
      }
    };
    if (urgent.progress !== "planning") select(this.#additions, urgent.items);
    if (urgent.progress === "complete") select(this.#deletions, urgent.items);
    if (progress === "planning") {
      this.#additionWaitTurns++;
      this.#deletionWaitTurns++;
    }
    const sendsDeletions = progress === "complete" || this.#deletionWaitTurns >= MAX_DELETION_WAIT_TURNS;
    const isOverdue = sendsDeletions || this.#additionWaitTurns >= MAX_ADDITION_WAIT_TURNS;
    if (progress !== "planning" || this.isFull || isOverdue) {
      select(this.#additions, this.#additions.keys());
      this.#additionWaitTurns = 0;
    }
    if (sendsDeletions) {
      select(this.#deletions, this.#deletions.keys());
      this.#deletionWaitTurns = 0;
    }
    const taken = [...ready];
    if (taken.length >= MAX_BULK_ITEMS + MIN_REMAINDER_ITEMS) taken.length = MAX_BULK_ITEMS;
    for (const [item] of taken) this.discard(item);
    return taken;
  }

  /** Checks whether the staged writes of a work item only delete rows. */
  isDeletion(item: WorkItemState): boolean {
    return this.#deletions.has(item);
  }
}
