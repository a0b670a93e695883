/** The tables, columns and rows that a read-only command fetches. */
import type { JsonObject, JsonValue } from "ovsdb-client-ts";
import { isJsonObject } from "ovsdb-client-ts/internal";
import type { DatabaseName } from "#core/model/index";

/** A subset of a large table. */
export interface RowSelection {
  readonly columns: readonly string[] | true;
  /** Selects only rows in which `column` has one of `values`. */
  readonly where?: { readonly column: string; readonly values: readonly string[] };
  /** Selects the distinct values of the columns instead of rows. */
  readonly distinct?: true;
}

/**
 * The data to read from each table: the whole table, a list of columns, or a subset of the table. Tables that
 * are not listed are not read.
 */
export type DatabaseSelection = Readonly<Record<string, true | readonly string[] | RowSelection>>;

/** The selection for each database. */
export type TableSelection = Readonly<Record<DatabaseName, DatabaseSelection>>;

/** Converts the shorthand forms of a table selection (`true` or a list of columns) to a `RowSelection`. */
export function toRowSelection(wanted: DatabaseSelection[string]): RowSelection {
  return wanted !== true && "columns" in wanted ? wanted : { columns: wanted };
}

/**
 * Filters the rows of a dump, keeping only the rows that the server would have returned for this selection.
 */
export function applyRowSelection(
  rows: readonly JsonValue[],
  wanted: Exclude<DatabaseSelection[string], true>,
): JsonValue[] {
  const { columns, where, distinct } = toRowSelection(wanted);
  const values = new Set<unknown>(where?.values);
  const found = rows
    .filter(isJsonObject)
    .filter((row) => where === undefined || values.has(row[where.column]));
  if (columns === true) return found;
  const names = distinct === true ? columns : ["_uuid", ...columns];
  const chosen = found.map(
    (row): JsonObject =>
      Object.fromEntries(names.flatMap((name) => (row[name] === undefined ? [] : [[name, row[name]]]))),
  );
  return distinct === true ? [...new Map(chosen.map((row) => [JSON.stringify(row), row])).values()] : chosen;
}
