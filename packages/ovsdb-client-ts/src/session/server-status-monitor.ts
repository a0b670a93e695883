/**
 * Monitors `_Server.Database` (ovsdb-server(5)) for the lifetime of a connection. Servers older than Open
 * vSwitch 2.9 have no `_Server` database, so the client sends them `list_dbs` (RFC 7047 §4.1.1) instead.
 *
 * The first requests on a connection are `get_schema` and `set_db_change_aware` (ovsdb-server(7) §4.1.16).
 * The second request makes the server report database changes instead of disconnecting. The client then sends
 * `monitor_cond`. If the server does not support `monitor_cond` (`ovs-appctl
 * ovsdb-server/disable-monitor-cond`), the client sends `monitor`.
 */

import { checkObjectReply } from "../jsonrpc/check-reply.ts";
import type { Connection } from "../jsonrpc/connection.ts";
import type { JsonValue } from "../jsonrpc/json.ts";
import { isJsonArray, isJsonObject } from "../jsonrpc/json.ts";
import { isUnknownMethod, ProtocolError, RequestError } from "../support/errors.ts";
import type { DatabaseStatus } from "./server-check.ts";
import { decodeDatabaseStatus, STATUS_COLUMNS } from "./server-check.ts";

/** Callbacks to the session, invoked synchronously in stream order. */
export interface ServerStatusHandlers {
  /** Called with all `Database` rows, initially and after every change. */
  changed(rows: readonly DatabaseStatus[]): void;
  /** Called with the database names if the server has no `_Server` database. */
  unsupported(databases: readonly string[]): void;
}

const MONITOR_ID = "ovsdb-client-ts _Server";

export class ServerStatusMonitor {
  readonly #connection: Connection;
  readonly #handlers: ServerStatusHandlers;
  readonly #rows = new Map<string, DatabaseStatus>();

  constructor(connection: Connection, handlers: ServerStatusHandlers) {
    this.#connection = connection;
    this.#handlers = handlers;
  }

  /**
   * Starts monitoring. Rejects on an invalid reply, or if the connection closes before the initial rows
   * arrive.
   */
  async start(): Promise<void> {
    // Older servers return errors for these requests, which is harmless.
    const tryRequest = (method: string, params: JsonValue[]) =>
      this.#connection.request(method, params).catch(ignoreRequestError);
    const [aware, schema] = await this.#connection.sendBatch(() =>
      Promise.all([tryRequest("set_db_change_aware", [true]), tryRequest("get_schema", ["_Server"])]),
    );
    if (aware !== undefined) checkObjectReply("set_db_change_aware", aware);
    if (schema === undefined) return this.#listDatabases();
    const columns = findSupportedColumns(schema);
    try {
      await this.#monitor("monitor_cond", [{ columns }]);
    } catch (error) {
      if (!isUnknownMethod(error)) throw error;
      await this.#monitor("monitor", { columns });
    }
  }

  async #monitor(method: "monitor_cond" | "monitor", request: JsonValue): Promise<void> {
    await this.#connection.request(method, ["_Server", MONITOR_ID, { Database: request }], {
      onResult: (tables) => this.#update(tables),
    });
  }

  /** Handles a notification. Returns true if the notification was for this monitor. */
  notification(method: string, params: readonly JsonValue[]): boolean {
    if (params[0] !== MONITOR_ID) return false;
    if (method === "update2" || method === "update") this.#update(params[1]);
    return true;
  }

  async #listDatabases(): Promise<void> {
    await this.#connection.request("list_dbs", [], {
      onResult: (names) => {
        if (!isJsonArray(names)) throw new ProtocolError("the reply to list_dbs is not an array");
        this.#handlers.unsupported(names.filter((name) => typeof name === "string"));
      },
    });
  }

  /** Applies `<table-updates2>` (ovsdb-server(7) §4.1.14) or `<table-updates>` (RFC 7047 §4.1.6). */
  #update(tables: JsonValue | undefined): void {
    if (!isJsonObject(tables)) throw new ProtocolError("the update of _Server is not an object");
    const updates = tables["Database"] ?? {};
    if (!isJsonObject(updates)) throw new ProtocolError("the update of _Server.Database is not an object");
    for (const [uuid, update] of Object.entries(updates)) this.#updateRow(uuid, update);
    this.#handlers.changed([...this.#rows.values()]);
  }

  #updateRow(uuid: string, update: JsonValue): void {
    if (!isJsonObject(update))
      throw new ProtocolError(`the update of row ${uuid} of _Server is not an object`);
    const { initial, insert, modify, new: whole } = update;
    const contents = initial ?? insert ?? modify ?? whole;
    if (contents === undefined) {
      this.#rows.delete(uuid);
      return;
    }
    // Every `Database` column holds at most one value, so the diff for a modified column is simply its new
    // value.
    const before = modify === undefined ? null : (this.#rows.get(uuid) ?? null);
    const row = decodeDatabaseStatus(contents, before);
    if (row === null) throw new ProtocolError(`row ${uuid} of _Server.Database has no name`);
    this.#rows.set(uuid, row);
  }
}

function ignoreRequestError(error: unknown): undefined {
  if (error instanceof RequestError) return undefined;
  throw error;
}

function findSupportedColumns(schema: JsonValue): string[] {
  const tables = isJsonObject(schema) ? schema["tables"] : undefined;
  const table = isJsonObject(tables) ? tables["Database"] : undefined;
  const columns = isJsonObject(table) ? table["columns"] : undefined;
  if (!isJsonObject(columns)) throw new ProtocolError("the schema of _Server has no table Database");
  return STATUS_COLUMNS.filter((column) => columns[column] !== undefined);
}
