/** Switches, routers and ports as users call them: by uuid, or else by name. */
import { isUuid } from "ovsdb-client-ts";
import type { AnyRow, CommandContext, PrerequisiteContext } from "../ctl/command/index.ts";
import { CommandError } from "../shared/index.ts";

/** The row that a uuid or a name stands for. */
export function findByNameOrUuid({ txn }: CommandContext, table: string, id: string): AnyRow | undefined {
  const uuid = id.toLowerCase();
  const byUuid = isUuid(uuid) ? txn.get(table, uuid) : undefined;
  if (byUuid !== undefined) return byUuid;
  const [row] = txn.find(table, "name", id);
  return row;
}

/** @param what what such rows are called in messages: "switch", "router port". */
export function notFoundError(what: string, id: string): CommandError {
  return new CommandError(`${id}: ${what} ${isUuid(id.toLowerCase()) ? "UUID" : "name"} not found`);
}

/** Like `findByNameOrUuid`; no such row is an error. */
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

/** Tables that came later, and the release of OVN that brought them. */
const TABLE_MIN_OVN_VERSION = {
  Transit_Router: "26.03",
  Transit_Router_Port: "26.03",
  Transit_Switch_Port: "26.09",
} as const;

/** Fails when the server lacks a table, before anything is written. */
export function requireTable(
  { schema }: PrerequisiteContext,
  table: keyof typeof TABLE_MIN_OVN_VERSION,
): void {
  if (schema.tables.has(table)) return;
  throw new CommandError(
    `the database (${schema.name} ${schema.version}) lacks table ${table}; upgrade its schema to that of OVN ${TABLE_MIN_OVN_VERSION[table]} or newer`,
  );
}
