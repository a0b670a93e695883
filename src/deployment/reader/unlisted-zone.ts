import type { PoolLimits } from "#core/connection/connection-pool";
import type { DatabaseEndpoint, DeploymentEndpoints } from "#core/connection/endpoints";
import { readZoneName } from "#core/connection/zone-name";
import { IC_NB_UUID_KEY } from "#core/schema/keys/index";
import { DeploymentState } from "../state/deployment-state.ts";
import { dumpDeployment } from "./dump-deployment.ts";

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
  const recorded = IC_NB_UUID_KEY.get(global);
  if (recorded !== undefined && recorded !== ic.icNb.IC_NB_Global.first()?._uuid) return null;
  if (endpoints.zones.some(({ name }) => name === global.name)) return null;
  const limits = { pool, timeout: pool.allowForDistance(IDENTIFY_TIMEOUT_MS) };
  const names = await Promise.all(endpoints.zones.map((zone) => zone.nb && readZoneName(zone.nb, limits)));
  return names.includes(global.name) ? null : global.name;
}
