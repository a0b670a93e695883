/** Reads only the selected routing domains from live databases. */

import type { PoolLimits } from "#core/connection/connection-pool";
import { withPool } from "#core/connection/connection-pool";
import type { DeploymentEndpoints } from "#core/connection/endpoints";
import type { DatabaseName } from "#core/model/index";
import type { DumpResult } from "../state/database-dump.ts";
import { isDatabaseDump } from "../state/database-dump.ts";
import type { DomainSelector } from "../state/deployment-scope.ts";
import type { DeploymentDumps } from "../state/deployment-state.ts";
import { DeploymentState } from "../state/deployment-state.ts";
import { findEndpoint } from "./deployment-replicas.ts";
import { DomainMonitor } from "./domain-monitor.ts";
import { dumpServers } from "./dump-database.ts";
import type { DumpDeploymentOptions } from "./dump-deployment.ts";
import { dumpDeployment, readWithLiveness } from "./dump-deployment.ts";

/** With fewer transit switches and routers, reading everything at once is faster than searching for one domain. */
const MIN_TRANSITS_TO_SCOPE = 16;

/** Checks whether a deployment is large enough that a command about one routing domain should read only that domain. */
export async function hasManyDomains(
  endpoints: DeploymentEndpoints,
  { pool, timeout }: PoolLimits,
): Promise<boolean> {
  pool.connect(endpoints);
  const selection = { Transit_Switch: [], Transit_Router: [] };
  // A silent IC-NB is reported by the read that follows, so most of the timeout is left to it.
  const dump = await dumpServers(pool.getServers("icNb", endpoints.icNb), {
    pool,
    selection,
    timeout: timeout / 6,
  });
  return isDatabaseDump(dump) && Object.values(dump.tables).flat().length >= MIN_TRANSITS_TO_SCOPE;
}

/**
 * Reads the selected routing domains. The result equals that of `selectDomains` on the whole deployment.
 *
 * @throws ProblemError in the same cases as `selectDomains`
 * @example const deployment = await readDomains(endpoints, { switches: ["ts-blue"] }, { timeout: 30_000 });
 */
export function readDomains(
  endpoints: DeploymentEndpoints,
  selector: DomainSelector,
  options: Omit<DumpDeploymentOptions, "tables">,
): Promise<DeploymentState> {
  return withPool(options, async (pool) => {
    const [{ dumps, rows }, liveness] = await readWithLiveness(endpoints, { ...options, pool }, async () => {
      const status = await dumpDeployment(endpoints, { ...options, pool, liveness: "none", omitsRows: true });
      return replicateDomains(endpoints, selector, status, { ...options, pool });
    });
    return new DeploymentState({ ...dumps, liveness }, rows);
  });
}

/** @param status the dumps without rows. The databases that they lack are not tried again. */
async function replicateDomains(
  endpoints: DeploymentEndpoints,
  selector: DomainSelector,
  status: DeploymentDumps,
  { pool, timeout }: PoolLimits,
): Promise<DeploymentState> {
  const open = <D extends DatabaseName>(database: D, dump: DumpResult, zone: number | null = null) => {
    const endpoint = findEndpoint(endpoints, { database, zone });
    return endpoint !== null && isDatabaseDump(dump) ? pool.open(database, endpoint) : null;
  };
  const clients = {
    icNb: open("icNb", status.icNb),
    icSb: open("icSb", status.icSb),
    zones: status.zones.map(({ name, nb, sb }, i) => ({
      name,
      nb: open("nb", nb, i),
      sb: open("sb", sb, i),
    })),
  };
  const domains = new DomainMonitor(clients, selector, { pool, timeout, isForChange: false });
  const { replicas } = domains.watcher;
  for (const one of replicas.databases) {
    const { database, zone } = one;
    one.status =
      database === "icNb" || database === "icSb" ? status[database] : status.zones[zone ?? -1]?.[database];
  }
  try {
    await Promise.all(replicas.databases.map((database) => database.load(pool, timeout)));
    await domains.update();
    if (domains.error !== null) throw domains.error;
    return domains.getState() ?? replicas.snapshot();
  } finally {
    for (const database of replicas.databases) database.close();
  }
}
