/** Table and row helpers for schema-specific commands. */
import type { Uuid, Where } from "ovsdb-client-ts";
import { compareAtoms } from "ovsdb-client-ts/internal";
import type { AnyRow, CommandContext, PrerequisiteContext } from "../command/index.ts";

/**
 * Returns the IC_NB_Global or IC_SB_Global row. If the row is missing, it is inserted before any command
 * runs.
 */
export function getGlobalRow({ globalTable, txn }: CommandContext): {
  readonly table: string;
  readonly uuid: Uuid;
  readonly row: AnyRow | undefined;
} {
  const [row] = txn.rows(globalTable);
  return { table: globalTable, row, uuid: row?._uuid ?? txn.insert(globalTable, {}) };
}

/**
 * Monitors the given columns of a table. Skips columns that are not in the server's schema.
 *
 * @param where selects the rows. The default is all rows.
 */
export function monitorTable(
  { monitor, schema }: PrerequisiteContext,
  name: string,
  columns: readonly string[],
  where?: Where,
): void {
  const table = schema.tables.get(name);
  if (table === undefined) return;
  monitor(
    table,
    columns.flatMap((column) => table.columns.get(column) ?? []),
    where,
  );
}

/** Returns the value of a string column, or "" if the column has no value. */
export function getColumnText(row: AnyRow, column: string): string {
  const value = row[column];
  return typeof value === "string" ? value : "";
}

/** Sorts rows by a string column and then by UUID, because servers return rows in arbitrary order. */
export function sortRowsBy(column: string, rows: Iterable<AnyRow>): AnyRow[] {
  return [...rows].sort(
    (a, b) =>
      compareAtoms(getColumnText(a, column), getColumnText(b, column)) || compareAtoms(a._uuid, b._uuid),
  );
}
