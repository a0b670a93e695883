/** The units of all planners that are not clean. */
import type { Reconciler } from "../reconcile/index.ts";
import type { WorkItemState } from "./work-item-state.ts";
import { createItemState, isStalled } from "./work-item-state.ts";

export class WorkQueue {
  readonly #items: ReadonlyMap<Reconciler, Map<string, WorkItemState>>;
  /** Those of them that are urgent. */
  readonly #urgent: ReadonlyMap<Reconciler, Set<WorkItemState>>;

  /** @param reconcilers in the order in which they are planned */
  constructor(reconcilers: readonly Reconciler[]) {
    this.#items = new Map(reconcilers.map((reconciler) => [reconciler, new Map<string, WorkItemState>()]));
    this.#urgent = new Map(reconcilers.map((reconciler) => [reconciler, new Set<WorkItemState>()]));
  }

  get reconcilers(): Iterable<Reconciler> {
    return this.#items.keys();
  }

  /**
   * The urgent ones and the oldest ones by turns, so that neither kind waits for the end of the other. The
   * former may come twice.
   */
  *itemsFor(reconciler: Reconciler): Generator<WorkItemState, void, void> {
    const oldest = this.#items.get(reconciler)?.values();
    for (const item of this.#urgent.get(reconciler) ?? []) {
      yield item;
      const next = oldest?.next().value;
      if (next !== undefined) yield next;
    }
    yield* oldest ?? [];
  }

  /** Makes a unit urgent, until it is clean. */
  expedite(item: WorkItemState): void {
    this.#urgent.get(item.reconciler)?.add(item);
  }

  some(reconciler: Reconciler, condition: (item: WorkItemState) => boolean): boolean {
    for (const item of this.itemsFor(reconciler)) if (condition(item)) return true;
    return false;
  }

  /** A unit, which is due if it was clean. */
  getOrAdd(reconciler: Reconciler, key: string): WorkItemState {
    const items = this.#items.get(reconciler);
    const known = items?.get(key);
    if (known !== undefined) return known;
    const item = createItemState({ reconciler, key });
    items?.set(key, item);
    return item;
  }

  has(item: WorkItemState): boolean {
    return this.#items.get(item.reconciler)?.get(item.key) === item;
  }

  /** A unit is clean. */
  remove(item: WorkItemState): void {
    this.#items.get(item.reconciler)?.delete(item.key);
    this.#urgent.get(item.reconciler)?.delete(item);
  }

  get size(): number {
    return [...this.#items.values()].reduce((sum, items) => sum + items.size, 0);
  }

  /**
   * Whether all units but those of the last planners are clean or given up.
   *
   * What is refused again and again, and nothing has changed since that might help, does not hold up the last
   * ones, with which a zone says that all is in place: "all" is what can be. What is wrong with one row,
   * perhaps since months, and is reported here, would otherwise let everybody wait for ever who asks all
   * zones of a fleet about anything. That is no different from what is skipped with a warning. Whoever asks
   * makes it be tried once more, and so does a change that feeds it: then that comes first.
   */
  get isDrained(): boolean {
    for (const [reconciler, items] of this.#items) {
      if (reconciler.runsLast === true) continue;
      for (const item of items.values()) if (!isStalled(item)) return false;
    }
    return true;
  }

  /**
   * Whether something is left, and all of that is given up.
   *
   * @param isUnwritable whether all units of a planner count so, tried or not
   */
  isStuck(isUnwritable: (reconciler: Reconciler) => boolean): boolean {
    for (const item of this) if (!isStalled(item) && !isUnwritable(item.reconciler)) return false;
    return this.size > 0;
  }

  *[Symbol.iterator](): Generator<WorkItemState, void, void> {
    for (const items of this.#items.values()) yield* items.values();
  }
}
