import type { TableSchema, Uuid } from "ovsdb-client-ts";
import { isUuid } from "ovsdb-client-ts";
import type { CommandContext, CommandHandler } from "#commands/ctl/command/index";
import {
  findTable,
  listVisibleRows,
  monitorRecords,
  requireVerifiedRecord,
} from "#commands/ctl/lookup/index";
import { CommandError } from "#commands/shared/index";
import { applySetting } from "./set.ts";

export const create: CommandHandler = {
  prerequisites: (context) => {
    // Inserting a row requires no monitored columns, so the column arguments are not validated until the
    // command runs.
    const table = findTable(context.schema, context.args[0] ?? "");
    if (!context.options.has("id") && !table.isRoot) {
      const why = `applying "create" command to table ${table.name} without --id option will have no effect`;
      context.warn(why, "db_ctl_base");
    }
    context.monitor(table, [], false);
  },
  run: (context) => {
    const { args, options, schema } = context;
    const [name = "", ...settings] = args;
    const table = findTable(schema, name);
    const id = options.get("id") ?? null;
    const uuid = insertRow(context, table, id);
    for (const setting of settings) applySetting(context, table, uuid, setting);
    context.remember(uuid);
  },
  after: ({ remembered, committedUuid, print }) => {
    for (const uuid of remembered) print(`${committedUuid(uuid)}\n`);
  },
};

/** Inserts a row. `id` is the value of `--id`, which is either an `@NAME` or the UUID for the new row. */
function insertRow({ symbols, txn }: CommandContext, table: TableSchema, id: string | null): Uuid {
  const chosen = id?.toLowerCase() ?? "";
  if (isUuid(chosen)) {
    if (txn.get(table.name, chosen) !== undefined)
      throw new CommandError(`--id=${id}: UUID is already in use`);
    return txn.insert(table.name, {}, { uuid: chosen });
  }
  const ahead = id === null ? null : symbols.define(id);
  const uuid = ahead ?? txn.insert(table.name, {});
  if (id !== null) symbols.assign(id, uuid, table.isRoot);
  return uuid;
}

export const destroy: CommandHandler = {
  prerequisites: (context) => {
    const [name = "", ...records] = context.args;
    const table = findTable(context.schema, name);
    if (context.options.has("all")) context.monitor(table);
    else monitorRecords(context, table, records);
  },
  run: (context) => {
    const { args, options, schema } = context;
    const [name = "", ...records] = args;
    const ifExists = options.has("if-exists");
    const all = options.has("all");
    if (all && records.length > 0) {
      throw new CommandError("--all and records argument should not be specified together");
    }
    if (all && ifExists) throw new CommandError("--all and --if-exists should not be specified together");
    const table = findTable(schema, name);
    if (records.length === 0 && !all) {
      context.warn("either --all or records argument should be specified", "db_ctl_base");
    }
    if (all) for (const row of listVisibleRows(context, table)) destroyRow(context, table, row._uuid);
    for (const record of records) {
      const row = requireVerifiedRecord(context, table, record);
      if (row !== undefined) destroyRow(context, table, row._uuid);
    }
  },
};

/**
 * Destroys a row. If the row already exists in a non-root table, the row is not deleted but is hidden from
 * later commands. The server garbage-collects such rows when no references remain. If this transaction
 * inserted the row, the insert is cancelled, and the server will reject any reference to the row.
 */
function destroyRow({ txn, destroyed }: CommandContext, table: TableSchema, uuid: Uuid): void {
  if (table.isRoot || txn.isInserted(uuid)) txn.delete(table.name, uuid);
  else destroyed.add(uuid);
}
