/** The four databases of a controller: clients, and replicas of what planners read. */
import type {
  ChangeSet,
  DatabaseSchema,
  OvsdbError,
  OvsSchema,
  ReloadRequest,
  Replica,
  TableName,
  TableRequests,
  Transaction,
} from "ovsdb-client-ts";
import { OvsdbClient, ProtocolError, parseRemotes, UnsuitableServerError } from "ovsdb-client-ts";
import type { DatabaseName, RowSource, Schemas } from "../model/index.ts";
import { DATA_PLANE_COLUMNS, SERVER_CONFIG_TABLES } from "../model/index.ts";
import type { MonitorCondition } from "../reconcile/index.ts";
import { listConditionalTables } from "../reconcile/index.ts";
import { icNb } from "../schema/ic-nb.ts";
import { icSb } from "../schema/ic-sb.ts";
import { nb } from "../schema/nb.ts";
import { sb } from "../schema/sb.ts";
import { InitialSyncLock } from "./initial-sync-lock.ts";
import type { ControllerConnectOptions } from "./options.ts";

/**
 * Parsed it can take several times as much, and there are four servers: what is broken must not take all
 * memory.
 */
export const MAX_MESSAGE_BYTES = 128 * 1024 * 1024;

/**
 * Milliseconds between connection attempts. A pending gateway move waits for the next attempt, so the limit
 * is lower than OVN's 8 seconds. Jitter keeps the controllers of all zones from reconnecting together.
 */
const RECONNECT_BACKOFF = { min: 250, max: 1000, jitter: 0.25 };

/** Fewer rows take a server less time than it takes to pass a turn on. */
const MIN_ROWS_FOR_SYNC_LOCK = 2000;

/**
 * Whether what a peer said shows that it never will do: it speaks no OVSDB, or is a relay, which has no locks
 * that count.
 */
function isUnusableServerError(error: OvsdbError | null): boolean {
  if (error?.cause instanceof ProtocolError) return true;
  return error instanceof UnsuitableServerError && error.reason.startsWith("relay ");
}

/** One database: the connection, and the replica that planners read. */
export class DatabaseConnection<S extends OvsSchema> {
  readonly client: OvsdbClient<S>;
  readonly replica: Replica<S>;
  /** Whether the replica may be some time behind the server that transactions go to. */
  readonly relayed: boolean;
  /** null: everything is asked for at once. */
  readonly syncLock: InitialSyncLock | null;
  /** Remotes where something listens that is no server to work with. */
  readonly #unusableRemotes = new Set<string>();
  readonly #remoteCount: number;
  #schema: DatabaseSchema | null = null;
  /** The tables and columns that there were when `schemaChanged` was asked last. */
  #columns = "";

  /** @param syncLockTables tables of which all zones read much */
  constructor(
    schema: S,
    remotes: string,
    options: Omit<ControllerConnectOptions, "remotes" | "readFrom"> & { readonly readFrom?: string },
    tables: TableRequests<S>,
    syncLockTables: readonly string[],
  ) {
    const { maxMessageSize = MAX_MESSAGE_BYTES } = options;
    this.client = new OvsdbClient<S>({
      remotes,
      schema,
      backoff: RECONNECT_BACKOFF,
      ...options,
      maxMessageSize,
    });
    this.relayed = options.readFrom !== undefined;
    this.syncLock =
      syncLockTables.length === 0 || options.readOnly === true
        ? null
        : new InitialSyncLock(this.client.replicationSession);
    this.replica = this.client.replica(tables, {
      onReload: (reload) => void this.#reload(reload, syncLockTables),
    });
    this.#remoteCount = parseRemotes(remotes).length;
    this.client.session.onStateChange((state) => {
      const { remote, lastError } = this.client.session;
      if (remote === null || (state !== "backoff" && state !== "closed")) return;
      if (this.#schema === null && isUnusableServerError(lastError)) this.#unusableRemotes.add(remote);
      else this.#unusableRemotes.delete(remote);
    });
  }

  /** Whether none of the remotes leads to a server: to wait for one is of no use. */
  get allRemotesUnusable(): boolean {
    return this.#unusableRemotes.size >= this.#remoteCount;
  }

  /**
   * Why the database is not connected, as far as it is known, with the remote that was tried last; null while
   * it is.
   */
  get failure(): string | null {
    if (this.client.connected) return null;
    const { remote, lastError } = this.client.session;
    if (lastError === null) return remote === null ? "no connection attempt yet" : `${remote}: no response yet`;
    const { message } = lastError;
    return remote === null || message.startsWith(`${remote}: `) ? message : `${remote}: ${message}`;
  }

  /** What a view reads. */
  get source(): RowSource<S> {
    const schema = () => this.#serverSchema;
    const { replica } = this;
    return {
      table: (name) => replica.table(name),
      get serverSchema() {
        return schema();
      },
    };
  }

  /**
   * A transaction of columns that are only known at run time: planners' operations were typed where they were
   * made.
   */
  transaction(): Transaction<OvsSchema> {
    return this.replica.transaction() as unknown as Transaction<OvsSchema>;
  }

  onChanges(listener: (changes: ChangeSet<S>) => void): void {
    this.replica.subscribe(listener);
  }

  /**
   * Whether the server has other tables or columns than when this was asked last: with the same rows, other
   * things may have to be done.
   */
  schemaChanged(): boolean {
    const tables = [...(this.#serverSchema?.tables ?? [])];
    const columns = tables.map(([name, table]) => `${name}: ${[...table.columns.keys()].join()}`).join("; ");
    const changed = columns !== this.#columns;
    this.#columns = columns;
    return changed;
  }

  async #reload({ send, needsDump }: ReloadRequest, syncLockTables: readonly string[]): Promise<void> {
    const { syncLock, replica } = this;
    // A need names a table of its database.
    const isLarge = syncLockTables.some(
      (table) => replica.table(table as TableName<S>).size >= MIN_ROWS_FOR_SYNC_LOCK,
    );
    // Still busy: the connection was lost before the rows had come for the first time.
    if (syncLock !== null && (isLarge || syncLock.busy) && (await needsDump()))
      await syncLock.runExclusive(send);
    else send();
  }

  get #serverSchema(): DatabaseSchema | null {
    if (this.client.connected) this.#schema = this.client.serverSchema;
    return this.#schema;
  }
}

export type DatabaseConnections = { readonly [D in DatabaseName]: DatabaseConnection<Schemas[D]> };

/** Makes the four connections, not started. */
export function createConnections(
  options: ControllerConnectOptions,
  conditions: readonly MonitorCondition[],
): DatabaseConnections {
  const { remotes, readFrom = {}, ...rest } = options;
  const make = <S extends OvsSchema>(name: DatabaseName, schema: S) => {
    const relays = readFrom[name];
    const more = relays === undefined ? rest : { ...rest, readFrom: relays };
    const syncLockTables = conditions
      .filter((condition) => condition.database === name && condition.needsSyncLock)
      .map(({ table }) => table);
    return new DatabaseConnection(
      schema,
      remotes[name],
      more,
      buildTableRequests(conditions, name, schema),
      syncLockTables,
    );
  };
  return { nb: make("nb", nb), sb: make("sb", sb), icNb: make("icNb", icNb), icSb: make("icSb", icSb) };
}

/**
 * Resolves once all that was written before is known here, as far as it comes by way of relays; null: none
 * does. What a relay that is lost would have told, comes with the next connection.
 */
export function syncRelays(connections: DatabaseConnections): Promise<unknown> | null {
  const relayed = Object.values(connections).filter((connection) => connection.relayed);
  return relayed.length === 0 ? null : Promise.allSettled(relayed.map(({ client }) => client.sync()));
}

/**
 * Every row and column that is described and not only about traffic, except for rows of which only some are
 * needed, or later: those are asked for when it is known which.
 */
function buildTableRequests<S extends OvsSchema>(
  conditions: readonly MonitorCondition[],
  database: DatabaseName,
  schema: S,
): TableRequests<S> {
  const names = Object.keys(schema.tables) as TableName<S>[];
  const conditional = listConditionalTables(conditions, database);
  const request = (name: string) => {
    const unused = DATA_PLANE_COLUMNS[`${database}.${name}`] ?? [];
    if (unused === "all") return { where: false };
    const described = Object.keys(schema.tables[name]?.columns ?? {});
    const columns =
      unused.length === 0 ? {} : { columns: described.filter((column) => !unused.includes(column)) };
    if (!SERVER_CONFIG_TABLES.has(name) && !conditional.has(name)) return columns;
    const byUuid = conditional.get(name) === true ? { conditionColumns: ["_uuid"] } : {};
    return { ...columns, where: false, ...byUuid };
  };
  return Object.fromEntries(names.map((name) => [name, request(name)])) as TableRequests<S>;
}
