/**
 * The names of the databases. A deployment has the databases `ic.nb` and `ic.sb`, and two databases per zone,
 * such as `az1.nb` and `az1.sb`. A controller refers to its four databases as `nb`, `sb`, `icNb` and `icSb`.
 */
import type { DatabaseName } from "#core/model/tables/databases";
import { SCHEMAS } from "#core/model/tables/databases";
import type { Sandbox } from "#sandbox/index";

/** The ID of a database in a deployment, such as `ic.nb` or `az1.sb`. */
export type DatabaseId = `${string}.nb` | `${string}.sb`;

export type ZoneRemotes = Readonly<Record<DatabaseName, string>>;

/** The names of the schema files, without the extension. */
export const SCHEMA_FILES: Readonly<Record<DatabaseName, string>> = {
  nb: "ovn-nb",
  sb: "ovn-sb",
  icNb: "ovn-ic-nb",
  icSb: "ovn-ic-sb",
};

/** The single-row table of each database. */
export const GLOBAL_TABLES: Readonly<Record<DatabaseName, string>> = {
  nb: "NB_Global",
  sb: "SB_Global",
  icNb: "IC_NB_Global",
  icSb: "IC_SB_Global",
};

/** Converts a database ID such as `az1.nb` to the name that a controller uses, such as `nb`. */
export function toDatabaseName(database: DatabaseId): DatabaseName {
  if (database === "ic.nb") return "icNb";
  if (database === "ic.sb") return "icSb";
  return database.endsWith(".sb") ? "sb" : "nb";
}

/** Returns the schema name, such as `OVN_Northbound`. */
export function getSchemaName(database: DatabaseId): string {
  return SCHEMAS[toDatabaseName(database)].name;
}

/** Returns the zone that owns a database, or null for an IC database. */
export function getDatabaseZone(database: DatabaseId): string | null {
  return database.startsWith("ic.") ? null : database.slice(0, -3);
}

/**
 * Converts a controller's name for a database, such as `nb`, to a database ID such as `az1.nb`. `zone` is the
 * controller's zone.
 */
export function toDatabaseId<Z extends string>(zone: Z, name: DatabaseName): `${Z | "ic"}.${"nb" | "sb"}` {
  if (name === "icNb") return "ic.nb";
  if (name === "icSb") return "ic.sb";
  return `${zone}.${name}`;
}

/** Returns the remotes for a zone's controller. */
export function getZoneRemotes<Z extends string>(
  zone: Z,
  remote: (database: `${Z | "ic"}.${"nb" | "sb"}`) => string,
): ZoneRemotes {
  const of = (name: DatabaseName) => remote(toDatabaseId(zone, name));
  return { nb: of("nb"), sb: of("sb"), icNb: of("icNb"), icSb: of("icSb") };
}

/** Returns the remote of each sandbox database. */
export function getSandboxRemotes({ icNb, icSb, azs }: Sandbox): Map<DatabaseId, string> {
  const remotes = new Map<DatabaseId, string>([
    ["ic.nb", icNb],
    ["ic.sb", icSb],
  ]);
  for (const [name, zone] of azs) remotes.set(`${name}.nb`, zone.nb).set(`${name}.sb`, zone.sb);
  return remotes;
}
