/** Selects rows by the value of one column, in a form that a server and an in-memory table can both evaluate. */
import type { AnyRow, Condition, ReplicaTable, Where } from "ovsdb-client-ts";
import { parseConstantSchema } from "ovsdb-client-ts/internal";
import type { DatabaseName } from "#core/model/index";
import { SCHEMAS } from "#core/model/index";

/** Matches the rows in which a column equals or contains `value`. For a map column, `key` selects the entry. */
export interface RowLookup {
  /** A column, or `_uuid`. */
  readonly column: string;
  readonly key?: string;
  readonly value: string | number;
}

/** The rows to read from some tables of one database: those that match any lookup. Other tables are read in full. */
export type DatabaseLookups = Readonly<Record<string, readonly RowLookup[]>>;

/** Returns the rows to read from a database. `zone` is an index into the configured zones, or null. */
export type DeploymentLookups = (database: DatabaseName, zone: number | null) => DatabaseLookups;

/** Evaluates a lookup on a table, through an index. */
export function findMatchingRows(table: ReplicaTable, { column, key, value }: RowLookup): readonly AnyRow[] {
  if (column === "_uuid") {
    const row = table.get(String(value));
    return row === undefined ? [] : [row];
  }
  if (key === undefined) return table.index([column]).find(value);
  const getEntry = ({ [column]: map }: AnyRow) => (map instanceof Map ? map.get(key) : undefined);
  return table.indexBy(`${column}:${key}`, getEntry).find(value);
}

/** Converts the lookups of a table to a monitor condition. Without lookups, the condition selects all rows. */
export function toMonitorCondition(
  database: DatabaseName,
  table: string,
  lookups?: readonly RowLookup[],
): Where {
  const columns = parseConstantSchema(SCHEMAS[database]).tables.get(table)?.columns;
  const toClause = ({ column, key, value }: RowLookup): Condition => {
    if (key !== undefined) return [column, "includes", { [key]: value }];
    return columns?.get(column)?.kind === "set" ? [column, "includes", [value]] : [column, "==", value];
  };
  return lookups?.map(toClause) ?? true;
}
