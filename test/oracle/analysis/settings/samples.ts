/** A value for each setting that `forwarding-settings.ts` classifies as irrelevant, and the evidence for that class. */
import type { JsonValue } from "ovsdb-client-ts";
import type { JsonRow } from "#test/harness/databases/transact";
import { insert, namedUuid, ovsdbMap } from "#test/harness/databases/transact";

export interface Sample {
  /** In wire format. `{ uuidOf: TABLE }` refers to a row of the layout. */
  readonly value: JsonValue;
  /** The rows that get the value. The default is all rows of the table. */
  readonly where?: JsonRow;
  /** Inserts the rows that `value` refers to. */
  readonly inserts?: readonly JsonValue[];
  /** The other samples without which this one has no effect. */
  readonly needs?: readonly string[];
  /**
   * Required if the value changes a logical flow. With `packets`, `packets.long.test.ts` has a test that is named after the
   * setting. With `matches`, each changed flow must pass `excludesZoneTraffic`.
   */
  readonly evidence?: "packets" | "matches";
}

type Samples = Readonly<Record<string, Sample>>;

const MAC = "02:00:09:09:09:09";
const PACKETS = { evidence: "packets" } as const;
const VMS = { where: { type: "" } };
const LOCALNET = { where: { type: "localnet" } };
const PAIRS = ovsdbMap({ owner: "test" });

/** Gives the same value to several settings. */
function setAll(names: string, value: JsonValue, rest: Omit<Sample, "value"> = {}): Samples {
  return Object.fromEntries(names.split(/\s+/).map((name) => [name, { value, ...rest }]));
}

function referTo(table: string, row: JsonRow, ...others: JsonValue[]): Sample {
  return { value: namedUuid(table), inserts: [insert(table, table, row), ...others] };
}

function withPrefix(prefix: string, samples: Samples): Samples {
  return Object.fromEntries(Object.entries(samples).map(([name, sample]) => [prefix + name, sample]));
}

function createMeter(name: string): JsonValue[] {
  return [
    insert("Meter_Band", "band", { action: "drop", rate: 1000 }),
    insert("Meter", "meter", { name, unit: "pktps", bands: namedUuid("band") }),
  ];
}

function createCopp(name: string): Sample {
  const meters = ovsdbMap({ arp: name, "arp-resolve": name, "nd-na": name, "nd-ns": name });
  return referTo("Copp", { name, meters }, ...createMeter(name));
}

function createAclSample(id: number): Sample {
  const collector = insert("Sample_Collector", "collector", {
    id,
    name: `${id}`,
    probability: 1,
    set_id: id,
  });
  return {
    ...referTo("Sample", { metadata: id, collectors: namedUuid("collector") }, collector),
    ...PACKETS,
  };
}

const ROUTE_FILTERS = setAll(
  "ic-route-filter-adv ic-route-filter-learn ic-route-deny-adv ic-route-deny-learn",
  "10.0.0.0/8",
);

const GLOBAL_SAMPLES: Samples = {
  ...setAll("nb_cfg_timestamp sb_cfg_timestamp hv_cfg hv_cfg_timestamp", 1),
  ...setAll("nb_cfg sb_cfg", 0),
  connections: referTo("Connection", { target: "punix:unused.sock" }),
  ssl: referTo("SSL", {}),
  ...withPrefix("options:", {
    ...setAll(
      `bfd-min-rx bfd-decay-min-rx bfd-min-tx bfd-mult mac_binding_removal_limit fdb_removal_limit
      northd-backoff-interval-ms`,
      "1",
    ),
    ...setAll(
      "northd_probe_interval ic_probe_interval nbctl_probe_interval northd_trim_timeout max_tunid",
      "60000",
    ),
    ...setAll(
      `use_parallel_build ecmp_nexthop_monitor_enable ic-route-adv-default ic-route-learn-default ic-route-adv-lb
      ic-route-learn-lb ic-as-adv ic-as-learn ipsec_encapsulation`,
      "true",
    ),
    ...setAll(
      "use_logical_dp_groups vxlan_mode enable_chassis_nb_cfg_update ic-route-adv ic-route-learn",
      "false",
    ),
    ...setAll("ic-route-denylist ic-route-blacklist", "10.0.0.0/8"),
    svc_monitor_mac: { value: MAC, ...PACKETS },
    svc_monitor_mac_dst: { value: MAC },
    ...setAll("svc_monitor_ip svc_monitor_ip_dst", "192.0.2.1"),
    mac_prefix: { value: "02:00:09" },
    controller_event: { value: "true", ...PACKETS },
    ignore_chassis_features: { value: "false", ...PACKETS },
    ignore_lsp_down: { value: "false", ...PACKETS },
    use_ct_inv_match: { value: "false", ...PACKETS },
    debug_drop_domain_id: {
      value: "1",
      needs: ["nb.NB_Global.options:debug_drop_collector_set"],
      ...PACKETS,
    },
    debug_drop_collector_set: { value: "1", ...PACKETS },
  }),
};

const SNOOPING = { needs: ["nb.Logical_Switch.other_config:mcast_snoop"], ...PACKETS };

const SWITCH_SAMPLES: Samples = {
  dns_records: { ...PACKETS, ...referTo("DNS", { records: ovsdbMap({ "vm.example": "192.0.2.1" }) }) },
  copp: createCopp("switch"),
  ...withPrefix("other_config:", {
    subnet: { value: "192.0.2.0/24" },
    gateway: { value: "192.0.2.1" },
    exclude_ips: { value: "192.0.2.7", needs: ["nb.Logical_Switch.other_config:subnet"] },
    ipv6_prefix: { value: "2001:db8::" },
    dhcp_relay_port: {
      value: "ls1-1-lr1",
      where: { name: "ls1-1" },
      needs: ["nb.Logical_Router_Port.dhcp_relay"],
      ...PACKETS,
    },
    ...setAll(
      "mac_only ic-vxlan_mode dynamic-routing-fdb-prefer-local dynamic-routing-arp-prefer-local",
      "true",
    ),
    ...setAll("fdb_age_threshold ct-zone-limit", "1000"),
    ...setAll(
      "dynamic-routing-bridge-ifname dynamic-routing-vxlan-ifname dynamic-routing-advertise-ifname",
      "eth9",
    ),
    "dynamic-routing-redistribute": { value: "fdb,ip" },
    "vlan-passthru": { value: "true", ...PACKETS },
    mcast_snoop: { value: "true", ...PACKETS },
    mcast_querier: { value: "false", ...SNOOPING },
    mcast_flood_unregistered: { value: "true", ...SNOOPING },
    ...setAll(
      "mcast_table_size mcast_idle_timeout mcast_query_interval mcast_query_max_response",
      "100",
      SNOOPING,
    ),
    mcast_eth_src: { value: MAC, ...SNOOPING },
    mcast_ip4_src: { value: "192.0.2.1", ...SNOOPING },
    mcast_ip6_src: { value: "fe80::1", ...SNOOPING },
  }),
};

const DHCP_OPTIONS = { server_id: "10.1.1.1", server_mac: MAC, lease_time: "60", router: "10.1.1.1" };

const SWITCH_PORT_SAMPLES: Samples = {
  parent_name: { value: "vm1-1", where: { name: "vm1-9" }, needs: ["nb.Logical_Switch_Port.tag_request"] },
  ...setAll("tag_request tag", 100, { where: { name: "vm1-9" } }),
  up: { value: true },
  dhcpv4_options: {
    ...referTo("DHCP_Options", { cidr: "10.0.0.0/8", options: ovsdbMap(DHCP_OPTIONS) }),
    ...VMS,
    ...PACKETS,
  },
  dhcpv6_options: {
    ...referTo("DHCP_Options", { cidr: "fd00::/16", options: ovsdbMap({ server_id: MAC }) }),
    ...VMS,
    ...PACKETS,
  },
  mirror_rules: {
    ...referTo("Mirror", { name: "tap", filter: "to-lport", type: "gre", sink: "192.0.2.1" }),
    ...VMS,
  },
  ha_chassis_group: { value: { uuidOf: "HA_Chassis_Group" }, where: { type: "external" } },
  health_checks: {
    ...referTo("Logical_Switch_Port_Health_Check", {
      protocol: "icmp",
      src_ip: "10.1.1.2",
      address: "10.1.1.10",
    }),
    where: { name: "vm1-1" },
    ...PACKETS,
  },
  ...withPrefix("options:", {
    "nat-addresses": { value: "router" },
    ...setAll("exclude-lb-vips-from-garp exclude-router-ips-from-garp", "true", {
      needs: ["nb.Logical_Switch_Port.options:nat-addresses"],
    }),
    ...setAll("ct-zone-limit vif-plug-mtu-request", "1000"),
    ...setAll("qos_min_rate qos_max_rate qos_burst", "1000000", PACKETS),
    ...setAll(
      "vtep-physical-switch vtep-logical-switch iface-id-ver hostname vif-plug-type interconn-ts",
      "name",
    ),
    ...setAll("disable_garp_rarp", "true"),
    ...setAll("mcast_flood mcast_flood_reports", "true", SNOOPING),
    ...setAll("dynamic-routing-advertise lsp_learn_mac", "false"),
    ethtype: { value: "802.1ad", ...LOCALNET },
    localnet_learn_fdb: { value: "true", ...LOCALNET, ...PACKETS },
    "l2gateway-chassis": { value: "az1-gw1" },
    "activation-strategy": { value: "rarp" },
    force_fdb_lookup: { value: "true", ...PACKETS },
    pkt_clone_type: { value: "mc_unknown", ...PACKETS },
    disable_arp_nd_rsp: { value: "true", ...PACKETS },
    lsp_learn_fdb: { value: "false", ...PACKETS },
    "nf-linked-port": { value: "vm1-9" },
  }),
};

const LOAD_BALANCER_SAMPLES: Samples = {
  selection_fields: { value: "ip_src", ...PACKETS },
  ...withPrefix("options:", {
    reject: { value: "true", ...PACKETS },
    event: { value: "true", ...PACKETS },
    "address-family": { value: "ipv6" },
    affinity_timeout: { value: "60", ...PACKETS },
    ct_flush: { value: "true" },
    ...setAll("ic-route-adv dynamic-routing-advertise", "false"),
  }),
};

const LOGGING = { needs: ["nb.ACL.log"] };

const ACL_SAMPLES: Samples = {
  log: { value: true, ...PACKETS },
  severity: { value: "debug", ...LOGGING, ...PACKETS },
  meter: { value: "acl", inserts: createMeter("acl"), ...LOGGING, ...PACKETS },
  label: { value: 7, ...PACKETS },
  sample_new: createAclSample(1),
  sample_est: createAclSample(2),
  "options:persist-established": { value: "true", ...PACKETS },
  "options:log-related": { value: "true", needs: ["nb.ACL.log", "nb.ACL.label"], ...PACKETS },
};

const ROUTER_SAMPLES: Samples = {
  copp: createCopp("router"),
  ...withPrefix("options:", {
    ...ROUTE_FILTERS,
    ...setAll("ic-route-ipv4-next-hop-ipv6 disable_garp_rarp", "true"),
    ...setAll("mac_binding_age_threshold ct-zone-limit", "1000"),
    mcast_relay: { value: "true", ...PACKETS },
    always_learn_from_arp_request: { value: "false", ...PACKETS },
  }),
};

const ROUTER_PORT_SAMPLES: Samples = {
  ipv6_ra_configs: { value: ovsdbMap({ address_mode: "slaac" }), evidence: "matches" },
  ipv6_prefix: { value: "2001:db8::/64" },
  status: { value: PAIRS },
  dhcp_relay: {
    ...referTo("DHCP_Relay", { name: "relay", servers: "10.2.1.10" }),
    where: { name: "lr1-ls1-1" },
  },
  ...withPrefix("options:", {
    ...ROUTE_FILTERS,
    ...setAll("ic-route-tag ic-route-filter-tag", "blue"),
    "ic-route-learn-tag-rules": { value: "allow:blue" },
    ...setAll("ic-route-ipv4-next-hop-ipv6 prefix", "true"),
    prefix_delegation: { value: "true", ...PACKETS },
    mcast_flood: { value: "true", needs: ["nb.Logical_Router.options:mcast_relay"], ...PACKETS },
    gateway_mtu_bypass: { value: "udp", ...PACKETS },
    dhcpv4_primary_ip: {
      value: "10.1.1.1",
      needs: ["nb.Logical_Switch.other_config:dhcp_relay_port"],
      ...PACKETS,
    },
  }),
};

const OTHER_NB_SAMPLES: Samples = {
  ...setAll("Address_Set.options Gateway_Chassis.options BFD.options", PAIRS),
  ...setAll(
    `NB_Global Logical_Switch Logical_Switch_Port Address_Set Port_Group Load_Balancer Load_Balancer_Health_Check
    ACL Logical_Router Logical_Router_Port Logical_Router_Static_Route Logical_Router_Policy NAT Gateway_Chassis
    HA_Chassis_Group HA_Chassis BFD`.replace(/\w+/g, "$&.external_ids"),
    PAIRS,
  ),
  ...setAll("Gateway_Chassis.name HA_Chassis_Group.name NAT.name Logical_Router_Policy.jump_chain", "other"),
  ...withPrefix(
    "Load_Balancer_Health_Check.options:",
    setAll("interval timeout success_count failure_count", "3600"),
  ),
  ...setAll("BFD.min_tx BFD.min_rx BFD.detect_mult", 100),
  "BFD.logical_port": { value: "lr1-ts1", ...PACKETS },
  "Logical_Router_Static_Route.selection_fields": { value: "ip_src", ...PACKETS },
  ...setAll(
    `Logical_Router_Static_Route.options:ic-route-adv Logical_Router_Static_Route.options:dynamic-routing-advertise
    NAT.options:dynamic-routing-advertise`,
    "false",
  ),
  "QoS.bandwidth": { value: ["map", [["rate", 1_000_000]]], ...PACKETS },
  "QoS.priority": { value: 2, ...PACKETS },
  "QoS.external_ids": { value: PAIRS },
  "NAT.logical_port": { value: "vm1-2" },
  "NAT.options:stateless_icmp_helper": { value: "false", ...PACKETS },
};

const VM_BINDING = { where: { logical_port: "vm1-1" } };

const SB_SAMPLES: Samples = {
  ...setAll(
    `Chassis.external_ids Port_Binding.external_ids Learned_Route.external_ids Service_Monitor.external_ids
    Service_Monitor.options Address_Set.options`,
    PAIRS,
  ),
  ...setAll("Chassis.hostname Chassis.vtep_logical_switches Encap.chassis_name", "other"),
  "Chassis.nb_cfg": { value: 1 },
  "Datapath_Binding.load_balancers": { value: { uuidOf: "Load_Balancer" } },
  "MAC_Binding.timestamp": { value: 1 },
  ...setAll("MAC_Binding.datapath Static_MAC_Binding.datapath", { uuidOf: "Datapath_Binding" }),
  ...withPrefix("Port_Binding.", {
    ...setAll("parent_port mirror_port nat_addresses", "vm1-2", VM_BINDING),
    ...setAll("requested_chassis requested_additional_chassis", { uuidOf: "Chassis" }, VM_BINDING),
    ...setAll("encap additional_encap", { uuidOf: "Encap" }, VM_BINDING),
    mirror_rules: { ...referTo("Mirror", { name: "other", filter: "to-lport", type: "gre" }), ...VM_BINDING },
    tag: { value: 100, ...VM_BINDING },
    up: { value: true, ...VM_BINDING },
  }),
  ...withPrefix("Service_Monitor.", {
    type: { value: "network-function" },
    ...setAll("mac src_mac", MAC),
    ...setAll("logical_input_port chassis_name", "other"),
    ...setAll("remote ic_learned", true),
    src_ip: { value: "192.0.2.1" },
  }),
};

/** The samples, by `DATABASE.TABLE.COLUMN` or `nb.TABLE.COLUMN:KEY`. */
export const SAMPLES: Samples = {
  ...withPrefix("nb.NB_Global.", GLOBAL_SAMPLES),
  ...withPrefix("nb.Logical_Switch.", SWITCH_SAMPLES),
  ...withPrefix("nb.Logical_Switch_Port.", SWITCH_PORT_SAMPLES),
  ...withPrefix("nb.Load_Balancer.", LOAD_BALANCER_SAMPLES),
  ...withPrefix("nb.ACL.", ACL_SAMPLES),
  ...withPrefix("nb.Logical_Router.", ROUTER_SAMPLES),
  ...withPrefix("nb.Logical_Router_Port.", ROUTER_PORT_SAMPLES),
  ...withPrefix("nb.", OTHER_NB_SAMPLES),
  ...withPrefix("sb.", SB_SAMPLES),
};
