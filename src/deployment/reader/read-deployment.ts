/** Reads one state of a deployment, from servers or from files. */

import type { OvsdbClient } from "ovsdb-client-ts";
import { ConnectionError } from "ovsdb-client-ts";
import { findSplitError } from "#core/connection/cluster-guard";
import type { ConnectionLimits, ConnectionPool } from "#core/connection/connection-pool";
import { withPool } from "#core/connection/connection-pool";
import type { DeploymentEndpoints } from "#core/connection/endpoints";
import type { DatabaseName, Schemas } from "#core/model/index";
import { SCHEMAS } from "#core/model/index";
import { ProblemError } from "#core/util/problem";
import { inheritDownGateways } from "../gateways/bypassed-gateways.ts";
import { markIgnoredZones } from "../scope/ignored-zones.ts";
import { buildScopedState, collectRows } from "../scope/select-domains.ts";
import type { DumpFailure, DumpResult } from "../state/database-dump.ts";
import { isDatabaseDump } from "../state/database-dump.ts";
import type { DatabaseId } from "../state/database-id.ts";
import type { DeploymentDumps } from "../state/deployment-state.ts";
import { DeploymentState, filterDeploymentDumps, loadDeploymentRows } from "../state/deployment-state.ts";
import type { IncrementalLoader } from "../state/incremental-loader.ts";
import type { DatabaseSelection, TableSelection } from "../state/table-selection.ts";
import { findEndpoint } from "./deployment-replicas.ts";
import { dumpServers, MAX_DUMP_ATTEMPTS } from "./dump-database.ts";
import type { DumpDeploymentOptions, LivenessMode } from "./dump-deployment.ts";
import { dumpDeployment, readWithLiveness } from "./dump-deployment.ts";
import { LiveDeployment } from "./live-deployment.ts";
import type { Need } from "./need.ts";
import { EVERYTHING, needInterconnection, ROUTE_TABLES } from "./need.ts";

/** Live databases. */
interface ServerSource extends ConnectionLimits {
  readonly endpoints: DeploymentEndpoints;
  /** Default: `passive`. With `identify`, the servers are not probed either. */
  readonly liveness?: LivenessMode | undefined;
  /**
   * The result of an earlier read. If it includes a liveness result, that result is reused. A database that
   * was unreadable then is not retried.
   */
  readonly before?: DeploymentDumps | undefined;
  /** Whether an IC database whose remotes belong to different clusters is unreadable, instead of an error. */
  readonly diagnosesSplit?: boolean | undefined;
}

/** The contents of files. */
export interface StoredSource {
  readonly dumps: DeploymentDumps;
  /**
   * The loader that moved rows out of `dumps` while the snapshot was parsed. `Need.routePrefixes` does not
   * filter those rows.
   */
  readonly loader?: IncrementalLoader | undefined;
}

export type DeploymentSource = ServerSource | StoredSource;

type PooledSource = ServerSource & { readonly pool: ConnectionPool };

/**
 * Reads the rows of a need. Unreadable databases and ignored zones are marked as such.
 *
 * @throws ProblemError if the domains cannot be selected, an IC database is split, or a file has invalid rows
 * @example const deployment = await readDeployment({ endpoints, timeout: 30_000 }, needInterconnection());
 */
export async function readDeployment(source: DeploymentSource, need: Need): Promise<DeploymentState> {
  if ("dumps" in source) return markIgnoredZones(selectStoredRows(source, need));
  const known = source.before?.liveness;
  const [{ dumps, rows }, liveness = known] = await withPool(source, (pool) =>
    readWithLiveness(source.endpoints, { ...source, pool, liveness: known ? "none" : source.liveness }, () =>
      readServers({ ...source, pool }, need),
    ),
  );
  return markIgnoredZones(new DeploymentState({ ...dumps, liveness }, rows));
}

/**
 * Reads whole tables in the format in which a snapshot stores them.
 *
 * @throws ProblemError if an IC database is split
 */
export async function readDumps(
  source: DeploymentSource,
  options: Pick<DumpDeploymentOptions, "tables" | "complete"> = {},
): Promise<DeploymentDumps> {
  if ("dumps" in source)
    return options.tables ? filterDeploymentDumps(source.dumps, options.tables) : source.dumps;
  const dumps = await dumpDeployment(source.endpoints, { ...source, ...options });
  rejectSplit(dumps, source);
  return dumps;
}

function rejectSplit(dumps: DeploymentDumps, { diagnosesSplit }: ServerSource): void {
  for (const database of ["icSb", "icNb"] as const) {
    const split = findSplitError(database, dumps[database].probe?.servers ?? []);
    if (split !== null && diagnosesSplit !== true) throw split;
  }
}

/** Selects the rows of a need from the contents of files. `whole` has all of their rows. */
export function selectStoredRows(
  source: StoredSource,
  need: Need,
  whole = loadStoredRows(source, need),
): DeploymentState {
  let deployment = whole;
  if (need.domains !== null) {
    const { rows, error } = collectRows(whole, need.domains);
    if (error !== null && !need.fallsBack) throw error;
    if (error !== null)
      return selectStoredRows(source, { ...need, ...needInterconnection(need.domains) }, whole);
    deployment = inheritDownGateways(buildScopedState(whole, need.domains, rows), whole);
  }
  const wider = need.widen?.(deployment);
  if (!wider) return deployment;
  return selectStoredRows(source, wider, wider.routePrefixes === need.routePrefixes ? whole : undefined);
}

/** Decodes the contents of files. @throws ProblemError if a file has invalid rows */
export function loadStoredRows(source: StoredSource, { routePrefixes }: Need = EVERYTHING): DeploymentState {
  const dumps = routePrefixes
    ? filterDeploymentDumps(source.dumps, selectRoutes(routePrefixes))
    : source.dumps;
  try {
    return new DeploymentState(dumps, loadDeploymentRows(dumps, source.loader));
  } catch (cause) {
    const reason = cause instanceof Error ? cause.message : cause;
    throw new ProblemError(`not a valid OVN database: ${reason}`, { code: "failed", cause });
  }
}

function selectRoutes(values: readonly string[]): TableSelection {
  const routes = { columns: true, where: { column: "ip_prefix", values } } as const;
  const select = (database: DatabaseName): DatabaseSelection =>
    Object.fromEntries(
      Object.keys(SCHEMAS[database].tables).map((table) => [
        table,
        table === ROUTE_TABLES[database] ? routes : true,
      ]),
    );
  return { icNb: select("icNb"), icSb: select("icSb"), nb: select("nb"), sb: select("sb") };
}

async function readServers(source: PooledSource, need: Need, attempt = 1): Promise<DeploymentState> {
  const { pool, timeout } = source;
  const { clients, temporary } = openClients(source);
  const live = new LiveDeployment(clients, need, { pool, timeout, isSingleRead: true });
  const { databases } = live.replicas;
  try {
    const statuses = databases.map(async (database) => {
      const status = await readStatus(source, database);
      database.setStatus(status);
      return status;
    });
    const loads = databases.map((database) => database.load(pool, timeout, false));
    const [reported] = await Promise.all([Promise.all(statuses), Promise.all(loads).then(() => live.read())]);
    // Read the state again, because a server status that arrived after the rows may have marked a database
    // as unreadable.
    let state = await live.read();
    rejectSplit(state.dumps, source);
    for (let wider = need.widen?.(state); wider; wider = wider.widen?.(state)) {
      live.setNeed(wider);
      state = await live.read();
    }
    const wasInterrupted = reported.some(
      (status, i) =>
        isDatabaseDump(status) &&
        !databases[i]?.isLoaded &&
        databases[i]?.lastError instanceof ConnectionError,
    );
    if (!wasInterrupted || attempt === MAX_DUMP_ATTEMPTS) {
      if (live.error !== null) throw live.error;
      return state;
    }
  } finally {
    live.close();
    await Promise.all(temporary.map((client) => client.close()));
  }
  return readServers(source, need, attempt + 1);
}

/** Returns the clients for one read. The caller must close those in `temporary`. */
function openClients(source: PooledSource) {
  const { endpoints, pool } = source;
  const temporary: OvsdbClient[] = [];
  const open = <D extends DatabaseName>(database: D, zone: number | null) => {
    const endpoint = findEndpoint(endpoints, { database, zone });
    if (endpoint === null || findEarlierFailure(source, { database, zone })) return null;
    const shared = pool.open(database, endpoint);
    if (shared.session.lastError === null) return shared;
    // A client that reconnects would wait for its backoff, although the server may be back.
    const client = pool.createClient(pool.getServers(database, endpoint), SCHEMAS[database]);
    temporary.push(client);
    // The cast is safe because the client was created from this database's schema.
    return client as unknown as OvsdbClient<Schemas[D]>;
  };
  const zones = endpoints.zones.map(({ name }, i) => ({ name, nb: open("nb", i), sb: open("sb", i) }));
  return { clients: { icNb: open("icNb", null), icSb: open("icSb", null), zones }, temporary };
}

/** Reads the schema of a database and the status of its servers. */
async function readStatus(source: PooledSource, id: DatabaseId): Promise<DumpResult> {
  const { pool, timeout, liveness } = source;
  const endpoint = findEndpoint(source.endpoints, id);
  if (endpoint === null)
    return { database: id.database, remote: null, kind: "unreachable", reason: "no remote is configured" };
  const options = { pool, timeout, omitsRows: true, selection: liveness === "identify" ? {} : undefined };
  return findEarlierFailure(source, id) ?? dumpServers(pool.getServers(id.database, endpoint), options);
}

function findEarlierFailure(
  { before }: ServerSource,
  { database, zone }: DatabaseId,
): DumpFailure | undefined {
  const dump =
    database === "icNb" || database === "icSb" ? before?.[database] : before?.zones[zone ?? -1]?.[database];
  return dump === undefined || isDatabaseDump(dump) ? undefined : dump;
}
