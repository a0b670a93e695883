/** The `list` and `find` commands. */
import type { TableSchema } from "ovsdb-client-ts";
import type {
  AnyRow,
  CommandContext,
  CommandHandler,
  PrerequisiteContext,
} from "#commands/ctl/command/index";
import {
  buildWhereClause,
  createRowPredicate,
  findTable,
  listVisibleRows,
  monitorRecords,
  parseColumnName,
  requireRecord,
} from "#commands/ctl/lookup/index";
import { buildOutputTable, monitorOutputColumns, selectOutputColumns } from "./columns.ts";

export const list: CommandHandler = {
  prerequisites: (context) => {
    const [name = "", ...ids] = context.args;
    const table = findTable(context.schema, name);
    monitorOutputColumns(context, table);
    if (ids.length === 0) context.monitor(table);
    else monitorRecords(context, table, ids);
  },
  run: (context) => {
    const [name = "", ...ids] = context.args;
    const table = findTable(context.schema, name);
    const rows = ids.flatMap((id) => requireRecord(context, table, id) ?? []);
    printRows(context, table, ids.length > 0 ? rows : getSortedRows(context, table));
  },
};

export const find: CommandHandler = {
  prerequisites: (context: PrerequisiteContext) => {
    const [name = "", ...conditions] = context.args;
    const table = findTable(context.schema, name);
    monitorOutputColumns(context, table);
    context.monitor(
      table,
      conditions.map((condition) => parseColumnName(condition, table)),
      buildWhereClause(conditions, table),
    );
  },
  run: (context) => {
    const [name = "", ...conditions] = context.args;
    const table = findTable(context.schema, name);
    const tests = conditions.map((condition) =>
      createRowPredicate(condition, table, context.symbols.resolve),
    );
    const fits = (row: AnyRow) => tests.every((test) => test(row));
    printRows(context, table, getSortedRows(context, table).filter(fits));
  },
};

function printRows(context: CommandContext, table: TableSchema, rows: readonly AnyRow[]): void {
  context.printTable(buildOutputTable(rows, selectOutputColumns(context.options, table)));
}

/** Returns all rows of a table, sorted by UUID so that the output is deterministic. */
function getSortedRows(context: CommandContext, table: TableSchema): AnyRow[] {
  const byUuid = new Map<string, AnyRow>();
  for (const row of listVisibleRows(context, table)) byUuid.set(row._uuid, row);
  const sorted: AnyRow[] = [];
  // Sorting plain strings is three times faster than sorting rows with a comparator.
  for (const uuid of [...byUuid.keys()].sort()) {
    const row = byUuid.get(uuid);
    if (row !== undefined) sorted.push(row);
  }
  return sorted;
}
