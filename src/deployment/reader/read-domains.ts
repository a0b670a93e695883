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
import type { DumpDeploymentOptions } from "./dump-deployment.ts";
import { dumpDeployment, readWithLiveness } from "./dump-deployment.ts";
import { LiveDeployment } from "./live-deployment.ts";

/**
 * Reads all tables of the selected routing domains. The result equals that of `selectDomains` on the whole deployment.
 *
 * @throws ProblemError in the same cases as `selectDomains`
 * @example const deployment = await readDomains(endpoints, { switches: ["ts-blue"] }, { timeout: 30_000 });
 */
export function readDomains(
  endpoints: DeploymentEndpoints,
  selector: DomainSelector,
  options: DumpDeploymentOptions,
): Promise<DeploymentState> {
  return withPool(options, async (pool) => {
    const settings = { ...options, pool, tables: undefined, liveness: "none" } as const;
    const [{ dumps, rows }, liveness] = await readWithLiveness(endpoints, { ...options, pool }, async () => {
      const status = await dumpDeployment(endpoints, { ...settings, omitsRows: true });
      return replicateDomains(endpoints, selector, status, settings);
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
  const domains = new LiveDeployment(clients, selector, { pool, timeout, purpose: "read" });
  const { replicas } = domains.watcher;
  for (const one of replicas.databases) {
    const { database, zone } = one;
    one.status =
      database === "icNb" || database === "icSb" ? status[database] : status.zones[zone ?? -1]?.[database];
  }
  try {
    await Promise.all(replicas.databases.map((database) => database.load(pool, timeout)));
    await domains.checkUnattachedRows();
    await domains.update();
    if (domains.error !== null) throw domains.error;
    return domains.getState() ?? replicas.snapshot();
  } finally {
    for (const database of replicas.databases) database.close();
  }
}
