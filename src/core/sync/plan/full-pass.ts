/** A full reconciliation pass without a scheduler, for dry runs and convergence checks. */

import type { Diagnostic } from "#core/model/index";
import {
  DATABASE_NAMES,
  describeHeldRows,
  findOrphans,
  findRunningGracePeriod,
  isSameIdentity,
} from "#core/model/index";
import { getOrCreate } from "#core/util/maps";
import { reportProgress } from "#core/util/progress";
import type { ControllerView } from "./controller-view.ts";
import { holdDeletions } from "./held-rows.ts";
import { Plan } from "./plan.ts";
import type { Reconciler } from "./reconciler.ts";
import { listAllKeys } from "./reconciler.ts";
import { TunnelKeyAllocator } from "./tunnel-keys.ts";
import type { PlannedTransaction, PlanObserver, WorkItemOperations } from "./work-item.ts";
import { runWithObservers } from "./work-item.ts";

export interface FullPassOptions {
  readonly warn?: (diagnostic: Diagnostic) => void;
  readonly explain?: (diagnostic: Diagnostic) => void;
  readonly finding?: (diagnostic: Diagnostic) => void;
  readonly observers?: readonly PlanObserver[];
  /** Whether to plan as the leader, which is the holder of the IC-SB lock. Default: `view.leader`. */
  readonly leader?: boolean;
  /**
   * The keys of the work items for which earlier passes planned nothing. The pass skips these items, so it omits their
   * diagnostics, and adds further keys. After each row change, the caller must remove the keys that the watches return.
   */
  readonly settledKeys?: Map<Reconciler, Set<string>>;
}

/**
 * Plans every work item once. The result omits follow-up changes, which can be planned only after the first
 * writes are committed. For example, a follow-up change may depend on a new UUID, a new tunnel key or a row
 * created by northd. It also omits the deletions that the grace period of IC-SB holds at the current time.
 *
 * @returns one transaction for each database that has changes.
 */
export function planFullPass(
  view: ControllerView,
  reconcilers: readonly Reconciler[],
  options: FullPassOptions = {},
): PlannedTransaction[] {
  const { leader = view.leader } = options;
  return view.withContext({ leader }, () => view.passCache.run(() => planAll(view, reconcilers, options)));
}

function planAll(
  view: ControllerView,
  reconcilers: readonly Reconciler[],
  options: FullPassOptions,
): PlannedTransaction[] {
  const parts = new Map<string, WorkItemOperations[]>(DATABASE_NAMES.map((database) => [database, []]));
  if (!isSameIdentity(view.identity, view.refreshIdentity())) options.settledKeys?.clear();
  if (findOrphans(view) !== null) return [];
  const period = findRunningGracePeriod(view, view.mode === "daemon");
  const tunnelKeys = new TunnelKeyAllocator(view, period !== null);
  const heldRows: string[] = [];
  const hasChanges = () => [...parts.values()].some((list) => list.length > 0);
  const planItems = (reconciler: Reconciler, settled?: Set<string>) => {
    for (const key of listAllKeys(reconciler, view, options.explain !== undefined)) {
      if (settled?.has(key)) continue;
      reportProgress();
      const plan = new Plan({
        warn: options.warn ?? (() => {}),
        explain: options.explain ?? null,
        finding: options.finding ?? null,
        tunnelKeys,
        columnOf: view.schemas.columnOf,
        owner: view.rowOwner,
        isIcSbReset: period !== null,
      });
      runWithObservers(options.observers ?? [], { reconciler, key }, () => reconciler.plan(key, view, plan));
      // An item may be waiting for a tunnel key, and no watch reports that a key has become free.
      if (plan.isEmpty && tunnelKeys.failedAllocations === 0) settled?.add(key);
      for (const database of DATABASE_NAMES) {
        const planned = plan.operations[database];
        const split = period === null ? null : holdDeletions(view, planned);
        for (const row of split?.heldRows ?? []) heldRows.push(row);
        const operations = split?.ready ?? planned;
        if (operations.length > 0) parts.get(database)?.push({ item: { reconciler, key }, operations });
      }
    }
  };
  for (const reconciler of reconcilers) {
    const settled = options.settledKeys && getOrCreate(options.settledKeys, reconciler, () => new Set());
    if (reconciler.runsLast !== true) planItems(reconciler, settled);
    else if (!hasChanges())
      view.withContext({ icSbReset: { holdsRows: heldRows.length > 0 } }, () => planItems(reconciler));
    if (reconciler.runsFirst === true && hasChanges()) break;
  }
  // Warn about held rows only if no other change is planned. After such a change, the rows may no longer need
  // to be deleted.
  if (period !== null && heldRows.length > 0 && !hasChanges())
    options.warn?.(describeHeldRows(view, period, heldRows));
  return DATABASE_NAMES.flatMap((database) => {
    const list = parts.get(database) ?? [];
    return list.length === 0 ? [] : [{ database, parts: list }];
  });
}
