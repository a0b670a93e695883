/**
 * Monitor conditions select the rows of large tables that reconcilers need: a zone may have 100,000 ports that
 * are unrelated to interconnection. Conditions are computed from replicated rows, in steps: transit switches
 * lead to switch ports, those to their bindings, and those to their peers.
 *
 * A plan must not depend on unselected rows, because a row that stops matching looks like a deleted row.
 */
import type { Where } from "ovsdb-client-ts";
import type { DatabaseName, RowChange, RowOf, TableKey, TableOf, ZoneView } from "../model/index.ts";

/** What is needed of one table. */
export type MonitorCondition = MonitoredTable &
  (
    | { readonly where: (view: ZoneView) => Where }
    // Where nearly all conditions name single rows: they need no portions, and may stay for a while.
    | { readonly rows: (view: ZoneView) => readonly RowSelector[] }
  );

/** The row, as a rule it is one, that has a value in a column. */
export interface RowSelector {
  readonly column: string;
  readonly value: string;
  /**
   * The one port whose units look at it, and wait for it (`ZoneView.pendingPorts`); null: all who read the
   * table.
   */
  readonly port: string | null;
}

interface MonitoredTable {
  readonly database: DatabaseName;
  readonly table: string;
  /**
   * Whether conditions name `_uuid`: then servers are asked for that column too, which for 100,000 rows is no
   * trifle.
   */
  readonly byUuid?: boolean;
  /** Whether all zones ask the global server for much of it when they start, and should take turns. */
  readonly needsSyncLock?: boolean;
  /** Changes after which other rows may be needed. */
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
 * The tables of a database that are not read whole, or not at once, and whether rows of them are asked for by
 * their `_uuid`.
 */
export function listConditionalTables(
  conditions: readonly MonitorCondition[],
  database: DatabaseName,
): ReadonlyMap<string, boolean> {
  const own = conditions.filter((condition) => condition.database === database);
  return new Map(own.map(({ table, byUuid }) => [table, byUuid === true]));
}
