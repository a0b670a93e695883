import type { Condition } from "ovsdb-client-ts";
import { isUuid } from "ovsdb-client-ts";
import type { AnyRow, CommandContext, PrerequisiteContext } from "../ctl/command/index.ts";
import { monitorTable } from "../ctl/lookup/index.ts";
import { CommandError } from "../shared/index.ts";

/**
 * Monitors the names of the rows that `id` can identify by name or UUID. If an earlier command on the line renames
 * another row to `id`, that command has requested the row.
 */
export function monitorByNameOrUuid(context: PrerequisiteContext, table: string, id: string): void {
  const uuid = id.toLowerCase();
  const where: Condition[] = [["name", "==", id]];
  if (isUuid(uuid)) where.push(["_uuid", "==", uuid]);
  // A condition costs the client and the server about as much as a row with only its name, so thousands of
  // conditions are slower than reading all names.
  monitorTable(context, table, ["name"], context.isBulk ? true : where);
}

/** Finds a row by UUID, or else by name. */
function findByNameOrUuid({ txn }: CommandContext, table: string, id: string): AnyRow | undefined {
  const uuid = id.toLowerCase();
  const byUuid = isUuid(uuid) ? txn.get(table, uuid) : undefined;
  if (byUuid !== undefined) return byUuid;
  const [row] = txn.find(table, "name", id);
  return row;
}

/** @param what the row type to use in the error message, such as "switch" or "router port". */
function notFoundError(what: string, id: string): CommandError {
  return new CommandError(`${id}: ${what} ${isUuid(id.toLowerCase()) ? "UUID" : "name"} not found`);
}

/** Like `findByNameOrUuid`, but throws CommandError if there is no such row. */
export function requireByNameOrUuid(
  context: CommandContext,
  table: string,
  what: string,
  id: string,
): AnyRow {
  const row = findByNameOrUuid(context, table, id);
  if (row === undefined) throw notFoundError(what, id);
  return row;
}

/** Finds the row that a command deletes, and verifies its name. A missing row is an error without `--if-exists`. */
export function findRowToDelete(context: CommandContext, table: string, what: string): AnyRow | undefined {
  const [id = ""] = context.args;
  const row = findByNameOrUuid(context, table, id);
  if (row !== undefined) context.txn.verify(table, row._uuid, ["name"]);
  else if (!context.options.has("if-exists")) throw notFoundError(what, id);
  return row;
}

/** The OVN release in which each of the newer tables was added. */
const TABLE_MIN_OVN_VERSION = {
  Transit_Router: "26.03",
  Transit_Router_Port: "26.03",
  Transit_Switch_Port: "26.09",
} as const;

/** Throws CommandError if the server's schema lacks `table`. */
export function requireTable(
  { schema }: PrerequisiteContext,
  table: keyof typeof TABLE_MIN_OVN_VERSION,
): void {
  if (schema.tables.has(table)) return;
  throw new CommandError(
    `the database (${schema.name} ${schema.version}) lacks table ${table}; upgrade its schema to OVN ${TABLE_MIN_OVN_VERSION[table]} or newer`,
  );
}
