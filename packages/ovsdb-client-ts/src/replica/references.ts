import type { Atom, Datum, Uuid, UuidTarget } from "../schema/atom.ts";
import type { Row, TableName } from "../schema/infer.ts";
import type { ColumnSchema, OvsSchema } from "../schema/schema.ts";
import type { AnyChange } from "./changes.ts";
import type { AnyRow } from "./row-layout.ts";

/**
 * Returns the target table of a reference column, or null if the column is not a reference. If both the keys
 * and the values of a map are references, returns the target table of the values.
 */
export function getReferencedTable(column: ColumnSchema): string | null {
  return column.value?.refTable ?? column.key.refTable;
}

/**
 * Returns the UUIDs in a column value. Only references to the column's target table (see
 * `getReferencedTable`) are included.
 */
export function extractReferences(value: Datum, column: ColumnSchema): Atom[] {
  if (value instanceof Map) {
    return [...((column.value?.refTable ?? null) === null ? value.keys() : value.values())];
  }
  if (Array.isArray(value)) return [...value];
  return value === null ? [] : [value as Atom];
}

const previousRowsCache = new WeakMap<readonly AnyChange[], ReadonlyMap<Uuid, AnyRow | null>>();

/** Returns the contents that each changed row had before a batch of changes. An inserted row maps to null. */
export function getPreviousRows(changes: readonly AnyChange[]): ReadonlyMap<Uuid, AnyRow | null> {
  const cached = previousRowsCache.get(changes);
  if (cached !== undefined) return cached;
  const previousRows = new Map(changes.map(({ uuid, old }) => [uuid, old]));
  previousRowsCache.set(changes, previousRows);
  return previousRows;
}

type RefTarget<V> = V extends readonly (infer U)[]
  ? RefTarget<U>
  : V extends ReadonlyMap<infer K, infer W>
    ? [RefTarget<W>] extends [never]
      ? RefTarget<K>
      : RefTarget<W>
    : UuidTarget<V>;

/** An array of rows from the target table of a reference column. */
export type RefRows<S extends OvsSchema, V> = Datum extends V
  ? Row<S, TableName<S>>[]
  : Row<S, RefTarget<V> & TableName<S>>[];
