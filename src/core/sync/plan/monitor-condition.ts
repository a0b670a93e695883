/**
 * Monitor conditions restrict the replication of large tables to the rows that reconcilers need. This matters
 * because a zone may have 100,000 ports that are unrelated to interconnection.
 *
 * Conditions are computed in steps from the rows replicated so far. The transit switches determine which
 * switch ports are selected, the switch ports determine which bindings are selected, and the bindings
 * determine which peers are selected. A plan must not depend on unselected rows, because a row that stops
 * matching a condition looks like a deleted row.
 */
import type { Where } from "ovsdb-client-ts";
import type {
  ChangeBatchContext,
  DatabaseName,
  RowChange,
  RowOf,
  TableKey,
  TableOf,
} from "#core/model/index";
import type { ControllerView } from "./controller-view.ts";

/** The rows to replicate from one table. */
export type MonitorCondition = MonitoredTable &
  (
    | { readonly where: (view: ControllerView) => Where }
    // Use this form if each clause compares a column with a value. All clauses are sent in one request, and
    // clauses that are no longer needed may stay in the condition.
    | { readonly rows: (view: ControllerView) => readonly RowSelector[] }
  );

/** A clause that selects rows by a column value. A name matches one row, and a type matches many. */
export interface RowSelector {
  readonly column: string;
  readonly value: string;
  /**
   * The port that needs this row. The port's work items wait until the row arrives (see
   * `ControllerView.pendingPorts`). If the value is null, every reconciler that reads the table must wait.
   */
  readonly port: string | null;
}

interface MonitoredTable {
  readonly database: DatabaseName;
  readonly table: string;
  /**
   * Whether the condition selects rows by `_uuid`. If so, the `_uuid` column must be monitored too, which is
   * expensive for a table with 100,000 rows.
   */
  readonly byUuid?: boolean;
  /**
   * Whether the initial dump is so large that only one zone at a time should request it. See
   * `InitialSyncLock`.
   */
  readonly needsSyncLock?: boolean;
  /** The row changes that require the monitor condition to be recomputed. */
  readonly watches: ConditionWatches;
}

/** Checks whether a row change requires a monitor condition to be recomputed. */
export type ConditionWatch<R> = (
  change: RowChange<R>,
  view: ControllerView,
  batch: ChangeBatchContext,
) => boolean;
export type ConditionWatches = {
  readonly [D in DatabaseName]?: { readonly [T in TableOf<D>]?: ConditionWatch<RowOf<D, T>> };
};

export function getTableKey(condition: MonitorCondition): TableKey {
  return `${condition.database}.${condition.table}`;
}

/**
 * Returns a map with one entry for each table in the database that has a monitor condition. The key is the
 * table name, and the value is the condition's `byUuid` setting.
 */
export function listConditionalTables(
  conditions: readonly MonitorCondition[],
  database: DatabaseName,
): ReadonlyMap<string, boolean> {
  const own = conditions.filter((condition) => condition.database === database);
  return new Map(own.map(({ table, byUuid }) => [table, byUuid === true]));
}

/** Returns the clauses of a condition as text. The clause `true` selects all rows. */
export function listClauses(condition: MonitorCondition, view: ControllerView): string[] {
  if ("rows" in condition) return condition.rows(view).map(({ column, value }) => `${column} ${value}`);
  const where = condition.where(view);
  return where === true ? ["true"] : (where || []).map((clause) => JSON.stringify(clause));
}
