/**
 * Monitor conditions select the rows of large tables that reconcilers need: a zone may have 100,000 ports
 * that are unrelated to interconnection.
 *
 * Conditions are computed in steps from the rows replicated so far. Transit switches determine the switch
 * ports to select, switch ports determine the bindings, and bindings determine their peers. A plan must not
 * depend on unselected rows, because a row that stops matching looks like a deleted row.
 */
import type { Where } from "ovsdb-client-ts";
import type { DatabaseName, RowChange, RowOf, TableKey, TableOf, ZoneView } from "../model/index.ts";

/** The rows to replicate from one table. */
export type MonitorCondition = MonitoredTable &
  (
    | { readonly where: (view: ZoneView) => Where }
    // Use this form if each clause selects a single row. All clauses are sent in one request, and clauses
    // that are no longer needed may stay in the condition.
    | { readonly rows: (view: ZoneView) => readonly RowSelector[] }
  );

/** A clause that selects a row, usually exactly one, by a column value. */
export interface RowSelector {
  readonly column: string;
  readonly value: string;
  /**
   * The port whose work items wait for this row (see `ZoneView.pendingPorts`). If null, every reconciler that
   * reads the table waits.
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
   * Whether the initial dump is so large that zones should request it one at a time, using `InitialSyncLock`.
   */
  readonly needsSyncLock?: boolean;
  /** The changes that invalidate the condition. */
  readonly watches: ConditionWatches;
}

type ConditionWatch<R> = (change: RowChange<R>, view: ZoneView) => boolean;
export type ConditionWatches = {
  readonly [D in DatabaseName]?: { readonly [T in TableOf<D>]?: ConditionWatch<RowOf<D, T>> };
};

export function getTableKey(condition: MonitorCondition): TableKey {
  return `${condition.database}.${condition.table}`;
}

/**
 * Returns the tables of a database that have a monitor condition, each mapped to the `byUuid` setting of its
 * condition.
 */
export function listConditionalTables(
  conditions: readonly MonitorCondition[],
  database: DatabaseName,
): ReadonlyMap<string, boolean> {
  const own = conditions.filter((condition) => condition.database === database);
  return new Map(own.map(({ table, byUuid }) => [table, byUuid === true]));
}
