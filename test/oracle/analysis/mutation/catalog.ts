/**
 * The mutations. They follow the columns and options in `forwarding-settings.ts`, and not the checks of `doctor`.
 * Every value is well-formed, because the subject is configuration that OVN accepts.
 */
import { hostAddress, networkPrefix, transitAddress } from "#test/harness/packets/topology";
import { INCIDENTS } from "./incidents.ts";
import type { Mutation, MutationContext, RowScope } from "./mutation.ts";
import { addChild, deleteRow, runCommands, setChassisKey, setValue } from "./mutation.ts";
import type { SavedRow } from "./saved-rows.ts";

const OTHER_MAC = '"02:00:09:09:09:09"';
const DELIBERATE = { kind: "deliberate" } as const;

const isNamed = (pattern: RegExp) => (row: SavedRow) => pattern.test(row.get("name"));
const hasType = (type: string) => (row: SavedRow) => row.get("type") === type;
const hasValue = (column: string) => (row: SavedRow) => row.list(column).length > 0;
const isTransitPort = isNamed(/^lr\d-ts\d$/);
const isTransitSwitch = (row: SavedRow) => row.map("other_config").has("interconn-ts");
const isLearned = (row: SavedRow) => row.map("external_ids").has("ic-learned-route");
const isReroute = (row: SavedRow) => row.get("action") === "reroute";
const isIpv4 = (column: string) => (row: SavedRow) => !row.get(column).includes(":");
const getFamily = (address: string) => (address.includes(":") ? 6 : 4);

// Uplink hosts are next hops, so they are not in `VM_PORTS`.
const VM_PORTS: RowScope = { where: isNamed(/^vm\d-(?!9)/), kind: "vm-port" };
const NEXTHOP_PORTS: RowScope = { where: isNamed(/^hop/) };
const ROUTER_TYPE_PORTS: RowScope = { where: hasType("router") };
const SWITCH_TYPE_PORTS: RowScope = { where: hasType("switch") };
const TRANSIT_PORTS: RowScope = { where: isTransitPort };
const MAIN_ROUTERS: RowScope = { where: isNamed(/^lr\d$/) };
const OLDER_RELEASE = { where: (_, { release }) => release === "23.03.1" } satisfies RowScope;
const STATIC_ROUTES: RowScope = { where: (row) => !isLearned(row) && row.get("nexthop") !== "discard" };
const FORWARDING_ROUTES: RowScope = { where: (row) => row.get("nexthop") !== "discard" };

function listRows({ rows }: MutationContext, { database }: SavedRow, table: string): SavedRow[] {
  return rows.filter((row) => row.database === database && row.table === table);
}

function listUuids(table: string, where: (row: SavedRow) => boolean = () => true) {
  return (row: SavedRow, context: MutationContext) =>
    listRows(context, row, table)
      .filter(where)
      .map(({ uuid }) => uuid);
}

function listRouterPortNames(row: SavedRow, context: MutationContext): string[] {
  return listRows(context, row, "Logical_Router_Port").map((port) => port.get("name"));
}

function listChassisNames({ zone }: SavedRow): string[] {
  return [`${zone}-gw1`, `${zone}-gw2`, "retired"];
}

function pickOtherZone({ n }: SavedRow, { deployment, pick }: MutationContext): number {
  return pick(deployment.zones.map((_, i) => i + 1).filter((other) => other !== n));
}

function pickRemotePrefix(row: SavedRow, context: MutationContext): string {
  return networkPrefix(4, pickOtherZone(row, context), context.pick([1, 2]));
}

/** Lists next hops: another zone's router, an unused address on a transit switch, and one on no network. */
function listNexthops(row: SavedRow, context: MutationContext, family: 4 | 6 = 4): string[] {
  const addresses = [
    transitAddress(family, pickOtherZone(row, context), 1),
    transitAddress(family, 77, 1),
    hostAddress(family, 77, 1, 1),
  ];
  return addresses.map((address) => `"${address}"`);
}

/** Adds an ACL that allows all IP traffic, with the given columns, to a switch. */
function addAllowAcl(setting: string, columns: string): Mutation {
  const createColumns = () => `priority=1000 direction=from-lport match=ip ${columns}`;
  return { ...addChild("nb.Logical_Switch.acls", "ACL", createColumns), setting };
}

/** Restricts a NAT rule with a new address set. */
function restrictNat(column: string, addresses: string): Mutation {
  const commands = [`--id=@new create Address_Set name=nat addresses=${addresses}`, `set ROW ${column}=@new`];
  return runCommands(`nb.NAT.${column}`, () => commands, { where: isIpv4("external_ip"), ...DELIBERATE });
}

const GLOBAL_MUTATIONS = [
  setValue("nb.NB_Global.name", ({ zone }) => [`${zone}-renamed`]),
  // With the older release, the oracle's tunnels lose all packets once this is set, even if all zones set it.
  setValue("nb.NB_Global.ipsec", ["true"], { isNewer: true }),
  setValue("nb.NB_Global.options:default_acl_drop", ["true"], DELIBERATE),
  setValue("nb.NB_Global.options:use_common_zone", ["true"]),
  setValue("nb.NB_Global.options:acl_ct_translation", ["true"]),
  setValue("nb.NB_Global.options:ignore_lsp_down", ["false"]),
  setValue("nb.NB_Global.options:ic-route-adv", ["false", null], DELIBERATE),
  setValue("nb.NB_Global.options:ic-route-learn", ["false", null], DELIBERATE),
  setValue(
    "nb.NB_Global.options:ic-route-denylist",
    (row, context) => [pickRemotePrefix(row, context)],
    DELIBERATE,
  ),
  setValue("nb.NB_Global.options:ovn-ic-drained", ["true"], DELIBERATE),
  runCommands("nb.NB_Global.options:ic-route-adv-default", () => [
    "set ROW options:ic-route-adv-default=true options:ic-route-learn-default=true",
  ]),
  setValue("nb.NB_Global.options:ic-route-learn-default", ["true"]),
  deleteRow("icNb.Transit_Switch", DELIBERATE),
  runCommands("icNb.Transit_Router", (row) => [`tr-del ${row.get("name")}`], DELIBERATE),
  setValue("icNb.Transit_Router_Port.chassis", ["az1-gw1", "az2-gw2", "retired"]),
  deleteRow("icNb.Transit_Router_Port", DELIBERATE),
];

const SWITCH_MUTATIONS = [
  setValue("nb.Logical_Switch.name", ["renamed"]),
  setValue("nb.Logical_Switch.other_config:interconn-ts", [null], { where: isTransitSwitch }),
  setValue("nb.Logical_Switch.other_config:requested-tnl-key", ["3000"]),
  setValue("nb.Logical_Switch.other_config:vlan-passthru", ["true"]),
  setValue("nb.Logical_Switch.other_config:enable-stateless-acl-with-lb", ["true"]),
  addChild(
    "nb.Logical_Switch.acls",
    "ACL",
    (row, context) =>
      `priority=1000 direction=${context.pick(["from-lport", "to-lport"])} action=drop 'match="${context.pick(["ip", "udp", "tcp.dst == 80", `ip4.src == ${pickRemotePrefix(row, context)}`])}"'`,
    DELIBERATE,
  ),
  addChild(
    "nb.Logical_Switch.load_balancer",
    "Load_Balancer",
    (row, context) =>
      `name=new vips:${hostAddress(4, pickOtherZone(row, context), 1, 10)}=${hostAddress(4, row.n, 1, 77)}`,
    { where: isNamed(/^ls/) },
  ),
  setValue("nb.Logical_Switch.load_balancer_group", listUuids("Load_Balancer_Group"), {
    where: isNamed(/^ls/),
  }),
  addChild(
    "nb.Logical_Switch.forwarding_groups",
    "Forwarding_Group",
    ({ n }) => `name=new vip=${hostAddress(4, n, 1, 50)} vmac=${OTHER_MAC} child_port=vm${n}-1`,
    { where: isNamed(/^ls\d-1$/) },
  ),
  addChild(
    "nb.Logical_Switch.qos_rules",
    "QoS",
    () => "priority=10 direction=from-lport match=ip action:dscp=10",
  ),
  deleteRow("nb.Logical_Switch", { where: isNamed(/^(ls|leaf)/), ...DELIBERATE }),
];

const SWITCH_PORT_MUTATIONS = [
  ...[VM_PORTS, NEXTHOP_PORTS, ROUTER_TYPE_PORTS, SWITCH_TYPE_PORTS].flatMap((scope) => [
    setValue("nb.Logical_Switch_Port.enabled", ["false"], scope),
    setValue("nb.Logical_Switch_Port.addresses", [null, OTHER_MAC], scope),
    setValue("nb.Logical_Switch_Port.port_security", [OTHER_MAC], { kind: "deliberate", ...scope }),
    setValue(
      "nb.Logical_Switch_Port.options:requested-chassis",
      (row) => [...listChassisNames(row), null],
      scope,
    ),
  ]),
  ...[VM_PORTS, NEXTHOP_PORTS, ROUTER_TYPE_PORTS].map((scope) =>
    setValue("nb.Logical_Switch_Port.name", ["renamed"], scope),
  ),
  ...[ROUTER_TYPE_PORTS, SWITCH_TYPE_PORTS].map((scope) =>
    setValue("nb.Logical_Switch_Port.type", ['""'], scope),
  ),
  setValue("nb.Logical_Switch_Port.peer", [null, "missing"], SWITCH_TYPE_PORTS),
  setValue("nb.Logical_Switch_Port.enabled", ["false"], { where: hasType("remote") }),
  setValue("nb.Logical_Switch_Port.addresses", [null, OTHER_MAC], { where: hasType("remote") }),
  setValue("nb.Logical_Switch_Port.tag_request", ["100"], { where: hasType("localnet") }),
  setValue("nb.Logical_Switch_Port.options:network_name", ["other"], { where: hasType("localnet") }),
  setValue("nb.Logical_Switch_Port.options:router-port", [null, "missing"], ROUTER_TYPE_PORTS),
  setValue("nb.Logical_Switch_Port.options:requested-tnl-key", ["900"], ROUTER_TYPE_PORTS),
  setValue("nb.Logical_Switch_Port.options:arp_proxy", ["10.77.0.1"], ROUTER_TYPE_PORTS),
  setValue("nb.Logical_Switch_Port.options:enable_router_port_acl", ["true"], ROUTER_TYPE_PORTS),
  setValue("nb.Logical_Switch_Port.options:nat-addresses", ["router"], ROUTER_TYPE_PORTS),
  deleteRow("nb.Logical_Switch_Port", VM_PORTS),
  deleteRow("nb.Logical_Switch_Port", NEXTHOP_PORTS),
  deleteRow("nb.Logical_Switch_Port", { where: isNamed(/^(ls|localnet|leaf)/) }),
  // Deleting a zone's port on a transit switch detaches the zone.
  deleteRow("nb.Logical_Switch_Port", { where: isNamed(/^(ts|spine)/), ...DELIBERATE }),
];

/** Each match would be true for all IPv4 packets if OVN installed the rule. */
const UNINSTALLED_MATCHES = [
  '"ip4 || ip4.src == $missing"',
  '"ip4 || inport == @missing"',
  '"ip4 && udp || ip4"',
];

const ACL_MUTATIONS = [
  setValue("nb.ACL.priority", ["1", "2000"], DELIBERATE),
  setValue("nb.ACL.direction", ["from-lport", "to-lport"], {
    where: (row) => !row.get("match").includes("outport"),
    ...DELIBERATE,
  }),
  setValue("nb.ACL.match", ["ip", "udp", '"tcp.dst == 22"', ...UNINSTALLED_MATCHES], DELIBERATE),
  setValue("nb.ACL.action", ["drop", "allow", "allow-related", "allow-stateless"], DELIBERATE),
  setValue("nb.ACL.tier", ["1"], DELIBERATE),
  setValue("nb.ACL.name", ["renamed"]),
  setValue("nb.ACL.options:apply-after-lb", ["true"], {
    where: (row) => row.get("direction") === "from-lport",
    ...DELIBERATE,
  }),
  addAllowAcl("nb.ACL.action", "action=allow-related"),
  deleteRow("nb.ACL", DELIBERATE),
  setValue("nb.Address_Set.name", ["renamed"], DELIBERATE),
  setValue("nb.Address_Set.addresses", [null, '"10.1.1.0/24","10.2.1.0/24"'], DELIBERATE),
  deleteRow("nb.Address_Set", DELIBERATE),
  setValue("nb.Port_Group.name", ["renamed"], DELIBERATE),
  setValue("nb.Port_Group.ports", [null], DELIBERATE),
  addChild(
    "nb.Port_Group.acls",
    "ACL",
    () => `priority=1000 direction=from-lport action=drop 'match="inport == @transit && udp"'`,
    DELIBERATE,
  ),
  deleteRow("nb.Port_Group", DELIBERATE),
];

const LOAD_BALANCER_MUTATIONS = [
  setValue("nb.Load_Balancer.name", ["renamed"]),
  runCommands("nb.Load_Balancer.vips", (row) =>
    [...row.map("vips")].map(
      ([vip, backends]) =>
        `set ROW 'vips:"${vip}"="${backends.replace(/([.:])10\b(?!\.)/g, (_, separator) => `${separator}77`)}"'`,
    ),
  ),
  setValue("nb.Load_Balancer.protocol", ["tcp", "udp"], DELIBERATE),
  addChild(
    "nb.Load_Balancer.health_check",
    "Load_Balancer_Health_Check",
    (row) => `'vip="${[...row.map("vips").keys()].join()}"'`,
  ),
  ...["skip_snat", "use_stateless_nat", "distributed", "add_route", "reject"].map((key) =>
    setValue(`nb.Load_Balancer.options:${key}`, ["true"], OLDER_RELEASE),
  ),
  setValue("nb.Load_Balancer.options:affinity_timeout", ["60"]),
  setValue("nb.Load_Balancer.options:hairpin_snat_ip", ["10.77.0.1"]),
  setValue("nb.Load_Balancer.options:neighbor_responder", ["none", "all"]),
  deleteRow("nb.Load_Balancer", DELIBERATE),
  setValue("nb.Load_Balancer_Group.name", ["renamed"]),
  setValue("nb.Load_Balancer_Group.load_balancer", [null], DELIBERATE),
  deleteRow("nb.Load_Balancer_Group", DELIBERATE),
];

const ROUTER_MUTATIONS = [
  setValue("nb.Logical_Router.name", ["renamed"]),
  setValue("nb.Logical_Router.enabled", ["false"]),
  addChild(
    "nb.Logical_Router.static_routes",
    "Logical_Router_Static_Route",
    (row, context) =>
      `ip_prefix=${pickRemotePrefix(row, context).replace("/24", "/25")} nexthop=${context.pick(listNexthops(row, context))}`,
    MAIN_ROUTERS,
  ),
  addChild(
    "nb.Logical_Router.static_routes",
    "Logical_Router_Static_Route",
    (row, context) => `ip_prefix=${pickRemotePrefix(row, context)} nexthop=${hostAddress(4, row.n, 2, 77)}`,
    MAIN_ROUTERS,
  ),
  addChild(
    "nb.Logical_Router.policies",
    "Logical_Router_Policy",
    (row, context) => `priority=1000 action=drop 'match="ip4.dst == ${pickRemotePrefix(row, context)}"'`,
    DELIBERATE,
  ),
  addChild(
    "nb.Logical_Router.policies",
    "Logical_Router_Policy",
    (row, context) =>
      `priority=1000 action=reroute 'match="ip4.src == ${networkPrefix(4, row.n, 1)}"' nexthops=${context.pick(listNexthops(row, context))}`,
    MAIN_ROUTERS,
  ),
  addChild(
    "nb.Logical_Router.nat",
    "NAT",
    ({ n }, { pick }) =>
      `type=snat logical_ip=${networkPrefix(4, n, 1)} external_ip=${pick([transitAddress(4, n, 1), hostAddress(4, 77, 1, 1)])}`,
    MAIN_ROUTERS,
  ),
  setValue("nb.Logical_Router.load_balancer", [null], DELIBERATE),
  setValue("nb.Logical_Router.load_balancer_group", [null], DELIBERATE),
  setValue("nb.Logical_Router.options:chassis", (row) => [...listChassisNames(row), null], MAIN_ROUTERS),
  setValue("nb.Logical_Router.options:interconn-tr", [null]),
  setValue("nb.Logical_Router.options:requested-tnl-key", ["3001"]),
  setValue("nb.Logical_Router.options:dynamic-routing", [null], DELIBERATE),
  setValue(
    "nb.Logical_Router.options:dnat_force_snat_ip",
    ({ n }) => [hostAddress(4, n, 1, 1)],
    MAIN_ROUTERS,
  ),
  setValue("nb.Logical_Router.options:lb_force_snat_ip", ["router_ip"], MAIN_ROUTERS),
  setValue("nb.Logical_Router.options:ct-commit-all", ["true"], MAIN_ROUTERS),
  setValue("nb.Logical_Router.options:snat-ct-zone", ["900"], MAIN_ROUTERS),
  setValue("nb.Logical_Router.options:always_learn_from_arp_request", ["false"]),
  setValue(
    "nb.Logical_Router.options:ic-route-aggregate",
    ({ n }) => [null, `10.${n}.0.0/22`, "10.0.0.0/8"],
    MAIN_ROUTERS,
  ),
  setValue("nb.Logical_Router.options:ic-route-filter-adv", ({ n }) => [networkPrefix(4, n, 1)], {
    ...MAIN_ROUTERS,
    ...DELIBERATE,
  }),
  deleteRow("nb.Logical_Router", {
    where: (row, context) => OLDER_RELEASE.where(row, context) && isNamed(/^lr\d$/)(row),
    ...DELIBERATE,
  }),
  deleteRow("nb.Logical_Router", { where: isNamed(/^inner/) }),
];

const ROUTER_PORT_MUTATIONS = [
  ...[TRANSIT_PORTS, { where: (row: SavedRow) => !isTransitPort(row) }].flatMap((scope) => [
    setValue("nb.Logical_Router_Port.enabled", ["false"], scope),
    setValue("nb.Logical_Router_Port.name", ["renamed"], scope),
    // At a transit port, the option selects the routes to advertise, so its purpose is to withdraw the others.
    setValue("nb.Logical_Router_Port.options:route_table", ["green", null], {
      ...scope,
      ...(scope === TRANSIT_PORTS && DELIBERATE),
    }),
  ]),
  // The oracle's hosts do not use ARP, so only routers can follow a new MAC.
  setValue(
    "nb.Logical_Router_Port.mac",
    (row, context) => [OTHER_MAC, `"02:00:01:0${pickOtherZone(row, context)}:01:01"`],
    TRANSIT_PORTS,
  ),
  setValue(
    "nb.Logical_Router_Port.networks",
    (row, context) => [
      `"169.254.77.${row.n}/24"`,
      `"${transitAddress(4, 50, 1)}/24"`,
      `"${transitAddress(4, row.n, 1)}/32"`,
      `"${transitAddress(4, pickOtherZone(row, context), 1)}/24"`,
    ],
    TRANSIT_PORTS,
  ),
  setValue(
    "nb.Logical_Router_Port.networks",
    (row, context) => [
      `"${hostAddress(4, row.n, 77, 1)}/24"`,
      `"${hostAddress(4, pickOtherZone(row, context), 1, 1)}/24"`,
    ],
    { where: isNamed(/-ls\d-[12]$/), ...DELIBERATE },
  ),
  setValue("nb.Logical_Router_Port.peer", [null, "missing"], { where: hasValue("peer") }),
  setValue("nb.Logical_Router_Port.gateway_chassis", [null]),
  addChild(
    "nb.Logical_Router_Port.gateway_chassis",
    "Gateway_Chassis",
    ({ zone }, { pick }) => `name=new chassis_name=${zone}-gw${pick([1, 2])}`,
    { where: isNamed(/-ls\d-[12]$/) },
  ),
  setValue("nb.Logical_Router_Port.ha_chassis_group", [null]),
  addChild("nb.Logical_Router_Port.ha_chassis_group", "HA_Chassis_Group", () => "name=empty", {
    where: (row) => isTransitPort(row) && !hasValue("ha_chassis_group")(row),
  }),
  deleteRow("nb.HA_Chassis_Group"),
  setValue("nb.Logical_Router_Port.options:gateway_mtu", ["1400"]),
  setValue("nb.Logical_Router_Port.options:interconn-tr", [null]),
  setValue("nb.Logical_Router_Port.options:requested-chassis", listChassisNames, { isNewer: true }),
  setValue("nb.Logical_Router_Port.options:requested-tnl-key", ["901"]),
  setValue("nb.Logical_Router_Port.options:dynamic-routing-no-learning", ["true"], {
    isNewer: true,
    ...DELIBERATE,
  }),
  setValue("nb.Logical_Router_Port.options:reside-on-redirect-chassis", ["true"]),
  setValue("nb.Logical_Router_Port.options:redirect-type", ["bridged"], {
    where: hasValue("gateway_chassis"),
  }),
  setValue("nb.Logical_Router_Port.options:routing-protocols", ["BGP"]),
  setValue("nb.Logical_Router_Port.options:routing-protocol-redirect", ({ n }) => [`vm${n}-1`], {
    where: isNamed(/-ls\d-1$/),
  }),
  setValue(
    "nb.Logical_Router_Port.options:ic-route-filter-learn",
    (row, context) => [pickRemotePrefix(row, context)],
    { ...TRANSIT_PORTS, ...DELIBERATE },
  ),
  deleteRow("nb.Logical_Router_Port", DELIBERATE),
  ...["Gateway_Chassis", "HA_Chassis"].flatMap((table) => [
    setValue(`nb.${table}.chassis_name`, ["retired"]),
    setValue(`nb.${table}.priority`, ["1", "30"]),
    deleteRow(`nb.${table}`),
  ]),
  {
    ...runCommands(
      "nb.Logical_Router_Port",
      (row, context) => [
        `create Static_MAC_Binding logical_port=${row.get("name")} ip=${transitAddress(4, pickOtherZone(row, context), Number(row.get("name").at(-1)))} mac=${OTHER_MAC} override_dynamic_mac=${context.pick(["true", "false"])}`,
      ],
      TRANSIT_PORTS,
    ),
    setting: "nb.Static_MAC_Binding.mac",
  },
];

const ROUTE_MUTATIONS = [
  ...[STATIC_ROUTES, { where: isLearned }].flatMap((scope) => [
    setValue(
      "nb.Logical_Router_Static_Route.nexthop",
      (row, context) => listNexthops(row, context, getFamily(row.get("ip_prefix"))),
      scope,
    ),
    setValue("nb.Logical_Router_Static_Route.output_port", listRouterPortNames, scope),
    setValue("nb.Logical_Router_Static_Route.policy", ["src-ip", "dst-ip"], { ...scope, ...DELIBERATE }),
    setValue("nb.Logical_Router_Static_Route.route_table", ["green", '""'], { ...scope, ...DELIBERATE }),
    deleteRow("nb.Logical_Router_Static_Route", { ...scope, ...DELIBERATE }),
  ]),
  setValue("nb.Logical_Router_Static_Route.nexthop", ["discard"], { ...STATIC_ROUTES, ...DELIBERATE }),
  setValue(
    "nb.Logical_Router_Static_Route.ip_prefix",
    (row, context) => [pickRemotePrefix(row, context), "10.77.0.0/16"],
    { where: isIpv4("ip_prefix"), ...DELIBERATE },
  ),
  addChild(
    "nb.Logical_Router_Static_Route.bfd",
    "BFD",
    (row) => `logical_port=lr${row.n}-ts${row.get("nexthop").split(".")[2]} dst_ip=${row.get("nexthop")}`,
    { where: (row) => row.get("nexthop").startsWith("169.254.") },
  ),
  setValue("nb.Logical_Router_Static_Route.options:origin", ["connected", "static"], FORWARDING_ROUTES),
  setValue("nb.Logical_Router_Static_Route.options:override-connected", ["true"], FORWARDING_ROUTES),
  setValue("nb.Logical_Router_Static_Route.options:ecmp_symmetric_reply", ["true"], FORWARDING_ROUTES),
  setValue("nb.BFD.dst_ip", ({ n }) => [hostAddress(4, n, 2, 77)]),
  setValue("nb.BFD.logical_port", listRouterPortNames),
  // northd copies the status from SB to NB.
  { ...setValue("sb.BFD.status", ["down", "init"]), setting: "nb.BFD.status" },
  deleteRow("nb.BFD"),
  setValue("sb.Learned_Route.nexthop", (row) => [
    `"${hostAddress(getFamily(row.get("nexthop")), row.n, 2, 77)}"`,
  ]),
  setValue("sb.Learned_Route.ip_prefix", (row, context) => [pickRemotePrefix(row, context), "10.77.0.0/16"], {
    where: isIpv4("ip_prefix"),
    ...DELIBERATE,
  }),
  setValue(
    "sb.Learned_Route.logical_port",
    listUuids("Port_Binding", (row) => /^lr\d-ls\d-1$/.test(row.get("logical_port"))),
  ),
  deleteRow("sb.Learned_Route", DELIBERATE),
];

const POLICY_MUTATIONS = [
  setValue("nb.Logical_Router_Policy.priority", ["1", "2000"], DELIBERATE),
  setValue("nb.Logical_Router_Policy.match", ["ip4", '"ip4 && udp"'], {
    where: (row) => isReroute(row) && isIpv4("nexthops")(row),
  }),
  setValue("nb.Logical_Router_Policy.match", ["ip", "udp", ...UNINSTALLED_MATCHES], {
    where: (row) => !isReroute(row),
    ...DELIBERATE,
  }),
  setValue("nb.Logical_Router_Policy.action", ["drop", "allow"], DELIBERATE),
  setValue(
    "nb.Logical_Router_Policy.nexthops",
    (row, context) => {
      const nexthops = listNexthops(row, context, getFamily(row.get("nexthops")));
      return [...nexthops, `"${row.get("nexthops")}",${nexthops[1]}`];
    },
    { where: isReroute },
  ),
  runCommands(
    "nb.Logical_Router_Policy.nexthop",
    (row, context) => [
      `set ROW nexthops=[] nexthop=${context.pick(listNexthops(row, context, getFamily(row.get("nexthops"))))}`,
    ],
    { where: isReroute },
  ),
  setValue("nb.Logical_Router_Policy.chain", ["other"], DELIBERATE),
  setValue("nb.Logical_Router_Policy.output_port", listUuids("Logical_Router_Port"), { where: isReroute }),
  addChild(
    "nb.Logical_Router_Policy.bfd_sessions",
    "BFD",
    (row) => `logical_port=lr${row.n}-ts${row.get("nexthops").split(".")[2]} dst_ip=${row.get("nexthops")}`,
    { where: (row) => row.get("nexthops").startsWith("169.254.") },
  ),
  setValue("nb.Logical_Router_Policy.options:pkt_mark", ["7"]),
  deleteRow("nb.Logical_Router_Policy", DELIBERATE),
];

const NAT_MUTATIONS = [
  setValue("nb.NAT.type", ["snat", "dnat", "dnat_and_snat"], {
    where: (row) => !row.get("logical_ip").includes("/"),
    ...DELIBERATE,
  }),
  setValue("nb.NAT.external_ip", (row) => [`"${hostAddress(getFamily(row.get("external_ip")), 77, 1, 1)}"`], {
    where: hasType("snat"),
  }),
  setValue(
    "nb.NAT.external_ip",
    (row) => [`"${hostAddress(getFamily(row.get("external_ip")), row.n, 8, 77)}"`],
    { where: (row) => !hasType("snat")(row), ...DELIBERATE },
  ),
  setValue("nb.NAT.logical_ip", (row) => [
    `"${hostAddress(getFamily(row.get("external_ip")), row.n, 77, 10)}"`,
  ]),
  setValue("nb.NAT.gateway_port", (row, context) => [
    null,
    ...listUuids("Logical_Router_Port", isNamed(/-(ts\d|ls\d-9)$/))(row, context),
  ]),
  restrictNat("allowed_ext_ips", "10.77.0.0/16"),
  restrictNat("exempted_ext_ips", "10.0.0.0/8"),
  setValue("nb.NAT.match", ["udp"], DELIBERATE),
  runCommands("nb.NAT.priority", () => ["set ROW priority=10 match=ip"]),
  setValue("nb.NAT.options:stateless", ["true", null], { where: hasType("dnat_and_snat") }),
  setValue("nb.NAT.options:add_route", ["true"]),
  setValue("nb.NAT.external_port_range", ['"30000-40000"'], { where: hasType("dnat_and_snat") }),
  setValue("nb.NAT.external_port_range", ['"30000-40000"'], { where: hasType("snat") }),
  runCommands(
    "nb.NAT.external_mac",
    (row) => [`set ROW external_mac=${OTHER_MAC} logical_port=vm${row.n}-1`],
    { where: hasType("dnat_and_snat") },
  ),
  deleteRow("nb.NAT", DELIBERATE),
];

const CHASSIS_MUTATIONS = [
  setChassisKey("ovn-encap-type", ["geneve", "vxlan", "geneve,vxlan"]),
  setChassisKey("ovn-encap-ip", ["2001:db8::1"], true),
  setChassisKey("ovn-encap-csum", ["false"]),
  setChassisKey("ovn-enable-flow-based-tunnels", ["true"], true),
  setChassisKey("ovn-monitor-all", ["false"]),
  setChassisKey("ovn-is-interconn", ["false"]),
  setChassisKey("ovn-transport-zones", ["edge"]),
  setChassisKey("ovn-bridge-mappings", ["other:br-ex"]),
  setValue("sb.Encap.options:dst_port", ["6082"], {
    where: (row, { deployment }) =>
      row.get("chassis_name").startsWith(row.zone) && !deployment.standbyZones.includes(row.zone),
  }),
  deleteRow("sb.Chassis", { where: (row) => !row.get("name").startsWith(row.zone) }),
];

export const MUTATIONS: readonly Mutation[] = [
  ...GLOBAL_MUTATIONS,
  ...SWITCH_MUTATIONS,
  ...SWITCH_PORT_MUTATIONS,
  ...ACL_MUTATIONS,
  ...LOAD_BALANCER_MUTATIONS,
  ...ROUTER_MUTATIONS,
  ...ROUTER_PORT_MUTATIONS,
  ...ROUTE_MUTATIONS,
  ...POLICY_MUTATIONS,
  ...NAT_MUTATIONS,
  ...CHASSIS_MUTATIONS,
  setValue("nb.NB_Global.options:always_tunnel", ["true"]),
  setValue("nb.Logical_Router.options:dynamic_neigh_routers", ["true"]),
  addChild(
    "nb.Logical_Switch.ports",
    "Logical_Switch_Port",
    () => "name=transit-uplink type=localnet addresses=unknown options:network_name=uplink",
    { where: isTransitSwitch },
  ),
  runCommands(
    "nb.Logical_Switch.acls",
    (row, { pick }) => [
      `acl-add ${row.uuid} ${pick(["from-lport", "to-lport"])} 1001 ip allow-stateless`,
      `acl-add ${row.uuid} from-lport 2 ip allow-related`,
    ],
    { where: (row) => !isTransitSwitch(row), ...DELIBERATE },
  ),
  runCommands(
    "nb.Load_Balancer.vips",
    (row) => [...row.map("vips").keys()].map((vip) => `set ROW 'vips:"${vip}"=""'`),
    DELIBERATE,
  ),
  ...INCIDENTS,
];

/** The forwarding-relevant settings that have no mutation of their own, by reason. */
export const UNMUTATED_SETTINGS: Readonly<Record<string, readonly string[]>> = {
  "needs an EVPN fabric or a chassis with several tunnel addresses": [
    "nb.Logical_Switch.other_config:dynamic-routing-vni",
    "nb.Logical_Switch_Port.options:requested-encap-ip",
    "nb.Logical_Router_Port.options:requested-encap-ip",
  ],
  "the oracle's hosts do not claim a virtual port": ["nb.Logical_Switch_Port.options:virtual-*"],
  "it affects only ARP or neighbor discovery, for which the mutations do not wait": [
    "nb.Logical_Switch_Port.options:receive_multicast",
    "nb.Logical_Switch.other_config:broadcast-arps-to-all-routers",
  ],
  "only a mark has an effect, which needs OVN 24.03 and always makes the verdict unknown": ["nb.QoS.*"],
  "only OVN 24.03 and 24.09 read it, and the oracle runs neither": [
    "nb.Logical_Router_Port.options:centralize_routing",
  ],
  "deleting a member changes it": ["nb.Logical_Router.ports", "nb.HA_Chassis_Group.ha_chassis"],
  "a chassis setting changes it, and ovn-controller reverts a direct change": [
    "sb.Chassis.encaps",
    "sb.Chassis.other_config",
    "sb.Chassis.transport_zones",
    "sb.Encap.type",
    "sb.Encap.ip",
  ],
  "northd derives it from NB, and reverts a direct change": [
    "nb.NB_Global.options:northd_internal_version",
    "nb.Logical_Switch_Port.dynamic_addresses",
    "sb.Datapath_Binding.*",
    "sb.Port_Binding.*",
    "sb.Address_Set.*",
  ],
  "the oracle identifies a chassis by its name": ["sb.Chassis.name"],
  "the oracle's hosts do not answer health checks": [
    "nb.Load_Balancer.ip_port_mappings",
    "nb.Load_Balancer_Health_Check.vip",
    "nb.Load_Balancer_Health_Check.options*",
    "sb.Service_Monitor.*",
  ],
  "a binding applies only to addresses that need ARP, for which the oracle does not wait": [
    "sb.MAC_Binding.*",
    "sb.Static_MAC_Binding.*",
  ],
  "it follows from `logical_port`": ["sb.Learned_Route.datapath"],
  "the oracle has no network function": [
    "nb.ACL.network_function_group",
    "nb.Logical_Switch_Port.options:is-nf",
  ],
  "the oracle's chassis have no template variables": ["nb.Load_Balancer.options:template"],
};
