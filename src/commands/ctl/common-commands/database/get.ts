import type { TableSchema } from "ovsdb-client-ts";
import type { AnyRow, CommandContext, CommandHandler } from "#commands/ctl/command/index";
import {
  findTable,
  monitorRecordColumns,
  parseColumnKey,
  parseColumnName,
  requireVerifiedRecord,
} from "#commands/ctl/lookup/index";
import { datumToElements, formatAtom, formatDatum, parseAtom } from "#commands/shared/datum/index";
import { CommandError } from "#commands/shared/index";

export const get: CommandHandler = {
  prerequisites: (context) =>
    monitorRecordColumns(context, (table, columns) =>
      columns.filter((column) => !isUuidColumn(column)).map((arg) => parseColumnName(arg, table)),
    ),
  run: (context) => {
    const { args, options, symbols } = context;
    const [name = "", record = "", ...columns] = args;
    const ifExists = options.has("if-exists");
    const symbol = options.get("id") ?? null;
    if (ifExists && symbol !== null) {
      throw new CommandError("--if-exists and --id may not be specified together");
    }
    const table = findTable(context.schema, name);
    const row = requireVerifiedRecord(context, table, record);
    if (row === undefined) return;
    if (symbol !== null) {
      const used = symbols.has(symbol);
      symbols.define(symbol);
      if (used)
        throw new CommandError(
          `row id "${symbol}" specified on "get" command was used before it was defined`,
        );
      symbols.assign(symbol, row._uuid, true);
    }
    for (const column of columns) {
      context.print(
        isUuidColumn(column) ? `${row._uuid}\n` : `${formatColumnValue(context, table, row, column)}\n`,
      );
    }
  },
};

function isUuidColumn(column: string): boolean {
  return column.toLowerCase() === "_uuid";
}

function formatColumnValue(context: CommandContext, table: TableSchema, row: AnyRow, arg: string): string {
  const { column, key } = parseColumnKey(arg, table);
  context.txn.verify(table.name, row._uuid, [column.name]);
  const datum = row[column.name] ?? null;
  if (key === null) return formatDatum(datum, column);
  if (column.value === null) {
    throw new CommandError(`cannot specify key to get for non-map column ${column.name}`);
  }
  const atom = parseAtom(key, column.key, context.symbols.resolve);
  const found = datumToElements(datum).find(([candidate]) => candidate === atom)?.[1];
  if (found !== undefined) return formatAtom(found, column.value.type === "uuid");
  if (context.options.has("if-exists")) return "";
  const record = context.args[1] ?? "";
  throw new CommandError(`no key "${key}" in ${table.name} record "${record}" column ${column.name}`);
}
