import type {
  ColumnSchema,
  JsonObject,
  JsonValue,
  OvsdbClient,
  OvsSchema,
  ReplicaTable,
  TlsOptions,
  WaitOptions,
} from "ovsdb-client-ts";
import { ConnectionError, OvsdbError, ProtocolError } from "ovsdb-client-ts";
import { isJsonObject, parseConstantSchema, TLS_OPTIONS } from "ovsdb-client-ts/internal";
import { describeSplit, groupServers } from "#core/connection/cluster-split";
import type { PoolLimits } from "#core/connection/connection-pool";
import { withPool } from "#core/connection/connection-pool";
import { assessDatabase } from "#core/connection/database-liveness";
import type { DatabaseServers, ProbeLimits } from "#core/connection/database-servers";
import { requireValidRemotes } from "#core/connection/remotes";
import { DEFAULT_TIMEOUT_MS, getResponseTimeout, requireValidTimeout } from "#core/connection/timeouts";
import type { DatabaseName } from "#core/model/index";
import { SCHEMAS, SERVER_CONFIG_TABLES } from "#core/model/index";
import { isZoneRoleInstalled, RBAC_POLICIES, ZONE_ROLE_QUERY } from "#core/model/rbac/index";
import { DATABASE_NAMES } from "#core/model/tables/databases";
import { isUnknownColumn } from "#core/schema/forwarding-settings";
import { is, requireArguments } from "#core/util/arguments";
import { getReadFailureKind } from "#core/util/connection-failures";
import { probeServers } from "../probes/probe-servers.ts";
import type { DumpResult } from "../state/database-dump.ts";
import { isDatabaseDump } from "../state/database-dump.ts";
import type { DatabaseSelection } from "../state/table-selection.ts";
import { toRowSelection } from "../state/table-selection.ts";
import { FOLLOWED_REQUESTS, FOLLOWED_TABLES, followRows, SELECTING_REQUESTS } from "./followed-rows.ts";
import type { Select } from "./read-tables.ts";
import { readTables } from "./read-tables.ts";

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
  /**
   * Reads every table and column of the server's schema, including listeners and TLS settings. Cannot be combined
   * with `selection`. Default false.
   */
  readonly complete?: boolean;
  /** Maximum size of a reply, in bytes. Default 128 MiB. */
  readonly maxMessageSize?: number;
}

const DUMP_OPTIONS = is.object<DumpOptions>({
  tls: TLS_OPTIONS,
  timeout: is.number,
  selection: is.data,
  complete: is.boolean,
  maxMessageSize: is.number,
});

interface ServerDumpOptions extends PoolLimits, Pick<DumpOptions, "selection" | "complete"> {
  /** Reads only the schema and the status of the servers. */
  readonly omitsRows?: boolean;
}

/** How often a dump is tried if the connection is lost while the cluster has a quorum. */
export const MAX_DUMP_ATTEMPTS = 3;

/**
 * Reads one consistent state of a database. Large tables are read in parts, from an up-to-date follower if possible. Of
 * the MAC bindings in SB, only those of links between routers are read, separately, as are the Chassis_Private rows
 * of gateways. Connection and server errors are returned as
 * a `DumpFailure`, not thrown, as is an IC database whose remotes belong to different clusters.
 *
 * @param remotes comma-separated remotes, as in ovsdb(7), "Connection Methods"
 * @throws ProblemError if a remote or the timeout is invalid
 * @example const result = await dumpDatabase("icSb", "tcp:192.0.2.1:6646", { timeout: 5000 });
 */
export async function dumpDatabase(
  database: DatabaseName,
  remotes: string,
  settings: DumpOptions = {},
): Promise<DumpResult> {
  requireArguments(arguments, {
    database: is.required(is.oneOf(...DATABASE_NAMES)),
    remotes: is.name,
    options: DUMP_OPTIONS,
  });
  const { tls = {}, timeout = DEFAULT_TIMEOUT_MS, ...options } = settings;
  requireValidRemotes([remotes]);
  requireValidTimeout(timeout);
  return withPool({ ...options, timeout }, (pool) =>
    dumpServers(pool.getServers(database, { remotes, tls }), { ...options, pool, timeout }),
  );
}

/** @internal Like `dumpDatabase`, on the connections of a pool. */
export async function dumpServers(group: DatabaseServers, options: ServerDumpOptions): Promise<DumpResult> {
  const limits = { timeout: getResponseTimeout(options.timeout) };
  const [result, probe] = await Promise.all([
    fetchFromAnyServer(group, options, limits),
    options.selection === undefined ? probeServers(group, limits) : null,
  ]);
  if (probe === null) return result;
  if (!isDatabaseDump(result)) return { ...result, probe };
  const server = probe.servers.find(({ remote }) => remote === result.remote)?.state ?? null;
  // Check for a split now that `probeServers` has finished. Unlike the dump, it waits for distant servers,
  // and one of those may belong to another cluster.
  return { ...(describeSplitDatabase(group) ?? { ...result, server }), probe };
}

function describeUnreadable({ database, endpoint, servers }: DatabaseServers, reason: string): DumpResult {
  const probe = { timestamp: new Date().toISOString(), servers, index: null, files: [], unverified: false };
  return { database, remote: endpoint.remotes, kind: "unreachable", reason, probe };
}

function describeSplitDatabase(group: DatabaseServers): DumpResult | null {
  const clusters = group.database === "icNb" || group.database === "icSb" ? groupServers(group.servers) : [];
  return clusters.length > 1 ? describeUnreadable(group, describeSplit(clusters)) : null;
}

async function fetchFromAnyServer(
  group: DatabaseServers,
  options: ServerDumpOptions,
  limits: ProbeLimits,
): Promise<DumpResult> {
  const { database, endpoint, connections } = group;
  for (let attempt = 1; ; attempt++) {
    const shared = options.pool.open(database, endpoint);
    // A client that reconnects would wait for an unreachable server until the timeout.
    const own =
      shared.session.lastError === null ? null : options.pool.createClient(group, SCHEMAS[database]);
    // The server may have closed an idle connection while this process was busy.
    const wasIdle = shared.connected;
    try {
      if (connections.length > 1) await group.identify(limits);
      const followers = connections.length > 1 ? await group.waitForFollowers(shared.session.status) : [];
      const client = (own ?? shared) as OvsdbClient;
      return describeSplitDatabase(group) ?? (await fetchTables(group, client, followers, options));
    } catch (error) {
      if (!(error instanceof OvsdbError)) throw error;
      const { hasQuorum, liveness } = assessDatabase(group.servers);
      if (hasQuorum === false) return describeUnreadable(group, `the cluster ${liveness.text}`);
      const canRetry = error instanceof ConnectionError && (wasIdle || hasQuorum === true);
      if (!canRetry || attempt === MAX_DUMP_ATTEMPTS)
        return { database, remote: endpoint.remotes, kind: getReadFailureKind(error), reason: error.message };
    } finally {
      await own?.close();
    }
  }
}

/** Moves a large read to one of `followers`, unless the client is connected to one. @throws OvsdbError */
async function fetchTables(
  group: DatabaseServers,
  client: OvsdbClient,
  followers: readonly string[],
  options: ServerDumpOptions,
): Promise<DumpResult> {
  const { database } = group;
  const { pool, timeout, selection } = options;
  const description: OvsSchema = SCHEMAS[database];
  await client.session.whenCommandsStarted();
  await client.ready({ timeout });
  const { session, serverSchemaJson: schema } = client;
  const timestamp = new Date().toISOString();
  if (!isJsonObject(schema)) throw new ProtocolError("get_schema: the reply is not a schema");
  const served = parseConstantSchema(schema).tables;
  const source = options.complete === true ? (schema as JsonObject & OvsSchema) : description;
  const names = Object.keys(options.omitsRows ? {} : source.tables).filter(
    (name) =>
      served.has(name) &&
      (options.complete === true || !SERVER_CONFIG_TABLES.has(name)) &&
      (selection === undefined || Object.hasOwn(selection, name)),
  );
  const followedTables =
    options.complete === true ? [] : names.filter((name) => FOLLOWED_TABLES.includes(name));
  const selects = names
    .filter((name) => !followedTables.includes(name))
    .flatMap((name) => buildSelects(database, name, source, served.get(name)?.columns, selection?.[name]));
  const readsRole = selection === undefined && description.name in RBAC_POLICIES && served.has("RBAC_Role");
  const rows = Object.fromEntries(names.map((name) => [name, []]));
  const onlyIfSmall = followers.length > 0 && !followers.includes(session.remote ?? "");
  const [followed, reply] = await Promise.all([
    pool.read(session, timeout, (limits) => fetchFollowedRows(client, followedTables, limits)),
    readTables(session, {
      ...options,
      tables: rows,
      selects,
      suffix: readsRole ? ZONE_ROLE_QUERY : [],
      onlyIfSmall,
    }),
  ]);
  if (reply === undefined) {
    const follower = pool.createClient(group, description, { remotes: followers });
    return fetchTables(group, follower, [], options).finally(() => follower.close());
  }
  const role = readsRole ? { hasZoneRole: isZoneRoleInstalled(reply) } : {};
  const tables = { ...rows, ...Object.fromEntries(followed) };
  return { database, remote: session.remote ?? "", timestamp, schema, server: null, ...role, tables };
}

/** Reads the rows that `followRows` selects from some of `FOLLOWED_TABLES`. */
async function fetchFollowedRows(
  client: OvsdbClient,
  tables: readonly string[],
  limits: WaitOptions,
): Promise<ReadonlyMap<string, JsonValue[]>> {
  if (tables.length === 0) return new Map();
  const replica = client.replica({ ...SELECTING_REQUESTS, ...FOLLOWED_REQUESTS });
  try {
    const waitForFollowedRows = followRows(replica);
    await replica.synced(limits);
    await waitForFollowedRows(limits);
    const encodeRows = (table: ReplicaTable) => Array.from(table, (row) => table.encode(row));
    return new Map(tables.map((name) => [name, encodeRows(replica.table(name))]));
  } finally {
    replica.close();
  }
}

/** Builds one `select` per value, because the conditions of a `select` cannot express OR. */
function buildSelects(
  database: DatabaseName,
  table: string,
  schema: OvsSchema,
  has: ReadonlyMap<string, ColumnSchema> | undefined,
  wanted: DatabaseSelection[string] = true,
): Select[] {
  const { columns, where, distinct } = toRowSelection(wanted);
  const described = Object.keys(schema.tables[table]?.columns ?? {});
  const known = described.filter((name) => has?.has(name) && (columns === true || columns.includes(name)));
  const unknown = [...((columns === true && has?.keys()) || [])].filter(
    (name) => !described.includes(name) && isUnknownColumn(database, table, name),
  );
  const select = {
    op: "select",
    table,
    columns: [...(distinct === true ? [] : ["_uuid"]), ...known, ...unknown],
  };
  if (where === undefined) return [{ ...select, where: [] }];
  const { column, values } = where;
  if (column !== "_uuid" && !has?.has(column)) return [];
  return values.map((value) => ({ ...select, where: [toSelectCondition(column, value, has?.get(column))] }));
}

/** Builds the condition (RFC 7047 §5.1) that selects the rows with a value in a column. */
function toSelectCondition(column: string, value: string, schema: ColumnSchema | undefined): JsonValue {
  const isUuid = column === "_uuid" || schema?.key.type === "uuid";
  // ovsdb-server finds a row without a table scan only for `_uuid ==`.
  return [column, schema?.kind === "set" ? "includes" : "==", isUuid ? ["uuid", value] : value];
}
