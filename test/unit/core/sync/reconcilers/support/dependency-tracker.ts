/**
 * Records the values that each work item reads and the operations that it plans. After a change, the tracker
 * finds work items whose plan changed although no watch enqueued them. A plan depends only on the values that
 * were read, so a work item is replanned only if one of those values changed.
 */

import type { ControllerView } from "#core/sync/plan/controller-view";
import type { Reconciler } from "#core/sync/plan/index";
import { ALL_KEYS, ChangeBatch, collectAffectedKeys, formatWorkItemName } from "#core/sync/plan/index";
import { listAllKeys } from "#core/sync/plan/reconciler";
import type { AppliedChanges } from "#test/harness/memory/memory-zone";
import { formatDiagnostic, formatPlan, planItem } from "./plan-summary.ts";
import type { ReadRecorder } from "./read-recorder.ts";

export interface TrackedItem {
  readonly reconciler: Reconciler;
  readonly key: string;
  readonly reads: ReadonlySet<string>;
  /** The planned operations and warnings. */
  readonly outcome: readonly string[];
  /** Whether the plan has operations. */
  readonly hasOperations: boolean;
}

/**
 * A work item that was missed. Either its plan changed and no watch enqueued the item, or a full pass would
 * not include the item.
 */
export interface MissedItem {
  readonly item: string;
  readonly before: readonly string[];
  readonly after: readonly string[];
}

export class DependencyTracker {
  readonly #view: ControllerView;
  readonly #recorder: ReadRecorder;
  readonly #reconcilers: readonly Reconciler[];
  readonly #items = new Map<string, TrackedItem>();
  readonly #readers = new Map<string, Set<string>>();
  /**
   * Counts how often each watch was essential. A watch is essential when it enqueues a work item that needs
   * replanning, and no other watch enqueues that item. The keys are watch names, such as `advertised-routes
   * icSb.Route`.
   */
  readonly soleTriggerCounts = new Map<string, number>();
  /** The number of plans that changed. */
  differences = 0;
  /** The tables that each reconciler has read, such as `advertised-routes icSb.Route`. */
  readonly tables = new Set<string>();

  constructor(view: ControllerView, recorder: ReadRecorder, reconcilers: readonly Reconciler[]) {
    this.#view = view;
    this.#recorder = recorder;
    this.#reconcilers = reconcilers;
    this.planAll();
  }

  get items(): Iterable<TrackedItem> {
    return this.#items.values();
  }

  /** Replans everything after a change of context. Returns the reconcilers whose plans changed. */
  planAll(): string[] {
    for (const reconciler of this.#reconcilers)
      for (const key of listAllKeys(reconciler, this.#view))
        if (!this.#items.has(getItemId(reconciler, key))) this.#plan(reconciler, key);
    return [...this.#items.values()].flatMap((before) => {
      const after = this.#plan(before.reconciler, before.key);
      return isSameOutcome(before, after) ? [] : [before.reconciler.name];
    });
  }

  /** Processes a batch of changes. */
  handleChanges(announced: AppliedChanges): MissedItem[] {
    if (announced.identityChanged) {
      this.planAll();
      return [];
    }
    const watchResults = this.#collectWatchResults(announced);
    const changed = this.#recorder.listChangedPaths(announced);
    const affected = new Set<string>();
    for (const what of changed) for (const id of this.#readers.get(what) ?? []) affected.add(id);
    const missed: MissedItem[] = [];
    for (const id of affected) {
      const before = this.#items.get(id);
      if (before === undefined) continue;
      const after = this.#plan(before.reconciler, before.key);
      const by =
        watchResults
          .get(before.reconciler)
          ?.filter((result) => result.keys === ALL_KEYS || result.keys.has(before.key)) ?? [];
      // A work item with planned operations is replanned after those operations are committed, even if no
      // watch enqueues it.
      if (before.hasOperations) continue;
      if (isSameOutcome(before, after)) continue;
      this.differences++;
      const [first, ...rest] = by;
      if (first === undefined) missed.push(this.#describeMissed(before, after));
      else if (rest.length === 0)
        increment(this.soleTriggerCounts, `${before.reconciler.name} ${first.table}`);
    }
    missed.push(...this.#checkNewItems(watchResults));
    return missed;
  }

  /**
   * Checks that every new work item that has operations was enqueued. Also checks that work items not listed
   * by the reconciler have no operations.
   */
  #checkNewItems(watchResults: ReadonlyMap<Reconciler, readonly WatchResult[]>): MissedItem[] {
    const missed: MissedItem[] = [];
    const listed = new Set<string>();
    for (const reconciler of this.#reconcilers) {
      for (const key of listAllKeys(reconciler, this.#view)) {
        const id = getItemId(reconciler, key);
        listed.add(id);
        if (this.#items.has(id)) continue;
        const after = this.#plan(reconciler, key);
        if (after.outcome.length === 0) continue;
        this.differences++;
        const by =
          watchResults
            .get(reconciler)
            ?.filter((result) => result.keys === ALL_KEYS || result.keys.has(key)) ?? [];
        const [first, ...rest] = by;
        if (first === undefined) missed.push(this.#describeMissed(null, after));
        else if (rest.length === 0) increment(this.soleTriggerCounts, `${reconciler.name} ${first.table}`);
      }
    }
    for (const [id, tracked] of this.#items) {
      if (listed.has(id)) continue;
      if (tracked.hasOperations)
        missed.push({ ...this.#describeMissed(null, tracked), before: ["(missing from the full pass)"] });
      this.#untrack(id, tracked);
    }
    return missed;
  }

  #describeMissed(before: TrackedItem | null, after: TrackedItem): MissedItem {
    const { reconciler, key } = after;
    return {
      item: `${reconciler.name}: ${formatWorkItemName({ reconciler, key }, this.#view)}`,
      before: before?.outcome ?? ["(was not there)"],
      after: after.outcome,
    };
  }

  /** Returns the work keys that each watch enqueues. */
  #collectWatchResults({
    database,
    changes,
  }: AppliedChanges): ReadonlyMap<Reconciler, readonly WatchResult[]> {
    const batch = new ChangeBatch(database, changes);
    return this.#view.passCache.run(() => {
      const pairs = this.#reconcilers.map((reconciler) => {
        const watches = Object.entries(reconciler.watches[database] ?? {}).map(
          ([table, watch]): WatchResult => {
            const only = { ...reconciler, watches: { [database]: { [table]: watch } } };
            const keys = collectAffectedKeys(only, this.#view, batch);
            return { table: `${database}.${table}`, keys: keys === ALL_KEYS ? ALL_KEYS : new Set(keys) };
          },
        );
        return [reconciler, watches] as const;
      });
      return new Map(pairs);
    });
  }

  #plan(reconciler: Reconciler, key: string): TrackedItem {
    const id = getItemId(reconciler, key);
    const known = this.#items.get(id);
    if (known !== undefined) this.#untrack(id, known);
    let hasOperations = false;
    let outcome: readonly string[] = [];
    const reads = this.#recorder.record(() => {
      const { plan, diagnostics } = planItem(reconciler, key, this.#view, false);
      hasOperations = !plan.isEmpty;
      // Any free tunnel key is acceptable, so watches need not track which keys are free.
      const lines = formatPlan(plan).map((line) => line.replaceAll(/\btunnel_key=\d+/g, "tunnel_key=free"));
      outcome = [...lines, ...new Set(diagnostics.map(formatDiagnostic))];
    });
    const tracked = { reconciler, key, reads, outcome, hasOperations };
    this.#items.set(id, tracked);
    for (const what of reads) {
      this.tables.add(`${reconciler.name} ${what.slice(0, what.search(/[:[]/))}`);
      const readers = this.#readers.get(what);
      if (readers === undefined) this.#readers.set(what, new Set([id]));
      else readers.add(id);
    }
    return tracked;
  }

  #untrack(id: string, { reads }: TrackedItem): void {
    this.#items.delete(id);
    for (const what of reads) {
      const readers = this.#readers.get(what);
      readers?.delete(id);
      if (readers?.size === 0) this.#readers.delete(what);
    }
  }
}

interface WatchResult {
  readonly table: string;
  readonly keys: ReadonlySet<string> | typeof ALL_KEYS;
}

function getItemId(reconciler: Reconciler, key: string): string {
  return `${reconciler.name} ${key}`;
}

/**
 * Returns whether replanning produced no new operations or diagnostics. A diagnostic that disappears does not
 * count as a difference.
 */
function isSameOutcome(before: TrackedItem, after: TrackedItem): boolean {
  return (
    after.hasOperations === before.hasOperations &&
    after.outcome.every((line) => before.outcome.includes(line))
  );
}

function increment(counts: Map<string, number>, what: string): void {
  counts.set(what, (counts.get(what) ?? 0) + 1);
}
