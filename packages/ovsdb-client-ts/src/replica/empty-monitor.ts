/** What a server tells only who has a monitor, asked by monitors of no rows. */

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
 * Has a server say when its database is converted (`monitor_canceled`), on a connection that may have no
 * other monitor: one that stands alone tells it in no other way. Never rejects: a second request on the same
 * connection is refused, and the first one stands.
 */
export async function watchSchemaChanges(server: Requester, schema: DatabaseSchema): Promise<void> {
  // Like monitors share what they remember: with one like this `queryTransactionHistory` would find what the
  // server forgot.
  const params = buildEmptyMonitorParams(schema, "conversions", {
    insert: false,
    delete: false,
    modify: false,
  });
  await server.request("monitor_cond", params).catch(() => undefined);
}

let queryCount = 0;

/**
 * Asks a server for its last transaction, and whether it has another one: only who holds one that it
 * has gets less than a whole dump (ovsdb-server(7) §4.1.15).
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
