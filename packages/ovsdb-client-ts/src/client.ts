/**
 * The OVSDB client. Each time the session connects, the client fetches the server's schema and then starts
 * the replicas. This order ensures that the replicas request only tables and columns that exist.
 */

import type { ClientStats } from "./client-diagnostics.ts";
import { ClientDiagnostics } from "./client-diagnostics.ts";
import type { Connection } from "./jsonrpc/connection.ts";
import type { JsonValue } from "./jsonrpc/json.ts";
import type { ReplicationSource } from "./relays/relay-manager.ts";
import { RelayManager } from "./relays/relay-manager.ts";
import { findMissingFromServer, RowLayout, withClientColumnTypes } from "./replica/row-layout.ts";
import type {
  ExactRequests,
  MonitoredSchema,
  ReplicaHost,
  ReplicaLink,
  ReplicaOptions,
  TableRequests,
} from "./replica/types.ts";
import { REPLICA_OPTIONS, TABLE_REQUESTS } from "./replica/types.ts";
import type { Uuid } from "./schema/atom.ts";
import type { ColumnName, PartialRow, TableName } from "./schema/infer.ts";
import type { DatabaseSchema, OvsSchema, TableSchema } from "./schema/schema.ts";
import { parseConstantSchema, parseSchema } from "./schema/schema.ts";
import type { Lock } from "./session/locks.ts";
import { Session } from "./session/session.ts";
import type { Log, SessionOptions, SessionParticipant } from "./session/types.ts";
import { is, requireArguments } from "./support/arguments.ts";
import { monotonicNow } from "./support/clock.ts";
import type { OvsdbError } from "./support/errors.ts";
import { asOvsdbError, ConnectionError, ProtocolError, SchemaError } from "./support/errors.ts";
import type { WaitOptions } from "./support/wait.ts";
import { WAIT_OPTIONS, waitFor, withRemainingTimeout } from "./support/wait.ts";
import { formatRemote, parseRemotes } from "./transport/remote.ts";
import { TLS_OPTIONS } from "./transport/tls.ts";
import { commit } from "./txn/commit.ts";
import { buildSelectOperation, parseRowUuid, parseSelectReply } from "./txn/select.ts";
import { Transaction } from "./txn/transaction.ts";
import type { TransactionLink } from "./txn/writable-replica.ts";
import { Replica } from "./txn/writable-replica.ts";
import type { Condition } from "./wire/condition.ts";
import { encodeCondition } from "./wire/condition.ts";

/** Connection options, plus either a client schema (`schema`) or a database name. */
export type ClientOptions<S extends OvsSchema> = Omit<SessionOptions, "database"> & {
  /**
   * The relays that send updates to the replicas (ovsdb(7), "Relay Service Model"). If this option is set,
   * the servers at `remotes` handle only locks, transactions and `select`. Committed changes are still
   * visible in the replicas when `commit` resolves. Replication falls back to `remotes` while no relay is
   * usable. A server is unusable if it is not a relay or does not show the client's committed changes.
   */
  readonly readFrom?: string | readonly string[];
  /**
   * Milliseconds between attempts to reconnect to the relays after all of them have failed. Switching back to
   * a relay reloads the replicas.
   *
   * @default 64000
   */
  readonly relayRetryInterval?: number;
} & (
    | { readonly schema: S; readonly database?: string }
    | { readonly schema?: undefined; readonly database: string }
  );

const REMOTES = is.matching<string | readonly string[]>("a string or an array of strings", (value) =>
  [value].flat().every((remote) => typeof remote === "string"),
);

/** `ClientOptions` as one object type instead of a union. */
type AnyOptions = Omit<ClientOptions<OvsSchema>, never>;

const CLIENT_OPTIONS = is.object<AnyOptions>({
  remotes: is.required(REMOTES),
  readFrom: REMOTES,
  relayRetryInterval: is.number,
  schema: is.data,
  database: is.string,
  leaderOnly: is.boolean,
  allowRelays: is.boolean,
  allowDisconnected: is.boolean,
  shuffle: is.boolean,
  clusterId: is.string,
  checkServer: is.function,
  probeInterval: is.number,
  backoff: is.object({ min: is.required(is.number), max: is.required(is.number), jitter: is.number }),
  attemptDelay: is.number,
  leaderDelay: is.number,
  connectTimeout: is.number,
  tls: TLS_OPTIONS,
  commands: is.record(is.strings),
  retry: is.boolean,
  log: is.function,
  maxMessageSize: is.number,
  maxNodes: is.number,
});

const CONNECT_OPTIONS = is.object<AnyOptions & WaitOptions>({
  ...CLIENT_OPTIONS.shape,
  ...WAIT_OPTIONS.shape,
});

export interface SelectOptions<C extends string, Selected extends C = C> extends WaitOptions {
  /** Conditions on the rows. A row is selected only if it satisfies every condition. */
  readonly where?: readonly Condition<C>[];
  /** Columns to read. Other columns are omitted from the row type, and have default values at run time. */
  readonly columns?: readonly Selected[];
}

const SELECT_OPTIONS = is.object<SelectOptions<string>>({
  ...WAIT_OPTIONS.shape,
  where: is.array(is.list),
  columns: is.strings,
});

/**
 * A client for one database on a server or cluster.
 * @example
 *   const client = await OvsdbClient.connect({ remotes: "unix:/var/run/ovn/ovn_ic_nb_db.sock", schema: icNb });
 *   const replica = await client.replica({ Transit_Switch: {} }).synced();
 *   for (const ts of replica.table("Transit_Switch")) console.log(ts.name);
 *   await client.close();
 */
export class OvsdbClient<S extends OvsSchema = OvsSchema> {
  readonly database: string;
  readonly session: Session;
  readonly #clientSchema: DatabaseSchema | null;
  readonly #log: Log;
  readonly #replicas = new Set<ReplicaLink>();
  readonly #readyListeners = new Set<() => void>();
  /** Cache of the table schemas that transactions use. */
  readonly #writableTables = new Map<string, TableSchema>();
  readonly #diagnostics = new ClientDiagnostics(() => ({
    database: this.database,
    remote: this.session.remote,
  }));
  /**
   * A second client and its `RelayManager`. The second client connects to the relays and owns the replicas.
   * This field is null unless the `readFrom` option is set.
   */
  #relayReader: { readonly client: OvsdbClient<S>; readonly relays: RelayManager } | null = null;
  /**
   * Whether replication is enabled. Replication is disabled while the server is a relay that may be lagging
   * behind its source server.
   */
  #replicationEnabled = true;
  #connection: Connection | null = null;
  #serverSchema: DatabaseSchema | null = null;
  #serverSchemaJson: JsonValue = null;
  #missingFromServer: readonly string[] = [];
  #ready = false;
  #closeError: OvsdbError | null = null;

  constructor(options: ClientOptions<S>) {
    requireArguments(arguments, { options: is.required(CLIENT_OPTIONS) });
    this.#clientSchema = options.schema === undefined ? null : parseConstantSchema(options.schema);
    this.#log = options.log ?? (() => undefined);
    this.database = options.database ?? this.#clientSchema?.name ?? "";
    const { schema: _schema, readFrom, ...sessionOptions } = options;
    this.session = new Session({ ...sessionOptions, database: this.database });
    this.session.attach(this.#createParticipant());
    this.session.onStateChange((state) => this.#diagnostics.recordStateChange(state, this.session.lastError));
    void this.session.closed.then(() => this.#onSessionClosed());
    if (readFrom !== undefined) this.#setUpRelayReader(readFrom, options);
  }

  /**
   * Creates a client and waits until it is connected and has the server's schema.
   *
   * @throws ConnectionError for an invalid remote; any error thrown by `ready`.
   * @example await OvsdbClient.connect({ remotes: "ssl:10.0.0.1:6645", database: "OVN_IC_Northbound", tls, timeout: 5000 });
   */
  static async connect<S extends OvsSchema = OvsSchema>(
    options: ClientOptions<S> & WaitOptions,
  ): Promise<OvsdbClient<S>> {
    requireArguments(arguments, { options: is.required(CONNECT_OPTIONS) });
    const { signal, timeout, ...rest } = options;
    const client = new OvsdbClient<S>(rest);
    client.start();
    try {
      await client.ready({ signal, timeout });
    } catch (error) {
      await client.close();
      throw error;
    }
    return client;
  }

  /**
   * Starts connecting. Replicas can be created before or after this call.
   * @example const client = new OvsdbClient(options); client.start();
   */
  start(): void {
    this.session.start();
    this.#relayReader?.client.start();
  }

  /** Whether the client is ready for requests. */
  get connected(): boolean {
    return this.#ready;
  }

  /**
   * Waits until the client is connected and has the server's schema.
   *
   * @throws ConnectionError if the session is closed or runs out of attempts (`retry: false`); TimeoutError;
   *   `signal.reason`.
   * @example await client.ready({ timeout: 5000 });
   */
  async ready(options: WaitOptions = {}): Promise<void> {
    requireArguments(arguments, { options: WAIT_OPTIONS });
    await this.#waitForConnection(options);
  }

  /** The server's schema. @throws ConnectionError before the first connection. */
  get serverSchema(): DatabaseSchema {
    if (this.#serverSchema === null)
      throw new ConnectionError(`database ${this.database}: the server's schema has not been received yet`);
    return this.#serverSchema;
  }

  /** The server's schema as it was received (RFC 7047 §3.2); null before the first connection. */
  get serverSchemaJson(): JsonValue {
    return this.#serverSchemaJson;
  }

  /**
   * Checks whether the server has a table or column. Returns false before the first connection.
   * @example client.has("Transit_Router") // with OVN 25.09 and later
   */
  has<T extends TableName<S>>(table: T, column?: ColumnName<S, T>): boolean {
    const known = this.#serverSchema?.tables.get(table);
    return known !== undefined && (column === undefined || known.columns.has(column));
  }

  /**
   * The tables ("Table") and columns ("Table.column") that are in the client schema but are missing or have
   * an incompatible type on the server. The client treats these tables and columns as empty. Once per
   * connection, the list is also logged (module `ovsdb_cs`, level info) and published on
   * `ovsdb:schema-mismatch`. The list is empty before the first connection.
   * @example for (const name of client.missingFromServer) console.warn(`not in the server's schema: ${name}`);
   */
  get missingFromServer(): readonly string[] {
    return this.#missingFromServer;
  }

  /**
   * Starts replicating the given tables. Use `await replica.synced()` to wait for their contents. If the
   * server lacks a table or column, that table or column stays empty.
   *
   * If a request lists `columns`, the table's other columns are omitted from the row type, and `update`
   * cannot replace them.
   *
   * @throws SchemaError if a condition is invalid for the client schema. Without a client schema, conditions
   * are validated after connecting. In that case, an invalid condition closes the replica, and `synced`
   * rejects.
   * @example client.replica({ Gateway: {}, Route: { columns: ["ip_prefix"], where: [["transit_switch", "==", "ts1"]] } })
   */
  replica<const R extends TableRequests<S>>(
    tables: R & NoInfer<ExactRequests<S, R>>,
    options?: ReplicaOptions,
  ): Replica<S, MonitoredSchema<S, R>>;
  /** Starts replicating tables whose requests are not known at compile time. The row types have all columns. */
  replica(tables: TableRequests<S>, options?: ReplicaOptions): Replica<S>;
  replica<M extends OvsSchema>(tables: TableRequests<S>, options: ReplicaOptions = {}): Replica<S, M> {
    requireArguments(arguments, { tables: TABLE_REQUESTS, options: REPLICA_OPTIONS });
    const client = this.#relayReader?.client ?? this;
    const replica = new Replica<S, M>(
      client.#createReplicaHost(this.#diagnostics),
      this.#createTransactionLink(),
      tables,
      options,
    );
    client.#addReplica(replica);
    return replica;
  }

  #addReplica(replica: ReplicaLink): void {
    if (this.#closeError !== null) {
      replica.end(this.#closeError, !this.session.isClosedByCaller);
      return;
    }
    this.#replicas.add(replica);
    if (this.#ready && this.#replicationEnabled && this.#connection !== null && this.#serverSchema !== null)
      replica.up(this.#connection, this.#serverSchema);
  }

  /**
   * Waits until the replicas include every transaction that any client committed before this call.
   *
   * @throws ConnectionError if the client is or becomes disconnected; TimeoutError; `signal.reason`.
   * @example await client.sync(); // earlier commits by other clients are now visible
   */
  async sync(options: WaitOptions = {}): Promise<void> {
    requireArguments(arguments, { options: WAIT_OPTIONS });
    // The server sends pending updates before it replies to a later request.
    if (this.#relayReader === null) await this.session.request("echo", [], options);
    else await this.#relayReader.relays.waitForCatchUp(options);
  }

  /**
   * Sets the inactivity probe interval in milliseconds; see `Session.setProbeInterval`. If the `readFrom`
   * option is set, the value also becomes the probe interval for the relays and the maximum allowed relay
   * lag.
   * @example client.setProbeInterval(10_000);
   */
  setProbeInterval(milliseconds: number): void {
    this.session.setProbeInterval(milliseconds);
    this.#relayReader?.relays.setProbeInterval(milliseconds);
  }

  /**
   * Replaces the list of remotes; see `Session.setRemotes`. If the `readFrom` option is set, the new list also
   * applies to replication while no relay is usable.
   *
   * @throws ConnectionError for an invalid remote. The old remotes then stay in effect.
   * @example client.setRemotes(remotes.filter((remote) => remote !== client.session.remote));
   */
  setRemotes(remotes: string | readonly string[]): void {
    this.session.setRemotes(remotes);
    this.#relayReader?.relays.setSourceRemotes(parseRemotes(remotes).map(formatRemote));
  }

  /**
   * The session that the replicas use. Same as `session` unless `readFrom` is set.
   * @example client.replicationSession.onStateChange((state) => console.log(state));
   */
  get replicationSession(): Session {
    return (this.#relayReader?.client ?? this).session;
  }

  /** The server that currently sends updates to the replicas. Null if the `readFrom` option is not set. */
  get replicationSource(): ReplicationSource | null {
    return this.#relayReader?.relays.replicationSource ?? null;
  }

  /**
   * Creates a transaction that can read only its own writes. To read replicated rows as well, use
   * `replica.transaction()`. This transaction can replace any column, regardless of the column's contents.
   * @example const txn = client.transaction(); txn.insert("Transit_Switch", { name: "ts1" }); await txn.commit();
   */
  transaction(): Transaction<S> {
    requireArguments(arguments, {});
    const link = this.#createTransactionLink();
    const trackInserts = () => ({ end: () => undefined, rowsBefore: () => new Set<Uuid>() });
    return new Transaction<S>({
      table: link.table,
      rowSchema: link.rowSchema,
      commit: (...work) => commit({ ...link, trackInserts }, ...work),
      row: () => undefined,
      rows: () => [],
      find: () => [],
      isMonitored: () => false,
    });
  }

  /**
   * Reads rows once (`select`, RFC 7047 §5.2.2). Waits for a connection, and retries if the connection is
   * lost before the reply arrives.
   *
   * @throws SchemaError if a condition is invalid or uses a column that the server lacks; TransactionError;
   * any error thrown by `ready`.
   * @example await client.select("Availability_Zone", { where: [["name", "==", "az1"]], columns: ["name"] });
   */
  async select<T extends TableName<S>, C extends ColumnName<S, T> = ColumnName<S, T>>(
    table: T,
    options: SelectOptions<ColumnName<S, T>, C> = {},
  ): Promise<PartialRow<S, T, C>[]> {
    requireArguments(arguments, { table: is.name, options: SELECT_OPTIONS });
    return this.#readWithRetry(options, async (connection, remaining) => {
      const server = this.serverSchema.tables.get(table);
      if (server === undefined) return [];
      const layout = new RowLayout(this.#clientSchema?.tables.get(table) ?? server, server, options.columns);
      const where = (options.where ?? []).map((condition) =>
        encodeCondition(condition, table, server.columns),
      );
      const select = buildSelectOperation(table, where, layout.monitored);
      const reply = await connection.request("transact", [this.database, select], remaining);
      const rows = parseSelectReply(reply, select).map((row) => layout.decode(parseRowUuid(row), row));
      // The cast is safe because `RowLayout` decodes the rows with the columns and types of Row<S, T>.
      return rows as unknown as PartialRow<S, T, C>[];
    });
  }

  /**
   * Returns the server lock with the given name (RFC 7047 §4.1.8).
   *
   * @example await client.lock("ovn_ic").acquire();
   */
  lock(name: string): Lock {
    requireArguments(arguments, { name: is.name });
    return this.session.lock(name);
  }

  /**
   * Returns the client's counters and the row counts of the replicas.
   * @example console.log(client.stats().transactions.committed);
   */
  stats(): ClientStats {
    const replicas = (this.#relayReader?.client ?? this).#replicas;
    return this.#diagnostics.stats(
      this.session.state,
      [...replicas].flatMap(({ tables }) => [...tables]),
    );
  }

  /**
   * Closes the client permanently. Pending and later requests reject with ConnectionError. A commit in flight
   * resolves with status "unknown".
   * @example await client.close();
   */
  async close(): Promise<void> {
    await Promise.all([this.session.close(), this.#relayReader?.client.close()]);
    this.#onSessionClosed();
  }

  /** Closes the client at the end of an `await using` block. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  #setUpRelayReader(remotes: string | readonly string[], options: ClientOptions<S>): void {
    const relays = parseRemotes(remotes).map(formatRemote);
    const { readFrom: _readFrom, ...rest } = options;
    const onRelays = { ...rest, remotes: relays, allowRelays: true };
    const client = new OvsdbClient<S>({ ...onRelays, retry: true });
    client.#replicationEnabled = false;
    this.#relayReader = {
      client,
      relays: new RelayManager({
        relays,
        source: parseRemotes(options.remotes).map(formatRemote),
        timing: options,
        log: this.#log,
        writeSession: this.session,
        readSession: client.session,
        createProbeSession: () => new Session({ ...onRelays, database: this.database, retry: false }),
        ready: () => {
          const [from, to] = [client.#serverSchema, this.#serverSchema];
          return this.#ready && client.#ready && from !== null && to !== null ? { from, to } : null;
        },
        isAwaiting: (what) => [...client.#replicas].some(({ outstanding }) => outstanding === what),
        setReplicationEnabled: (enabled) => client.#setReplicationEnabled(enabled),
      }),
    };
    this.#readyListeners.add(() => this.#relayReader?.relays.update());
    client.#readyListeners.add(() => this.#relayReader?.relays.update());
    void this.session.closed.then(() => {
      client.#onSessionClosed(this.session);
      return client.close();
    });
  }

  #setReplicationEnabled(enabled: boolean): void {
    if (this.#replicationEnabled === enabled) return;
    this.#replicationEnabled = enabled;
    if (!this.#ready || this.#connection === null || this.#serverSchema === null) return;
    for (const replica of [...this.#replicas]) {
      if (enabled) replica.up(this.#connection, this.#serverSchema);
      else replica.suspend();
    }
  }

  #createParticipant(): SessionParticipant {
    return {
      up: (connection) => {
        this.#connection = connection;
        const onSchemaReply = (reply: JsonValue) => this.#onSchemaReply(connection, reply);
        const { handshakeSchema } = this.session;
        if (handshakeSchema !== null) return onSchemaReply(handshakeSchema);
        // On an error or invalid reply, reconnect and request the schema again.
        connection
          .request("get_schema", [this.database], { onResult: onSchemaReply })
          .catch((error: unknown) => {
            if (this.#connection === connection) this.session.forceReconnect(asOvsdbError(error).message);
          });
      },
      down: () => {
        this.#connection = null;
        if (!this.#ready) return;
        this.#ready = false;
        if (this.#replicationEnabled) for (const replica of [...this.#replicas]) replica.down();
      },
      notification: (method, params) => {
        if (!this.#ready) return;
        for (const replica of this.#replicas) replica.notification(method, params);
      },
    };
  }

  #onSchemaReply(connection: Connection, reply: JsonValue): void {
    if (this.#connection !== connection) return;
    const schema = parseSchema(reply);
    this.#serverSchema = schema;
    this.#serverSchemaJson = reply;
    this.#writableTables.clear();
    this.#missingFromServer =
      this.#clientSchema === null ? [] : findMissingFromServer(this.#clientSchema, schema);
    if (this.#missingFromServer.length > 0) {
      const where = `${this.session.remote}: database ${this.database} (version ${schema.version})`;
      // Missing tables and columns are logged at info level, because programs that support older servers
      // would otherwise log a warning on every connection.
      this.#log("info", "ovsdb_cs", `${where} is missing ${this.#missingFromServer.join(", ")}`);
      this.#diagnostics.recordSchemaMismatch(this.#missingFromServer);
    }
    this.#ready = true;
    this.#diagnostics.recordConnection();
    if (this.#replicationEnabled) for (const replica of [...this.#replicas]) replica.up(connection, schema);
    this.#markInUseIfSynced();
    for (const listener of [...this.#readyListeners]) listener();
  }

  /**
   * Marks the connection as "in use" once every replica has its initial contents. If the client later closes
   * such a connection deliberately, the client reconnects without a backoff delay.
   */
  #markInUseIfSynced(): void {
    if (this.#ready && [...this.#replicas].every(({ complete }) => complete)) this.session.inUse();
  }

  #createTransactionLink(): TransactionLink {
    const relays = this.#relayReader?.relays;
    return {
      database: this.database,
      connection: () => (this.#ready ? this.#connection : null),
      closed: () => this.#closeError,
      read: (options, request) => this.#readWithRetry(options, request),
      table: (name) => this.#getWritableTable(name),
      rowSchema: (name) => this.#clientSchema?.tables.get(name) ?? this.#getWritableTable(name),
      ended: (transaction) => this.#diagnostics.recordTransaction(transaction),
      ready: (options) => this.ready(options),
      committed: relays && ((rows, options) => relays.waitForCommit(rows, options)),
      catchUp: relays && ((options) => relays.waitForCatchUp(options)),
    };
  }

  #getWritableTable(name: string): TableSchema {
    const known = this.#writableTables.get(name);
    if (known !== undefined) return known;
    const { name: database, version, tables } = this.serverSchema;
    const server = tables.get(name);
    if (server === undefined)
      throw new SchemaError(`database ${database} on the server (version ${version}) has no table ${name}`);
    const table = withClientColumnTypes(server, this.#clientSchema?.tables.get(name));
    this.#writableTables.set(name, table);
    return table;
  }

  /**
   * Creates the interface through which replicas call this client.
   * @param diagnostics counts the updates that the replicas apply
   */
  #createReplicaHost(diagnostics: ClientDiagnostics): ReplicaHost {
    return {
      database: this.database,
      remote: () => this.session.remote,
      describedTable: (table): TableSchema | undefined => this.#clientSchema?.tables.get(table),
      reconnect: (error) => this.session.forceReconnect(error.message),
      loaded: () => this.#markInUseIfSynced(),
      updated: (changes) => diagnostics.recordUpdate(changes),
      detach: (replica) => this.#replicas.delete(replica),
    };
  }

  async #waitForConnection(options: WaitOptions): Promise<Connection> {
    const startedAt = monotonicNow();
    for (;;) {
      await this.session.whenUp(withRemainingTimeout(options, startedAt));
      if (this.#ready && this.#connection !== null) return this.#connection;
      // The session may have gone down again since `whenUp` resolved.
      if (this.session.connected)
        await this.#waitForSchemaOrStateChange(withRemainingTimeout(options, startedAt));
    }
  }

  /**
   * Runs a read request, and retries it if the connection is lost. Retrying is safe because reads are
   * idempotent.
   */
  async #readWithRetry<R>(
    options: WaitOptions,
    request: (connection: Connection, remaining: WaitOptions) => Promise<R>,
  ): Promise<R> {
    const startedAt = monotonicNow();
    for (;;) {
      const connection = await this.#waitForConnection(withRemainingTimeout(options, startedAt));
      try {
        return await request(connection, withRemainingTimeout(options, startedAt));
      } catch (error) {
        // Disconnect from a server that violates the protocol. The next connection may reach another server.
        if (error instanceof ProtocolError) connection.close(error);
        if (!(error instanceof ConnectionError) || !connection.closed || this.session.state === "closed")
          throw error;
      }
    }
  }

  #waitForSchemaOrStateChange(options: WaitOptions): Promise<void> {
    const { remote } = this.session;
    return waitFor<void>(options, {
      listen: (resolve) => {
        const stop = this.session.onStateChange(() => resolve());
        this.#readyListeners.add(resolve);
        return () => {
          stop();
          this.#readyListeners.delete(resolve);
        };
      },
      timeoutMessage: () => `database ${this.database}: timed out waiting for the schema from ${remote}`,
    });
  }

  /** @param session the session whose end closes the replicas; a relay reader ends with its owner */
  #onSessionClosed(session = this.session): void {
    if (this.#closeError !== null) return;
    this.#closeError =
      session.lastError ?? new ConnectionError(`database ${this.database}: the client is closed`);
    this.#ready = false;
    for (const replica of [...this.#replicas]) replica.end(this.#closeError, !session.isClosedByCaller);
    this.#replicas.clear();
  }
}
