/**
 * The monitor of one replica at the server: chooses the best method that the server has, loads the first dump
 * or what is new since the last time, applies notifications in order, and carries changes of conditions.
 *
 * States, and what leaves each:
 *   idle      nothing runs                   `up` → loading
 *   loading   request sent, or put off       reply → live; refused → idle, and the host is told
 *   live      the copy follows the server    `down` → idle; a condition names a new column → live, and another
 *                                            monitor is loaded, which takes this one's place when it answers
 * `down` leads to idle from anywhere. A batch that can't be decoded asks the host for a new connection, with
 * the transaction id forgotten so that a whole dump comes: a copy that may be wrong is never kept.
 *
 * Invariants: each `up` begins a run with an id of its own, for `up` may follow `down` on the same connection
 * while replies are still on their way: what belongs to an earlier run changes nothing, and a monitor that an
 * earlier run leaves at the server is cancelled. Replies are processed in stream order with notifications
 * (`onResult`), so no update overtakes the dump that it builds on.
 */

import { checkObjectReply } from "../jsonrpc/check-reply.ts";
import type { Connection } from "../jsonrpc/connection.ts";
import type { JsonValue } from "../jsonrpc/json.ts";
import { isJsonArray } from "../jsonrpc/json.ts";
import type { PartialMessage } from "../jsonrpc/partial-json-builder.ts";
import { ZERO_UUID } from "../schema/atom.ts";
import type { DatabaseSchema, TableSchema } from "../schema/schema.ts";
import { ConnectionError, isUnknownMethod, OvsdbError, ProtocolError } from "../support/errors.ts";
import { findConditionColumn } from "../wire/condition.ts";
import type { AnyChange } from "./changes.ts";
import type { ConditionSet, SentConditions } from "./conditions.ts";
import { encodeWhere, getConditionColumns } from "./conditions.ts";
import { queryTransactionHistory, watchSchemaChanges } from "./empty-monitor.ts";
import { InitialDump } from "./initial-dump.ts";
import type { TableStore } from "./table.ts";
import type { UpdateFormat } from "./updates.ts";
import { decodeDump, decodeUpdates, predecodeRows } from "./updates.ts";

/** RFC 7047 §4.1.5 `monitor`; ovsdb-server(7) §4.1.12 `monitor_cond` and §4.1.15 `monitor_cond_since`. */
export type MonitorMethod = "monitor_cond_since" | "monitor_cond" | "monitor";

const MONITOR_METHODS: readonly MonitorMethod[] = ["monitor_cond_since", "monitor_cond", "monitor"];

export type OutstandingRequest = "contents" | "change" | null;

/** A replica has a connection again. */
export interface ReloadRequest {
  /** Sends the request. Does nothing the second time, or if that connection is of no more use. */
  readonly send: () => void;
  /** Whether the server would send all rows, not only what has changed. Never rejects. */
  readonly needsDump: () => Promise<boolean>;
}

export interface MonitorHost {
  readonly database: string;
  readonly tables: ReadonlyMap<string, TableStore>;
  readonly conditions: ConditionSet;
  /** The program's description of a table; undefined if it has none. */
  describedTable(table: string): TableSchema | undefined;
  /** The columns that conditions of a table may name later. */
  conditionColumns(table: string): readonly string[];
  /** `ReplicaOptions.onReload`. */
  readonly onReload: ((reload: ReloadRequest) => void) | undefined;
  apply(changes: AnyChange[]): void;
  /** The first dump, or what it takes to catch up after a reconnect: with it the copy is complete. */
  load(changes: AnyChange[]): void;
  /** The server refuses the monitor, or has sent what can't be understood. */
  failed(error: OvsdbError): void;
}

/** What is between an `up` and a `down`. */
interface MonitorInstance {
  readonly id: string;
  readonly connection: Connection;
  readonly schema: DatabaseSchema;
  /** By table, what the server was asked for besides the columns that the rows have: what conditions name. */
  readonly conditionOnlyColumns: ReadonlyMap<string, ReadonlySet<string>>;
  /** The id of the request for the first dump. */
  requestId?: number;
  /** That dump, while it is asked for as a change of conditions. */
  dump?: InitialDump;
  live: boolean;
  /** A change of conditions is in flight. */
  changing: boolean;
}

let monitorCount = 0;

export class Monitor {
  readonly #host: MonitorHost;
  readonly #methods: readonly MonitorMethod[];
  #method: MonitorMethod | null = null;
  #instance: MonitorInstance | null = null;
  #stopReading: (() => void) | undefined;
  #lastTransaction: string = ZERO_UUID;

  /** @param best the first method to try, for servers or tests that want an older one */
  constructor(host: MonitorHost, best: MonitorMethod = "monitor_cond_since") {
    this.#host = host;
    this.#methods = MONITOR_METHODS.slice(MONITOR_METHODS.indexOf(best));
  }

  /** The method in use, null before the server has accepted one. */
  get method(): MonitorMethod | null {
    return this.#method;
  }

  /** What was asked for, and has not been answered: all rows, or those of other conditions. */
  get outstanding(): OutstandingRequest {
    const instance = this.#instance;
    if (instance?.live === true) return instance.changing ? "change" : null;
    return instance?.requestId === undefined ? null : "contents";
  }

  /** The last transaction that the copy holds; null if the server doesn't tell. */
  get lastTransaction(): string | null {
    return this.#lastTransaction === ZERO_UUID ? null : this.#lastTransaction;
  }

  /**
   * @param resume whether what is known is still of this schema, so that the server may send only what is new
   */
  up(connection: Connection, schema: DatabaseSchema, resume: boolean): void {
    const instance = this.#createInstance(connection, schema, null);
    this.#instance = instance;
    this.#stopReading?.();
    this.#stopReading = connection.addPartialMessageReader((part) => this.#readPartialMessage(part));
    if (!resume) this.#lastTransaction = ZERO_UUID;
    const sendRequest = () => {
      if (this.#instance !== instance || instance.requestId !== undefined) return;
      this.#lastTransaction = this.#since;
      this.#load(instance).catch((error: unknown) => {
        if (this.#instance === instance) this.#fail(error);
      });
    };
    const { onReload } = this.#host;
    if (onReload === undefined || this.#method === null) sendRequest();
    else onReload({ send: sendRequest, needsDump: () => this.#needsDump(instance) });
    if (instance.requestId === undefined) void watchSchemaChanges(connection, schema);
  }

  /** The transaction from which on changes would do. */
  get #since(): string {
    return this.#host.conditions.matchesCache ? this.#lastTransaction : ZERO_UUID;
  }

  async #needsDump({ connection, schema }: MonitorInstance): Promise<boolean> {
    if (this.#since === ZERO_UUID) return true;
    const history = await queryTransactionHistory(connection, schema, this.#since).catch(() => null);
    return history?.found !== true;
  }

  down(): void {
    // Conditions that are being changed count as not reflected: the copy may hold rows of the old ones, of
    // the new ones, or both.
    this.#host.conditions.resetAcknowledged(this.#instance?.live === true);
    this.#instance = null;
    this.#stopReading?.();
  }

  /** A notification of the current connection; those of other monitors are ignored. */
  notification(method: string, params: readonly JsonValue[]): void {
    const instance = this.#instance;
    if (instance === null || params[0] !== instance.id) return;
    try {
      if (instance.live) this.#host.apply(this.#decodeNotification(method, params));
      else instance.dump?.notification(method, params);
    } catch (error) {
      this.#fail(error);
    }
  }

  /** Sends conditions that have changed, unless a change is in flight: then its reply calls this again. */
  changeConditions(): void {
    const instance = this.#instance;
    if (instance === null || !instance.live || instance.changing) return;
    const { conditions } = this.#host;
    const hidden = this.#findConditionOnlyColumns(instance.schema, instance.conditionOnlyColumns);
    if (
      this.#method !== "monitor" &&
      [...hidden].some(([table, { size }]) => size !== instance.conditionOnlyColumns.get(table)?.size)
    ) {
      this.#replaceMonitor(instance);
      return;
    }
    const sent = conditions.sendOutstanding();
    const requests = this.#method === "monitor" ? [] : this.#conditionRequests(instance, sent);
    if (requests.length === 0) {
      conditions.acknowledge(sent);
      return;
    }
    instance.changing = true;
    const finishChange = (settle: () => void) => {
      if (this.#instance !== instance) return;
      instance.changing = false;
      settle();
      this.changeConditions();
    };
    const onResult = (result: JsonValue) => {
      checkObjectReply("monitor_cond_change", result);
      finishChange(() => conditions.acknowledge(sent));
    };
    const params = [instance.id, instance.id, Object.fromEntries(requests)];
    instance.connection.request("monitor_cond_change", params, { onResult }).catch((error: unknown) => {
      // After a lost connection `down` and `up` follow, and the conditions go out with the next monitor
      // request.
      if (!(error instanceof ConnectionError)) finishChange(() => conditions.reject(sent, error));
    });
  }

  /** Stops the monitor at the server. One that is still being loaded is stopped when it answers. */
  cancel(): void {
    if (this.#instance?.live === true) sendMonitorCancel(this.#instance);
    this.down();
  }

  async #load(instance: MonitorInstance): Promise<void> {
    for (const method of this.#methods) {
      try {
        await this.#loadWithMethod(instance, method);
        return;
      } catch (error) {
        if (this.#instance !== instance) return;
        if (!isUnknownMethod(error) || method === "monitor") throw error;
      }
    }
  }

  async #loadWithMethod(instance: MonitorInstance, method: MonitorMethod, mayChange = true): Promise<void> {
    const { connection, id: monitor } = instance;
    const sent = this.#host.conditions.sendAll();
    const onReply = (reply: JsonValue) => {
      if (this.#instance === instance) this.#onLoaded(instance, method, reply, sent);
      else sendMonitorCancel(instance);
    };
    const since = this.#lastTransaction;
    const isDump = since === ZERO_UUID && sent.conditions.some(([, where]) => where !== false);
    if (!isDump || !mayChange || method === "monitor") {
      const params = this.#monitorParams(instance, method, since);
      const reply = connection.request(method, params, { onResult: onReply });
      instance.requestId = connection.lastId;
      await reply;
      return;
    }
    const params = this.#monitorParams(instance, method, since, false);
    const conditions = Object.fromEntries(this.#conditionRequests(instance, sent));
    instance.dump = new InitialDump(connection, { monitor, method, params, conditions, onReply });
    instance.requestId = connection.lastId;
    if (await instance.dump.done) return;
    sendMonitorCancel(instance);
    if (this.#instance === instance) await this.#loadWithMethod(instance, method, false);
  }

  /**
   * Asks for everything again, with the columns that conditions name now, while the copy goes on following
   * the server.
   */
  #replaceMonitor(instance: MonitorInstance): void {
    const method = this.#method;
    if (method === null) return;
    const next = this.#createInstance(instance.connection, instance.schema, instance);
    const sent = this.#host.conditions.sendAll();
    instance.changing = true;
    const onResult = (reply: JsonValue) => {
      if (this.#instance !== instance) return sendMonitorCancel(next);
      this.#instance = next;
      sendMonitorCancel(instance);
      this.#onLoaded(next, method, reply, sent);
    };
    instance.connection
      .request(method, this.#monitorParams(next, method, ZERO_UUID), { onResult })
      .catch((error: unknown) => {
        if (error instanceof ConnectionError || this.#instance !== instance) return;
        instance.changing = false;
        this.#host.conditions.reject(sent, error);
        this.changeConditions();
      });
  }

  /** @param before the run whose place it takes: what that has asked for may be named again */
  #createInstance(
    connection: Connection,
    schema: DatabaseSchema,
    before: MonitorInstance | null,
  ): MonitorInstance {
    const hidden = this.#findConditionOnlyColumns(schema, before?.conditionOnlyColumns ?? new Map());
    return {
      id: `monitor ${++monitorCount}`,
      connection,
      schema,
      conditionOnlyColumns: hidden,
      live: false,
      changing: false,
    };
  }

  #findConditionOnlyColumns(
    schema: DatabaseSchema,
    before: ReadonlyMap<string, ReadonlySet<string>>,
  ): ReadonlyMap<string, ReadonlySet<string>> {
    const hidden = new Map<string, Set<string>>();
    for (const { name, layout } of this.#host.tables.values()) {
      const server = schema.tables.get(name);
      if (server === undefined) continue;
      const announced = this.#host
        .conditionColumns(name)
        .filter((column) => findConditionColumn(column, server.columns) !== undefined);
      const named = getConditionColumns(this.#host.conditions.desired(name), server);
      const columns = [...(before.get(name) ?? []), ...announced, ...named];
      hidden.set(name, new Set(columns.filter((column) => !layout.monitored.includes(column))));
    }
    return hidden;
  }

  #onLoaded(instance: MonitorInstance, method: MonitorMethod, reply: JsonValue, sent: SentConditions): void {
    try {
      const changes = this.#decodeReply(method, reply);
      this.#method = method;
      instance.live = true;
      this.#host.conditions.acknowledge(sent);
      this.#host.load(changes);
    } catch (error) {
      this.#fail(error);
    }
    this.changeConditions();
  }

  #fail(error: unknown): void {
    this.#lastTransaction = ZERO_UUID;
    this.down();
    this.#host.failed(
      error instanceof OvsdbError ? error : new ProtocolError(String(error), { cause: error }),
    );
  }

  /** Takes rows out of a message that has said by now that it is for this monitor, as servers' do. */
  #readPartialMessage({ message: { id, params }, keys, container: of, members }: PartialMessage): boolean {
    const instance = this.#instance;
    const store = this.#host.tables.get(keys[1] ?? "");
    if (instance === null || store === undefined || keys.length !== 2) return false;
    const isReply = instance.requestId !== undefined && id === instance.requestId;
    const isForThisMonitor = isJsonArray(params) ? params[0] === instance.id : isReply && !instance.live;
    return isForThisMonitor && predecodeRows(store.layout, of, members);
  }

  #decodeNotification(method: string, params: readonly JsonValue[]): AnyChange[] {
    const { tables } = this.#host;
    switch (method) {
      case "update":
      case "update2":
        return decodeUpdates(params[1], method, tables);
      case "update3": {
        const changes = decodeUpdates(params[2], "update2", tables);
        this.#lastTransaction = parseTransactionId(params[1]);
        return changes;
      }
      default:
        throw new ProtocolError(`unexpected notification "${method}" for a monitor`);
    }
  }

  #decodeReply(method: MonitorMethod, reply: JsonValue): AnyChange[] {
    const { tables } = this.#host;
    if (method !== "monitor_cond_since") {
      // What is known from another server is overtaken by what this one says from now on.
      this.#lastTransaction = ZERO_UUID;
      const format: UpdateFormat = method === "monitor" ? "update" : "update2";
      return decodeDump(reply, format, tables);
    }
    if (!isJsonArray(reply) || reply.length !== 3 || typeof reply[0] !== "boolean") {
      throw new ProtocolError("monitor_cond_since: the reply must be [found, last transaction id, updates]");
    }
    const decode = reply[0] ? decodeUpdates : decodeDump;
    const changes = decode(reply[2], "update2", tables);
    this.#lastTransaction = parseTransactionId(reply[1]);
    return changes;
  }

  /** @param where of all tables, instead of what is wanted of each */
  #monitorParams(
    instance: MonitorInstance,
    method: MonitorMethod,
    since: string,
    where?: false,
  ): JsonValue[] {
    const requests: Record<string, JsonValue> = {};
    for (const store of this.#host.tables.values()) {
      const server = instance.schema.tables.get(store.name);
      if (server === undefined) continue;
      const wanted = where ?? this.#host.conditions.desired(store.name);
      const hidden = method === "monitor" ? [] : (instance.conditionOnlyColumns.get(store.name) ?? []);
      const columns = [...store.layout.monitored, ...hidden];
      requests[store.name] =
        method === "monitor"
          ? { columns }
          : [
              {
                columns,
                where: this.#encodeWhere(server, wanted),
                ...(wanted === false ? SKIP_INITIAL_ROWS : {}),
              },
            ];
    }
    const params = [this.#host.database, instance.id, requests];
    return method === "monitor_cond_since" ? [...params, since] : params;
  }

  #conditionRequests(instance: MonitorInstance, { conditions }: SentConditions): [string, JsonValue][] {
    return conditions.flatMap(([table, where]): [string, JsonValue][] => {
      const server = instance.schema.tables.get(table);
      return server === undefined ? [] : [[table, [{ where: this.#encodeWhere(server, where) }]]];
    });
  }

  #encodeWhere(server: TableSchema, where: Parameters<typeof encodeWhere>[0]): JsonValue {
    return encodeWhere(where, server, this.#host.describedTable(server.name));
  }
}

/**
 * A server copies all rows of a table for the initial dump, and also if the conditions leave none: for
 * 200,000 rows that takes it a second.
 */
const SKIP_INITIAL_ROWS = { select: { initial: false } } as const;

/** A refusal is of no interest: a server that no longer knows the monitor has nothing to stop. */
function sendMonitorCancel(instance: MonitorInstance): void {
  const onResult = (result: JsonValue) => checkObjectReply("monitor_cancel", result);
  instance.connection.request("monitor_cancel", [instance.id], { onResult }).catch(() => undefined);
}

function parseTransactionId(json: JsonValue | undefined): string {
  if (typeof json !== "string") throw new ProtocolError("the last transaction id must be a string");
  return json;
}
