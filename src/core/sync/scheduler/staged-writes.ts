/**
 * Collects the writes of an `independent` reconciler across turns of the event loop.
 *
 * ovn-northd recomputes all routes after each NB transaction, so a change is not sent item by item.
 * Insertions fill the transactions first, so that few deletions have to wait for their replacements.
 */
import type { DatabaseName } from "#core/model/index";
import type { PlannedOperation } from "../plan/index.ts";
import type { WorkItemState } from "./work-item-state.ts";

/**
 * The number of work items at which a transaction is split. A clustered server sends no heartbeats while it
 * commits, which takes 0.4 s for 5,000 routes, against a default election timer of 1 s. A long transaction
 * also delays small changes. With a limit of 500, a withdrawal costs ovn-northd at least twice the CPU time.
 */
export const MAX_BULK_ITEMS = 5000;

/**
 * The number of additions that fill a transaction. The controller, the server and ovn-northd then work on
 * successive parts of a large change at the same time, and little of the change is in memory at once.
 * Deletions are cheap to plan and to commit, so they gain nothing from smaller transactions.
 */
export const MAX_BULK_ADDITIONS = 1000;

/**
 * The maximum number of event loop turns that staged writes wait while other work items are planned. The
 * limit applies if changes arrive faster than they can be planned.
 */
const MAX_WAIT_TURNS = 50;

/** The operations of one work item, for each database that the item writes to. */
export type ItemWrites = readonly (readonly [DatabaseName, readonly PlannedOperation[]])[];

/** The writes of one reconciler that are planned but not yet sent. */
export class StagedWrites {
  /** The work items that insert or update a row. Such an item may also delete a row. */
  readonly #additions = new Map<WorkItemState, ItemWrites>();
  readonly #deletions = new Map<WorkItemState, ItemWrites>();
  #waitTurns = 0;

  add(item: WorkItemState, writes: ItemWrites): void {
    const isDeletion = writes.every(([, operations]) => operations.every(({ kind }) => kind === "delete"));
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
    return this.#additions.size >= MAX_BULK_ADDITIONS;
  }

  /**
   * Removes and returns the writes of the next transaction, which may be empty.
   *
   * @param urgent the work items that do not wait for the other items
   * @param isPlanning whether more items are about to be staged
   */
  take(urgent: readonly WorkItemState[], isPlanning: boolean): Map<WorkItemState, ItemWrites> {
    const ready = new Map<WorkItemState, ItemWrites>();
    const limit = this.isFull ? MAX_BULK_ADDITIONS : MAX_BULK_ITEMS;
    const select = (staged: Map<WorkItemState, ItemWrites>, items: Iterable<WorkItemState>) => {
      for (const item of items) {
        if (ready.size >= limit) return;
        const writes = staged.get(item);
        if (writes === undefined) continue;
        ready.set(item, writes);
        staged.delete(item);
      }
    };
    const sendsAll = !isPlanning || this.isFull || ++this.#waitTurns >= MAX_WAIT_TURNS;
    select(this.#additions, urgent);
    select(this.#deletions, urgent);
    if (sendsAll) {
      select(this.#additions, this.#additions.keys());
      select(this.#deletions, this.#deletions.keys());
      this.#waitTurns = 0;
    }
    return ready;
  }

  /** Checks whether the staged writes of a work item only delete rows. */
  isDeletion(item: WorkItemState): boolean {
    return this.#deletions.has(item);
  }
}
