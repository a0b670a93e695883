/** What a planner is, and what it says: operations, notes, and for whom. What others may use of it. */
export { applyOperations, IC_SB_LOCK } from "./apply.ts";
export type { ColumnChange, JsonColumn, NewRow, RowCounts, RowDescription } from "./describe.ts";
export { countRows, describeRows } from "./describe.ts";
export { ChangeBatch, collectAffectedKeys } from "./feeds.ts";
export type { FullPassOptions } from "./full-pass.ts";
export { planFullPass } from "./full-pass.ts";
export type { ConditionWatches, MonitorCondition, RowSelector } from "./need.ts";
export { getTableKey, listConditionalTables } from "./need.ts";
export type { PlanObserver } from "./observer.ts";
export { runWithObservers } from "./observer.ts";
export type { ParentRef, PlannedOperation } from "./operations.ts";
export { getRowName, isPlaceholder } from "./operations.ts";
export type { PlanOptions } from "./plan.ts";
export { Plan } from "./plan.ts";
export type { ControllerRules, FailoverReconciler, Reconciler, Watch, WorkKeys } from "./planner.ts";
export { ALL_KEYS, getWatchedTables, lazyKeys } from "./planner.ts";
export type { DesiredRow } from "./reconcile.ts";
export { isUpdateApplied, reconcileRows, updateRow } from "./reconcile.ts";
export type {
  CommitOutcome,
  PlannedTransaction,
  WorkItem,
  WorkItemOperations,
  WorkItemProblem,
} from "./transactions.ts";
export {
  findDatapathsSharingKeys,
  findDatapathsSharingKeysByOwner,
  getDatapathKeyUsage,
  hasTunnelKeyConflict,
  isKeyPendingRelease,
  listSwitchDatapaths,
  selectDatapathKey,
  sortDatapathsByPreference,
  TunnelKeyAllocator,
} from "./tunnel-keys.ts";
export { describeProblem, formatWorkItemName } from "./unit-name.ts";
