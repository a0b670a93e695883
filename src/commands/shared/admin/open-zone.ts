import type { DatabaseSelection } from "#core/state/table-selection";
import type { Environment } from "#core/util/default-remotes";
import type { ClientPool } from "../databases/client-pool.ts";
import type { FleetEndpoints, ZoneEndpoints } from "../databases/endpoints.ts";
import { createUnconfiguredZoneError } from "../databases/endpoints.ts";
import { CommandError } from "../index.ts";
import type { OpenDatabase } from "./open-database.ts";
import { openDatabase } from "./open-database.ts";

/**
 * Opens a zone's NB.
 *
 * @param name the zone, or null for the local zone
 * @param alternateName a second zone name that the database may have, for use when the zone may already have
 * been renamed
 * @throws CommandError if the zone is not configured or the database belongs to another zone
 */
export async function openZoneNb(
  clients: ClientPool,
  { zones }: FleetEndpoints,
  name: string | null,
  tables: DatabaseSelection,
  timeout: number,
  alternateName: string | null = name,
): Promise<OpenDatabase<"nb">> {
  // If no configured zone has this name, fall back to the local zone, whose name is null in the
  // configuration.
  const endpoint = zones.find((zone) => zone.name === name) ?? zones.find((zone) => zone.name === null);
  if (endpoint?.nb == null) throw createUnconfiguredZoneError(name ?? "", zones);
  const rows = await openDatabase(clients, "nb", endpoint.nb, { ...tables, NB_Global: true }, timeout);
  const own = [...rows.table("NB_Global")][0]?.name ?? "";
  if (endpoint.name === null && name !== null && own !== name && own !== alternateName)
    throw new CommandError(`the database at ${endpoint.nb.remotes} belongs to zone "${own}", not "${name}"`);
  return rows;
}

/**
 * Determines a router's zone when the user did not specify the zone. The first of these that exists is used:
 * the zone that `$OVN_NB_DB` points to, the only configured zone, or the only zone that has a router or
 * switch with the given name.
 *
 * @throws CommandError if no zone or several zones match
 */
export async function inferZone(
  router: string,
  clients: ClientPool,
  { zones }: FleetEndpoints,
  environment: Environment,
  timeout: number,
): Promise<ZoneEndpoints> {
  const remotes = environment["OVN_NB_DB"] ?? "";
  const here = zones.find(({ nb }) => remotes !== "" && nb?.remotes === remotes);
  const [only] = zones;
  if (here !== undefined) return here;
  if (only !== undefined && zones.length === 1) return only;
  if (zones.length === 0)
    throw new CommandError(
      "no zone is configured\nhint: set OVN_NB_DB, create a config file or pass --az ZONE,nb=REMOTES",
    );
  const having = await Promise.all(zones.map((zone) => hasRouterOrSwitch(zone, router, clients, timeout)));
  const found = zones.filter((_, i) => having[i]);
  const [one] = found;
  if (one !== undefined && found.length === 1) return one;
  const names = (some: readonly ZoneEndpoints[]) => some.map(({ name }) => name ?? "?").join(", ");
  throw new CommandError(
    found.length === 0
      ? `unknown router "${router}"\nhint: searched zones ${names(zones)}`
      : `router ${router} exists in several zones: ${names(found)}\nhint: use ZONE/ROUTER`,
  );
}

const NAME_COLUMNS = { Logical_Router: ["name"], Logical_Switch: ["name"] } as const;

/**
 * @throws CommandError if the zone's NB cannot be read, because the router or switch might be in that zone
 */
async function hasRouterOrSwitch(
  { nb }: ZoneEndpoints,
  name: string,
  clients: ClientPool,
  timeout: number,
): Promise<boolean> {
  if (nb === null) return false;
  const rows = await openDatabase(clients, "nb", nb, NAME_COLUMNS, timeout);
  const names = [...rows.table("Logical_Router"), ...rows.table("Logical_Switch")].map((row) => row.name);
  return names.includes(name);
}
