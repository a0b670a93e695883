/** Work items, the transactions that are planned for them, and the outcomes of those transactions. */

import type { DatabaseName } from "#core/model/index";
import { splitKey } from "#core/model/index";
import { is, requireArguments } from "#core/util/arguments";
import type { ControllerView } from "./controller-view.ts";
import type { PlannedOperation } from "./operations.ts";
import type { Reconciler } from "./reconciler.ts";

/** One object that a reconciler manages. */
export interface WorkItem {
  readonly reconciler: Reconciler;
  readonly key: string;
}

/** The operations that one work item performs on one database. */
export interface WorkItemOperations {
  readonly item: WorkItem;
  readonly operations: readonly PlannedOperation[];
}

/** A set of changes that are committed atomically to one database. Use `describeRows` to list the changes. */
export interface PlannedTransaction {
  /** The target database. */
  readonly database: DatabaseName;
  /** @internal */
  readonly parts: readonly WorkItemOperations[];
}

/** The result of a commit. */
export interface CommitOutcome {
  /**
   * The outcome of the commit. The values are those of the OVSDB client's `CommitResult`, plus `unavailable`,
   * which means that the server currently accepts no writes.
   */
  readonly status: "unchanged" | "committed" | "tryAgain" | "notLocked" | "unknown" | "unavailable" | "error";
  /** The error message, if any. */
  readonly text?: string;
  /** Whether the server will remain unavailable until an administrator intervenes. */
  readonly persistent?: boolean;
  /** Whether the error is a permission error, which means that RBAC does not allow one of the writes. */
  readonly denied?: boolean;
  /** @internal The parts of a committed transaction that the server has skipped; see `ConflictPolicy`. */
  readonly skipped?: ReadonlySet<WorkItemOperations>;
}

/** A work item that has failed, either during planning or because the server rejected its operations. */
export interface WorkItemProblem {
  /** @internal */
  readonly item: WorkItem;
  /** The display name of the work item. Empty if the reconciler has only one work item. */
  readonly name: string;
  /** The error message. */
  readonly text: string;
  /** @internal Set if another client keeps reverting the item's writes, unless that is a zone with the same name. */
  readonly isWriteConflict?: true;
}

/**
 * Hooks that run before and after each work item is planned. For example, the hooks can measure time or
 * associate diagnostics with the item.
 */
export interface PlanObserver {
  readonly beforePlan?: (item: WorkItem) => void;
  /** Called after a work item is planned, even if the reconciler throws. */
  readonly afterPlan?: (item: WorkItem) => void;
}

/** Calls `plan`, and runs the observers' hooks before and after the call. */
export function runWithObservers(observers: readonly PlanObserver[], item: WorkItem, plan: () => void): void {
  for (const { beforePlan } of observers) beforePlan?.(item);
  try {
    plan();
  } finally {
    for (const { afterPlan } of observers) afterPlan?.(item);
  }
}

/** Returns the display name of a work item, such as "ts1 10.66.2.1/24". */
export function formatWorkItemName({ reconciler, key }: WorkItem, view: ControllerView): string {
  return reconciler.formatKey?.(key, view) ?? splitKey(key).join(" ");
}

/**
 * Formats a problem as one line: "RECONCILER: NAME: MESSAGE".
 *
 * @example for (const problem of controller.status.problems) console.error(describeProblem(problem));
 */
export function describeProblem(problem: WorkItemProblem): string {
  requireArguments([problem], { problem: is.having("a problem of a controller", "item") });
  const { item, name, text } = problem;
  return [item.reconciler.name, name, text].filter((part) => part !== "").join(": ");
}
