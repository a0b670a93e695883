/**
 * Classifies columns and options by their effect on a unicast packet. All tables read by `trace` are covered.
 * This file is written by hand. A test fails if a known OVN schema has a column that is missing here. Each irrelevant
 * setting needs a value in `test/oracle/analysis/settings/samples.ts`, and evidence if it changes a logical flow.
 */

/** Each value is a whitespace-separated list of names. A trailing `*` matches any suffix. */
export interface SettingClasses {
  /** The simulation takes these settings into account, directly or through the rows derived from them. */
  readonly modelled?: string;
  /** These settings do not change where a packet is delivered or how its addresses are translated. */
  readonly irrelevant?: string;
  /** These settings make the verdict unknown unless they have their default. See also `SETTING_SCOPES`. */
  readonly unsupported?: string;
}

/** The classes of the columns, by `DATABASE.TABLE`. */
export const COLUMN_CLASSES: Readonly<Record<string, SettingClasses>> = {
  "nb.NB_Global": {
    modelled: "name options ipsec",
    irrelevant: `nb_cfg nb_cfg_timestamp sb_cfg sb_cfg_timestamp hv_cfg hv_cfg_timestamp external_ids
      connections ssl`,
  },
  "nb.Logical_Switch": {
    modelled: "name ports acls qos_rules load_balancer load_balancer_group other_config",
    irrelevant: "dns_records copp external_ids",
    unsupported: "forwarding_groups",
  },
  "nb.Logical_Switch_Port": {
    modelled: "name type options addresses dynamic_addresses port_security enabled peer",
    irrelevant: `parent_name tag_request tag up dhcpv4_options dhcpv6_options mirror_rules ha_chassis_group
      external_ids health_checks`,
  },
  "nb.Address_Set": { modelled: "name addresses", irrelevant: "external_ids options" },
  "nb.Port_Group": { modelled: "name ports acls", irrelevant: "external_ids" },
  "nb.Load_Balancer": {
    modelled: "name vips protocol options health_check ip_port_mappings",
    irrelevant: "selection_fields external_ids",
  },
  "nb.Load_Balancer_Health_Check": { modelled: "vip options", irrelevant: "external_ids" },
  "nb.Load_Balancer_Group": { modelled: "name load_balancer" },
  "nb.ACL": {
    modelled: "name priority direction match action tier options",
    irrelevant: "log severity meter label external_ids sample_new sample_est",
    unsupported: "network_function_group",
  },
  "nb.QoS": { modelled: "direction match action", irrelevant: "priority bandwidth external_ids" },
  "nb.Logical_Router": {
    modelled: "name ports static_routes policies enabled nat load_balancer load_balancer_group options",
    irrelevant: "copp external_ids",
  },
  "nb.Logical_Router_Port": {
    modelled: "name gateway_chassis ha_chassis_group options networks mac peer enabled",
    irrelevant: "ipv6_ra_configs ipv6_prefix external_ids status dhcp_relay",
  },
  "nb.Logical_Router_Static_Route": {
    modelled: "route_table ip_prefix policy nexthop output_port bfd options",
    irrelevant: "external_ids selection_fields",
  },
  "nb.Logical_Router_Policy": {
    modelled: "priority match action nexthop nexthops output_port options chain",
    // The `jump` action already makes the verdict unknown.
    irrelevant: "external_ids jump_chain",
    unsupported: "bfd_sessions",
  },
  "nb.NAT": {
    modelled:
      "type external_ip logical_ip allowed_ext_ips exempted_ext_ips gateway_port options priority match",
    // `logical_port` has an effect only together with `external_mac`.
    irrelevant: "name logical_port external_ids",
    unsupported: "external_mac external_port_range",
  },
  "nb.Gateway_Chassis": { modelled: "chassis_name priority", irrelevant: "name external_ids options" },
  "nb.HA_Chassis_Group": { modelled: "ha_chassis", irrelevant: "name external_ids" },
  "nb.HA_Chassis": { modelled: "chassis_name priority", irrelevant: "external_ids" },
  "nb.BFD": {
    modelled: "dst_ip status",
    irrelevant: "logical_port min_tx min_rx detect_mult external_ids options",
  },
  "sb.Chassis": {
    modelled: "name encaps other_config transport_zones",
    irrelevant: "hostname vtep_logical_switches nb_cfg external_ids",
  },
  "sb.Encap": { modelled: "type ip options", irrelevant: "chassis_name" },
  "sb.Datapath_Binding": { modelled: "tunnel_key external_ids type nb_uuid", irrelevant: "load_balancers" },
  "sb.Port_Binding": {
    modelled: `logical_port type gateway_chassis ha_chassis_group options datapath tunnel_key chassis mac
      additional_chassis port_security virtual_parent`,
    irrelevant: `parent_port tag encap additional_encap mirror_rules
      mirror_port nat_addresses up external_ids requested_chassis requested_additional_chassis`,
  },
  "sb.Learned_Route": { modelled: "datapath logical_port ip_prefix nexthop", irrelevant: "external_ids" },
  "sb.MAC_Binding": { modelled: "logical_port ip mac", irrelevant: "datapath timestamp" },
  "sb.Static_MAC_Binding": { modelled: "logical_port ip mac override_dynamic_mac", irrelevant: "datapath" },
  "sb.Service_Monitor": {
    modelled: "logical_port ip port protocol status",
    irrelevant:
      "type mac logical_input_port src_mac src_ip chassis_name remote ic_learned options external_ids",
  },
  "sb.Address_Set": { modelled: "name addresses", irrelevant: "options" },
};

/**
 * The classes of the keys in `options` or `other_config`, by NB table. The known OVN releases ignore an unlisted
 * key, but a newer release may not. NB_Global is an exception, because platforms and ovn-northd store many of their
 * own keys there. Each key that ovn-nb(5) describes is tested separately, even if a `*` covers it.
 */
export const OPTION_CLASSES: Readonly<Record<string, SettingClasses>> = {
  NB_Global: {
    modelled: "always_tunnel default_acl_drop northd_internal_version",
    irrelevant: "*",
    unsupported: "use_common_zone acl_ct_translation",
  },
  Logical_Switch: {
    modelled: "interconn-ts requested-tnl-key",
    irrelevant: `subnet gateway exclude_ips ipv6_prefix dhcp_relay_port mac_only fdb_age_threshold ct-zone-limit
      mcast_* ic-* vlan-passthru dynamic-routing-*`,
    unsupported: "enable-stateless-acl-with-lb dynamic-routing-vni broadcast-arps-to-all-routers",
  },
  Logical_Switch_Port: {
    modelled: `router-port requested-chassis requested-tnl-key enable_router_port_acl network_name virtual-ip
      virtual-parents`,
    irrelevant: `nat-addresses exclude-lb-vips-from-garp exclude-router-ips-from-garp ct-zone-limit
      ethtype localnet_learn_fdb l2gateway-chassis vtep-* activation-strategy iface-id-ver qos_* hostname
      force_fdb_lookup disable_garp_rarp pkt_clone_type disable_arp_nd_rsp lsp_learn_mac
      vif-plug-* mcast_* interconn-* dynamic-routing-advertise lsp_learn_fdb
      nf-linked-port`,
    unsupported: "arp_proxy is-nf requested-encap-ip receive_multicast",
  },
  Load_Balancer: {
    irrelevant: "reject event address-family affinity_timeout ct_flush ic-* dynamic-routing-advertise",
    unsupported:
      "skip_snat hairpin_snat_ip neighbor_responder template use_stateless_nat distributed add_route",
  },
  Load_Balancer_Health_Check: {
    modelled: "fail_open",
    irrelevant: "interval timeout success_count failure_count",
  },
  ACL: { modelled: "apply-after-lb", irrelevant: "persist-established log-related" },
  Logical_Router: {
    modelled: "chassis interconn-tr requested-tnl-key dynamic-routing* dynamic_neigh_routers snat-ct-zone",
    irrelevant: `mcast_* always_learn_from_arp_request
      mac_binding_age_threshold ct-zone-limit ic-* disable_garp_rarp`,
    unsupported: "dnat_force_snat_ip lb_force_snat_ip ct-commit-all",
  },
  Logical_Router_Port: {
    modelled: `route_table gateway_mtu interconn-tr requested-chassis requested-tnl-key dynamic-routing*
      redirect-type centralize_routing`,
    irrelevant: "mcast_* prefix_delegation prefix gateway_mtu_bypass ic-* dhcpv4_primary_ip",
    unsupported: "reside-on-redirect-chassis routing-protocol-redirect routing-protocols requested-encap-ip",
  },
  Logical_Router_Static_Route: {
    modelled: "origin override-connected",
    irrelevant: "ic-* dynamic-routing-advertise",
    unsupported: "ecmp_symmetric_reply",
  },
  Logical_Router_Policy: { modelled: "pkt_mark" },
  NAT: {
    modelled: "stateless",
    irrelevant: "dynamic-routing-advertise stateless_icmp_helper",
    unsupported: "add_route",
  },
};

/** The unsupported settings that apply to only some of the packets that use their row. */
const SETTING_SCOPES = {
  /** A router applies NAT or a load balancer to the connection. */
  translated: "use_common_zone ct-commit-all",
  "gateway-router-dnat": "dnat_force_snat_ip",
  /** The effect on a distributed router is simulated. */
  "gateway-router-vip": "lb_force_snat_ip",
  /** A NAT rule translates the destination of a connection. */
  "stateful-dnat": "external_port_range",
  /** A router that shares a switch with the row's router looks up the NAT address or the VIP. */
  "neighbor-router": "add_route",
  /** The next hop is behind the port, but is not one of its addresses. A NAT address is an example. */
  "dynamic-nexthop": "receive_multicast",
  /** A router resolves an IPv6 address on a transit switch by neighbor discovery. */
  "transit-discovery": "broadcast-arps-to-all-routers",
  /** A backend connects to its own VIP. */
  hairpin: "hairpin_snat_ip",
  /** The sender resolves the VIP with ARP or neighbor discovery. */
  "on-link-vip": "neighbor_responder",
  "stateful-switch": "acl_ct_translation enable-stateless-acl-with-lb",
  /** No port of the switch has the address of the next hop. */
  "unresolved-nexthop": "arp_proxy forwarding_groups dynamic-routing-vni",
  /** The switch of the router port has a localnet port. */
  localnet: "reside-on-redirect-chassis",
  /** A TCP or UDP request is addressed to the router. */
  "router-service": "routing-protocol-redirect routing-protocols",
} as const;

/** The packets to which a setting applies. `row` stands for every packet that uses the setting's row. */
export type SettingScope = keyof typeof SETTING_SCOPES | "row";

/** The unsupported settings that change neither the addresses nor the possible routes of a request. */
const REQUEST_PRESERVING_SETTINGS = "use_common_zone ct-commit-all ecmp_symmetric_reply neighbor_responder";

/** The unsupported options that are enabled by default. */
const ENABLED_OPTIONS = ["broadcast-arps-to-all-routers", "receive_multicast"];

/** A setting of a row that the simulation does not cover. */
interface UnsupportedSetting {
  /** `COLUMN` or `COLUMN:KEY=VALUE`. */
  readonly text: string;
  readonly scope: string;
  /** False for a key that no known OVN release reads. */
  readonly isKnown: boolean;
  readonly preservesRequest: boolean;
}

/** Returns the class of a column or option, or undefined if it is not classified. */
export function classifySetting(
  classes: SettingClasses | undefined,
  name: string,
): keyof SettingClasses | undefined {
  return (["unsupported", "modelled", "irrelevant"] as const).find((kind) =>
    splitNames(classes?.[kind]).some((pattern) =>
      pattern.endsWith("*") ? name.startsWith(pattern.slice(0, -1)) : name === pattern,
    ),
  );
}

/**
 * Checks whether a column of a server's schema can affect a packet in an unknown way, because no known release has it.
 * A row has a property for such a column only if it sets the column; see `SCHEMAS`.
 */
export function isUnknownColumn(database: string, table: string, column: string): boolean {
  const classes = COLUMN_CLASSES[`${database}.${table}`];
  return classes !== undefined && !column.startsWith("_") && classifySetting(classes, column) === undefined;
}

/** Lists the settings of an NB row that the simulation does not support. */
export function listUnsupportedSettings(table: string, row: object): UnsupportedSetting[] {
  const found = splitNames(COLUMN_CLASSES[`nb.${table}`]?.unsupported)
    .filter((name) => hasValue(Reflect.get(row, name)))
    .map((name) => ({ name, text: name, isKnown: true }));
  const column = table === "Logical_Switch" ? "other_config" : "options";
  const options: Iterable<readonly [string, string]> = Reflect.get(row, column) ?? [];
  for (const [name, value] of options) {
    const kind = classifySetting(OPTION_CLASSES[table], name);
    const isDefault = value === "" || value === (ENABLED_OPTIONS.includes(name) ? "true" : "false");
    if (kind === undefined || (kind === "unsupported" && !isDefault))
      found.push({ name, text: `${column}:${name}=${value}`, isKnown: kind !== undefined });
  }
  return found.map(({ name, ...setting }) => ({
    ...setting,
    scope: Object.entries(SETTING_SCOPES).find(([, names]) => splitNames(names).includes(name))?.[0] ?? "row",
    preservesRequest: splitNames(REQUEST_PRESERVING_SETTINGS).includes(name),
  }));
}

function hasValue(column: unknown): boolean {
  return Array.isArray(column) ? column.some(hasValue) : (column ?? "") !== "";
}

/**
 * Returns the columns and options of an NB row that can affect a packet, as plain data. Settings without a class are kept.
 * @param omittedKeys further options to omit
 */
export function omitIrrelevantSettings(
  table: string,
  row: object,
  omittedKeys: readonly string[] = [],
): object {
  const isRelevant = (classes: SettingClasses | undefined, name: string) =>
    classifySetting(classes, name) !== "irrelevant";
  const selectKeys = (options: ReadonlyMap<string, unknown>) =>
    [...options].filter(([key]) => isRelevant(OPTION_CLASSES[table], key) && !omittedKeys.includes(key));
  return Object.fromEntries(
    Object.entries(row)
      .filter(([name]) => !name.startsWith("_") && isRelevant(COLUMN_CLASSES[`nb.${table}`], name))
      .map(([name, value]) => [name, value instanceof Map ? selectKeys(value) : value]),
  );
}

const namesByText = new Map<string, readonly string[]>();

/** Splits a value of `SettingClasses` into names. */
export function splitNames(names: string | undefined): readonly string[] {
  if (names === undefined) return [];
  const split = namesByText.get(names) ?? names.split(/\s+/);
  namesByText.set(names, split);
  return split;
}
