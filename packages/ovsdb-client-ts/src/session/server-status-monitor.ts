/**
 * Monitors `_Server.Database` (ovsdb-server(5)) for the lifetime of a connection. Servers older than Open
 * vSwitch 2.9 have no `_Server` database, so the client sends them `list_dbs` (RFC 7047 §4.1.1) instead.
 *
 * The handshake takes one round trip, because its three requests are sent together: `set_db_change_aware`
 * (ovsdb-server(7) §4.1.16), which makes the server report database changes instead of disconnecting,
 * `monitor_cond`, and `get_schema`. If the server rejects `monitor_cond` (it lacks a column, or after `ovs-appctl
 * ovsdb-server/disable-monitor-cond`), the client sends `monitor`.
 */

import { checkObjectReply } from "../jsonrpc/check-reply.ts";
import type { Connection } from "../jsonrpc/connection.ts";
import type { JsonValue } from "../jsonrpc/json.ts";
import { isJsonArray, isJsonObject, stringifyJson } from "../jsonrpc/json.ts";
import { ProtocolError, RequestError } from "../support/errors.ts";
import type { DatabaseStatus } from "./server-check.ts";
import { decodeDatabaseStatus } from "./server-check.ts";

/** Callbacks to the session, invoked in stream order. */
export interface ServerStatusHandlers {
  /** Called with all `Database` rows, initially and after every change. */
  changed(rows: readonly DatabaseStatus[]): void;
  /** Called with the database names if the server has no `_Server` database. */
  unsupported(databases: readonly string[]): void;
}

const MONITOR_ID = "ovsdb-client-ts _Server";

/**
 * The initial rows omit the schema, which comes from `get_schema`: the column is stale after the conversion of a
 * standalone database, and a second copy would cost a round trip in TCP slow start (RFC 6928).
 */
const MONITOR_REQUESTS: JsonValue = [
  { columns: ["name", "model", "connected", "leader", "cid", "sid", "index"] },
  { columns: ["schema"], select: { initial: false, insert: true, delete: true, modify: true } },
];

export class ServerStatusMonitor {
  readonly #connection: Connection;
  readonly #database: string;
  readonly #handlers: ServerStatusHandlers;
  readonly #rows = new Map<string, DatabaseStatus>();
  #schema: JsonValue = null;
  #isHandshakeDone = false;

  constructor(connection: Connection, database: string, handlers: ServerStatusHandlers) {
    this.#connection = connection;
    this.#database = database;
    this.#handlers = handlers;
  }

  /** The database's schema from the handshake; null if the server sent none or has reported another since. */
  get schema(): JsonValue {
    return this.#schema;
  }

  /**
   * Starts monitoring. Rejects on an invalid reply, or if the connection closes before the initial rows
   * arrive.
   */
  async start(): Promise<void> {
    const [, isMonitoring] = await this.#connection.sendBatch(() =>
      Promise.all([
        this.#tryRequest("set_db_change_aware", [true], (reply) =>
          checkObjectReply("set_db_change_aware", reply),
        ),
        this.#tryMonitor("monitor_cond", MONITOR_REQUESTS),
        this.#tryRequest("get_schema", [this.#database], (reply) => this.#setSchema(reply)),
      ]),
    );
    if (!isMonitoring && !(await this.#tryMonitor("monitor", {}))) return this.#listDatabases();
    if (this.#rows.size === 0) throw new ProtocolError("_Server lists no database, not even itself");
    this.#isHandshakeDone = true;
    if (!this.#connection.closed) this.#handlers.changed([...this.#rows.values()]);
  }

  /** Resolves to false if the server returns an error. */
  async #tryRequest(
    method: string,
    params: JsonValue[],
    onResult: (reply: JsonValue) => void,
  ): Promise<boolean> {
    try {
      await this.#connection.request(method, params, { onResult });
      return true;
    } catch (error) {
      if (error instanceof RequestError) return false;
      throw error;
    }
  }

  #tryMonitor(method: "monitor_cond" | "monitor", request: JsonValue): Promise<boolean> {
    return this.#tryRequest(method, ["_Server", MONITOR_ID, { Database: request }], (tables) =>
      this.#update(tables),
    );
  }

  #setSchema(schema: JsonValue): void {
    checkObjectReply("get_schema", schema);
    this.#schema = schema;
    for (const [uuid, row] of this.#rows) {
      if (row.name === this.#database) this.#rows.set(uuid, { ...row, schema: stringifyJson(schema) });
    }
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
        // Reject a server that has a `_Server` database but does not allow monitoring it. The client could
        // otherwise mistake a follower for the leader.
        if (names.includes("_Server")) throw new ProtocolError("the server refuses to monitor _Server");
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
    if (this.#isHandshakeDone) this.#handlers.changed([...this.#rows.values()]);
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
    if (row.name === this.#database && row.schema !== before?.schema) this.#schema = null;
    this.#rows.set(uuid, row);
  }
}
