/**
 * The `get-connection`, `del-connection` and `set-connection` commands, which manage the database server's
 * connection settings.
 */
import type { AnyRow, CommandContext, CommandHandler, PrerequisiteContext } from "../command/index.ts";
import { getColumnText, getGlobalRow, monitorTable } from "../lookup/index.ts";

const TARGET_METHODS = ["tcp", "ssl", "unix", "ptcp", "pssl", "punix"];

export const getConnection: CommandHandler = {
  prerequisites: monitorConnections,
  run: (context) => {
    const targets = readConnections(context).map((row) => getColumnText(row, "target"));
    for (const target of targets.sort()) context.print(`${target}\n`);
  },
};

export const delConnection: CommandHandler = {
  prerequisites: monitorConnections,
  run: deleteConnections,
};

export const setConnection: CommandHandler = {
  prerequisites: monitorConnections,
  run: (context) => {
    const { args, options, txn } = context;
    deleteConnections(context);
    const probe = options.get("inactivity-probe") ?? null;
    const connections = args.map((target) => {
      const known = TARGET_METHODS.some((method) => target.startsWith(`${method}:`));
      if (!known) context.warn(`target type "${target}" is possibly erroneous`);
      // Like strtoll(3): parse the leading digits, defaulting to 0.
      const rest = probe === null ? {} : { inactivity_probe: Number.parseInt(probe, 10) || 0 };
      return txn.insert("Connection", { target, ...rest });
    });
    const { table, uuid } = getGlobalRow(context);
    txn.update(table, uuid, { connections });
  },
};

function monitorConnections(context: PrerequisiteContext): void {
  monitorTable(context, "Connection", ["target", "inactivity_probe"]);
  monitorTable(context, context.globalTable, ["connections"]);
}

/** Returns the Connection rows. When the transaction commits, it verifies that these rows are unchanged. */
function readConnections(context: CommandContext): AnyRow[] {
  const { txn } = context;
  const { table, row } = getGlobalRow(context);
  if (row !== undefined) txn.verify(table, row._uuid, ["connections"]);
  const rows = [...txn.rows("Connection")];
  for (const connection of rows) txn.verify("Connection", connection._uuid, ["target"]);
  return rows;
}

function deleteConnections(context: CommandContext): void {
  const { txn } = context;
  const { table, uuid } = getGlobalRow(context);
  for (const row of readConnections(context)) txn.delete("Connection", row._uuid);
  txn.update(table, uuid, { connections: [] });
}
