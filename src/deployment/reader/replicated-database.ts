import type {
  Change,
  OvsdbClient,
  OvsSchema,
  Replica,
  Session,
  TableRequest,
  TableRequests,
  Uuid,
  WaitOptions,
  Where,
} from "ovsdb-client-ts";
import { ConnectionError, OvsdbError } from "ovsdb-client-ts";
import { isJsonObject } from "ovsdb-client-ts/internal";
import type { ConnectionPool, PoolLimits } from "#core/connection/connection-pool";
import type { DatabaseServers, ProbeLimits } from "#core/connection/database-servers";
import type { DatabaseEndpoint } from "#core/connection/endpoints";
import type { ProbeReport } from "#core/connection/server-status";
import { readUntilSilent } from "#core/connection/timeouts";
import type { DatabaseName, RowSource, Schemas } from "#core/model/index";
import { SCHEMAS, SERVER_CONFIG_TABLES } from "#core/model/index";
import type { ReadFailureKind } from "#core/util/connection-failures";
import { getReadFailureKind } from "#core/util/connection-failures";
import { probeServers } from "../probes/probe-servers.ts";
import { DATAPATH_TABLES, PARENT_COLUMNS } from "../scope/scoped-database.ts";
import type { DumpResult } from "../state/database-dump.ts";
import { isDatabaseDump } from "../state/database-dump.ts";
import type { DatabaseId } from "../state/database-id.ts";
import { createEmptyRowSource } from "../state/deployment-state.ts";
import type { DatabaseLookups } from "../state/row-lookups.ts";
import { toClause } from "../state/row-lookups.ts";
import type { DatabaseSelection } from "../state/table-selection.ts";
import { catchUp } from "./catch-up.ts";
import type { FetchPlan } from "./fetch-planner.ts";
import { listPlannedTables } from "./fetch-planner.ts";
import { FOLLOWED_REQUESTS, followRows, waitForConditions } from "./followed-rows.ts";
import { getUnavailableReason } from "./unavailable-reason.ts";

export interface DeploymentReplicasListener {
  rowChanged(database: ReplicatedDatabase, change: Change): void;
  /**
   * Called once when the initial contents of a database arrive. `rowChanged` is not called for the initial
   * rows.
   */
  loaded(database: ReplicatedDatabase): void;
  /** Called when a database disconnects or reconnects. */
  stateChanged(database: ReplicatedDatabase): void;
  /** Called when a switch is added or deleted, even if its row is not replicated. */
  switchesChanged?(): void;
}

export interface FetchLimits extends PoolLimits {
  /** Whether to wait for a database that has lost its connection, instead of marking it as unreachable. Default: true. */
  readonly waitsForReconnect?: boolean;
  /** For how many milliseconds a database may be silent. If it is set, it replaces `timeout`. */
  readonly maxSilence?: number;
}

function rejectOnDisconnect(replica: Replica, wait: () => Promise<void>): Promise<void> {
  return new Promise((resolve, reject) => {
    const fail = () => reject(new ConnectionError("the connection was lost"));
    if (!replica.complete) return fail();
    const unsubscribe = replica.onStateChange(fail);
    void wait().then(resolve, reject).finally(unsubscribe);
  });
}

/**
 * The replica of one database of a deployment.
 *
 * Invariant: one OVSDB monitor delivers the changes of all tables that the analyses read. The rows therefore
 * form one consistent state, even if they were fetched in several requests.
 */
export class ReplicatedDatabase implements DatabaseId {
  readonly database: DatabaseName;
  readonly zone: number | null;
  #status: DumpResult | undefined;
  #client: OvsdbClient | null = null;
  #replica: Replica | null = null;
  /** The replicas that have only the UUIDs of one table. */
  readonly #uuidReplicas = new Map<string, Replica>();
  readonly #listener: DeploymentReplicasListener;
  readonly #selection: DatabaseSelection | undefined;
  #lookups: DatabaseLookups;
  /** The failure of a client that `keepConnected` has replaced. It applies until the first load. */
  #initialError: OvsdbError | null = null;
  /** The tables that were at first replicated only in part. */
  readonly partialTables: readonly string[];
  #waitForFollowedRows: ((limits: WaitOptions) => Promise<void>) | undefined;
  #wasLoaded = false;
  #probe: ProbeReport | null = null;

  constructor(
    where: DatabaseId,
    client: OvsdbClient | null,
    listener: DeploymentReplicasListener,
    selection?: DatabaseSelection,
  ) {
    this.database = where.database;
    this.zone = where.zone;
    this.#listener = listener;
    this.#selection = selection;
    this.partialTables = selection === undefined ? listPlannedTables(this.database) : [];
    this.#lookups = Object.fromEntries(this.partialTables.map((table) => [table, []]));
    if (client !== null) this.#replicate(client);
  }

  #replicate(client: OvsdbClient): void {
    const requests: TableRequests<OvsSchema> = buildTableRequests<OvsSchema>(
      SCHEMAS[this.database],
      this.#selection,
    );
    const partial = Object.entries(this.#buildConditions()).map(([table, condition]) => [
      table,
      { ...requests[table], where: condition, conditionColumns: ["_uuid"] },
    ]);
    this.#client = client;
    this.#uuidReplicas.clear();
    // Request the UUIDs of the switches and routers first. The server answers in order, so they have arrived
    // by the time the main replica is complete.
    for (const table of DATAPATH_TABLES) if (this.partialTables.includes(table)) this.#count(table);
    this.#uuidReplicas.get("Logical_Switch")?.subscribe(() => this.#listener.switchesChanged?.());
    const hasBindings =
      this.database === "sb" && (this.#selection === undefined || "MAC_Binding" in this.#selection);
    this.#replica = client.replica({
      ...requests,
      ...Object.fromEntries(partial),
      ...(hasBindings && FOLLOWED_REQUESTS),
    });
    if (hasBindings) this.#waitForFollowedRows = followRows(this.#replica);
    this.#replica.subscribe((changes) => {
      if (changes.initial) this.#listener.loaded(this);
      else for (const change of changes) this.#listener.rowChanged(this, change);
    });
    this.#replica.onStateChange((complete) => {
      this.#wasLoaded ||= complete;
      if (complete) this.#initialError = null;
      this.#listener.stateChanged(this);
    });
  }

  /**
   * Waits for the initial contents. Returns without an error if the database is unreachable; see `unavailableReason`.
   *
   * @param reconnects whether to enable automatic reconnection afterwards
   */
  async load(pool: ConnectionPool, timeoutMs: number, reconnects = true): Promise<void> {
    const [client, replica] = [this.#client, this.#replica];
    if (client === null || replica === null) return;
    try {
      await pool.read(client.session, timeoutMs, async (limits) => {
        await replica.synced(limits);
        await this.#waitForFollowedRows?.(limits);
      });
      if (reconnects) client.session.setRetry(true);
    } catch (error) {
      if (!(error instanceof OvsdbError)) throw error;
    }
  }

  /** Enables automatic reconnection even if `load` has failed. A client that has given up is replaced. */
  keepConnected(pool: ConnectionPool, endpoint: DatabaseEndpoint): void {
    if (this.#client?.session.state === "closed") {
      this.#initialError = this.#client.session.lastError;
      // The client is not shared, because a dump would wait for its first connection until the timeout.
      this.#replicate(pool.createClient(pool.getServers(this.database, endpoint), SCHEMAS[this.database]));
    }
    this.#client?.session.setRetry(true);
  }

  /**
   * Waits until the replica contains every transaction that was committed before this call. If that fails, the
   * database counts as unreachable until it is loaded again, because its rows may be out of date.
   */
  async catchUp(servers: DatabaseServers, timeoutMs: number): Promise<void> {
    await this.waitOrMarkUnreachable((client, replica) => catchUp(client, replica, servers, timeoutMs));
  }

  /** Sends the requests of a plan, and waits for their rows. A failure has the same effect as in `catchUp`. */
  async fetch(
    { lookups, counted, large }: FetchPlan,
    { pool, timeout, maxSilence, waitsForReconnect = true }: FetchLimits,
  ): Promise<void> {
    for (const table of counted) this.#count(table);
    this.#lookups = lookups;
    const listers = new Map(large.map((table) => [table, () => this.listUuids(table) ?? []]));
    const acknowledged = this.#replica?.setConditionsInParts(this.#buildConditions(), listers);
    // An unreachable database is not waited for. It uses the new conditions when it connects.
    acknowledged?.catch(() => {});
    const waitForRows = async (limits: WaitOptions) => {
      await waitForConditions(acknowledged, limits);
      await this.#waitForFollowedRows?.(limits);
      for (const [table, replica] of this.#uuidReplicas) {
        await replica.synced(limits);
        if (table in lookups || table === "Logical_Switch") continue;
        replica.close();
        this.#uuidReplicas.delete(table);
      }
    };
    const read = (session: Session) =>
      maxSilence === undefined
        ? pool.read(session, timeout, waitForRows)
        : readUntilSilent(session, maxSilence, waitForRows);
    await this.waitOrMarkUnreachable(({ session }, replica) =>
      waitsForReconnect ? read(session) : rejectOnDisconnect(replica, () => read(session)),
    );
  }

  #count(table: string): void {
    if (this.#client !== null && !this.#uuidReplicas.has(table))
      this.#uuidReplicas.set(table, this.#client.replica({ [table]: { columns: [] } }));
  }

  /**
   * Lists the UUIDs of all rows of a table, including the rows that are not replicated. They come from the
   * table's UUID-only replica, or else from its parent table (`PARENT_COLUMNS`) if that is replicated in
   * full. Returns null if neither source is available.
   */
  listUuids(table: string): Uuid[] | null {
    const counted = this.#uuidReplicas.get(table);
    if (counted !== undefined)
      return counted.monitorMethod === null ? null : Array.from(counted.table(table), ({ _uuid }) => _uuid);
    const [parent, column = ""] = PARENT_COLUMNS[table] ?? [];
    if (parent === undefined || parent in this.#lookups || this.#replica === null) return null;
    const uuids: Uuid[] = [];
    // The cast is safe because the column is a set of references.
    for (const row of this.#replica.table(parent))
      for (const uuid of row[column] as readonly Uuid[]) uuids.push(uuid);
    return uuids;
  }

  /** Stops replicating. The connection stays open. */
  close(): void {
    this.#replica?.close();
    for (const replica of this.#uuidReplicas.values()) replica.close();
  }

  /** Takes the status of the servers from a dump without rows. If that dump has failed, the database is unreachable. */
  setStatus(status: DumpResult): void {
    this.#status = status;
    if (isDatabaseDump(status)) return;
    this.#wasLoaded = false;
    this.close();
  }

  /** Whether the rows can be used. They may be outdated; see `unavailableReason`. */
  get isLoaded(): boolean {
    return this.#wasLoaded;
  }

  #buildConditions(): Record<string, Where> {
    return Object.fromEntries(
      this.partialTables.map((table) => [
        table,
        this.#lookups[table]?.map((lookup) => toClause(this.database, table, lookup)) ?? true,
      ]),
    );
  }

  /** Runs a request if the database is loaded. A failure has the same effect as in `catchUp`. */
  async waitOrMarkUnreachable(wait: (client: OvsdbClient, replica: Replica) => Promise<void>): Promise<void> {
    if (this.#client === null || this.#replica === null || !this.#wasLoaded) return;
    try {
      await wait(this.#client, this.#replica);
    } catch (error) {
      if (!(error instanceof OvsdbError)) throw error;
      this.#wasLoaded = false;
      const { session } = this.#client;
      if (session.connected) session.forceReconnect(error.message.replace(`${session.remote}: `, ""));
      else this.#listener.stateChanged(this);
    }
  }

  /**
   * Returns the replica so that the caller can run transactions. Returns null if the database has never been
   * loaded.
   */
  getReplica<D extends DatabaseName>(_database: D): Replica<Schemas[D]> | null {
    // The cast is safe because the replica was created from this database's schema.
    return this.#wasLoaded ? (this.#replica as unknown as Replica<Schemas[D]>) : null;
  }

  /** The most recent connection failure, or null. */
  get lastError(): OvsdbError | null {
    return this.#client?.session.lastError ?? this.#initialError;
  }

  /** The kind of `lastError`. */
  get failureKind(): ReadFailureKind {
    return getReadFailureKind(this.lastError);
  }

  /** The message of `lastError`. */
  get connectionError(): string | null {
    return this.lastError?.message ?? null;
  }

  /** Whether a server has completed the handshake. The rows can take much longer. */
  get hasResponded(): boolean {
    return this.#client?.session.connected === true;
  }

  /** A counter that increases when data arrives on the current connection. */
  get progress(): number {
    return this.#client?.session.connection?.progress ?? 0;
  }

  get isConfigured(): boolean {
    return this.#client !== null;
  }

  /** Why the database is unavailable; null if it is in sync. */
  get unavailableReason(): string | null {
    if (this.#client === null || this.#replica === null) return "no remote configured";
    return getUnavailableReason(this.#replica, this);
  }

  /** The database's dump, without any rows. Use `rows` to get the contents. */
  get dumpResult(): DumpResult {
    const { database, unavailableReason: trouble } = this;
    const status = this.#status;
    if (status !== undefined && (this.#wasLoaded || !isDatabaseDump(status))) return status;
    const remote = this.#client?.session.remote ?? (this.#client === null ? null : "");
    const probeField = this.#probe === null ? {} : { probe: this.#probe };
    if (!this.#wasLoaded)
      return {
        database,
        remote,
        kind: this.failureKind,
        reason: trouble ?? "no response yet",
        ...probeField,
      };
    const schema = this.#client?.serverSchemaJson;
    return {
      database,
      remote: remote ?? "",
      timestamp: new Date().toISOString(),
      schema: isJsonObject(schema) ? schema : {},
      server: this.#probe?.servers.find((server) => server.remote === remote)?.state ?? null,
      ...probeField,
      tables: {},
    };
  }

  /** Probes all of the database's servers. `doctor` uses the results. */
  async refreshProbe(servers: DatabaseServers, limits: ProbeLimits): Promise<void> {
    this.#probe = await probeServers(servers, limits);
  }

  rows<D extends DatabaseName>(database: D): RowSource<Schemas[D]> {
    const [client, replica] = [this.#client, this.#replica];
    if (client === null || replica === null || !this.#wasLoaded) return createEmptyRowSource(database);
    return {
      // The cast is safe because the replica was created from this database's schema.
      table: (name) => (replica as unknown as RowSource<Schemas[D]>).table(name),
      get serverSchema() {
        return client.serverSchema;
      },
    };
  }

  /** Like `rows`, but the result does not change afterwards. */
  snapshot<D extends DatabaseName>(database: D): RowSource<Schemas[D]> {
    const snapshot = this.getReplica(database)?.snapshot();
    if (snapshot === undefined) return createEmptyRowSource(database);
    return { table: (name) => snapshot.table(name), serverSchema: this.#client?.serverSchema ?? null };
  }
}

/**
 * Builds the monitor requests for the tables of a database. A table that is not selected gets an empty
 * request instead of being omitted, because reconcilers expect every table to exist in the replica.
 */
export function buildTableRequests<S extends OvsSchema>(
  schema: S,
  selection: DatabaseSelection | undefined,
): TableRequests<S> {
  const requests = Object.keys(schema.tables).map((name): [string, TableRequest] => {
    if (SERVER_CONFIG_TABLES.has(name)) return [name, EMPTY_TABLE_REQUEST];
    const wanted = selection === undefined ? true : selection[name];
    if (wanted === undefined) return [name, EMPTY_TABLE_REQUEST];
    const columns = wanted === true || !("columns" in wanted) ? wanted : wanted.columns;
    return [name, columns === true ? {} : { columns }];
  });
  // The cast is safe because the table and column names come from `schema`.
  return Object.fromEntries(requests) as TableRequests<S>;
}

const EMPTY_TABLE_REQUEST: TableRequest = { columns: [], where: false };
