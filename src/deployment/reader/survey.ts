/** Estimates from the number of some rows whether a command should read only a part of a deployment. */

import type { OvsdbClient, WaitOptions } from "ovsdb-client-ts";
import { OvsdbError, TimeoutError } from "ovsdb-client-ts";
import type { ConnectionLimits, ConnectionPool } from "#core/connection/connection-pool";
import { withPool } from "#core/connection/connection-pool";
import type { DeploymentEndpoints } from "#core/connection/endpoints";
import { DEFAULT_TIMEOUT_MS, getResponseTimeout } from "#core/connection/timeouts";
import { getOrCreate } from "#core/util/maps";

/** With fewer transit switches and routers, reading everything at once is faster than searching for one domain. */
const MIN_TRANSITS_TO_SCOPE = 16;
/** The same for the interconnection, and the routers of a zone that are not attached. They must also be the majority. */
const MIN_UNATTACHED_ROUTERS = 32;

const surveys = new WeakMap<ConnectionPool, ReturnType<typeof runSurvey>>();

/**
 * With `hasManyDomains`, a command about one routing domain should read only that domain. With `hasLargeZone`, other
 * commands should read only the interconnection. Takes one round trip for each pool; ports are too expensive to count.
 */
export function surveyDeployment(endpoints: DeploymentEndpoints, limits: ConnectionLimits) {
  return withPool(limits, (pool) =>
    getOrCreate(surveys, pool, () => runSurvey(endpoints, pool, limits.timeout)),
  );
}

async function runSurvey(endpoints: DeploymentEndpoints, pool: ConnectionPool, timeout: number) {
  const { icNb, icSb, zones } = pool.connect(endpoints);
  // A silent database is reported by the read that follows, or is not needed, so it gets a few seconds at most.
  const limits = { timeout: Math.ceil(getResponseTimeout(Math.min(timeout, DEFAULT_TIMEOUT_MS)) / 3) };
  const count = (client: unknown, table: string, ifSilent = 0) =>
    countRows(client as OvsdbClient | null, table, limits).then((rows) => rows ?? ifSilent);
  const [switches, routers, zoneCount, ports, ...sizes] = await Promise.all([
    count(icNb, "Transit_Switch"),
    count(icNb, "Transit_Router"),
    count(icSb, "Availability_Zone"),
    count(icSb, "Port_Binding"),
    // A server that is too busy to respond must not be asked for all of its rows.
    ...zones.map(({ nb }) => count(nb, "Logical_Router", Number.POSITIVE_INFINITY)),
  ]);
  const attached = ports / Math.max(1, zoneCount);
  const hasLargeZone = sizes.some((size) => size - attached >= Math.max(attached, MIN_UNATTACHED_ROUTERS));
  return { hasLargeZone, hasManyDomains: hasLargeZone || switches + routers >= MIN_TRANSITS_TO_SCOPE };
}

/** Returns null after a timeout, and 0 if the table cannot be read for another reason. */
async function countRows(client: OvsdbClient | null, table: string, limits: WaitOptions) {
  try {
    return (await client?.select(table, { columns: [], ...limits }))?.length ?? 0;
  } catch (error) {
    if (error instanceof TimeoutError) return null;
    if (error instanceof OvsdbError) return 0;
    throw error;
  }
}
