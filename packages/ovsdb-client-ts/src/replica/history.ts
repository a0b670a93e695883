/** Which transactions a server remembers: only who holds one of these gets less than a whole dump. */
import { ProtocolError } from "../errors.ts";
import type { Connection } from "../jsonrpc/connection.ts";
import type { JsonValue } from "../jsonrpc/json.ts";
import { isJsonArray } from "../jsonrpc/json.ts";
import type { DatabaseSchema } from "../schema/schema.ts";
import type { WaitOptions } from "../support/wait.ts";

/** The parameters of a monitor that tells of no row. */
export function monitorOfNothing({ name, tables }: DatabaseSchema, monitor: string): JsonValue[] {
  const [table] = tables.values();
  const [column] = table?.columns.keys() ?? [];
  const nothing = { columns: [column ?? "_uuid"], where: [false], select: { initial: false } };
  return [name, monitor, { [table?.name ?? ""]: [nothing] }];
}

let count = 0;

/**
 * Asks a server for its last transaction, and whether it has another one, by a monitor of no rows
 * (ovsdb-server(7) §4.1.15).
 */
export async function lookAt(
  server: Pick<Connection, "request">,
  schema: DatabaseSchema,
  since: string,
  options: WaitOptions = {},
): Promise<{ readonly found: boolean; readonly last: string }> {
  const monitor = `look ${++count}`;
  const params = [...monitorOfNothing(schema, monitor), since];
  const reply = await server.request("monitor_cond_since", params, options);
  server.request("monitor_cancel", [monitor]).catch(() => undefined);
  if (!isJsonArray(reply) || typeof reply[1] !== "string")
    throw new ProtocolError("monitor_cond_since: the reply must be [found, last transaction id, updates]");
  return { found: reply[0] === true, last: reply[1] };
}
