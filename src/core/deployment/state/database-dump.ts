import type { ColumnSchema, JsonObject, JsonValue, OvsSchema, TlsOptions } from "ovsdb-client-ts";
import {
  ConnectionError,
  isJsonObject,
  MemoryDatabase,
  OvsdbError,
  ProtocolError,
  parseConstantSchema,
  Session,
} from "ovsdb-client-ts";
import type { DatabaseName } from "#core/model/index";
import { DATABASE_LABELS, SCHEMAS, SERVER_CONFIG_TABLES } from "#core/model/index";
import { isZoneRoleInstalled, RBAC_POLICIES, ZONE_ROLE_QUERY } from "#core/model/rbac/index";
import { describeSplit } from "../liveness/cluster-split.ts";
import { assessDatabase, isSplit, listMembers } from "../liveness/database-liveness.ts";
import { getResponseTimeout } from "../liveness/probe-liveness.ts";
import { identifyServers, PROBE_TIMEOUT_MS, probeServers } from "../liveness/probe-servers.ts";
import type { ProbeReport, ServerState } from "../liveness/server-status.ts";
import type { IncrementalLoader } from "./incremental-loader.ts";
import type { DatabaseLookups, RowLookup } from "./row-lookups.ts";
import { encodeLookup } from "./row-lookups.ts";
import type { DatabaseSelection } from "./table-selection.ts";
import { applyRowSelection, toRowSelection } from "./table-selection.ts";

/** The contents of one database, read in a single transaction. */
export interface DatabaseDump {
  readonly database: DatabaseName;
  /** The remote that served the dump. */
  readonly remote: string;
  /** Time of the dump: ISO 8601, UTC. */
  readonly timestamp: string;
  /** The server's schema (RFC 7047 §3.2). */
  readonly schema: JsonObject;
  /** The server's status, or null if the server was not probed or does not report a status. */
  readonly server: ServerState | null;
  /** The status of all servers of the database, if they were probed. */
  readonly probe?: ProbeReport;
  /** The result of `isZoneRoleInstalled`. Set only in a full dump of an IC database with RBAC tables. */
  readonly hasZoneRole?: boolean;
  /**
   * The rows in `select` format, keyed by table name. Unless the dump is `complete`, a table or column is
   * included only if it is supported by both this package and the server.
   */
  readonly tables: Readonly<Record<string, readonly JsonValue[]>>;
}

/** Why a database could not be read. */
export interface UnreachableDatabase {
  readonly database: DatabaseName;
  /** null if no remote is configured. */
  readonly remote: string | null;
  readonly reason: string;
  readonly probe?: ProbeReport;
}

/** A database's contents, or the reason why it could not be read. */
export type DumpResult = DatabaseDump | UnreachableDatabase;

/**
 * Whether the database was read.
 *
 * @example if (!isDatabaseDump(result)) console.error(result.reason);
 */
export function isDatabaseDump(dumpResult: DumpResult): dumpResult is DatabaseDump {
  return "tables" in dumpResult;
}

/** Formats the database name, the remote and the error for display. */
export function describeUnreachable({ database, remote, reason }: UnreachableDatabase): string {
  const name = DATABASE_LABELS[database];
  const namesServers =
    remote?.includes(",") === true && remote.split(",").some((one) => reason.includes(one));
  return remote === null || reason.startsWith(remote) || namesServers
    ? `${name}: ${reason}`
    : `${name}: ${remote}: ${reason}`;
}

/** Options of `dumpDatabase`. */
export interface DumpOptions {
  /** Credentials for `ssl:` remotes. */
  readonly tls?: TlsOptions;
  /** Timeout of each request, in milliseconds. Default 30,000. */
  readonly timeout?: number;
  /**
   * The tables and columns to read. By default, all tables used by this package are read. The default also
   * includes probing the status of each server.
   */
  readonly selection?: DatabaseSelection;
  /** @internal The rows to read. Default: all. */
  readonly lookups?: DatabaseLookups | undefined;
  /**
   * Reads every table and column of the server's schema, including listeners and TLS settings. Cannot be combined
   * with `selection`. Default false.
   */
  readonly complete?: boolean;
  /** Maximum size of a reply, in bytes. Default 128 MiB. */
  readonly maxMessageSize?: number;
  /** @internal Takes rows from the reply as they arrive. The dump then lacks these rows. */
  readonly loader?: IncrementalLoader | undefined;
}

const REQUEST_TIMEOUT_MS = 30_000;
/** How often a dump is tried if the connection is lost while the cluster has a quorum. */
const MAX_DUMP_ATTEMPTS = 3;
/** The default limit on the size of a reply. The limit is large enough for a table of 400,000 routes. */
const MAX_MESSAGE_BYTES = 128 * 1024 * 1024;

/**
 * Reads a database in one transaction. Connection and server errors are returned as an `UnreachableDatabase`,
 * not thrown. An IC database whose remotes belong to different clusters is not read, and counts as unreachable.
 *
 * @param remotes comma-separated remotes, as in ovsdb(7), "Connection Methods"
 * @example const result = await dumpDatabase("icSb", "tcp:192.0.2.1:6646", { timeout: 5000 });
 */
export async function dumpDatabase(
  database: DatabaseName,
  remotes: string,
  options: DumpOptions = {},
): Promise<DumpResult> {
  const { tls = {}, timeout = REQUEST_TIMEOUT_MS, selection } = options;
  const limits = {
    timeout: Math.min(timeout, PROBE_TIMEOUT_MS),
    electionTimeout: getResponseTimeout(timeout),
  };
  const isFullDump = selection === undefined;
  const hasSeveral = remotes.includes(",");
  if (!isFullDump && !hasSeveral) return (await fetchTables(database, remotes, options)).result;
  for (let attempt = 1; ; attempt++) {
    const pendingProbe = (isFullDump ? probeServers : identifyServers)(database, remotes, { tls, ...limits });
    const earlyFetch = hasSeveral ? null : fetchTables(database, remotes, options);
    const [probe] = await Promise.all([pendingProbe, earlyFetch]);
    const servers = assessDatabase(probe.servers);
    const unreadable = (reason: string) => ({ database, remote: remotes, reason, probe });
    if (isSplit(servers) && (database === "icNb" || database === "icSb"))
      return unreadable(describeSplit(servers.clusters));
    // Skip unresponsive servers, which would otherwise block the dump until the request timeout.
    const reachable = listMembers(servers, "leader", "follower", "up", "disconnected").join(",");
    const { result, wasDisconnected } = await (earlyFetch ??
      fetchTables(database, reachable || remotes, options));
    if (isDatabaseDump(result)) {
      const server = probe.servers.find(({ remote }) => remote === result.remote)?.state ?? null;
      return isFullDump ? { ...result, server, probe } : result;
    }
    if (servers.hasQuorum === false) return unreadable(`the cluster ${servers.liveness.text}`);
    if (!wasDisconnected || servers.hasQuorum !== true || attempt === MAX_DUMP_ATTEMPTS)
      return isFullDump ? { ...result, probe } : result;
  }
}

async function fetchTables(
  database: DatabaseName,
  remotes: string,
  options: DumpOptions,
): Promise<{ readonly result: DumpResult; readonly wasDisconnected?: boolean }> {
  const { tls, timeout = REQUEST_TIMEOUT_MS, selection, maxMessageSize = MAX_MESSAGE_BYTES } = options;
  const description: OvsSchema = SCHEMAS[database];
  const session = new Session({
    remotes,
    database: description.name,
    // Followers and relays can serve reads.
    leaderOnly: false,
    retry: false,
    connectTimeout: Math.min(timeout, PROBE_TIMEOUT_MS),
    maxMessageSize,
    ...(tls === undefined ? {} : { tls }),
  });
  try {
    session.start();
    const connection = await session.whenUp({ timeout });
    const timestamp = new Date().toISOString();
    const schema = await session.request("get_schema", [description.name], { timeout });
    if (!isJsonObject(schema)) throw new ProtocolError("get_schema: the reply is not a schema");
    const served = parseConstantSchema(schema).tables;
    const source = options.complete === true ? (schema as JsonObject & OvsSchema) : description;
    const names = Object.keys(source.tables).filter(
      (name) =>
        served.has(name) &&
        (options.complete === true || !SERVER_CONFIG_TABLES.has(name)) &&
        (selection === undefined || Object.hasOwn(selection, name)),
    );
    const selects = names.flatMap((name) =>
      buildSelects(name, source, served.get(name)?.columns, selection?.[name], options.lookups?.[name]),
    );
    const readsRole = selection === undefined && description.name in RBAC_POLICIES && served.has("RBAC_Role");
    const operations = readsRole ? [...selects, ...ZONE_ROLE_QUERY] : selects;
    connection.addPartialMessageReader(({ message: { result } }) => {
      const arrived = selects.map(({ table }, i) => [table, findRows(result, i) ?? []]);
      options.loader?.takeRows({ database, schema, tables: Object.fromEntries(arrived) });
      return false;
    });
    const reply = await session.request("transact", [description.name, ...operations], { timeout });
    const role = readsRole ? { hasZoneRole: isZoneRoleInstalled(reply) } : {};
    const readTable = (name: string) =>
      selects.flatMap(({ table }, i) => (table === name ? extractRows(reply, i, table) : []));
    const tables = Object.fromEntries(names.map((name) => [name, readTable(name)]));
    const remote = session.remote ?? remotes;
    return { result: { database, remote, timestamp, schema, server: null, ...role, tables } };
  } catch (error) {
    if (!(error instanceof OvsdbError)) throw error;
    const result = { database, remote: remotes, reason: error.message };
    return { result, wasDisconnected: error instanceof ConnectionError };
  } finally {
    await session.close();
  }
}

interface SelectOperation extends JsonObject {
  readonly table: string;
}

/** Builds one `select` per value, because the conditions of a `select` cannot express OR. */
function buildSelects(
  table: string,
  schema: OvsSchema,
  has: ReadonlyMap<string, ColumnSchema> | undefined,
  wanted: DatabaseSelection[string] = true,
  lookups?: readonly RowLookup[],
): SelectOperation[] {
  const { columns, where, distinct } = toRowSelection(wanted);
  const described = Object.keys(schema.tables[table]?.columns ?? {});
  const known = described.filter((name) => has?.has(name) && (columns === true || columns.includes(name)));
  const select = { op: "select", table, columns: distinct === true ? known : ["_uuid", ...known] };
  const wantedRows = lookups ?? where?.values.map((value) => ({ column: where.column, value }));
  if (wantedRows === undefined) return [{ ...select, where: [] }];
  return wantedRows
    .filter(({ column }) => column === "_uuid" || has?.has(column))
    .map((lookup) => ({ ...select, where: [encodeLookup(lookup, has?.get(lookup.column))] }));
}

function findRows(reply: JsonValue | undefined, index: number): readonly JsonValue[] | undefined {
  const result = Array.isArray(reply) ? reply[index] : undefined;
  return isJsonObject(result) && Array.isArray(result.rows) ? result.rows : undefined;
}

function extractRows(reply: JsonValue, index: number, table: string): readonly JsonValue[] {
  const rows = findRows(reply, index);
  if (rows !== undefined) return rows;
  const result = Array.isArray(reply) ? reply[index] : undefined;
  const details = isJsonObject(result) ? `: ${String(result.error)} ${String(result.details ?? "")}` : "";
  throw new ProtocolError(`cannot read table ${table}${details}`);
}

/**
 * Adds a placeholder UUID to a row that has no UUID. The results of a `distinct` selection have no UUIDs, but
 * a row cannot be loaded without a UUID.
 */
function withSyntheticUuid(row: JsonValue, index: number): JsonValue {
  if (!isJsonObject(row) || Object.hasOwn(row, "_uuid")) return row;
  return { _uuid: ["uuid", `00000000-0000-0000-0000-${String(index).padStart(12, "0")}`], ...row };
}

/** Filters a dump so that it contains only the data that the server would have returned for `selection`. */
export function filterDump(dump: DumpResult, selection: DatabaseSelection): DumpResult {
  if (!isDatabaseDump(dump)) return dump;
  const kept = Object.entries(dump.tables).flatMap(([table, rows]) => {
    const wanted = selection[table];
    return wanted === undefined
      ? []
      : [[table, wanted === true ? rows : applyRowSelection(rows, wanted)] as const];
  });
  return { ...dump, tables: Object.fromEntries(kept) };
}

/**
 * Loads a dump into an in-memory database.
 *
 * @param database the database that receives the rows; default: a new database
 * @throws ProtocolError or SchemaError if the dump does not match the schema.
 */
export function loadDump<S extends OvsSchema>(
  description: S,
  { schema, tables }: DatabaseDump,
  database = new MemoryDatabase(description, parseConstantSchema(schema)),
): MemoryDatabase<S> {
  for (const [table, rows] of Object.entries(tables))
    if (Object.hasOwn(description.tables, table)) database.load(table, rows.map(withSyntheticUuid));
  return database;
}
