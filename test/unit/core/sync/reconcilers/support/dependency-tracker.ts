/**
 * Records the values that each work item reads and the operations that it plans. After a change, the tracker
 * finds work items whose plan changed although no watch enqueued them. A plan depends only on the values that
 * were read, so a work item is replanned only if one of those values changed.
 */

import type { ControllerView } from "#core/sync/plan/controller-view";
import type { Reconciler } from "#core/sync/plan/index";
import { ALL_KEYS, ChangeBatch, collectAffectedKeys, formatWorkItemName } from "#core/sync/plan/index";
import { listAllKeys } from "#core/sync/plan/reconciler";
import { getOrCreate } from "#core/util/maps";
import type { AppliedChanges } from "#test/harness/memory/memory-zone";
import { formatDiagnostic, formatPlan, planItem } from "./plan-summary.ts";
import type { ReadRecorder, ValuePath } from "./read-recorder.ts";

export interface TrackedItem {
  readonly reconciler: Reconciler;
  readonly key: string;
  readonly reads: ReadonlySet<ValuePath>;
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
  /** The work items, in the order in which they were last planned. */
  readonly #items = new Map<string, TrackedItem>();
  readonly #tablesByReconciler = new Map<Reconciler, Set<string>>();
  /**
   * Counts how often each watch was essential. A watch is essential when it enqueues a work item that needs
   * replanning, and no other watch enqueues that item. The keys are watch names, such as `advertised-routes
   * icSb.Route`.
   */
  readonly soleTriggerCounts = new Map<string, number>();
  /** The number of plans that changed. */
  differences = 0;

  constructor(view: ControllerView, recorder: ReadRecorder, reconcilers: readonly Reconciler[]) {
    this.#view = view;
    this.#recorder = recorder;
    this.#reconcilers = reconcilers;
    this.planAll();
  }

  get items(): Iterable<TrackedItem> {
    return this.#items.values();
  }

  /** The tables that each reconciler has read, such as `advertised-routes icSb.Route`. */
  get tables(): string[] {
    return [...this.#tablesByReconciler].flatMap(([{ name }, tables]) =>
      Array.from(tables, (table) => `${name} ${table}`),
    );
  }

  /** Replans everything after a change of context. Returns the reconcilers whose plans changed. */
  planAll(): string[] {
    for (const [reconciler, keys] of this.#listKeys())
      for (const key of keys) if (!this.#items.has(getItemId(reconciler, key))) this.#plan(reconciler, key);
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
    const affected = new Set<TrackedItem>();
    for (const path of changed)
      for (const item of this.#items.values()) if (item.reads.has(path)) affected.add(item);
    const missed: MissedItem[] = [];
    for (const before of affected) {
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
    for (const [reconciler, keys] of this.#listKeys()) {
      for (const key of keys) {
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
      this.#items.delete(id);
    }
    return missed;
  }

  /** Lists the work keys in one pass. Plans must stay outside a pass, because a cached value hides its reads. */
  #listKeys(): [Reconciler, Set<string>][] {
    return this.#view.passCache.run(() =>
      this.#reconcilers.map((reconciler) => [reconciler, listAllKeys(reconciler, this.#view)]),
    );
  }

  #describeMissed(before: TrackedItem | null, after: TrackedItem): MissedItem {
    const { reconciler, key } = after;
    return {
      item: `${reconciler.name}: ${formatWorkItemName({ reconciler, key }, this.#view)}`,
      before: before?.outcome ?? ["(was not there)"],
      after: after.outcome,
    };
  }

  /** Returns the work keys that each watch of a changed table enqueues. */
  #collectWatchResults({
    database,
    changes,
  }: AppliedChanges): ReadonlyMap<Reconciler, readonly WatchResult[]> {
    const batch = new ChangeBatch(database, changes);
    const changedTables = new Set(changes.map(({ table }) => table));
    return this.#view.passCache.run(() => {
      const pairs = this.#reconcilers.map((reconciler) => {
        const watches = Object.entries(reconciler.watches[database] ?? {})
          .filter(([table]) => changedTables.has(table))
          .map(([table, watch]): WatchResult => {
            const only = { ...reconciler, watches: { [database]: { [table]: watch } } };
            const keys = collectAffectedKeys(only, this.#view, batch);
            return { table: `${database}.${table}`, keys: keys === ALL_KEYS ? ALL_KEYS : new Set(keys) };
          });
        return [reconciler, watches] as const;
      });
      return new Map(pairs);
    });
  }

  #plan(reconciler: Reconciler, key: string): TrackedItem {
    const id = getItemId(reconciler, key);
    this.#items.delete(id);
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
    const tables = getOrCreate(this.#tablesByReconciler, reconciler, () => new Set());
    for (const { table } of reads) tables.add(table);
    return tracked;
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
