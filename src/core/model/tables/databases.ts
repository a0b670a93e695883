/** The names and schema types of the four databases used by a controller. */
import type { Row, TableName } from "ovsdb-client-ts";
import { includeUndeclaredColumns } from "ovsdb-client-ts/internal";
import { isUnknownColumn } from "../../schema/forwarding-settings.ts";
import { icNb } from "../../schema/ic-nb.ts";
import { icSb } from "../../schema/ic-sb.ts";
import { nb } from "../../schema/nb.ts";
import { sb } from "../../schema/sb.ts";
import type { DatabaseName } from "../../util/default-remotes.ts";

// The schema types below are interfaces instead of type aliases, because the compiler expands an alias at
// each use, which would produce megabytes of output.

/** The tables and columns of OVN_Northbound that this package uses. */
export interface Nb extends Readonly<typeof nb> {}
/** The tables and columns of OVN_Southbound that this package uses. */
export interface Sb extends Readonly<typeof sb> {}
/** The tables and columns of OVN_IC_Northbound that this package uses. */
export interface IcNb extends Readonly<typeof icNb> {}
/** The tables and columns of OVN_IC_Southbound that this package uses. */
export interface IcSb extends Readonly<typeof icSb> {}

/** The schema type of each database. */
export interface Schemas {
  readonly nb: Nb;
  readonly sb: Sb;
  readonly icNb: IcNb;
  readonly icSb: IcSb;
}

/**
 * The schema of each database, for use with `ovsdb-client-ts`.
 *
 * @example await OvsdbClient.connect({ remotes: "unix:ovn_ic_nb_db.sock", schema: SCHEMAS.icNb });
 */
export const SCHEMAS: Schemas = {
  nb: includeUndeclaredColumns(nb, (table, column) => isUnknownColumn("nb", table, column)),
  sb: includeUndeclaredColumns(sb, (table, column) => isUnknownColumn("sb", table, column)),
  icNb,
  icSb,
};
/** The table names of a database. */
export type TableOf<D extends DatabaseName> = TableName<Schemas[D]>;
/** A row of a table, such as `RowOf<"icSb", "Route">`. */
export type RowOf<D extends DatabaseName, T extends TableOf<D>> = Row<Schemas[D], T>;

export { DATABASE_NAMES } from "../../util/default-remotes.ts";
export type { DatabaseName };

/** The short name of each database, for messages. */
export const DATABASE_LABELS = { nb: "NB", sb: "SB", icNb: "IC-NB", icSb: "IC-SB" } as const;

/** A table qualified by its database, such as `icSb.Route`. */
export type TableKey = `${DatabaseName}.${string}`;

/**
 * The tables that contain the server's own configuration, such as paths to key files. These tables are never
 * read.
 */
export const SERVER_CONFIG_TABLES: ReadonlySet<string> = new Set(["Connection", "SSL"]);

/**
 * The tables and columns that are read only by commands. Most of them describe packet forwarding. Controllers
 * do not monitor them, because no reconciler needs them. In addition, port groups and ACLs change whenever a
 * VM is added or removed.
 */
export const DATA_PLANE_COLUMNS: Readonly<Record<TableKey, readonly string[] | "all">> = {
  "nb.ACL": "all",
  "nb.Forwarding_Group": "all",
  "nb.Gateway_Chassis": "all",
  "nb.HA_Chassis": "all",
  "nb.HA_Chassis_Group": "all",
  "nb.Load_Balancer_Health_Check": "all",
  "nb.Logical_Router_Policy": "all",
  "nb.Mirror": "all",
  "nb.NAT": "all",
  "nb.Network_Function_Group": "all",
  "nb.QoS": "all",
  "nb.Load_Balancer": ["health_check", "ip_port_mappings", "options", "protocol"],
  "nb.Logical_Router": ["external_ids", "nat", "policies"],
  "nb.Logical_Router_Port": ["external_ids", "gateway_chassis", "ha_chassis_group", "peer"],
  "nb.Logical_Switch": ["acls", "forwarding_groups", "load_balancer", "load_balancer_group", "qos_rules"],
  "nb.Logical_Switch_Port": ["dynamic_addresses", "mirror_rules", "port_security"],
  "nb.NB_Global": ["ipsec"],
  "nb.Port_Group": ["acls", "ports"],
  "sb.Chassis": ["transport_zones"],
  "sb.Chassis_Private": "all",
  "sb.HA_Chassis_Group": "all",
  "sb.MAC_Binding": "all",
  "sb.Static_MAC_Binding": "all",
};

/** The name of the SB lock that is held by a zone's active controller. */
export const ZONE_LOCK = "ovn_ic";

/** The name of an IC database. */
export type IcDatabaseName = "icNb" | "icSb";

export const IC_DATABASES: readonly IcDatabaseName[] = ["icNb", "icSb"];
