/** What a planner is, and what it says: operations, notes, and for whom. What others may use of it. */
export { applyOperations, GLOBAL_LOCK } from "./apply.ts";
export type { ColumnChange, JsonColumn, NewRow, RowCounts, RowDescription } from "./describe.ts";
export { countRows, describeRows } from "./describe.ts";
export { ChangeBatch, fedUnits } from "./feeds.ts";
export type { FullPassOptions } from "./full-pass.ts";
export { planFullPass } from "./full-pass.ts";
export type { NamedRow, Need, NeedFeeds } from "./need.ts";
export { conditionedTables, keyOf } from "./need.ts";
export type { PlanObserver } from "./observer.ts";
export { observed } from "./observer.ts";
export type { Holder, Operation } from "./operations.ts";
export { isPlaceholder, nameOf } from "./operations.ts";
export type { PlanOptions } from "./plan.ts";
export { Plan } from "./plan.ts";
export type { FailoverPlanner, Fed, Feed, Planner, Rules } from "./planner.ts";
export { ALL, later, tablesOf } from "./planner.ts";
export type { Desired } from "./reconcile.ts";
export { isAsAsked, reconcile, updateRow } from "./reconcile.ts";
export type { Outcome, PlannedTransaction, Problem, Unit, UnitOperations } from "./transactions.ts";
export {
  datapathKey,
  datapathKeysInUse,
  datapathsOfSwitch,
  hasLostKey,
  inOrder,
  sharingKeys,
  sharingKeysOf,
  TunnelKeys,
  willBeFree,
} from "./tunnel-keys.ts";
export { describeProblem, unitName } from "./unit-name.ts";
