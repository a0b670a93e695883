/**
 * The access that a zone has to the IC databases when RBAC is enabled. ovsdb-server enforces the policy on
 * connections that have the role `ZONE_ROLE`, and identifies the zone by the common name (CN) in its
 * certificate (ovsdb-server(7), sections 3.2 and 4.1.3).
 */

/** The RBAC role of the restricted listeners. */
export const ZONE_ROLE = "ovn-ic-zone";

/**
 * The column that holds the name of the zone that owns an IC-SB row. The name needs a separate column,
 * because the server grants update permission per column, and zones must be able to update `external_ids`.
 * The value is empty in rows written by OVN's controller, which can write those rows only through an
 * unrestricted listener.
 */
export const OWNER_COLUMN = "rbac_owner";

/** The error that the server returns for a write that the client's role does not allow. */
export const PERMISSION_ERROR = "permission error";

/** A zone's access to one table. The fields correspond to the columns of RBAC_Permission. */
export interface TablePermission {
  /**
   * A zone may write a row if any of these columns equals the zone's name. An empty string matches every row.
   */
  readonly authorization: readonly string[];
  readonly insertDelete: boolean;
  /** The columns that the zone may update. Columns that the server's schema lacks are ignored. */
  readonly update: readonly string[];
}

/** The permissions by table name. Null means that zones can only read the table. */
export type DatabasePolicy = Readonly<Record<string, TablePermission | null>>;

const ownRows = (...update: string[]): TablePermission => ({
  authorization: [OWNER_COLUMN],
  insertDelete: true,
  update,
});

const acknowledge = (column: string): TablePermission => ({
  authorization: [""],
  insertDelete: false,
  update: [column],
});

const SERVER_TABLES: DatabasePolicy = { Connection: null, SSL: null, RBAC_Role: null, RBAC_Permission: null };

/** The policy of each IC database, by schema name. A table that is not listed is read-only for zones. */
export const RBAC_POLICIES: Readonly<Record<string, DatabasePolicy>> = {
  OVN_IC_Northbound: {
    ...SERVER_TABLES,
    IC_NB_Global: acknowledge("sb_ic_cfg"),
    Transit_Switch: null,
    Transit_Switch_Port: null,
    Transit_Router: null,
    Transit_Router_Port: null,
  },
  OVN_IC_Southbound: {
    ...SERVER_TABLES,
    IC_SB_Global: acknowledge("nb_ic_cfg"),
    Datapath_Binding: null,
    Availability_Zone: { authorization: ["name"], insertDelete: true, update: ["nb_ic_cfg"] },
    Gateway: ownRows("hostname", "encaps", "external_ids"),
    Encap: ownRows("type", "ip", "options", "gateway_name"),
    Port_Binding: ownRows(
      "transit_switch",
      "tunnel_key",
      "gateway",
      "encap",
      "address",
      "type",
      "nb_ic_uuid",
      "external_ids",
    ),
    Route: ownRows(
      "transit_switch",
      "route_table",
      "ip_prefix",
      "nexthop",
      "origin",
      "options",
      "external_ids",
    ),
    Address_Set: ownRows("addresses", "external_ids"),
    // Only `status` is updatable. The server has one list of updatable columns per table, so the target zone
    // could also change any column that was listed for the owner.
    Service_Monitor: {
      authorization: [OWNER_COLUMN, "target_availability_zone"],
      insertDelete: true,
      update: ["status"],
    },
  },
};
