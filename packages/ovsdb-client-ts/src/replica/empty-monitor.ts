/**
 * Servers provide some information only through monitors. This module obtains that information with monitors
 * that select no rows.
 */

import type { Connection } from "../jsonrpc/connection.ts";
import type { JsonValue } from "../jsonrpc/json.ts";
import { isJsonArray } from "../jsonrpc/json.ts";
import type { DatabaseSchema } from "../schema/schema.ts";
import { ProtocolError } from "../support/errors.ts";
import type { WaitOptions } from "../support/wait.ts";

type Requester = Pick<Connection, "request">;

function buildEmptyMonitorParams(
  { name, tables }: DatabaseSchema,
  monitor: string,
  select = {},
): JsonValue[] {
  const [table] = tables.values();
  const [column] = table?.columns.keys() ?? [];
  const request = { columns: [column ?? "_uuid"], where: [false], select: { initial: false, ...select } };
  return [name, monitor, { [table?.name ?? ""]: [request] }];
}

/**
 * Creates a monitor that selects no rows, so that the client is notified when the database is converted to a
 * new schema. A standalone server reports a conversion only by sending `monitor_canceled`, so the connection
 * needs at least one monitor. This function never rejects. A second call on the same connection has no
 * effect.
 */
export async function watchSchemaChanges(server: Requester, schema: DatabaseSchema): Promise<void> {
  // This monitor must differ from the monitor in `queryTransactionHistory`, because the server shares state
  // between identical monitors. With shared state, `queryTransactionHistory` would find transactions that are
  // no longer in the server's history.
  const params = buildEmptyMonitorParams(schema, "conversions", {
    insert: false,
    delete: false,
    modify: false,
  });
  await server.request("monitor_cond", params).catch(() => undefined);
}

let queryCount = 0;

/**
 * Returns the server's last transaction ID. Also reports whether the server's history still contains the
 * transaction ID passed as `since`. If an ID is not in the history, a client cannot resume from that ID and
 * needs a full dump instead (ovsdb-server(7) §4.1.15).
 */
export async function queryTransactionHistory(
  server: Requester,
  schema: DatabaseSchema,
  since: string,
  options: WaitOptions = {},
): Promise<{ readonly found: boolean; readonly last: string }> {
  const monitor = `look ${++queryCount}`;
  const params = [...buildEmptyMonitorParams(schema, monitor), since];
  const reply = await server.request("monitor_cond_since", params, options);
  server.request("monitor_cancel", [monitor]).catch(() => undefined);
  if (!isJsonArray(reply) || typeof reply[1] !== "string")
    throw new ProtocolError("monitor_cond_since: the reply must be [found, last transaction id, updates]");
  return { found: reply[0] === true, last: reply[1] };
}
