/** Converts the row changes of a simulated edit to descriptions that do not depend on generated UUIDs. */
import type { AnyRow, Atom, BaseType, Change, ColumnSchema, Datum } from "ovsdb-client-ts";
import { datumEquals } from "ovsdb-client-ts";
import { parseConstantSchema } from "ovsdb-client-ts/internal";
import type { DatabaseName } from "#core/model/index";
import { SCHEMAS } from "#core/model/index";
import type { ColumnChange, JsonColumn, RowDescription } from "#core/sync/plan/index";
import { getRowName } from "#core/sync/plan/index";
import type { SimulatedEdit } from "./simulate-edit.ts";

/**
 * Describes an edit in canonical order, so the same edit of the same rows always has the same description.
 * References are shown as row names. Call this function before the simulated database changes again.
 */
export function describeEdit(database: DatabaseName, edit: SimulatedEdit): RowDescription[] {
  return describeChanges(database, edit).map(({ row }) => row);
}

type RowChange = Pick<Change, "table" | "uuid" | "old" | "new">;

/** A changed row and its description. */
export interface DescribedChange {
  readonly change: RowChange;
  readonly row: RowDescription;
}

/** Like `describeEdit`, but also returns the change that each description belongs to. */
export function describeChanges(
  database: DatabaseName,
  { changes, rows, description }: Omit<SimulatedEdit, "changes"> & { readonly changes: readonly RowChange[] },
): DescribedChange[] {
  const schema = parseConstantSchema(description ?? SCHEMAS[database]);
  const deleted = new Map(changes.flatMap(({ uuid, old, new: row }) => (row === null ? [[uuid, old]] : [])));

  const inserted = new Set(changes.flatMap(({ uuid, old }) => (old === null ? uuid : [])));

  const toJsonAtom = (atom: Atom | undefined, type: BaseType | null) => {
    if (typeof atom !== "string" || !type?.refTable || !schema.tables.has(type.refTable))
      return typeof atom === "bigint" ? String(atom) : (atom ?? null);
    const name = getRowName(rows.table(type.refTable).get(atom) ?? deleted.get(atom) ?? {});
    return name || (inserted.has(atom) ? `new ${type.refTable} row` : atom);
  };

  const toJson = (value: Datum, column: ColumnSchema): JsonColumn => {
    if (value instanceof Map)
      return Object.fromEntries(
        [...value]
          .sort(([a], [b]) => (a < b ? -1 : 1))
          .map(([key, atom]) => [key, toJsonAtom(atom, column.value)]),
      );
    if (Array.isArray(value)) return value.map((element) => toJson(element, column)).sort();
    return typeof value === "object" ? null : toJsonAtom(value, column.key);
  };

  const describeUpdate = (column: ColumnSchema, old: Datum, now: Datum): [string, ColumnChange][] => {
    if (datumEquals(old, now)) return [];
    if (old instanceof Map && now instanceof Map)
      return [...new Set([...old.keys(), ...now.keys()])]
        .filter((key) => old.get(key) !== now.get(key))
        .sort()
        .map((key) => [
          `${column.name}:${key}`,
          { old: toJsonAtom(old.get(key), column.value), new: toJsonAtom(now.get(key), column.value) },
        ]);
    if (!(Array.isArray(old) && Array.isArray(now) && column.key.type === "uuid"))
      return [[column.name, { old: toJson(old, column), new: toJson(now, column) }]];
    // A set of references can have thousands of elements, and other clients may change elements that this
    // edit does not touch.
    const subtract = (a: readonly string[], b: ReadonlySet<string>) =>
      toJson(
        a.filter((uuid) => !b.has(uuid)),
        column,
      );
    return [[column.name, { added: subtract(now, new Set(old)), removed: subtract(old, new Set(now)) }]];
  };

  const describeColumns = ({ table, old, new: row }: RowChange): [string, ColumnChange][] =>
    [...(schema.tables.get(table)?.columns.values() ?? [])].flatMap((column): [string, ColumnChange][] => {
      const get = (source: AnyRow | null) => source?.[column.name] ?? null;
      if (old !== null && row !== null) return describeUpdate(column, get(old), get(row));
      const value = get(row ?? old);
      // `up` is a status that ovn-northd maintains. `tr_uuid` repeats a UUID that may be generated.
      if (isDefaultValue(value) || column.name === "up" || column.name === "tr_uuid") return [];
      return [[column.name, { [row === null ? "old" : "new"]: toJson(value, column) }]];
    });

  return changes
    .map((change) => {
      const row: RowDescription = {
        database: schema.name,
        table: change.table,
        action: change.old === null ? "insert" : change.new === null ? "delete" : "update",
        uuid: change.old?._uuid ?? null,
        name: getRowName(change.old ?? change.new ?? {}),
        columns: Object.fromEntries(describeColumns(change)),
      };
      return { change, row, signature: getRowSignature(row) };
    })
    .sort((a, b) => (a.signature < b.signature ? -1 : 1));
}

/** Identifies a row change. The UUID is omitted, because an earlier step of the plan may create the row. */
export function getRowSignature({ table, name, action, columns }: RowDescription): string {
  return JSON.stringify([table, name, action, columns]);
}

/** Checks whether a column has the value that OVSDB gives it by default. */
export function isDefaultValue(value: Datum): boolean {
  if (value instanceof Map) return value.size === 0;
  return Array.isArray(value) ? value.length === 0 : !value;
}
