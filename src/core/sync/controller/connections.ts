/** The OVSDB clients and replicas of a controller's four databases. */

import type {
  DatabaseSchema,
  OvsdbError,
  OvsSchema,
  ReloadRequest,
  Replica,
  TableName,
  TableRequests,
  TlsOptions,
  Transaction,
} from "ovsdb-client-ts";
import { ConnectionError, OvsdbClient, ProtocolError } from "ovsdb-client-ts";
import { parseRemotes } from "ovsdb-client-ts/internal";
import { MAX_MESSAGE_BYTES } from "#core/connection/server-connection";
import { RECONNECT_BACKOFF } from "#core/connection/timeouts";
import type { DatabaseName, RowSource, Schemas } from "#core/model/index";
import { DATA_PLANE_COLUMNS, SERVER_CONFIG_TABLES } from "#core/model/index";
import { icNb } from "#core/schema/ic-nb";
import { icSb } from "#core/schema/ic-sb";
import { nb } from "#core/schema/nb";
import { sb } from "#core/schema/sb";
import type { MonitorCondition } from "../plan/index.ts";
import { listConditionalTables } from "../plan/index.ts";
import { InitialSyncLock } from "./initial-sync-lock.ts";
import type { ControllerConnectOptions } from "./options.ts";

/**
 * The minimum number of rows for which a dump requires the initial sync lock. Sending a smaller dump is
 * faster than passing the lock to the next controller.
 */
const MIN_ROWS_FOR_SYNC_LOCK = 2000;

/**
 * Checks whether a connection error is permanent. That is the case if this user may not open the socket, or if the
 * peer serves other databases, is not an OVSDB server, or is a relay. A relay does not share its locks.
 */
export function isUnusableServerError(error: OvsdbError | null): boolean {
  return (
    error?.cause instanceof ProtocolError || (error instanceof ConnectionError && error.kind !== "other")
  );
}

/** The client and the replica of one database. */
export class DatabaseConnection<S extends OvsSchema> {
  readonly client: OvsdbClient<S>;
  readonly replica: Replica<S>;
  /** Whether the replica reads from a relay and may lag behind the server that receives transactions. */
  readonly relayed: boolean;
  /**
   * The lock that ensures that only one controller at a time requests a large dump. Null if this connection
   * does not use such a lock.
   */
  readonly syncLock: InitialSyncLock | null;
  /** The remotes that do not lead to a usable server. */
  readonly #unusableRemotes = new Set<string>();
  readonly #remoteCount: number;
  /**
   * The last connection error. Unlike `session.lastError`, it is kept after a reconnect until the replica is
   * complete, because the next dump may fail in the same way.
   */
  #lastError: OvsdbError | null = null;
  #schema: DatabaseSchema | null = null;
  /** The tables and columns that the server had when `schemaChanged` was last called. */
  #columns = "";

  /** @param syncLockTables the tables that have a large initial dump in every zone */
  constructor(
    schema: S,
    remotes: string,
    options: Omit<ControllerConnectOptions, "remotes" | "readFrom" | "tls"> & {
      readonly readFrom?: string;
      readonly tls?: TlsOptions;
    },
    tables: TableRequests<S>,
    syncLockTables: readonly string[],
  ) {
    const { maxMessageSize = MAX_MESSAGE_BYTES, readFrom, log, tls, commands, retry } = options;
    this.client = new OvsdbClient<S>({
      remotes,
      schema,
      backoff: RECONNECT_BACKOFF,
      readFrom,
      log,
      tls,
      commands,
      retry,
      ...options.session,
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
    this.replica.onStateChange((complete) => {
      if (complete) this.#lastError = null;
    });
    this.#remoteCount = parseRemotes(remotes).length;
    this.client.session.onStateChange((state) => {
      const { remote, lastError } = this.client.session;
      this.#lastError = lastError ?? this.#lastError;
      if (remote === null || (state !== "backoff" && state !== "closed")) return;
      if (this.#schema === null && isUnusableServerError(lastError)) this.#unusableRemotes.add(remote);
      else this.#unusableRemotes.delete(remote);
    });
  }

  /** Whether every remote leads to an unusable peer. If so, there is no point in waiting for a connection. */
  get allRemotesUnusable(): boolean {
    return this.#unusableRemotes.size >= this.#remoteCount;
  }

  /** The last connection error since the replica was last complete, or null. */
  get lastError(): OvsdbError | null {
    return this.#lastError;
  }

  /** The last remote and its connection error; null if the client is connected and has had no error since its last dump. */
  get failure(): string | null {
    const { remote } = this.client.session;
    const lastError = this.#lastError;
    if (lastError === null && this.client.connected) return null;
    if (lastError === null)
      return remote === null ? "no connection attempt yet" : `${remote}: no response yet`;
    const { message } = lastError;
    return remote === null || message.startsWith(`${remote}: `) ? message : `${remote}: ${message}`;
  }

  /** The row source for a `ControllerView`. */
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
   * Starts an untyped transaction. The operations were already type-checked in the reconcilers that planned
   * them.
   */
  transaction(): Transaction<OvsSchema> {
    return this.replica.transaction() as unknown as Transaction<OvsSchema>;
  }

  /**
   * Checks whether the server's tables or columns have changed since the last call. Such a change can alter
   * the operations that reconcilers plan.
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
    // The cast is safe, because the table names come from this database's monitor conditions.
    const isLarge = syncLockTables.some(
      (table) => replica.table(table as TableName<S>).size >= MIN_ROWS_FOR_SYNC_LOCK,
    );
    // If the connection was lost during the initial dump, the sync lock is still marked as busy. The new dump
    // then takes the lock even if the replica has few rows.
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

/** Creates the four connections without starting them. */
export function createConnections(
  options: ControllerConnectOptions,
  conditions: readonly MonitorCondition[],
): DatabaseConnections {
  const { remotes, readFrom = {}, tls, ...rest } = options;
  const make = <S extends OvsSchema>(name: DatabaseName, schema: S) => {
    const syncLockTables = conditions
      .filter((condition) => condition.database === name && condition.needsSyncLock)
      .map(({ table }) => table);
    return new DatabaseConnection(
      schema,
      remotes[name],
      { ...rest, readFrom: readFrom[name], tls: tls?.[name] },
      buildTableRequests(conditions, name, schema),
      syncLockTables,
    );
  };
  return { nb: make("nb", nb), sb: make("sb", sb), icNb: make("icNb", icNb), icSb: make("icSb", icSb) };
}

/**
 * Waits until the replicas that read from relays contain all earlier writes. Returns null if no relay is
 * used. Errors are ignored, because a replica catches up when it reconnects.
 */
export function syncRelays(connections: DatabaseConnections): Promise<unknown> | null {
  const relayed = Object.values(connections).filter((connection) => connection.relayed);
  return relayed.length === 0 ? null : Promise.allSettled(relayed.map(({ client }) => client.sync()));
}

/**
 * Builds the initial monitor requests. The requests exclude data plane columns and server configuration.
 * Tables that have a monitor condition are initially empty.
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
    // Without a list, the replica would also monitor the unknown columns of a newer schema.
    const columns = { columns: described.filter((column) => !unused.includes(column)) };
    if (!SERVER_CONFIG_TABLES.has(name) && !conditional.has(name)) return columns;
    const byUuid = conditional.get(name) === true ? { conditionColumns: ["_uuid"] } : {};
    return { ...columns, where: false, ...byUuid };
  };
  return Object.fromEntries(names.map((name) => [name, request(name)])) as TableRequests<S>;
}
