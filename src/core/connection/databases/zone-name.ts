// A zone is identified by its NB_Global.name. Its name in the config file or in `--az` is only a label.

import { OvsdbError } from "ovsdb-client-ts";
import type { DatabaseEndpoint, DeploymentEndpoints } from "#core/deployment/endpoints";
import { describeRelabeling } from "#core/deployment/endpoints";
import { DeploymentState } from "#core/deployment/state/deployment-state";
import { IC_NB_UUID_KEY } from "#core/model/ic-database-reset";
import { toPrintable } from "#core/util/printable";
import { ProblemError } from "#core/util/problem";
import type { PoolLimits } from "../pool/connection-pool.ts";
import { isConnected } from "../pool/server-connection.ts";
import { dumpDeployment } from "./dump-deployment.ts";

/** Reads `NB_Global.name` without retrying. Returns "" if the zone has no name, or the error on failure. */
export async function readZoneName(nb: DatabaseEndpoint, limits: PoolLimits): Promise<string | Error> {
  const servers = limits.pool.getServers("nb", nb);
  try {
    const client = await servers.findClient(isConnected, limits);
    limits.signal?.throwIfAborted();
    if (client === null) return new Error(servers.describeFailure());
    const [global] = await client.select("NB_Global", { columns: ["name"], ...limits });
    return String(global?.["name"] ?? "");
  } catch (error) {
    if (error instanceof OvsdbError) return error;
    if (limits.signal?.aborted) return new Error("interrupted");
    throw error;
  }
}

/**
 * Rejects a zone if its configured label differs from the zone name in NB. Such a mismatch may mean that the
 * remotes were mixed up.
 *
 * @param name `NB_Global.name` of the database at `remotes`. A zone without a name is accepted.
 * @throws ProblemError
 */
export function requireMatchingLabel(
  endpoints: DeploymentEndpoints,
  { label, name, remotes }: { readonly label: string; readonly name: string; readonly remotes: string },
): void {
  if (name === "" || name === label) return;
  const message = `zone ${label} is configured at ${remotes}, but that database belongs to zone ${name}`;
  const hint = `correct the remotes, or if the zone was renamed, ${describeRelabeling(endpoints, label, name)}`;
  throw new ProblemError(toPrintable(message), { hints: [toPrintable(hint)] });
}

/** A zone that is slower to respond is identified only by its label. */
const IDENTIFY_TIMEOUT_MS = 2000;

/** Returns the name of the zone at `nb` if that zone belongs to the deployment, but is missing from `endpoints`. */
export async function identifyUnlistedZone(
  nb: DatabaseEndpoint,
  endpoints: DeploymentEndpoints,
  { pool, timeout }: PoolLimits,
): Promise<string | null> {
  const tables = {
    icNb: { IC_NB_Global: true },
    icSb: { Availability_Zone: true },
    nb: { NB_Global: true },
    sb: {},
  } as const;
  const alone = { ...endpoints, zones: [{ name: null, nb, sb: null }] };
  const { ic, rows } = new DeploymentState(
    await dumpDeployment(alone, { pool, timeout, tables, liveness: "none" }),
  );
  const [global] = rows.zones[0]?.nb.table("NB_Global") ?? [];
  if (global === undefined || !ic.icSbIndexes.zoneByName.has(global.name)) return null;
  // Another deployment can have a zone with the same name.
  const recorded = global.external_ids.get(IC_NB_UUID_KEY);
  if (recorded !== undefined && recorded !== ic.icNb.IC_NB_Global.first()?._uuid) return null;
  if (endpoints.zones.some(({ name }) => name === global.name)) return null;
  const limits = { pool, timeout: pool.allowForDistance(IDENTIFY_TIMEOUT_MS) };
  const names = await Promise.all(endpoints.zones.map((zone) => zone.nb && readZoneName(zone.nb, limits)));
  return names.includes(global.name) ? null : global.name;
}
