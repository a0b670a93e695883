/**
 * Manages a replica's server-side monitor: selects the best supported method, loads the initial dump or the
 * changes since the last transaction, applies updates in order, and sends condition changes.
 *
 * States:
 * - idle: there is no monitor. Calling `up` changes the state to loading.
 * - loading: the monitor request has been sent or is deferred. A reply changes the state to live. An error is
 * reported to the replica and changes the state to idle.
 * - live: the cache receives updates from the server. If a condition uses a column that is not monitored, a
 * second monitor is loaded and then replaces the first. A table that is loaded in parts also needs a new monitor.
 *
 * Calling `down` changes any state to idle. If an update cannot be decoded, the monitor clears the
 * transaction ID and requests a reconnect, so that a full dump replaces the possibly corrupt cache.
 *
 * Invariants:
 * - Each call to `up` uses a new monitor ID, because `up` can follow `down` on the same connection while
 * replies are still in flight. Messages for an earlier ID are ignored, and the monitor with that ID is
 * cancelled.
 * - Replies and notifications are processed in the order of their arrival (see `onResult`), so an update is
 * never applied before the initial dump.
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
import type { ConditionSet, SentConditions, Where } from "./conditions.ts";
import { encodeWhere, getConditionColumns } from "./conditions.ts";
import { queryTransactionHistory, watchSchemaChanges } from "./empty-monitor.ts";
import { InitialDump, SKIP_INITIAL_ROWS } from "./initial-dump.ts";
import type { RowLister } from "./part-loader.ts";
import { PartLoader } from "./part-loader.ts";
import type { TableStore } from "./table.ts";
import type { UpdateFormat } from "./updates.ts";
import { decodeDump, decodeUpdates, predecodeRows } from "./updates.ts";

/** RFC 7047 §4.1.5 `monitor`; ovsdb-server(7) §4.1.12 `monitor_cond` and §4.1.15 `monitor_cond_since`. */
export type MonitorMethod = "monitor_cond_since" | "monitor_cond" | "monitor";

const MONITOR_METHODS: readonly MonitorMethod[] = ["monitor_cond_since", "monitor_cond", "monitor"];

export type OutstandingRequest = "contents" | "change" | null;

/** A request to reload a replica after a reconnect. The reload starts when the caller calls `send`. */
export interface ReloadRequest {
  /** Sends the monitor request. Does nothing if the request was already sent or the connection has closed. */
  readonly send: () => void;
  /** Checks whether the server would send a full dump rather than only changes. Never rejects. */
  readonly needsDump: () => Promise<boolean>;
}

export interface MonitorHost {
  readonly database: string;
  readonly tables: ReadonlyMap<string, TableStore>;
  readonly conditions: ConditionSet;
  /** Returns the table's definition in the client schema, or undefined if there is no such definition. */
  describedTable(table: string): TableSchema | undefined;
  /** Returns the columns that may appear in future monitor conditions for the table. */
  conditionColumns(table: string): readonly string[];
  /** The callback that controls when the replica reloads after a reconnect. See `ReplicaOptions.onReload`. */
  readonly onReload: ((reload: ReloadRequest) => void) | undefined;
  apply(changes: AnyChange[]): void;
  /** Applies the initial dump, or the changes since the last connection, and marks the replica complete. */
  load(changes: AnyChange[]): void;
  /** Called if the server rejects the monitor or sends invalid data. */
  failed(error: OvsdbError): void;
}

/** The state of one server-side monitor, from the call to `Monitor.up` until the call to `Monitor.down`. */
interface MonitorInstance {
  readonly id: string;
  readonly connection: Connection;
  readonly schema: DatabaseSchema;
  /** For each table, the columns that are monitored only because a monitor condition uses them. */
  readonly conditionOnlyColumns: ReadonlyMap<string, ReadonlySet<string>>;
  /** JSON-RPC ID of the initial dump request. */
  requestId?: number;
  /**
   * The state of a two-step initial dump, if one is used. In such a dump, the client creates a monitor that
   * selects no rows and then changes the monitor's conditions.
   */
  dump?: InitialDump;
  /** The tables whose initial rows are being loaded in parts. */
  readonly loaders: Map<string, PartLoader>;
  live: boolean;
  /** Whether a request to change the monitor conditions is in flight. */
  changing: boolean;
}

let monitorCount = 0;

export class Monitor {
  /** The tables that are loaded in parts when their condition next changes to `true`. */
  readonly listers = new Map<string, RowLister>();
  readonly #host: MonitorHost;
  readonly #methods: readonly MonitorMethod[];
  #method: MonitorMethod | null = null;
  #instance: MonitorInstance | null = null;
  #stopReading: (() => void) | undefined;
  #lastTransaction: string = ZERO_UUID;

  /** @param best the monitor method to try first */
  constructor(host: MonitorHost, best: MonitorMethod = "monitor_cond_since") {
    this.#host = host;
    this.#methods = MONITOR_METHODS.slice(MONITOR_METHODS.indexOf(best));
  }

  /** The monitor method in use; null until the server has accepted a monitor request. */
  get method(): MonitorMethod | null {
    return this.#method;
  }

  /**
   * The kind of request that is waiting for a reply: the request for the initial contents, a condition
   * change, or none.
   */
  get outstanding(): OutstandingRequest {
    const instance = this.#instance;
    if (instance?.live === true) return instance.changing ? "change" : null;
    return instance?.requestId === undefined ? null : "contents";
  }

  /** ID of the last transaction in the cache; null if the server does not provide IDs. */
  get lastTransaction(): string | null {
    return this.#lastTransaction === ZERO_UUID ? null : this.#lastTransaction;
  }

  /**
   * Starts monitoring on a connection.
   * @param resume whether the cached rows are still valid for this schema, so that only the changes since the
   * last connection are needed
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

  /** Transaction ID to resume from, or the zero UUID if a full dump is needed. */
  get #since(): string {
    return this.#host.conditions.matchesCache ? this.#lastTransaction : ZERO_UUID;
  }

  async #needsDump({ connection, schema }: MonitorInstance): Promise<boolean> {
    if (this.#since === ZERO_UUID) return true;
    const history = await queryTransactionHistory(connection, schema, this.#since).catch(() => null);
    return history?.found !== true;
  }

  down(): void {
    // If a condition change is in flight, the cache is invalid. The cached rows may match the old conditions,
    // the new conditions or both.
    this.#host.conditions.resetAcknowledged(this.#instance?.live === true);
    this.#instance = null;
    this.#stopReading?.();
  }

  /** Handles a notification. Notifications for other monitors are ignored. */
  notification(method: string, params: readonly JsonValue[]): void {
    const instance = this.#instance;
    for (const loader of instance?.loaders.values() ?? []) loader.notification(method, params);
    if (instance === null || params[0] !== instance.id) return;
    try {
      if (instance.live) this.#host.apply(this.#decodeNotification(instance, method, params));
      else instance.dump?.notification(method, params);
    } catch (error) {
      this.#fail(error);
    }
  }

  /**
   * Sends the changed monitor conditions. If an earlier condition change is still in flight, the new
   * conditions are sent after the server replies to that change.
   */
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
    const large = new Map(
      [...this.listers].filter(([table]) => this.#method !== "monitor" && sent.previous.get(table) !== true),
    );
    this.listers.clear();
    if (large.size > 0) void this.#loadInParts(instance, sent, large);
    else this.#sendConditions(instance, sent);
  }

  /**
   * Replaces the monitor by one that covers the `large` tables, loads them, and then sends the other conditions. The
   * server sends the pending updates of the old monitor before its reply, so the new one needs no initial rows.
   */
  async #loadInParts(
    instance: MonitorInstance,
    sent: SentConditions,
    large: ReadonlyMap<string, RowLister>,
  ): Promise<void> {
    const { connection, schema } = instance;
    const { database, tables } = this.#host;
    const next = this.#createInstance(connection, schema, instance);
    const apply = (changes: AnyChange[]) => {
      if (this.#instance !== next) throw new ConnectionError("the monitor was cancelled");
      this.#host.apply(changes);
    };
    for (const [name, store] of tables)
      if (large.has(name) && store.exists)
        next.loaders.set(
          name,
          new PartLoader({ connection, database, monitor: `${next.id} ${name}`, apply }, store),
        );
    const onResult = () => {
      if (this.#instance !== instance) return sendMonitorCancel(next);
      this.#instance = next;
      next.live = true;
      sendMonitorCancel(instance);
    };
    const method = this.#method ?? "monitor_cond";
    const getWhere = (table: string) => large.has(table) || (sent.previous.get(table) ?? true);
    instance.changing = true;
    next.changing = true;
    try {
      await Promise.all([
        connection.request(method, this.#monitorParams(next, method, ZERO_UUID, getWhere), { onResult }),
        ...Array.from(next.loaders.values(), (loader) => loader.omitEmptyColumns()),
      ]);
      for (const [table, loader] of next.loaders) await loader.load(large.get(table)?.() ?? []);
      next.loaders.clear();
      next.changing = false;
      if (this.#instance === next) this.#sendConditions(next, sent);
    } catch (error) {
      // After a lost connection, the next monitor request includes the new conditions.
      const isCurrent = this.#instance === instance || this.#instance === next;
      if (isCurrent && !(error instanceof ConnectionError)) this.#fail(error);
    }
  }

  #sendConditions(instance: MonitorInstance, sent: SentConditions): void {
    const { conditions } = this.#host;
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
      // If the connection is lost, do not treat the condition change as rejected. The monitor request on the
      // next connection will include the new conditions.
      if (!(error instanceof ConnectionError)) finishChange(() => conditions.reject(sent, error));
    });
  }

  /** Cancels the server-side monitor. A monitor that is still loading is cancelled when its reply arrives. */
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
    const params = this.#monitorParams(instance, method, since, () => false);
    const conditions = Object.fromEntries(this.#conditionRequests(instance, sent));
    instance.dump = new InitialDump(connection, { monitor, method, params, conditions, onReply });
    instance.requestId = connection.lastId;
    if (await instance.dump.done) return;
    sendMonitorCancel(instance);
    if (this.#instance === instance) await this.#loadWithMethod(instance, method, false);
  }

  /**
   * Creates a new monitor that includes all columns used in the current conditions. The old monitor keeps
   * running until the new monitor has loaded.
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

  /**
   * @param before the state of the monitor that is being replaced. The new monitor also includes the columns
   * that the old monitor needed for its conditions.
   */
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
      loaders: new Map(),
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

  /**
   * Decodes rows from a partially received message. This works only if the request ID or the monitor ID
   * precedes the rows in the message. ovsdb-server sends the ID first.
   */
  #readPartialMessage({ message: { id, params }, keys, container, members }: PartialMessage): boolean {
    const instance = this.#instance;
    const store = this.#host.tables.get(keys[1] ?? "");
    if (instance === null || store === undefined || keys.length !== 2) return false;
    const isReply = instance.requestId !== undefined && id === instance.requestId;
    const isForThisMonitor = isJsonArray(params) ? params[0] === instance.id : isReply && !instance.live;
    return isForThisMonitor && predecodeRows(store.layout, container, members);
  }

  #decodeNotification(
    { loaders }: MonitorInstance,
    method: string,
    params: readonly JsonValue[],
  ): AnyChange[] {
    const { tables } = this.#host;
    switch (method) {
      case "update":
      case "update2":
        return decodeUpdates(params[1], method, tables, loaders);
      case "update3": {
        const changes = decodeUpdates(params[2], "update2", tables, loaders);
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
      // `monitor` and `monitor_cond` do not report transaction IDs, so discard any ID received from a
      // previous server.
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

  /** @param getWhere returns the condition to use instead of a table's own. The server then sends no initial rows. */
  #monitorParams(
    instance: MonitorInstance,
    method: MonitorMethod,
    since: string,
    getWhere?: (table: string) => Where,
  ): JsonValue[] {
    const requests: Record<string, JsonValue> = {};
    for (const store of this.#host.tables.values()) {
      const server = instance.schema.tables.get(store.name);
      if (server === undefined) continue;
      if (method === "monitor") {
        requests[store.name] = { columns: [...store.layout.monitored] };
        continue;
      }
      const wanted = getWhere?.(store.name) ?? this.#host.conditions.desired(store.name);
      const columns = [...store.layout.monitored, ...(instance.conditionOnlyColumns.get(store.name) ?? [])];
      const request = { columns, where: this.#encodeWhere(server, wanted) };
      const skipsInitialRows = wanted === false || getWhere !== undefined;
      requests[store.name] = skipsInitialRows ? [{ ...request, ...SKIP_INITIAL_ROWS }] : [request];
    }
    const params = [this.#host.database, instance.id, requests];
    return method === "monitor_cond_since" ? [...params, since] : params;
  }

  #conditionRequests(instance: MonitorInstance, { conditions }: SentConditions): [string, JsonValue][] {
    const requests: [string, JsonValue][] = [];
    for (const [table, where] of conditions) {
      const server = instance.schema.tables.get(table);
      if (server !== undefined) requests.push([table, [{ where: this.#encodeWhere(server, where) }]]);
    }
    return requests;
  }

  #encodeWhere(server: TableSchema, where: Parameters<typeof encodeWhere>[0]): JsonValue {
    return encodeWhere(where, server, this.#host.describedTable(server.name));
  }
}

/** Sends `monitor_cancel`. Errors are ignored, because an error means that the monitor no longer exists. */
function sendMonitorCancel(instance: MonitorInstance): void {
  const onResult = (result: JsonValue) => checkObjectReply("monitor_cancel", result);
  instance.connection.request("monitor_cancel", [instance.id], { onResult }).catch(() => undefined);
}

function parseTransactionId(json: JsonValue | undefined): string {
  if (typeof json !== "string") throw new ProtocolError("the last transaction id must be a string");
  return json;
}
