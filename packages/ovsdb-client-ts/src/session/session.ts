/**
 * Maintains a usable connection to a database on one of several servers. `JsonrpcSession` provides the
 * connection; `ServerStatusMonitor` and `checkServer` decide whether the server is suitable.
 *
 * States:
 * - void: not started. `start` → backoff with no delay.
 * - backoff: between attempts. Deadline → connecting, or listening for a passive remote.
 * - connecting: success → checking; failure or timeout → backoff.
 * - listening: a server connects → checking; listening fails → backoff.
 * - checking: querying `_Server`. Suitable → up; unsuitable (missing database, not the leader, stale data),
 *   timeout or disconnect → backoff.
 * - up: disconnect, probe timeout or server becomes unsuitable → backoff. Schema change or cancelled monitors
 *   → checking for one round trip, then up on the same connection.
 * - closed: final. Entered by `close`, or when `retry` is false and every remote has been tried.
 *
 * Attempts to several remotes can overlap. The first suitable server is selected, and the other attempts are
 * cancelled. Each failed attempt passes through backoff, even if the session then keeps waiting for another one.
 *
 * Invariants: calls of a participant's `up` and `down` strictly alternate. On disconnect, the order is: locks
 * are lost, the state changes, participants are notified, state listeners are notified.
 */

import { setImmediate } from "node:timers";
import { checkEchoReply } from "../jsonrpc/check-reply.ts";
import type { Connection } from "../jsonrpc/connection.ts";
import type { JsonValue } from "../jsonrpc/json.ts";
import { monotonicNow } from "../support/clock.ts";
import { deferred } from "../support/deferred.ts";
import { asOvsdbError, ConnectionError, OvsdbError } from "../support/errors.ts";
import { notifyListeners } from "../support/listeners.ts";
import type { WaitOptions } from "../support/wait.ts";
import { waitFor, withRemainingTimeout } from "../support/wait.ts";
import type { NotificationHandler } from "./jsonrpc-session.ts";
import { JsonrpcSession } from "./jsonrpc-session.ts";
import type { Lock } from "./locks.ts";
import { LockManager } from "./locks.ts";
import type { DatabaseStatus } from "./server-check.ts";
import { checkServer, describeMissingDatabase } from "./server-check.ts";
import type { ServerStatusHandlers } from "./server-status-monitor.ts";
import { ServerStatusMonitor } from "./server-status-monitor.ts";
import type {
  Log,
  SessionOptions,
  SessionParticipant,
  SessionRequestOptions,
  SessionState,
} from "./types.ts";

/**
 * A session with an OVSDB server.
 *
 * @example
 * const session = new Session({ remotes: "unix:/run/ovn/ovn_ic_nb_db.sock", database: "OVN_IC_Northbound" });
 * session.start();
 * const schema = await session.request("get_schema", ["OVN_IC_Northbound"], { wait: true });
 * await session.close();
 */
export class Session {
  readonly database: string;
  /**
   * Resolves when the session has closed, either because `close` was called or because the connection failed
   * and `retry` is false. Never rejects.
   */
  readonly closed: Promise<void>;
  readonly #closed = deferred<void>();
  readonly #leaderOnly: boolean;
  readonly #leaderDelay: number;
  readonly #allowRelays: boolean;
  readonly #allowDisconnected: boolean;
  readonly #clusterId: string | null;
  readonly #customCheck: SessionOptions["checkServer"];
  readonly #log: Log;
  readonly #jsonrpc: JsonrpcSession;
  readonly #locks = new LockManager();
  readonly #participants = new Set<SessionParticipant>();
  readonly #listeners = new Set<(state: SessionState) => void>();
  readonly #statusListeners = new Set<(status: DatabaseStatus | null) => void>();
  /** The highest log index seen on any server, keyed by cluster ID. */
  readonly #minIndexes = new Map<string, number | bigint>();
  #state: SessionState = "void";
  #lastError: OvsdbError | null = null;
  #isClosedByCaller = false;
  #connection: Connection | null = null;
  #statusMonitor: ServerStatusMonitor | null = null;
  /** The database's most recent status; null if the server has no `_Server` database. */
  #status: DatabaseStatus | null = null;
  /**
   * True after a `monitor_canceled` notification has triggered a resync. The server's next message reports a
   * schema change, and this flag prevents a second resync for that change.
   */
  #expectSchemaChange = false;
  /** Whether `#resync` has run on the current connection. */
  #hasResynced = false;
  /** Whether the echo sent by `#resync` is in flight. */
  #resyncing = false;
  /** The progress of the `checkServer` option on the current connection. */
  #customCheckState: "not-started" | "running" | "passed" = "not-started";

  /** @throws ConnectionError for an invalid remote. */
  constructor(options: SessionOptions) {
    this.database = options.database;
    this.#leaderOnly = options.leaderOnly ?? true;
    this.#leaderDelay = options.leaderDelay ?? 0;
    this.#allowRelays = options.allowRelays ?? !this.#leaderOnly;
    this.#allowDisconnected = options.allowDisconnected ?? false;
    this.#clusterId = options.clusterId ?? null;
    this.#customCheck = options.checkServer;
    this.#log = options.log ?? (() => {});
    this.#jsonrpc = new JsonrpcSession(options, {
      waiting: (state) => this.#setState(state),
      connected: (connection) => this.#onConnected(connection),
      ended: (error, final) => this.#onDisconnected(error, final),
    });
    this.closed = this.#closed.promise;
  }

  get state(): SessionState {
    return this.#state;
  }

  /** Whether the session is up. */
  get connected(): boolean {
    return this.#state === "up";
  }

  /**
   * The current remote or, while disconnected, the remote of the last connection attempt. For a passive
   * remote, this is the peer that connected.
   */
  get remote(): string | null {
    return this.#jsonrpc.remote;
  }

  /** The usable connection; null unless the session is up. */
  get connection(): Connection | null {
    return this.connected ? this.#connection : null;
  }

  /**
   * The most recent error that prevented the session from connecting or staying connected. Null if the
   * session is up or no error has occurred yet.
   */
  get lastError(): OvsdbError | null {
    return this.#lastError;
  }

  /**
   * The database's service model on the current server: "standalone", "clustered" or "relay". Null if the
   * session is disconnected or the server does not report a model.
   *
   * @internal
   */
  get model(): string | null {
    return this.#status?.model ?? null;
  }

  /** The database's row in the current server's `_Server` database (ovsdb-server(5)), or null without one. */
  get status(): DatabaseStatus | null {
    return this.#status;
  }

  /**
   * The schema that the current server sent during the handshake; null if it may be out of date.
   *
   * @internal
   */
  get handshakeSchema(): JsonValue {
    return this.#hasResynced ? null : (this.#statusMonitor?.schema ?? null);
  }

  /** Starts connecting. Later calls have no effect. */
  start(): void {
    if (this.#state !== "void") return;
    this.#setState("backoff");
    this.#jsonrpc.start();
  }

  /**
   * Registers a `SessionParticipant`. If the session is already up, the participant's `up` method is called
   * immediately. Returns a function that unregisters the participant.
   */
  attach(participant: SessionParticipant): () => void {
    this.#participants.add(participant);
    if (this.connection !== null) participant.up(this.connection);
    return () => this.#participants.delete(participant);
  }

  /**
   * Sends a request on the current connection. The request is never retried. If the connection closes before
   * the reply arrives, the outcome is unknown.
   *
   * @throws ConnectionError if the session is not up (unless `wait` is set) or the connection closes;
   * RequestError; TimeoutError (`timeout` includes the wait for a connection); `signal.reason`.
   */
  async request(
    method: string,
    params: readonly JsonValue[],
    options: SessionRequestOptions = {},
  ): Promise<JsonValue> {
    const startedAt = monotonicNow();
    if (this.connection === null && !options.wait) throw this.#notConnectedError(`cannot send ${method}`);
    const connection = this.connection ?? (await this.whenUp(options));
    const result = await connection.request(method, params, withRemainingTimeout(options, startedAt));
    if (connection === this.connection) this.inUse();
    return result;
  }

  /**
   * Marks the connection as "in use". If a leader change or `forceReconnect` later closes such a connection,
   * the session reconnects without a backoff delay.
   *
   * @internal
   */
  inUse(): void {
    this.#jsonrpc.inUse();
  }

  /**
   * Waits until no current connection attempt is queued for a start slot; see `SessionOptions.commands`. Call it
   * before a wait whose timeout should measure only the server. Never rejects.
   *
   * @example await client.session.whenCommandsStarted(); await client.ready({ timeout: 5000 });
   */
  whenCommandsStarted(): Promise<void> {
    return this.#jsonrpc.whenCommandsStarted();
  }

  /**
   * Waits until the session is up.
   *
   * @throws TimeoutError; ConnectionError when the session closes; `signal.reason`.
   */
  whenUp(options: WaitOptions = {}): Promise<Connection> {
    return waitFor<Connection>(options, {
      listen: (resolve, reject) => {
        const check = () => {
          const { connection } = this;
          if (connection !== null) resolve(connection);
          else if (this.#state === "closed") reject(this.#lastError);
        };
        check();
        return this.onStateChange(check);
      },
      timeoutMessage: (duration) => this.#notConnectedError(`not connected within ${duration}`).message,
    });
  }

  /**
   * Aborts the current connection or connection attempt, and moves to the next remote. If the connection was
   * in use, there is no backoff delay.
   */
  forceReconnect(reason: string): void {
    this.#jsonrpc.forceReconnect(reason);
  }

  /** Changes the `retry` option: retry indefinitely (true), or try each remote once more (false). */
  setRetry(retry: boolean): void {
    this.#jsonrpc.setRetry(retry);
  }

  /**
   * Replaces the list of remotes. The session stays connected if the current remote is in the new list.
   * Otherwise, the session disconnects and tries the new remotes immediately.
   *
   * @throws ConnectionError for an invalid remote. The old remotes then stay in effect.
   * @example session.setRemotes("ssl:10.0.0.1:6641,ssl:10.0.0.2:6641");
   */
  setRemotes(remotes: string | readonly string[]): void {
    this.#jsonrpc.setRemotes(remotes);
  }

  /**
   * Sets the probe interval in milliseconds. The interval also applies to Unix sockets. A value of 0 disables
   * probes. Other values below 1000 are raised to 1000.
   */
  setProbeInterval(milliseconds: number): void {
    this.#jsonrpc.setProbeInterval(milliseconds);
  }

  /**
   * Returns the lock object for the given name. Does not request the lock from the server.
   *
   * @throws OvsdbError for an invalid name.
   */
  lock(name: string): Lock {
    return this.#locks.get(name);
  }

  /** Calls a listener when `state` changes. Returns a function that unsubscribes. */
  onStateChange(listener: (state: SessionState) => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /**
   * Calls a listener with each status that a server reports for the database, even if the server is then rejected.
   * The status is null if the server lacks the database. Returns a function that unsubscribes.
   *
   * @example session.onStatusChange((status) => console.log(status?.leader));
   */
  onStatusChange(listener: (status: DatabaseStatus | null) => void): () => void {
    this.#statusListeners.add(listener);
    return () => this.#statusListeners.delete(listener);
  }

  /** @internal Whether `close` has ended the session, and not a failure. */
  get isClosedByCaller(): boolean {
    return this.#isClosedByCaller;
  }

  /** Closes the session and its connection. */
  close(): Promise<void> {
    this.#isClosedByCaller ||= this.#state !== "closed";
    return this.#jsonrpc.close(new ConnectionError("session is closed", { remote: this.remote }));
  }

  #onConnected(connection: Connection): NotificationHandler {
    const monitor: ServerStatusMonitor = new ServerStatusMonitor(connection, this.database, {
      changed: this.#delayLeader(connection, (rows) => this.#checkServer(connection, monitor, rows)),
      unsupported: (databases) => {
        if (!databases.includes(this.database))
          return this.#jsonrpc.reject(connection, describeMissingDatabase(this.database, databases));
        this.#select(connection, monitor);
        this.#setUp();
      },
    });
    monitor.start().catch((error) => connection.close(asOvsdbError(error)));
    return (method, params) => {
      if (!monitor.notification(method, params) && connection === this.#connection)
        this.#onNotification(method, params);
    };
  }

  /** Wraps `check` so that it first runs after `leaderDelay` if the server's first status is that of a leader. */
  #delayLeader(
    connection: Connection,
    check: ServerStatusHandlers["changed"],
  ): ServerStatusHandlers["changed"] {
    let latest: readonly DatabaseStatus[] | null = null;
    let isDelayed = false;
    const resume = () => {
      isDelayed = false;
      if (latest !== null && !connection.closed) check(latest);
    };
    return (rows) => {
      const status = rows.find(({ name }) => name === this.database);
      if (latest === null && this.#leaderDelay > 0 && status?.model === "clustered" && status.leader) {
        isDelayed = true;
        // If the event loop was blocked, a follower's reply may be waiting. It is read before setImmediate runs.
        setTimeout(() => setImmediate(resume), this.#leaderDelay).unref();
      }
      latest = rows;
      if (!isDelayed) check(rows);
    };
  }

  #select(connection: Connection, monitor: ServerStatusMonitor): void {
    if (connection === this.#connection) return;
    this.#connection = connection;
    this.#statusMonitor = monitor;
    this.#customCheckState = "not-started";
    this.#hasResynced = false;
    this.#state = "checking";
    this.#jsonrpc.select(connection);
  }

  #checkServer(connection: Connection, monitor: ServerStatusMonitor, rows: readonly DatabaseStatus[]): void {
    notifyListeners(this.#statusListeners, rows.find(({ name }) => name === this.database) ?? null);
    // A listener may have closed the session.
    if (connection.closed) return;
    const checkResult = checkServer(rows, {
      database: this.database,
      leaderOnly: this.#leaderOnly,
      allowRelays: this.#allowRelays,
      allowDisconnected: this.#allowDisconnected,
      clusterId: this.#clusterId,
      minIndexes: this.#minIndexes,
    });
    if ("reason" in checkResult) {
      this.#jsonrpc.reject(connection, checkResult);
      return;
    }
    this.#select(connection, monitor);
    const before = this.#status;
    this.#status = checkResult.status;
    const { cid, index, schema } = checkResult.status;
    if (cid !== null && index !== null) this.#minIndexes.set(cid, index);
    const schemaChanged = before !== null && before.schema !== schema;
    if (schemaChanged && !this.#expectSchemaChange) this.#resync("the schema of the database changed");
    if (schemaChanged) this.#expectSchemaChange = false;
    if (this.#state === "checking" && !this.#resyncing) this.#setUp();
  }

  /** Starts the `checkServer` option once per connection. When it passes, `#setUp` is called again. */
  #passesCustomCheck(connection: Connection): boolean {
    if (this.#customCheck === undefined || this.#customCheckState === "passed") return true;
    if (this.#customCheckState === "running") return false;
    this.#customCheckState = "running";
    this.#customCheck(this.remote ?? "")
      .then((reason) => {
        if (this.#connection !== connection) return;
        if (reason !== null) return this.#jsonrpc.reject(connection, { reason, kind: "other" });
        this.#customCheckState = "passed";
        this.#setUp();
      })
      .catch((error) => connection.close(asOvsdbError(error)));
    return false;
  }

  #setUp(): void {
    const connection = this.#connection;
    if (connection === null || !this.#passesCustomCheck(connection)) return;
    this.#lastError = null;
    this.#jsonrpc.approve();
    this.#state = "up";
    this.#locks.connected(connection);
    for (const participant of [...this.#participants]) {
      if (this.connection === connection && this.#participants.has(participant)) participant.up(connection);
    }
    if (this.connection === connection) this.#emitState();
  }

  /**
   * Makes every `SessionParticipant` reload its state after a database change. This method calls `down`,
   * sends an echo request, and calls `up` when the reply arrives. The server cancels all monitors on the
   * database before reading the next request. The echo reply therefore arrives after every notification about
   * the change.
   */
  #resync(reason: string): void {
    const connection = this.#connection;
    if (this.#state !== "up" || connection === null) return;
    this.#log("info", "ovsdb_cs", `${this.remote}: ${reason}`);
    this.#resyncing = true;
    this.#hasResynced = true;
    const onResult = (result: JsonValue) => {
      checkEchoReply(result);
      this.#resyncing = false;
      this.#setUp();
    };
    connection.request("echo", [], { onResult }).catch((error) => connection.close(asOvsdbError(error)));
    this.#setDown("checking", new OvsdbError("resync", `${this.remote}: ${reason}`));
  }

  #setDown(state: SessionState, error: OvsdbError): void {
    const wasUp = this.#state === "up";
    this.#state = state;
    this.#lastError = error;
    if (wasUp) for (const participant of [...this.#participants]) participant.down(error);
    this.#emitState();
  }

  #onNotification(method: string, params: readonly JsonValue[]): void {
    if (this.#locks.notification(method, params)) return;
    if (method === "monitor_canceled") {
      this.#expectSchemaChange = true;
      this.#resync("server cancelled monitors: the schema changed, or the database was removed");
    } else if (this.#state === "up") {
      for (const participant of [...this.#participants]) participant.notification(method, params);
    }
  }

  #onDisconnected(error: OvsdbError, final: boolean): void {
    this.#resyncing = false;
    this.#connection = null;
    this.#statusMonitor = null;
    this.#status = null;
    this.#expectSchemaChange = false;
    this.#locks.disconnected();
    if (final) this.#locks.closed(error);
    this.#setDown(final ? "closed" : "backoff", error);
    if (final) this.#closed.resolve();
  }

  #setState(state: SessionState): void {
    this.#state = state;
    this.#emitState();
  }

  #emitState(): void {
    notifyListeners(this.#listeners, this.#state);
  }

  #notConnectedError(what: string): ConnectionError {
    const { remote, database } = this;
    const waiting = this.#state === "connecting" || this.#state === "checking";
    const state = waiting ? `${remote}: no response yet` : `session is ${this.#state}`;
    const why = this.#lastError?.message ?? state;
    return new ConnectionError(`${database}: ${what}: ${why}`, { remote, cause: this.#lastError });
  }
}
