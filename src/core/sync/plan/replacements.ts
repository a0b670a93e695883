/**
 * Make-before-break: finds the deletions that must wait for a row that is desired but not yet in the replica.
 *
 * The rule reads only the replicas, so it does not depend on why the replacement is missing, on the size of
 * transactions, or on state that a restart loses. Only deletions wait, and only for insertions, so no cycle
 * can form. The result is valid only while no deletion or update of the reconciler is in flight, because it may
 * remove a replacement that is still in the replica.
 */
import { DATABASE_NAMES, memoizePerPass } from "#core/model/index";
import type { ControllerView } from "./controller-view.ts";
import type { PlannedOperation } from "./operations.ts";
import { planSilently } from "./plan-silently.ts";
import type { Reconciler } from "./reconciler.ts";
import type { WorkItem, WorkItemOperations } from "./work-item.ts";

/** A row that can replace a deleted row: the work item that inserts the row, and the row's scope. */
export interface Replacement extends WorkItem {
  /** See `ReplacementRule.getScope`. */
  readonly scope: string;
}

/** Returns a missing replacement for which an operation must wait, or null if the operation can be sent. */
export function findMissingReplacement(
  view: ControllerView,
  { reconciler, key }: WorkItem,
  operation: PlannedOperation,
): Replacement | null {
  const rule = reconciler.replacements;
  if (rule === undefined || operation.kind !== "delete") return null;
  const scope = rule.getScope(operation.old, view);
  for (const other of rule.listKeys(key, operation.old._uuid, view)) {
    const replacement = { reconciler, key: other, scope };
    if (isReplacementMissing(view, replacement)) return replacement;
  }
  return null;
}

/** Returns planned operations without the deletions that must wait for a replacement. */
export function omitHeldDeletions(
  view: ControllerView,
  parts: readonly WorkItemOperations[],
): WorkItemOperations[] {
  return view.passCache.run(() =>
    parts.flatMap(({ item, operations }) => {
      const ready = operations.filter((operation) => findMissingReplacement(view, item, operation) === null);
      return ready.length === 0 ? [] : [{ item, operations: ready }];
    }),
  );
}

/** Checks whether a replacement is desired and not in the replica. */
export function isReplacementMissing(view: ControllerView, { reconciler, key, scope }: Replacement): boolean {
  return listInsertedScopes(view, reconciler, key).has(scope);
}

/** Plans a work item, and returns a missing replacement for which one of its deletions waits, or null. */
export function findAwaitedReplacement(view: ControllerView, item: WorkItem): Replacement | null {
  for (const operation of listOperations(view, item)) {
    const replacement = findMissingReplacement(view, item, operation);
    if (replacement !== null) return replacement;
  }
  return null;
}

/** Returns the scopes of the rows that a work item inserts. */
const listInsertedScopes = memoizePerPass((view: ControllerView, reconciler: Reconciler, key: string) => {
  const inserts = listOperations(view, { reconciler, key }).filter(
    (operation) => operation.kind === "insert",
  );
  return new Set(inserts.map(({ columns }) => reconciler.replacements?.getScope(columns, view)));
});

function listOperations(view: ControllerView, item: WorkItem): PlannedOperation[] {
  const { operations } = planSilently(view, item);
  return DATABASE_NAMES.flatMap((database) => operations[database]);
}
