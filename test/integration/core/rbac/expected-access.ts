/**
 * The access that a zone must have to each table and column of the IC databases. This specification does not
 * use the policy in `src/core/model/rbac`, so that a mistake in the policy fails the tests.
 */

/** A table that zones can write. */
export interface TableAccess {
  /** The column that names the owning zone. Null means that every zone can update the table's only row. */
  readonly owner: string | null;
  /** A column that names a second zone with the same access as the owner. */
  readonly target?: string;
  readonly updatable: readonly string[];
  readonly fixed: readonly string[];
}

const GLOBAL_SETTINGS = ["external_ids", "connections", "ssl", "options"];

/** The access by table name. A zone can write no column of a `read-only` table. */
export const EXPECTED_ACCESS: Readonly<Record<string, TableAccess | "read-only">> = {
  Connection: "read-only",
  SSL: "read-only",
  RBAC_Role: "read-only",
  RBAC_Permission: "read-only",

  IC_NB_Global: { owner: null, updatable: ["sb_ic_cfg"], fixed: ["nb_ic_cfg", ...GLOBAL_SETTINGS] },
  Transit_Switch: "read-only",
  Transit_Switch_Port: "read-only",
  Transit_Router: "read-only",
  Transit_Router_Port: "read-only",

  IC_SB_Global: { owner: null, updatable: ["nb_ic_cfg"], fixed: GLOBAL_SETTINGS },
  Datapath_Binding: "read-only",
  Availability_Zone: { owner: "name", updatable: ["nb_ic_cfg"], fixed: ["name"] },
  Gateway: {
    owner: "rbac_owner",
    updatable: ["hostname", "encaps", "external_ids"],
    fixed: ["rbac_owner", "availability_zone", "name"],
  },
  Encap: { owner: "rbac_owner", updatable: ["type", "ip", "options", "gateway_name"], fixed: ["rbac_owner"] },
  Port_Binding: {
    owner: "rbac_owner",
    updatable: [
      "transit_switch",
      "tunnel_key",
      "gateway",
      "encap",
      "address",
      "type",
      "nb_ic_uuid",
      "external_ids",
    ],
    fixed: ["rbac_owner", "availability_zone", "logical_port"],
  },
  Route: {
    owner: "rbac_owner",
    updatable: ["transit_switch", "route_table", "ip_prefix", "nexthop", "origin", "options", "external_ids"],
    fixed: ["rbac_owner", "availability_zone"],
  },
  Address_Set: {
    owner: "rbac_owner",
    updatable: ["addresses", "external_ids"],
    fixed: ["rbac_owner", "availability_zone", "name"],
  },
  // The server cannot give the target zone less access than the owner.
  Service_Monitor: {
    owner: "rbac_owner",
    target: "target_availability_zone",
    updatable: ["status"],
    fixed: [
      ...["rbac_owner", "source_availability_zone", "target_availability_zone", "type", "ip", "protocol"],
      ...["port", "logical_port", "src_ip", "src_mac", "options", "external_ids"],
    ],
  },
};
