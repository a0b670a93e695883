/**
 * The `set` command, and the code that handles `COLUMN[:KEY]=VALUE` arguments. Other commands also use that
 * code.
 */
import type { TableSchema, Uuid } from "ovsdb-client-ts";
import type { CommandContext, CommandHandler, PrerequisiteContext } from "#commands/ctl/command/index";
import {
  findTable,
  monitorRecords,
  parseColumnKeyValue,
  parseColumnName,
  requireVerifiedRecord,
} from "#commands/ctl/lookup/index";
import { parseAtom, parseDatum } from "#commands/shared/datum/index";
import { CommandError } from "#commands/shared/index";

export const set: CommandHandler = {
  prerequisites: (context) => {
    const [name = "", record = "", ...settings] = context.args;
    const table = findTable(context.schema, name);
    monitorRecords(context, table, [record]);
    monitorSettingColumns(context, table, settings);
  },
  run: (context) => {
    const [name = "", record = "", ...settings] = context.args;
    const table = findTable(context.schema, name);
    const row = requireVerifiedRecord(context, table, record);
    if (row === undefined) return;
    for (const setting of settings) applySetting(context, table, row._uuid, setting);
  },
};

/**
 * Monitors the columns that appear in the assignments in `settings`.
 * @throws CommandError if a column is read-only.
 */
export function monitorSettingColumns(
  context: PrerequisiteContext,
  table: TableSchema,
  settings: readonly string[],
): void {
  const columns = settings.map((setting) => parseColumnName(setting, table));
  const fixed = columns.find((column) => !column.mutable);
  if (fixed !== undefined) {
    throw new CommandError(`cannot modify read-only column ${fixed.name} in table ${table.name}`);
  }
  context.monitor(table, columns, false);
}

/** Writes one `COLUMN[:KEY]=VALUE` to a row. Setting a key leaves the map's other keys unchanged. */
export function applySetting(
  { txn, symbols }: CommandContext,
  table: TableSchema,
  uuid: Uuid,
  setting: string,
): void {
  const { column, key, value } = parseColumnKeyValue(setting, table, ["="]);
  if (key === null) {
    txn.update(table.name, uuid, { [column.name]: parseDatum(value, column, symbols.resolve) });
    return;
  }
  if (column.value === null) {
    throw new CommandError(`cannot specify key to set for non-map column ${column.name}`);
  }
  const keyAtom = parseAtom(key, column.key, symbols.resolve);
  const valueAtom = parseAtom(value, column.value, symbols.resolve);
  txn.setKey(table.name, uuid, column.name, keyAtom, valueAtom);
}
