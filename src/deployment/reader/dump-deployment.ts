import type { ConnectionLimits, ConnectionPool } from "#core/connection/connection-pool";
import { withPool } from "#core/connection/connection-pool";
import type { DatabaseEndpoint, DeploymentEndpoints } from "#core/connection/endpoints";
import type { DatabaseName } from "#core/model/index";
import type { DeploymentLiveness } from "../liveness/liveness.ts";
import { identifyControllers } from "../probes/identify-controllers.ts";
import { probeLiveness } from "../probes/probe-liveness.ts";
import type { DumpResult } from "../state/database-dump.ts";
import type { DeploymentDumps, ZoneDumps } from "../state/deployment-state.ts";
import type { TableSelection } from "../state/table-selection.ts";
import { dumpServers } from "./dump-database.ts";

/** Whether and how a read of the databases runs the liveness analysis. `identify` only identifies the active controllers. */
export type LivenessMode = "none" | "identify" | "passive" | "increment";

/** The options of `dumpDeployment`. */
export interface DumpDeploymentOptions extends ConnectionLimits {
  /** The tables to read. Default: all. */
  readonly tables?: TableSelection | undefined;
  /** Reads every table and column of the IC databases, as a backup requires. Default false. */
  readonly complete?: boolean | undefined;
  /**
   * How to run the liveness analysis. `increment` writes sequence numbers. Default: `passive` if all tables are
   * read, and otherwise `identify`.
   */
  readonly liveness?: LivenessMode | undefined;
}

/** Reads the IC databases and the databases of all zones concurrently. Unreadable ones are marked as such. */
export function dumpDeployment(
  endpoints: DeploymentEndpoints,
  given: DumpDeploymentOptions,
): Promise<DeploymentDumps> {
  return withPool(given, async (pool) => {
    const options = { ...given, pool };
    const [dumps, liveness] = await readWithLiveness(endpoints, options, () =>
      dumpDatabases(endpoints, options),
    );
    return liveness === undefined ? dumps : { ...dumps, liveness };
  });
}

type PooledDumpOptions = DumpDeploymentOptions & { readonly pool: ConnectionPool };

/** @internal Runs `read` and the liveness analysis that the options select. */
export async function readWithLiveness<R>(
  endpoints: DeploymentEndpoints,
  options: PooledDumpOptions,
  read: () => Promise<R>,
): Promise<[R, DeploymentLiveness?]> {
  const { pool, timeout, tables, liveness: mode = tables === undefined ? "passive" : "identify" } = options;
  if (mode === "none") return [await read()];
  const probe =
    mode === "identify"
      ? identifyControllers(endpoints.zones, pool, timeout)
      : probeLiveness(endpoints, {
          pool,
          timeout,
          increment: mode === "increment",
          awaitsHypervisors: true,
          signal: pool.closedSignal,
        });
  // The dumps must not contain sequence numbers whose acknowledgements are still on their way.
  if (mode === "increment") await probe;
  return Promise.all([read(), probe]);
}

async function dumpDatabases(
  endpoints: DeploymentEndpoints,
  { tables, complete, ...options }: PooledDumpOptions,
): Promise<DeploymentDumps> {
  const read = async (database: DatabaseName, endpoint: DatabaseEndpoint | null): Promise<DumpResult> => {
    if (endpoint === null)
      return { database, remote: null, kind: "unreachable", reason: "no remote is configured" };
    return dumpServers(options.pool.getServers(database, endpoint), {
      ...options,
      complete: complete === true && (database === "icNb" || database === "icSb"),
      selection: tables?.[database],
    });
  };
  const zones = endpoints.zones.map(async ({ name, nb, sb }): Promise<ZoneDumps> => {
    const [nbDump, sbDump] = await Promise.all([read("nb", nb), read("sb", sb)]);
    return { name, nb: nbDump, sb: sbDump };
  });
  const [icNb, icSb, ...rest] = await Promise.all([
    read("icNb", endpoints.icNb),
    read("icSb", endpoints.icSb),
    ...zones,
  ]);
  return { icNb, icSb, zones: rest };
}
