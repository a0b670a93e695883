/** The `add`, `remove` and `clear` commands. */
import type { ColumnSchema, TableSchema } from "ovsdb-client-ts";
import type {
  AnyRow,
  CommandContext,
  CommandHandler,
  PrerequisiteContext,
} from "#commands/ctl/command/index";
import {
  findColumn,
  findTable,
  monitorRecordColumns,
  requireVerifiedRecord,
} from "#commands/ctl/lookup/index";
import type { DatumElement, DatumParseType } from "#commands/shared/datum/index";
import { datumToElements, elementsToDatum, parseElements } from "#commands/shared/datum/index";
import { CommandError } from "#commands/shared/index";

export const add: CommandHandler = {
  prerequisites: monitorColumn,
  run: (context) => {
    const { table, column, row, values } = resolveTarget(context);
    if (row === undefined) return;
    const added = values.flatMap((value) =>
      parseElements(value, getArgumentType(column), context.symbols.resolve),
    );
    checkMaxElements(table, column, datumToElements(row[column.name] ?? null), added);
    if (column.kind === "scalar") return;
    for (const [key, value] of added) {
      // If the map already contains the key, `add` keeps the existing value.
      const element = value === undefined ? [key] : new Map([[key, value]]);
      context.txn.mutate(table.name, row._uuid, column.name, "insert", element);
    }
  },
};

export const remove: CommandHandler = {
  prerequisites: monitorColumn,
  run: (context) => {
    const { table, column, row, values } = resolveTarget(context);
    if (row === undefined) return;
    context.txn.verify(table.name, row._uuid, [column.name]);
    const removed = values.flatMap((value) => parseElementsToRemove(context, column, value));
    const left = new Map(datumToElements(row[column.name] ?? null).map(([key, value]) => [key, value]));
    for (const [key, value] of removed) if (value === undefined || left.get(key) === value) left.delete(key);
    if (left.size < column.min) throw tooFewElementsError(table, column, left.size);
    if (column.kind === "scalar") return;
    for (const [key, value] of removed) {
      const gone = value === undefined ? [key] : new Map([[key, value]]);
      context.txn.mutate(table.name, row._uuid, column.name, "delete", gone);
    }
  },
};

export const clear: CommandHandler = {
  prerequisites: (context) =>
    monitorRecordColumns(context, (table, columns) => columns.map((column) => findColumn(table, column))),
  run: (context) => {
    const [name = "", record = "", ...columns] = context.args;
    const table = findTable(context.schema, name);
    const row = requireVerifiedRecord(context, table, record);
    if (row === undefined) return;
    for (const columnName of columns) {
      const column = findColumn(table, columnName);
      if (column.min > 0) throw cannotClearError(table, column);
      context.txn.update(table.name, row._uuid, { [column.name]: elementsToDatum(column.kind, []) });
    }
  },
};

function monitorColumn(context: PrerequisiteContext): void {
  monitorRecordColumns(context, (table, [column = ""]) => [findColumn(table, column)]);
}

interface ColumnTarget {
  readonly table: TableSchema;
  readonly column: ColumnSchema;
  readonly row: AnyRow | undefined;
  readonly values: readonly string[];
}

function resolveTarget(context: CommandContext): ColumnTarget {
  const [name = "", record = "", columnName = "", ...values] = context.args;
  const table = findTable(context.schema, name);
  const row = requireVerifiedRecord(context, table, record);
  return { table, column: findColumn(table, columnName), row, values };
}

/**
 * Returns the expected type of an argument. An argument contains one or more elements of the column's type.
 */
function getArgumentType(column: ColumnSchema): DatumParseType {
  const kind = column.value === null ? "set" : "map";
  return { kind, key: column.key, value: column.value, min: 1, max: Number.POSITIVE_INFINITY };
}

/** Parses a `remove` argument. For a map column, the argument lists either key-value pairs or only keys. */
function parseElementsToRemove(
  { symbols }: CommandContext,
  column: ColumnSchema,
  text: string,
): DatumElement[] {
  const type = getArgumentType(column);
  if (column.value === null) return parseElements(text, type, symbols.resolve);
  try {
    return parseElements(text, type, symbols.resolve);
  } catch (error) {
    if (!(error instanceof CommandError)) throw error;
    return parseElements(text, { ...type, kind: "set", value: null }, symbols.resolve);
  }
}

function checkMaxElements(
  table: TableSchema,
  column: ColumnSchema,
  old: readonly DatumElement[],
  added: readonly DatumElement[],
): void {
  const count = new Set([...old, ...added].map(([key]) => key)).size;
  if (count <= column.max) return;
  const elements = column.value === null ? "values" : "pairs";
  throw new CommandError(
    `"add" operation would put ${count} ${elements} in column ${column.name} of table ${table.name} ` +
      `but the maximum number is ${column.max}`,
  );
}

function tooFewElementsError(table: TableSchema, column: ColumnSchema, count: number): CommandError {
  const elements = column.value === null ? "values" : "pairs";
  return new CommandError(
    `"remove" operation would put ${count} ${elements} in column ${column.name} of table ${table.name} ` +
      `but the minimum number is ${column.min}`,
  );
}

function cannotClearError(table: TableSchema, column: ColumnSchema): CommandError {
  return new CommandError(
    `"clear" operation cannot be applied to column ${column.name} of table ${table.name}, ` +
      "which is not allowed to be empty",
  );
}
