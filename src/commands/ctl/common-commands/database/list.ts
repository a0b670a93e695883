/** `list` and `find`: rows as a table. */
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
  getVisibleRows,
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
    const ifExists = context.options.has("if-exists");
    const rows = ids.flatMap((id) => requireRecord(ifExists, context, table, id) ?? []);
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

/** All rows of a table, in the order of their uuids: the same each time. */
function getSortedRows(context: CommandContext, table: TableSchema): AnyRow[] {
  // Texts alone are sorted in a third of the time that rows take with a function to compare them.
  const uuids = Array.from(getVisibleRows(context, table), (row) => row._uuid).sort();
  return uuids.flatMap((uuid) => context.txn.get(table.name, uuid) ?? []);
}
