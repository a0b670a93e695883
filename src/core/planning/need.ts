/** Which rows of a large table planners need: what is said of one table. */
import type { Where } from "ovsdb-client-ts";
import type { DatabaseName, RowChange, RowOf, TableKey, TableOf, View } from "../model/index.ts";

/** What is needed of one table. */
export type Need = NeededTable &
  (
    | { readonly where: (view: View) => Where }
    // Where nearly all conditions name single rows: they need no portions, and may stay for a while.
    | { readonly rows: (view: View) => readonly NamedRow[] }
  );

/** The row, as a rule it is one, that has a value in a column. */
export interface NamedRow {
  readonly column: string;
  readonly value: string;
  /** The one port whose units look at it, and wait for it (`View.awaited`); null: all who read the table. */
  readonly port: string | null;
}

interface NeededTable {
  readonly database: DatabaseName;
  readonly table: string;
  /**
   * Whether conditions name `_uuid`: then servers are asked for that column too, which for 100,000 rows is no
   * trifle.
   */
  readonly byUuid?: boolean;
  /** Whether all zones ask the global server for much of it when they start, and should take turns. */
  readonly inTurn?: boolean;
  /** Changes after which other rows may be needed. */
  readonly feeds: NeedFeeds;
}

type NeedFeed<R> = (change: RowChange<R>, view: View) => boolean;
export type NeedFeeds = {
  readonly [D in DatabaseName]?: { readonly [T in TableOf<D>]?: NeedFeed<RowOf<D, T>> };
};

export function keyOf(need: Need): TableKey {
  return `${need.database}.${need.table}`;
}

/**
 * The tables of a database that are not read whole, or not at once, and whether rows of them are asked for by
 * their `_uuid`.
 */
export function conditionedTables(
  needs: readonly Need[],
  database: DatabaseName,
): ReadonlyMap<string, boolean> {
  const own = needs.filter((need) => need.database === database);
  return new Map(own.map(({ table, byUuid }) => [table, byUuid === true]));
}
