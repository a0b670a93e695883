// The zone whose own databases a command writes to.

import type { DatabaseSelection } from "#core/state/table-selection";
import type { Environment } from "#core/util/default-remotes";
import type { ClientPool } from "../databases/client-pool.ts";
import type { FleetEndpoints, ZoneEndpoints } from "../databases/endpoints.ts";
import { CommandError } from "../index.ts";
import type { OpenDatabase } from "./open-database.ts";
import { openDatabase } from "./open-database.ts";

/**
 * Opens a zone's northbound database.
 *
 * @param name null: the one that the environment leads to
 * @param alternateName a name that it may have by now
 * @throws CommandError if nobody said where it is, or it is another zone's
 */
export async function openZoneNb(
  clients: ClientPool,
  { zones }: FleetEndpoints,
  name: string | null,
  tables: DatabaseSelection,
  timeout: number,
  alternateName: string | null = name,
): Promise<OpenDatabase<"nb">> {
  // The environment knows one zone, and not its name.
  const endpoint = zones.find((zone) => zone.name === name) ?? zones.find((zone) => zone.name === null);
  if (endpoint?.nb == null)
    throw new CommandError(
      `nobody said where the databases of zone ${name ?? ""} are: --az ${name ?? "ZONE"},nb=REMOTES does`,
    );
  const rows = await openDatabase(clients, "nb", endpoint.nb, { ...tables, NB_Global: true }, timeout);
  const own = [...rows.table("NB_Global")][0]?.name ?? "";
  if (endpoint.name === null && name !== null && own !== name && own !== alternateName)
    throw new CommandError(`the database at ${endpoint.nb.remotes} is that of zone "${own}", not of ${name}`);
  return rows;
}

/**
 * The zone that somebody means who names none: the one that the environment leads to, as `in_az1` has it, the
 * only one that is known, or the only one that has a router, or a switch, of that name.
 *
 * @throws CommandError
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
      "nobody said where a zone's databases are: OVN_NB_DB or --az ZONE,nb=REMOTES does",
    );
  const having = await Promise.all(zones.map((zone) => hasRouterOrSwitch(zone, router, clients, timeout)));
  const found = zones.filter((_, i) => having[i]);
  const [one] = found;
  if (one !== undefined && found.length === 1) return one;
  const names = (some: readonly ZoneEndpoints[]) => some.map(({ name }) => name ?? "?").join(", ");
  throw new CommandError(
    found.length === 0
      ? `no zone has a router ${router}: there are ${names(zones)}`
      : `in which zone? ${router} is in ${names(found)}: write ZONE/ROUTER`,
  );
}

const NAME_COLUMNS = { Logical_Router: ["name"], Logical_Switch: ["name"] } as const;

/** @throws CommandError if it can't be told: then it may be this one that is meant. */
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
