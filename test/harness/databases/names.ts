/**
 * What databases are called. Those of several zones: `ic.nb` and `ic.sb`, which all share, and of each zone
 * `az1.nb` and `az1.sb`. Those that one controller joins: `nb`, `sb`, `icNb`, `icSb`.
 */
import type { DatabaseName } from "#core/model/databases";
import { SCHEMAS } from "#core/model/databases";
import type { Sandbox } from "#sandbox/index";

/** `ic.nb`, `ic.sb`, or of a zone `az1.nb`, `az1.sb`. */
export type DatabaseId = `${string}.nb` | `${string}.sb`;

export type ZoneRemotes = Readonly<Record<DatabaseName, string>>;

/** Files of their schemas, without the ending. */
export const SCHEMA_FILES: Readonly<Record<DatabaseName, string>> = {
  nb: "ovn-nb",
  sb: "ovn-sb",
  icNb: "ovn-ic-nb",
  icSb: "ovn-ic-sb",
};

/** Tables with one row, which stays for ever. */
export const GLOBAL_TABLES: Readonly<Record<DatabaseName, string>> = {
  nb: "NB_Global",
  sb: "SB_Global",
  icNb: "IC_NB_Global",
  icSb: "IC_SB_Global",
};

/** What a zone's controller calls a database. */
export function toDatabaseName(database: DatabaseId): DatabaseName {
  if (database === "ic.nb") return "icNb";
  if (database === "ic.sb") return "icSb";
  return database.endsWith(".sb") ? "sb" : "nb";
}

/** What servers call a database: `OVN_Northbound`. */
export function getSchemaName(database: DatabaseId): string {
  return SCHEMAS[toDatabaseName(database)].name;
}

/** The zone whose database it is; null if all share it. */
export function getDatabaseZone(database: DatabaseId): string | null {
  return database.startsWith("ic.") ? null : database.slice(0, -3);
}

/** The database that a zone's controller means by a name. */
export function toDatabaseId<Z extends string>(zone: Z, name: DatabaseName): `${Z | "ic"}.${"nb" | "sb"}` {
  if (name === "icNb") return "ic.nb";
  if (name === "icSb") return "ic.sb";
  return `${zone}.${name}`;
}

/** What a zone's controller connects to. */
export function getZoneRemotes<Z extends string>(
  zone: Z,
  remote: (database: `${Z | "ic"}.${"nb" | "sb"}`) => string,
): ZoneRemotes {
  const of = (name: DatabaseName) => remote(toDatabaseId(zone, name));
  return { nb: of("nb"), sb: of("sb"), icNb: of("icNb"), icSb: of("icSb") };
}

/** Where the databases of a sandbox are. */
export function getSandboxRemotes({ icNb, icSb, azs }: Sandbox): Map<DatabaseId, string> {
  const remotes = new Map<DatabaseId, string>([
    ["ic.nb", icNb],
    ["ic.sb", icSb],
  ]);
  for (const [name, zone] of azs) remotes.set(`${name}.nb`, zone.nb).set(`${name}.sb`, zone.sb);
  return remotes;
}
