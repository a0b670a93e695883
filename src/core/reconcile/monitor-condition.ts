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
    // For clauses that each select a single row. They are sent in one step, and stale clauses may remain.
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
   * Whether clauses use `_uuid`. That column must then be monitored too, which is expensive for 100,000 rows.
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

/** Maps each table of a database that has a monitor condition to its `byUuid` setting. */
export function listConditionalTables(
  conditions: readonly MonitorCondition[],
  database: DatabaseName,
): ReadonlyMap<string, boolean> {
  const own = conditions.filter((condition) => condition.database === database);
  return new Map(own.map(({ table, byUuid }) => [table, byUuid === true]));
}
