/**
 * One database at one server or cluster: the session to it, its schema, replicas, transactions, and one-shot
 * reads.
 *
 * States follow the session's. Each time it comes up the schema is fetched first, and only then do replicas
 * begin: nothing is asked for that the server doesn't have.
 */

import type { ClientStats } from "./activity.ts";
import { Activity } from "./activity.ts";
import type { OvsdbError } from "./errors.ts";
import { asOvsdbError, ConnectionError, ProtocolError, SchemaError } from "./errors.ts";
import type { Connection } from "./jsonrpc/connection.ts";
import type { JsonValue } from "./jsonrpc/json.ts";
import type { Feed } from "./relays/relays.ts";
import { Relays } from "./relays/relays.ts";
import { asDescribed, Layout, lackingOf } from "./replica/layout.ts";
import type { ReplicaHost, ReplicaLink, ReplicaOptions, TableRequests } from "./replica/types.ts";
import type { Uuid } from "./schema/atom.ts";
import type { ColumnName, Row, TableName } from "./schema/infer.ts";
import type { DatabaseSchema, OvsSchema, TableSchema } from "./schema/schema.ts";
import { parseConstantSchema, parseSchema } from "./schema/schema.ts";
import type { Lock } from "./session/locks.ts";
import { Session } from "./session/session.ts";
import type { Log, SessionOptions, SessionParticipant } from "./session/types.ts";
import { now } from "./support/clock.ts";
import type { WaitOptions } from "./support/wait.ts";
import { rest, waitFor } from "./support/wait.ts";
import { formatRemote, parseRemotes } from "./transport/remote.ts";
import { commit } from "./txn/commit.ts";
import type { TransactionLink } from "./txn/replica.ts";
import { Replica } from "./txn/replica.ts";
import { selectedRows, selectOperation, uuidOf } from "./txn/select.ts";
import { Transaction } from "./txn/transaction.ts";
import type { Condition } from "./wire/condition.ts";
import { encodeCondition } from "./wire/condition.ts";

/**
 * Where to connect to, and what the program knows of the database: a description (`schema`), or its name
 * alone.
 */
export type ClientOptions<S extends OvsSchema> = Omit<SessionOptions, "database"> & {
  /**
   * Relays of the database (ovsdb(7), "Relay Service Model") that feed the replicas, so that the servers at
   * `remotes` have locks, transactions and `select` to do only. What is committed shows in the replicas when
   * `commit` resolves, as without relays. While none of them can be used, `remotes` feed the replicas.
   */
  readonly readFrom?: string | readonly string[];
  /**
   * Milliseconds between attempts to return to the relays after all of them have failed. Returning reloads
   * the replicas.
   *
   * @default 64000
   */
  readonly relayRetryInterval?: number;
} & (
    | { readonly schema: S; readonly database?: string }
    | { readonly schema?: undefined; readonly database: string }
  );

export interface SelectOptions<C extends string> extends WaitOptions {
  /** All of these must hold. */
  readonly where?: readonly Condition<C>[];
  /** The columns to read; the others of the rows have their defaults. */
  readonly columns?: readonly C[];
}

/**
 * A client of one database.
 *
 * @example
 * const client = await OvsdbClient.connect({ remotes: "unix:/var/run/ovn/ovn_ic_nb_db.sock", schema: icNb });
 * const replica = await client.replica({ Transit_Switch: {} }).synced();
 * for (const ts of replica.table("Transit_Switch")) console.log(ts.name);
 * await client.close();
 */
export class OvsdbClient<S extends OvsSchema = OvsSchema> {
  readonly database: string;
  readonly session: Session;
  readonly #described: DatabaseSchema | null;
  readonly #log: Log;
  readonly #replicas = new Set<ReplicaLink>();
  readonly #readyListeners = new Set<() => void>();
  /** Tables as transactions write to them, made when they are first needed. */
  readonly #writable = new Map<string, TableSchema>();
  readonly #activity = new Activity(() => ({ database: this.database, remote: this.session.remote }));
  /** With `readFrom`: whose replicas are ours, and what keeps them up to date. */
  #reader: { readonly client: OvsdbClient<S>; readonly relays: Relays } | null = null;
  /** Whether replicas may follow the server: it may be a relay that is behind. */
  #admitted = true;
  #connection: Connection | null = null;
  #schema: DatabaseSchema | null = null;
  #lacking: readonly string[] = [];
  #current = false;
  #end: OvsdbError | null = null;

  constructor(options: ClientOptions<S>) {
    this.#described = options.schema === undefined ? null : parseConstantSchema(options.schema);
    this.#log = options.log ?? (() => undefined);
    this.database = options.database ?? this.#described?.name ?? "";
    const { schema: _schema, readFrom, ...sessionOptions } = options;
    this.session = new Session({ ...sessionOptions, database: this.database });
    this.session.attach(this.#participant());
    this.session.onStateChange((state) => this.#activity.stateChanged(state, this.session.lastError));
    void this.session.closed.then(() => this.#ended());
    if (readFrom !== undefined) this.#readFrom(readFrom, options);
  }

  /**
   * Makes a client, and resolves once it is connected and knows the server's schema.
   *
   * @throws ConnectionError for a remote that can't be read; as `ready`.
   * @example await OvsdbClient.connect({ remotes: "ssl:10.0.0.1:6645", database: "OVN_IC_Northbound", tls, timeout: 5000 });
   */
  static async connect<S extends OvsSchema = OvsSchema>(
    options: ClientOptions<S> & WaitOptions,
  ): Promise<OvsdbClient<S>> {
    const client = new OvsdbClient<S>(options);
    client.start();
    try {
      await client.ready(options);
    } catch (error) {
      await client.close();
      throw error;
    }
    return client;
  }

  /**
   * Begins to connect. Replicas can be made before or after.
   *
   * @example const client = new OvsdbClient(options); client.start();
   */
  start(): void {
    this.session.start();
    this.#reader?.client.start();
  }

  /** Whether requests can be made now. */
  get connected(): boolean {
    return this.#current;
  }

  /**
   * Resolves once the client is connected and knows the server's schema.
   *
   * @throws ConnectionError when the session gives up (`retry: false`) or is closed; TimeoutError;
   *   `signal.reason`.
   * @example await client.ready({ timeout: 5000 });
   */
  async ready(options: WaitOptions = {}): Promise<void> {
    await this.#readyConnection(options);
  }

  /** The schema that the server has. @throws ConnectionError before the first connection. */
  get serverSchema(): DatabaseSchema {
    if (this.#schema === null)
      throw new ConnectionError(`database ${this.database}: the server's schema is not known yet`);
    return this.#schema;
  }

  /**
   * Whether the server has a table, or a column of it. False before the first connection.
   *
   * @example client.has("Transit_Router") // with OVN 25.09 and later
   */
  has<T extends TableName<S>>(table: T, column?: ColumnName<S, T>): boolean {
    const known = this.#schema?.tables.get(table);
    return known !== undefined && (column === undefined || known.columns.has(column));
  }

  /**
   * What the program describes and the server lacks, or has with another type: "Table", "Table.column". It
   * stays empty. The log says so once for each connection (`ovsdb_cs`, info), and so does the channel
   * `ovsdb:lacking`. Empty before the first connection.
   *
   * @example if (client.lacking.length > 0) console.warn(`upgrade the database: it lacks ${client.lacking.join(", ")}`);
   */
  get lacking(): readonly string[] {
    return this.#lacking;
  }

  /**
   * Starts to replicate some tables; `await replica.synced()` waits for their contents. Tables and columns
   * that the server lacks stay empty.
   *
   * @throws SchemaError for a condition that can't be right by the description. Without a description that
   *   turns out later, and ends the replica: `synced` then rejects with it.
   * @example client.replica({ Gateway: {}, Route: { columns: ["ip_prefix"], where: [["transit_switch", "==", "ts1"]] } })
   */
  replica(tables: TableRequests<S>, options: ReplicaOptions = {}): Replica<S> {
    const client = this.#reader?.client ?? this;
    const replica = new Replica<S>(
      client.#replicaHost(this.#activity),
      this.#transactionLink(),
      tables,
      options,
    );
    client.#add(replica);
    return replica;
  }

  #add(replica: ReplicaLink): void {
    if (this.#end !== null) {
      replica.end(this.#end);
      return;
    }
    this.#replicas.add(replica);
    if (this.#current && this.#admitted && this.#connection !== null && this.#schema !== null)
      replica.up(this.#connection, this.#schema);
  }

  /**
   * Resolves once the replicas hold all that was committed before, by whomever.
   *
   * @throws ConnectionError when there is no connection, or it is lost; TimeoutError; `signal.reason`.
   * @example await client.sync(); // what another program has written, and told us of, is there now
   */
  async sync(options: WaitOptions = {}): Promise<void> {
    // A server sends changes before the answer to what was asked after them.
    if (this.#reader === null) await this.session.request("echo", [], options);
    else await this.#reader.relays.caughtUp(options);
  }

  /**
   * Sets the probe interval in milliseconds (`Session.setProbeInterval`), with `readFrom` to relays as well:
   * they may be as far behind.
   *
   * @example client.setProbeInterval(10_000);
   */
  setProbeInterval(milliseconds: number): void {
    this.session.setProbeInterval(milliseconds);
    this.#reader?.relays.setProbeInterval(milliseconds);
  }

  /**
   * The session by which replicas are fed: `session`, unless there is `readFrom`.
   *
   * @example client.feedSession.onStateChange((state) => console.log(client.feedSession.remote, state));
   */
  get feedSession(): Session {
    return (this.#reader?.client ?? this).session;
  }

  /** With `readFrom`: who feeds the replicas now. Otherwise null: whom `session` is connected to. */
  get feed(): Feed | null {
    return this.#reader?.relays.feed ?? null;
  }

  /**
   * A new transaction, which sees nothing but its own writes; `replica.transaction()` makes one that sees the
   * replica.
   *
   * @example const txn = client.transaction(); txn.insert("Transit_Switch", { name: "ts1" }); await txn.commit();
   */
  transaction(): Transaction<S> {
    const link = this.#transactionLink();
    const noteArrivals = () => ({ end: () => undefined, rowsBefore: () => new Set<Uuid>() });
    return new Transaction<S>({
      table: link.table,
      rowSchema: link.rowSchema,
      commit: (...work) => commit({ ...link, noteArrivals }, ...work),
      row: () => undefined,
      rows: () => [],
      find: () => [],
      sees: () => false,
    });
  }

  /**
   * Reads rows once (`select`, RFC 7047 §5.2.2), when the client is connected; again if the connection is
   * lost before the answer.
   *
   * @throws SchemaError for a condition that can't be right, or on a column that the server lacks;
   *   TransactionError; as `ready`.
   * @example await client.select("Availability_Zone", { where: [["name", "==", "az1"]], columns: ["name"] });
   */
  async select<T extends TableName<S>>(
    table: T,
    options: SelectOptions<ColumnName<S, T>> = {},
  ): Promise<Row<S, T>[]> {
    return this.#read(options, async (connection, left) => {
      const server = this.serverSchema.tables.get(table);
      if (server === undefined) return [];
      const layout = new Layout(this.#described?.tables.get(table) ?? server, server, options.columns);
      const where = (options.where ?? []).map((condition) =>
        encodeCondition(condition, table, server.columns),
      );
      const select = selectOperation(table, where, layout.monitored);
      const reply = await connection.request("transact", [this.database, select], left);
      const rows = selectedRows(reply, select).map((row) => layout.decode(uuidOf(row), row));
      // The layout gave the rows the columns of the table's description, which is what Row<S, T> says.
      return rows as unknown as Row<S, T>[];
    });
  }

  /** A lock of this session at the server (RFC 7047 §4.1.8). @example await client.lock("ovn_ic").acquire(); */
  lock(name: string): Lock {
    return this.session.lock(name);
  }

  /**
   * What this client has done so far, and what its replicas hold. Counting costs nothing.
   *
   * @example console.log(client.stats().transactions.committed);
   */
  stats(): ClientStats {
    const replicas = (this.#reader?.client ?? this).#replicas;
    return this.#activity.stats(
      this.session.state,
      [...replicas].flatMap(({ tables }) => [...tables]),
    );
  }

  /**
   * Closes the connection for good. Everything that still waits is rejected with ConnectionError, and so is
   * what is asked for afterwards; a commit that is under way ends as "unknown".
   *
   * @example await client.close();
   */
  async close(): Promise<void> {
    await Promise.all([this.session.close(), this.#reader?.client.close()]);
    this.#ended();
  }

  /** `await using` closes the client at the end of the block. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  #readFrom(remotes: string | readonly string[], options: ClientOptions<S>): void {
    const relays = parseRemotes(remotes).map(formatRemote);
    const { readFrom: _readFrom, ...rest } = options;
    const onRelays = { ...rest, remotes: relays, relays: true };
    const client = new OvsdbClient<S>({ ...onRelays, retry: true });
    client.#admitted = false;
    this.#reader = {
      client,
      relays: new Relays({
        relays,
        source: parseRemotes(options.remotes).map(formatRemote),
        timing: options,
        to: this.session,
        from: client.session,
        probe: () => new Session({ ...onRelays, database: this.database, retry: false }),
        ready: () => {
          const [from, to] = [client.#schema, this.#schema];
          return this.#current && client.#current && from !== null && to !== null ? { from, to } : null;
        },
        awaits: (what) => [...client.#replicas].some(({ outstanding }) => outstanding === what),
        admit: (admitted) => client.#admit(admitted),
      }),
    };
    this.#readyListeners.add(() => this.#reader?.relays.look());
    client.#readyListeners.add(() => this.#reader?.relays.look());
    void this.session.closed.then(() => client.close());
  }

  #admit(admitted: boolean): void {
    if (this.#admitted === admitted) return;
    this.#admitted = admitted;
    if (!this.#current || this.#connection === null || this.#schema === null) return;
    for (const replica of [...this.#replicas]) {
      if (admitted) replica.up(this.#connection, this.#schema);
      else replica.suspend();
    }
  }

  #participant(): SessionParticipant {
    return {
      up: (connection) => {
        this.#connection = connection;
        const learn = (reply: JsonValue) => this.#learned(connection, reply);
        // What is refused or can't be understood ends this connection; the next one tries again.
        connection.request("get_schema", [this.database], { onResult: learn }).catch((error: unknown) => {
          if (this.#connection === connection) this.session.forceReconnect(asOvsdbError(error).message);
        });
      },
      down: () => {
        this.#connection = null;
        if (!this.#current) return;
        this.#current = false;
        if (this.#admitted) for (const replica of [...this.#replicas]) replica.down();
      },
      notification: (method, params) => {
        if (!this.#current) return;
        for (const replica of this.#replicas) replica.notification(method, params);
      },
    };
  }

  #learned(connection: Connection, reply: JsonValue): void {
    if (this.#connection !== connection) return;
    const schema = parseSchema(reply);
    this.#schema = schema;
    this.#writable.clear();
    this.#lacking = this.#described === null ? [] : lackingOf(this.#described, schema);
    if (this.#lacking.length > 0) {
      const where = `${this.session.remote}: database ${this.database} (version ${schema.version})`;
      // No warning: who can do with older servers would have it for good.
      this.#log("info", "ovsdb_cs", `${where} lacks ${this.#lacking.join(", ")}`);
      this.#activity.lacking(this.#lacking);
    }
    this.#current = true;
    this.#activity.connected();
    if (this.#admitted) for (const replica of [...this.#replicas]) replica.up(connection, schema);
    this.#noteUse();
    for (const listener of [...this.#readyListeners]) listener();
  }

  /** A connection is in use once all that was asked for at its beginning is there. */
  #noteUse(): void {
    if (this.#current && [...this.#replicas].every(({ complete }) => complete)) this.session.inUse();
  }

  #transactionLink(): TransactionLink {
    return {
      database: this.database,
      connection: () => (this.#current ? this.#connection : null),
      closed: () => this.#end,
      read: (options, request) => this.#read(options, request),
      table: (name) => this.#writableTable(name),
      rowSchema: (name) => this.#described?.tables.get(name) ?? this.#writableTable(name),
      ended: (transaction) => this.#activity.transacted(transaction),
      ...(this.#reader === null ? {} : { committed: (options) => this.sync(options) }),
    };
  }

  #writableTable(name: string): TableSchema {
    const known = this.#writable.get(name);
    if (known !== undefined) return known;
    const { name: database, version, tables } = this.serverSchema;
    const server = tables.get(name);
    if (server === undefined)
      throw new SchemaError(`database ${database} of the server (version ${version}) has no table ${name}`);
    const table = asDescribed(server, this.#described?.tables.get(name));
    this.#writable.set(name, table);
    return table;
  }

  /** @param activity where it is counted what replicas do */
  #replicaHost(activity: Activity): ReplicaHost {
    return {
      database: this.database,
      remote: () => this.session.remote,
      describedTable: (table): TableSchema | undefined => this.#described?.tables.get(table),
      refuse: (error) => this.session.forceReconnect(error.message),
      loaded: () => this.#noteUse(),
      updated: (changes) => activity.updated(changes),
      detach: (replica) => this.#replicas.delete(replica),
    };
  }

  async #readyConnection(options: WaitOptions): Promise<Connection> {
    const began = now();
    for (;;) {
      await this.session.whenUp(rest(options, began));
      if (this.#current && this.#connection !== null) return this.#connection;
      // Unless the session went down again before this could go on.
      if (this.session.connected) await this.#nextReady(rest(options, began));
    }
  }

  /** A read changes nothing, so one that a lost connection cut off is simply made again on the next. */
  async #read<R>(
    options: WaitOptions,
    request: (connection: Connection, left: WaitOptions) => Promise<R>,
  ): Promise<R> {
    const began = now();
    for (;;) {
      const connection = await this.#readyConnection(rest(options, began));
      try {
        return await request(connection, rest(options, began));
      } catch (error) {
        // Who answers nonsense can't be talked to; on another connection it may be another one.
        if (error instanceof ProtocolError) connection.close(error);
        if (!(error instanceof ConnectionError) || !connection.closed || this.session.state === "closed")
          throw error;
      }
    }
  }

  /** Resolves when a schema was learned, or the session has changed its state meanwhile. */
  #nextReady(options: WaitOptions): Promise<void> {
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
      late: () => `database ${this.database}: the server at ${remote} does not tell its schema`,
    });
  }

  #ended(): void {
    if (this.#end !== null) return;
    this.#end =
      this.session.lastError ?? new ConnectionError(`database ${this.database}: the client is closed`);
    this.#current = false;
    for (const replica of [...this.#replicas]) replica.end(this.#end);
    this.#replicas.clear();
  }
}
