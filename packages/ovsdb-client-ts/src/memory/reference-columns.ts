import { extractReferences, getReferencedTable } from "../replica/references.ts";
import type { Index } from "../replica/row-index.ts";
import type { AnyRow } from "../replica/row-layout.ts";
import type { ReplicaTable } from "../replica/table.ts";
import type { Atom, Datum } from "../schema/atom.ts";
import { makeMap, makeSet } from "../schema/atom.ts";
import type { ColumnSchema, DatabaseSchema } from "../schema/schema.ts";

/** A column that contains references to rows of the table named in `to`. */
export interface ReferenceColumn {
  readonly table: string;
  readonly column: ColumnSchema;
  readonly to: string;
  readonly strong: boolean;
}

/**
 * A database's reference columns, grouped in two ways: by the referencing table and by the referenced table.
 */
export interface ReferenceColumns {
  readonly byTable: ReadonlyMap<string, readonly ReferenceColumn[]>;
  readonly byTarget: ReadonlyMap<string, readonly ReferenceColumn[]>;
}

/**
 * Reference columns are cached per schema, because a program may create many in-memory databases from one
 * schema.
 */
const referenceColumnsCache = new WeakMap<DatabaseSchema, ReferenceColumns>();

export function getReferenceColumns(clientSchema: DatabaseSchema): ReferenceColumns {
  const references = referenceColumnsCache.get(clientSchema) ?? findReferenceColumns(clientSchema);
  referenceColumnsCache.set(clientSchema, references);
  return references;
}

function findReferenceColumns(clientSchema: DatabaseSchema): ReferenceColumns {
  const found = {
    byTable: new Map<string, ReferenceColumn[]>(),
    byTarget: new Map<string, ReferenceColumn[]>(),
  };
  for (const table of clientSchema.tables.values()) {
    for (const column of table.columns.values()) {
      const to = getReferencedTable(column);
      if (to === null || !clientSchema.tables.has(to)) continue;
      const side = column.value?.refTable == null ? column.key : column.value;
      const reference = { table: table.name, column, to, strong: side.refType !== "weak" };
      found.byTable.set(table.name, [...(found.byTable.get(table.name) ?? []), reference]);
      found.byTarget.set(to, [...(found.byTarget.get(to) ?? []), reference]);
    }
  }
  return found;
}

/** Returns the UUIDs in a row's reference column. */
export function getReferencedUuids(row: AnyRow | null, { column }: ReferenceColumn): readonly Atom[] {
  return row === null ? [] : extractReferences(row[column.name] ?? null, column);
}

/** Returns an index that maps each referenced UUID to the referencing rows. */
export function getReferrerIndex(table: ReplicaTable<AnyRow>, reference: ReferenceColumn): Index<AnyRow> {
  const { name, kind } = reference.column;
  if (kind !== "map") return table.index([name]);
  return table.indexBy(`references in ${name}`, (row) => getReferencedUuids(row, reference));
}

/**
 * Returns the row with the given references removed from a column. Returns null if the column would then have
 * fewer elements than its schema requires.
 */
export function withoutReferences(
  row: AnyRow,
  { column }: ReferenceColumn,
  gone: ReadonlySet<Atom>,
): AnyRow | null {
  const left = datumWithoutReferences(row[column.name] ?? null, column, gone);
  return left === undefined ? null : { ...row, [column.name]: left };
}

function datumWithoutReferences(
  value: Datum,
  column: ColumnSchema,
  gone: ReadonlySet<Atom>,
): Datum | undefined {
  if (value instanceof Map) {
    const isGone = ([key, mapValue]: readonly [Atom, Atom]) =>
      gone.has((column.value?.refTable ?? null) === null ? key : mapValue);
    return makeMap([...value].filter((pair) => !isGone(pair)));
  }
  if (!Array.isArray(value)) return column.min === 0 ? null : undefined;
  const left = makeSet(value.filter((atom: Atom) => !gone.has(atom)));
  return left.length < column.min ? undefined : left;
}
