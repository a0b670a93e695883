import type { Atom, Datum, Uuid, UuidTarget } from "../schema/atom.ts";
import type { Row, TableName } from "../schema/infer.ts";
import type { ColumnSchema, OvsSchema } from "../schema/schema.ts";
import type { AnyChange } from "./changes.ts";
import type { AnyRow } from "./row-layout.ts";

/**
 * Returns the table that a column references, or null. For a map, the values take precedence over the keys.
 */
export function getReferencedTable(column: ColumnSchema): string | null {
  return column.value?.refTable ?? column.key.refTable;
}

/** Returns the UUIDs in a column that reference rows of `getReferencedTable`. */
export function extractReferences(value: Datum, column: ColumnSchema): Atom[] {
  if (value instanceof Map) {
    return [...((column.value?.refTable ?? null) === null ? value.keys() : value.values())];
  }
  if (Array.isArray(value)) return [...value];
  return value === null ? [] : [value as Atom];
}

const previousRowsCache = new WeakMap<readonly AnyChange[], ReadonlyMap<Uuid, AnyRow | null>>();

/** Returns the previous contents of the rows in a batch; null for inserted rows. */
export function getPreviousRows(changes: readonly AnyChange[]): ReadonlyMap<Uuid, AnyRow | null> {
  const known = previousRowsCache.get(changes) ?? new Map(changes.map(({ uuid, old }) => [uuid, old]));
  previousRowsCache.set(changes, known);
  return known;
}

type RefTarget<V> = V extends readonly (infer U)[]
  ? RefTarget<U>
  : V extends ReadonlyMap<infer K, infer W>
    ? [RefTarget<W>] extends [never]
      ? RefTarget<K>
      : RefTarget<W>
    : UuidTarget<V>;

/** Array of the row type that a reference column points to. */
export type RefRows<S extends OvsSchema, V> = Datum extends V
  ? Row<S, TableName<S>>[]
  : Row<S, RefTarget<V> & TableName<S>>[];
