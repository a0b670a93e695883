import type { ControllerView } from "../plan/controller-view.ts";
import type { Reconciler } from "../plan/index.ts";

/** If a change affects at most this many work keys of a reconciler, those keys are treated as urgent. */
const MAX_URGENT_KEYS = 50;

type EnqueueKey = (reconciler: Reconciler, key: string, isUrgent: boolean) => void;

/**
 * Enqueues work keys incrementally, because a full reconciliation pass or a large change can produce 100,000
 * keys.
 */
export class KeyEnumerator {
  readonly #view: ControllerView;
  readonly #enqueue: EnqueueKey;
  readonly #fullPasses = new Map<Reconciler, Iterator<string>>();
  readonly #orphanScans = new Map<Reconciler, Iterator<string | null>>();
  readonly #affectedKeys = new Map<Reconciler, Iterator<string>>();

  constructor(view: ControllerView, enqueue: EnqueueKey) {
    this.#view = view;
    this.#enqueue = enqueue;
  }

  /**
   * Starts or restarts a full reconciliation pass. If rows change during the pass, the watch functions
   * enqueue the affected keys.
   */
  startFullPass(reconciler: Reconciler): void {
    this.#fullPasses.set(reconciler, reconciler.keys(this.#view)[Symbol.iterator]());
    if (reconciler.orphanKeys !== undefined)
      this.#orphanScans.set(reconciler, reconciler.orphanKeys(this.#view));
  }

  /**
   * Collects the work keys affected by a batch of changes, and enqueues up to `limit` of those keys. If keys
   * from an earlier batch are still waiting, all keys are enqueued at once, so that a constant stream of
   * changes cannot postpone planning indefinitely.
   *
   * The keys affected by a small change are marked as urgent, so that a route withdrawal does not wait behind
   * 60,000 new routes from another zone.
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

  /** Whether calling `take` would process more work keys. */
  get pending(): boolean {
    return this.#fullPasses.size + this.#affectedKeys.size > 0 || this.#canScanOrphans;
  }

  get #canScanOrphans(): boolean {
    const tables = [...this.#orphanScans.keys()].flatMap(({ partialTables: partial = [] }) => partial);
    return this.#orphanScans.size > 0 && !tables.some((table) => this.#view.incompleteTables.has(table));
  }

  /** Enqueues up to `limit` keys. */
  take(limit: number): void {
    const remaining = this.#take(this.#fullPasses, this.#take(this.#affectedKeys, limit));
    if (this.#canScanOrphans) this.#take(this.#orphanScans, remaining);
  }

  /** Enqueues up to `limit` work keys from the given iterators. Returns how much of the limit remains. */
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

/** Takes up to `limit` keys and leaves the iterator open. */
function takeFirst(keys: Iterator<string>, limit: number): string[] {
  const first: string[] = [];
  while (first.length < limit) {
    const next = keys.next();
    if (next.done === true) break;
    first.push(next.value);
  }
  return first;
}
