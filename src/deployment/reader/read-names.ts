/** Reads the names in one table without loading the rest of the database. */
import type { OvsdbClient } from "ovsdb-client-ts";
import { isJsonObject } from "ovsdb-client-ts/internal";
import type { DatabaseEndpoint } from "#core/connection/endpoints";
import type { Schemas } from "#core/model/index";
import { isDatabaseDump } from "../state/database-dump.ts";
import { dumpDatabase } from "./dump-database.ts";

const NAME_COLUMNS = {
  transitSwitch: ["icNb", "Transit_Switch", "name"],
  registeredZone: ["icSb", "Availability_Zone", "name"],
  gateway: ["icSb", "Gateway", "name"],
  prefix: ["icSb", "Route", "ip_prefix"],
  transitPort: ["icSb", "Port_Binding", "logical_port"],
  localZone: ["nb", "NB_Global", "name"],
  router: ["nb", "Logical_Router", "name"],
  switchPort: ["nb", "Logical_Switch_Port", "name"],
} as const;

/** A kind of object whose names `readNames` can list. */
export type NameKind = keyof typeof NAME_COLUMNS;

/**
 * Reads the names of one kind of object. Returns an empty list if the database is unreadable or behind a command.
 *
 * @param endpoint the database that holds this kind of object
 */
export async function readNames(
  kind: NameKind,
  { remotes, tls, commands }: DatabaseEndpoint,
): Promise<string[]> {
  // Shell completion must not run a program from the config file.
  if (commands !== undefined) return [];
  const [database, table, column] = NAME_COLUMNS[kind];
  const dump = await dumpDatabase(database, remotes, { tls, selection: { [table]: [column] } });
  const rows = isDatabaseDump(dump) ? (dump.tables[table] ?? []) : [];
  return rows.flatMap((row) => (isJsonObject(row) && typeof row[column] === "string" ? row[column] : []));
}

/**
 * Reads the sorted names of the zones that are registered in IC-SB.
 *
 * @param limits the timeout is in milliseconds
 * @throws OvsdbError if IC-SB does not respond in time
 */
export async function readRegisteredZones(
  icSb: OvsdbClient<Schemas["icSb"]>,
  limits: { readonly timeout: number; readonly signal: AbortSignal },
): Promise<string[]> {
  const { timeout, signal } = limits;
  const zones = await icSb.select("Availability_Zone", { columns: ["name"], timeout, signal });
  return zones.map(({ name }) => name).sort();
}
