/** Column selection for `list` and `find`. */
import type { ColumnSchema, Datum, TableSchema } from "ovsdb-client-ts";
import type { AnyRow, CommandOptions, PrerequisiteContext } from "#commands/ctl/command/index";
import { findColumn } from "#commands/ctl/lookup/index";
import type { OutputColumn, OutputTable } from "#commands/shared/datum/index";
import { CommandError } from "#commands/shared/index";

const UUID_COLUMN: OutputColumn = {
  heading: "_uuid",
  type: {
    kind: "scalar",
    key: { type: "uuid", enum: null, min: null, max: null, refTable: null, refType: null },
    value: null,
  },
};

/**
 * Returns the columns given with `--columns`. Without that option, returns all columns sorted by name. A null
 * entry represents `_uuid`.
 */
export function selectOutputColumns(options: CommandOptions, table: TableSchema): (ColumnSchema | null)[] {
  const list = options.get("columns") ?? null;
  if (list === null) {
    return [null, ...[...table.columns.values()].sort((a, b) => (a.name < b.name ? -1 : 1))];
  }
  const names = list.split(/[, ]+/).filter((name) => name !== "");
  if (names.length === 0) throw new CommandError("must specify at least one column name");
  return names.map((name) => (name.toLowerCase() === "_uuid" ? null : findColumn(table, name)));
}

/**
 * Requests monitoring of the columns that will be printed. The rows to monitor must be requested separately.
 */
export function monitorOutputColumns(context: PrerequisiteContext, table: TableSchema): void {
  const columns = selectOutputColumns(context.options, table);
  context.monitor(
    table,
    columns.filter((column) => column !== null),
    false,
  );
}

/** Builds a table with the given columns of each row. A null column represents `_uuid`. */
export function buildOutputTable(
  rows: readonly AnyRow[],
  columns: readonly (ColumnSchema | null)[],
): OutputTable {
  const names = columns.map((column) => column?.name ?? "_uuid");
  const cells: Datum[][] = [];
  // Nested calls of `map` take the executable's compiler longer to optimize than these loops take to run.
  for (const row of rows) {
    const data: Datum[] = [];
    for (const name of names) data.push(row[name] ?? null);
    cells.push(data);
  }
  return {
    columns: columns.map((column) =>
      column === null ? UUID_COLUMN : { heading: column.name, type: column },
    ),
    rows: cells,
  };
}
