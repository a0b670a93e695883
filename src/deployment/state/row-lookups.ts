/** Selects rows by the value of one column, in a form that a server and an in-memory table can both evaluate. */
import type { AnyRow, Condition, Index, ReplicaTable } from "ovsdb-client-ts";
import { parseConstantSchema } from "ovsdb-client-ts/internal";
import type { DatabaseName } from "#core/model/index";
import { memoizeByIdentity, SCHEMAS } from "#core/model/index";
import { getOrCreate } from "#core/util/maps";

/** Matches the rows in which a column equals or contains `value`. For a map column, `key` selects the entry. */
export interface RowLookup {
  /** A column, or `_uuid`. */
  readonly column: string;
  readonly key?: string;
  /** Without a value, the lookup matches the rows in which a map column is not empty. */
  readonly value?: string | number | boolean;
}

/** The rows to read from some tables of one database: those that match any lookup. Other tables are read in full. */
export type DatabaseLookups = Readonly<Record<string, readonly RowLookup[]>>;

/** Evaluates a lookup on a table, through an index. */
export function findMatchingRows(table: ReplicaTable, { column, key, value }: RowLookup): readonly AnyRow[] {
  if (column === "_uuid") {
    const row = table.get(String(value));
    return row === undefined ? [] : [row];
  }
  const name = value === undefined ? `${column}:` : key === undefined ? column : `${column}:${key}`;
  return getOrCreate(getIndexes(table), name, () =>
    name === column ? table.index([column]) : table.indexBy(name, createEntryReader(column, key)),
  ).find(value ?? true);
}

/** Returns a key function for a map column. A closure of the caller would keep its `ReadSet` in memory. */
function createEntryReader(column: string, key: string | undefined) {
  const getEntry = (map: ReadonlyMap<unknown, string>) =>
    key === undefined ? map.size > 0 || undefined : map.get(key);
  return ({ [column]: map }: AnyRow) => (map instanceof Map ? getEntry(map) : undefined);
}

/** A search makes several lookups for each port, and finding an index costs more than using it. */
const getIndexes = memoizeByIdentity((_: ReplicaTable) => new Map<string, Index<AnyRow>>());

/** Converts a lookup to a clause of a monitor condition. */
export function toClause(
  database: DatabaseName,
  table: string,
  { column, key, value }: RowLookup,
): Condition {
  if (value === undefined) return [column, "!=", {}];
  if (key !== undefined) return [column, "includes", { [key]: value }];
  const kind = parseConstantSchema(SCHEMAS[database]).tables.get(table)?.columns.get(column)?.kind;
  return kind === "set" ? [column, "includes", [value]] : [column, "==", value];
}
