import type { ZoneView } from "../model/index.ts";
import type { Reconciler } from "../reconcile/index.ts";

/** Units of one planner that a change may concern, and be a small one. */
const MAX_URGENT_KEYS = 50;

type EnqueueKey = (reconciler: Reconciler, key: string, isUrgent: boolean) => void;

/**
 * Units that are to be planned, but have not been named yet: all of a planner (a full pass), or those that
 * changes concern. A few are named at a time, for there may be 100,000 of them.
 */
export class KeyEnumerator {
  readonly #view: ZoneView;
  readonly #enqueue: EnqueueKey;
  readonly #fullPasses = new Map<Reconciler, Iterator<string>>();
  readonly #orphanScans = new Map<Reconciler, Iterator<string | null>>();
  readonly #affectedKeys = new Map<Reconciler, Iterator<string>>();

  constructor(view: ZoneView, enqueue: EnqueueKey) {
    this.#view = view;
    this.#enqueue = enqueue;
  }

  /** Begins a full pass, anew if one is under way. What changes meanwhile is named by its feeds. */
  startFullPass(reconciler: Reconciler): void {
    this.#fullPasses.set(reconciler, reconciler.keys(this.#view)[Symbol.iterator]());
    if (reconciler.orphanKeys !== undefined)
      this.#orphanScans.set(reconciler, reconciler.orphanKeys(this.#view));
  }

  /**
   * Adds what a batch of changes concerns, and names so many at most. If some of an earlier batch have not
   * been named yet, all are: nothing is planned before, and who changes much without end must not keep it so.
   *
   * What a small change concerns is urgent: a withdrawal must not wait for 60,000 new routes of another zone.
   */
  add(affected: readonly (readonly [Reconciler, Iterable<string>])[], limit: number): void {
    const budget = this.#affectedKeys.size > 0 ? Number.POSITIVE_INFINITY : limit;
    this.#take(this.#affectedKeys, budget);
    for (const [reconciler, keys] of affected) {
      const rest = keys[Symbol.iterator]();
      const first = takeFirst(rest, MAX_URGENT_KEYS + 1);
      const isSmall = first.length <= MAX_URGENT_KEYS;
      for (const key of first) this.#enqueue(reconciler, key, isSmall);
      if (!isSmall) this.#affectedKeys.set(reconciler, rest);
    }
    this.#take(this.#affectedKeys, budget);
  }

  /** Whether some have not been named that can be. */
  get pending(): boolean {
    return this.#fullPasses.size + this.#affectedKeys.size > 0 || this.#canScanOrphans;
  }

  get #canScanOrphans(): boolean {
    const tables = [...this.#orphanScans.keys()].flatMap(({ partialTables: partial = [] }) => partial);
    return this.#orphanScans.size > 0 && !tables.some((table) => this.#view.incompleteTables.has(table));
  }

  /** Names so many at most. */
  take(limit: number): void {
    const remaining = this.#take(this.#fullPasses, this.#take(this.#affectedKeys, limit));
    if (this.#canScanOrphans) this.#take(this.#orphanScans, remaining);
  }

  /** Gives how many more might have been. */
  #take(passes: Map<Reconciler, Iterator<string | null>>, limit: number): number {
    let remaining = limit;
    for (const [reconciler, keys] of passes) {
      for (; remaining > 0; remaining--) {
        const next = keys.next();
        if (next.done === true) {
          passes.delete(reconciler);
          break;
        }
        if (next.value !== null) this.#enqueue(reconciler, next.value, false);
      }
    }
    return remaining;
  }
}

/** Takes so many at most, and leaves the iterator open. */
function takeFirst(keys: Iterator<string>, limit: number): string[] {
  const first: string[] = [];
  while (first.length < limit) {
    const next = keys.next();
    if (next.done === true) break;
    first.push(next.value);
  }
  return first;
}
