/** Generators for random column values. The value sets are small, so that rows often interact. */
import type { ColumnName, Insert, Row } from "ovsdb-client-ts";
import type { DatabaseName, Schemas, TableOf } from "#core/model/index";
import { fixtureUuid } from "#test/harness/memory/memory-zone";
import type { RandomSource } from "./random-source.ts";

type ValueGenerator<D extends DatabaseName, T extends TableOf<D>, C extends ColumnName<Schemas[D], T>> = (
  rng: RandomSource,
  now: Row<Schemas[D], T>[C] | undefined,
) => Insert<Schemas[D], T>[C] | null;

export type ValueGenerators = {
  readonly [D in DatabaseName]: {
    readonly [T in TableOf<D>]?: {
      readonly [C in ColumnName<Schemas[D], T>]?: ValueGenerator<D, T, C>;
    };
  };
};

const SWITCHES = ["ts1", "ts2", "ts3"];
export const ROUTERS = ["lr1", "lr2", "lr3"];
const BOOLEANS = ["true", "false"];
const MOSTLY_TRUE = ["true", "true", "true", "false"];
const LIMITS = ["0", "1", "2", "3", "few"];
export const PREFIXES = [
  "10.1.0.0/24",
  "10.2.0.0/24",
  "10.2.0.9/24",
  "10.0.0.0/8",
  "0.0.0.0/0",
  "fd02::/64",
  "192.0.2.1/32",
  "bad",
];
const FILTERS = ["10.0.0.0/8", "10.2.0.0/24,bad", "192.0.2.0/24", "fd02::/32", ""];
const NEXTHOPS = [
  "169.254.1.9",
  "169.254.1.21",
  "169.254.1.22",
  "169.254.2.21",
  "169.254.1.1",
  "fe80::1",
  "fd01::9",
  "bad",
];
const ROUTE_TABLES = ["", "", "blue"];
const NETWORKS = [
  ["10.1.0.1/24"],
  ["10.2.0.1/24"],
  ["169.254.1.1/24", "fd01::1/64"],
  ["169.254.2.1/24"],
  ["192.0.2.1/32"],
  [],
];
export const ADDRESSES = [
  "02:00:00:00:01:15 169.254.1.21/24",
  "02:00:00:00:01:16 169.254.1.22/24 fd01::9/64",
  "02:00:00:00:02:15 169.254.2.21/24",
  "02:00:00:00:00:01 169.254.1.1/24",
  "unknown",
  "",
  "nonsense",
];
const MACS = ["02:00:00:00:00:01", "02:00:00:00:00:02", "02:00:00:00:01:15"];
const PORTS = [
  "ts1-lr1",
  "ts1-lr2",
  "ts2-lr1",
  "p21",
  "p22",
  "p31",
  "tsp1",
  "tsp2",
  "trp1",
  "lr1-ts1",
  "lr1-net",
  "cr-lr1-net",
  "vm1",
];
const LRPS = ["lr1-ts1", "lr1-ts2", "lr2-ts1", "lr1-net", "lr2-net", "trp1", "tsp1", "p22", "none"];
const GATEWAYS = ["gw1", "gw2", "gw21", "gw22", "gw31", "gw9"];
const IPS = ["172.16.0.1", "172.16.0.2", "172.16.0.21", "172.16.0.22", "172.16.0.31", "127.0.0.1"];
const SETS = ["as1", "as2", "pg1_ip4", "svc_monitor_mac"];
const ELEMENTS = ["10.1.0.1", "10.1.0.2", "fd02::/64", "nonsense"];
export const ZONES = ["az1", "az2", "az3"];
const HOSTS = ["10.1.0.5", "10.2.0.5", "10.1.0.1"];
const SOURCES = ["10.9.0.1", "10.1.0.1", "bad"];
const GUARDS = {
  "ic-route-learn-protect-connected": BOOLEANS,
  "ic-route-learn-check-nexthop": BOOLEANS,
  "ic-route-learn-ignore-override": BOOLEANS,
  "ic-route-learn-min-plen": ["8", "24", "25", "x"],
  "ic-route-learn-min-plen-ipv6": ["64", "65"],
};
const ROUTE_LISTS = {
  "ic-route-filter-adv": FILTERS,
  "ic-route-filter-learn": FILTERS,
  "ic-route-deny-adv": FILTERS,
  "ic-route-deny-learn": FILTERS,
};
const ROUTE_OPTIONS = {
  "ic-strict": BOOLEANS,
  ...GUARDS,
  "ic-route-adv": MOSTLY_TRUE,
  "ic-route-learn": MOSTLY_TRUE,
  "ic-route-adv-default": BOOLEANS,
  "ic-route-learn-default": BOOLEANS,
  "ic-route-adv-lb": MOSTLY_TRUE,
  "ic-route-learn-lb": MOSTLY_TRUE,
  "ic-route-denylist": FILTERS,
  "ic-route-blacklist": FILTERS,
  "ic-route-deny-learn": FILTERS,
  "ic-max-routes": LIMITS,
};
const OTHER_OPTIONS = {
  "ic-as-adv": MOSTLY_TRUE,
  "ic-as-learn": MOSTLY_TRUE,
  "ic-encap-filter": ["172.16.0.0/24", "172.16.0.0/28", "bad"],
  "ic-port-address-check": MOSTLY_TRUE,
  "ic-max-ports": LIMITS,
  "ic-max-gateways": LIMITS,
  "ic-max-svc-monitors": LIMITS,
  "ic-svc-monitor-learn": BOOLEANS,
  "ic-svc-monitor-deny": ["az2", "az3, az2", ""],
};
const PORT_OPTIONS = {
  ...GUARDS,
  ...ROUTE_LISTS,
  route_table: ROUTE_TABLES,
  "ic-route-filter-tag": ["t1", "t2"],
  "ic-route-learn-tag-rules": ["allow:t1", "block:t1,t2", "allow:"],
  "ic-route-tag": ["t1", "t2"],
  "ic-route-ipv4-next-hop-ipv6": BOOLEANS,
};
const key = (c: RandomSource) => c.pickOne([1, 2, 3, 4, 5, 16711682, 16711683, 1025]);
const portKey = (c: RandomSource) => 1 + c.below(12);
/** Picks a router UUID for a string column that refers to a router. */
const routerId = (c: RandomSource) =>
  c.pickUuid("nb", "Logical_Router") ?? fixtureUuid("nb", "Logical_Router", "gone");
const learnedId = (c: RandomSource) => c.pickUuid("icSb", "Route") ?? fixtureUuid("icSb", "Route", "gone");
const zone = (c: RandomSource) => c.pickUuid("icSb", "Availability_Zone") ?? "";
const maybeNull = <V>(c: RandomSource, value: V): V | null => (c.withProbability(0.3) ? null : value);

const monitor = {
  type: (c: RandomSource) => c.pickOne(["load-balancer", "load-balancer", null] as const),
  ip: (c: RandomSource) => c.pickOne(HOSTS),
  port: (c: RandomSource) => c.pickOne([80, 81]),
  protocol: (c: RandomSource) => c.pickOne(["tcp", "tcp", "udp", null] as const),
  src_ip: (c: RandomSource) => c.pickOne(SOURCES),
  logical_port: (c: RandomSource) => c.pickOne(["vm1", "vm2"]),
  status: (c: RandomSource) => c.pickOne(["online", "offline", "error", null] as const),
};

export const VALUE_GENERATORS: ValueGenerators = {
  nb: {
    NB_Global: {
      // Pick the option group first. Otherwise, route options would be chosen more often than other options,
      // because there are many of them.
      options: (c, now) => c.mutateMap(c.pickOne([ROUTE_OPTIONS, OTHER_OPTIONS]), now),
    },
    Logical_Switch: {
      other_config: (c, now) =>
        c.mutateMap(
          { "interconn-ts": SWITCHES, "requested-tnl-key": ["1", "2"], "ic-vxlan_mode": BOOLEANS },
          now,
        ),
    },
    Logical_Switch_Port: {
      name: (c) => c.pickOne(PORTS),
      type: (c) => c.pickOne(["router", "router", "switch", "remote", ""]),
      options: (c, now) =>
        c.mutateMap(
          {
            "router-port": LRPS,
            "interconn-tsp": ["tsp1", "tsp2"],
            "requested-chassis": GATEWAYS,
            "requested-encap-ip": IPS,
          },
          now,
        ),
      addresses: (c) => c.pickSome(ADDRESSES, 0.3),
      external_ids: (c, now) => c.mutateMap({ "ic-encap-ip": IPS }, now),
      peer: (c) => maybeNull(c, c.pickOne(LRPS)),
    },
    Address_Set: {
      name: (c) => c.pickOne(SETS),
      addresses: (c) => c.pickSome(ELEMENTS),
      external_ids: (c, now) => c.mutateMap({ "ic-learnt": BOOLEANS }, now),
    },
    Port_Group: { name: (c) => c.pickOne(["pg1", "pg2"]) },
    Load_Balancer: {
      name: (c) => c.pickOne(["lb1", "lb2"]),
      vips: (c, now) =>
        c.mutateMap(
          {
            "192.0.2.1:80": ["10.1.0.5:80"],
            "10.2.0.7:80": ["10.1.0.5:80"],
            "[fd02::5]:80": ["[fd01::5]:80"],
          },
          now,
        ),
    },
    Load_Balancer_Group: {
      name: (c) => c.pickOne(["lbg1", "lbg2"]),
      load_balancer: (c) => c.pickSome(c.listUuids("nb", "Load_Balancer")),
    },
    Logical_Router: {
      name: (c) => c.pickOne(ROUTERS),
      enabled: (c) => c.pickOne([true, false, null]),
      load_balancer: (c) => c.pickSome(c.listUuids("nb", "Load_Balancer")),
      load_balancer_group: (c) => c.pickSome(c.listUuids("nb", "Load_Balancer_Group")),
      options: (c, now) =>
        c.mutateMap(
          {
            ...GUARDS,
            ...ROUTE_LISTS,
            "interconn-tr": ["tr1", "tr2"],
            "requested-tnl-key": ["1", "2"],
            "ic-route-ipv4-next-hop-ipv6": BOOLEANS,
          },
          now,
        ),
    },
    Logical_Router_Port: {
      name: (c) => c.pickOne(LRPS),
      mac: (c) => c.pickOne(MACS),
      networks: (c) => c.pickOne(NETWORKS),
      options: (c, now) =>
        c.mutateMap(c.withProbability(0.7) ? PORT_OPTIONS : { "interconn-tr": ["trp1", "trp2"] }, now),
    },
    Logical_Router_Static_Route: {
      ip_prefix: (c) => c.pickOne(PREFIXES),
      nexthop: (c) => c.pickOne([...NEXTHOPS, "10.1.0.7", "discard"]),
      route_table: (c) => c.pickOne(ROUTE_TABLES),
      policy: (c) => c.pickOne(["src-ip", "dst-ip", null] as const),
      options: (c, now) =>
        c.mutateMap({ "override-connected": BOOLEANS, origin: ["static", "connected"] }, now),
      external_ids: (c, now) => c.mutateMap({ "ic-learned-route": [learnedId(c), "none"] }, now),
    },
  },
  sb: {
    SB_Global: { options: (c, now) => c.mutateMap({ svc_monitor_mac: MACS }, now) },
    Chassis: {
      name: (c) => c.pickOne(GATEWAYS),
      hostname: (c) => c.pickOne(["h1", "h2"]),
      encaps: (c) => c.pickAtLeastOne(c.listUuids("sb", "Encap")),
      other_config: (c, now) => c.mutateMap({ "is-interconn": MOSTLY_TRUE, "is-remote": BOOLEANS }, now),
    },
    Encap: {
      type: (c) => c.pickOne(["geneve", "geneve", "vxlan"] as const),
      ip: (c) => c.pickOne(IPS),
      options: (c, now) => c.mutateMap({ csum: BOOLEANS }, now),
    },
    Address_Set: {
      name: (c) => c.pickOne(SETS),
      addresses: (c) => c.pickSome(ELEMENTS),
      options: (c, now) => c.mutateMap({ "ic-adv": MOSTLY_TRUE }, now),
    },
    Datapath_Binding: {
      tunnel_key: (c) => 1 + c.below(100),
      nb_uuid: (c) => maybeNull(c, routerId(c)),
      external_ids: (c, now) => c.mutateMap({ "logical-router": [routerId(c)] }, now),
    },
    Port_Binding: {
      logical_port: (c) => c.pickOne([...PORTS, ...LRPS, "vm2", "cr-lr1-ts1", "cr-lr2-ts1"]),
      type: (c) => c.pickOne(["patch", "remote", "", "chassisredirect"]),
      options: (c, now) => c.mutateMap({ peer: LRPS }, now),
      datapath: (c) => c.pickUuid("sb", "Datapath_Binding") ?? "",
      tunnel_key: (c) => 1 + c.below(1000),
      chassis: (c) => maybeNull(c, c.pickUuid("sb", "Chassis")),
      encap: (c) => maybeNull(c, c.pickUuid("sb", "Encap")),
      mac: (c) => c.pickSome([...ADDRESSES.slice(0, 4), "02:00:00:00:00:05 10.1.0.5"], 0.3),
      up: (c) => c.pickOne([true, false, null]),
    },
    Service_Monitor: {
      ...monitor,
      src_mac: (c) => c.pickOne(MACS),
      chassis_name: (c) => c.pickOne(GATEWAYS),
      ic_learned: (c) => c.withProbability(0.3),
      remote: (c) => c.withProbability(0.6),
      options: (c, now) =>
        c.mutateMap({ "az-name": ["az2", "az2", "az3", "az1"], interval: ["5", "6"] }, now),
    },
    Learned_Route: {
      datapath: (c) => c.pickUuid("sb", "Datapath_Binding") ?? "",
      logical_port: (c) => c.pickUuid("sb", "Port_Binding") ?? "",
      ip_prefix: (c) => c.pickOne(PREFIXES),
      nexthop: (c) => c.pickOne(NEXTHOPS),
    },
  },
  icNb: {
    IC_NB_Global: {
      nb_ic_cfg: (c) => c.below(3),
      sb_ic_cfg: (c) => c.below(3),
      options: (c, now) => c.mutateMap({ vxlan_mode: BOOLEANS }, now),
    },
    Transit_Switch: { name: (c) => c.pickOne(SWITCHES) },
    Transit_Switch_Port: {
      name: (c) => c.pickOne(["tsp1", "tsp2", "tsp3", "p22", "lr1-net"]),
      type: (c) => c.pickOne(["router", ""]),
      chassis: (c) => c.pickOne(["", "gw1", "gw1", "gw21"]),
      peer: (c) => c.pickOne(["", "lr2-net"]),
      addresses: (c) => c.pickSome(ADDRESSES, 0.3),
    },
    Transit_Router: { name: (c) => c.pickOne(["tr1", "tr2", "tr3"]) },
    Transit_Router_Port: {
      name: (c) => c.pickOne(["trp1", "trp2", "p22", "vm1"]),
      mac: (c) => c.pickOne(MACS),
      chassis: (c) => c.pickOne(["", "gw1", "gw1", "gw21"]),
      networks: (c) => c.pickOne(NETWORKS),
    },
  },
  icSb: {
    IC_SB_Global: { nb_ic_cfg: (c) => c.below(3) },
    Availability_Zone: {
      name: (c, now) => (c.withProbability(0.8) ? c.pickOne([...ZONES, "rome"]) : now),
      nb_ic_cfg: (c) => c.below(3),
    },
    Gateway: {
      name: (c) => c.pickOne(GATEWAYS),
      hostname: (c) => c.pickOne(["h1", "h2"]),
      availability_zone: zone,
      encaps: (c) => c.pickAtLeastOne(c.listUuids("icSb", "Encap")),
    },
    Encap: {
      type: (c) => c.pickOne(["geneve", "geneve", "vxlan"] as const),
      ip: (c) => c.pickOne(IPS),
      options: (c, now) => c.mutateMap({ csum: BOOLEANS }, now),
      gateway_name: (c) => c.pickOne(GATEWAYS),
    },
    Datapath_Binding: {
      transit_switch: (c) => c.pickOne([...SWITCHES, ""]),
      type: (c) => c.pickOne(["transit-switch", "transit-router", null] as const),
      nb_ic_uuid: (c) =>
        maybeNull(c, c.pickUuid("icNb", c.pickOne(["Transit_Router", "Transit_Switch"] as const))),
      tunnel_key: key,
    },
    Port_Binding: {
      logical_port: (c) => c.pickOne(PORTS),
      transit_switch: (c) => c.pickOne([...SWITCHES, "tr1"]),
      availability_zone: zone,
      tunnel_key: portKey,
      gateway: (c) => c.pickOne([...GATEWAYS, ""]),
      encap: (c) => maybeNull(c, c.pickUuid("icSb", "Encap")),
      address: (c) => c.pickOne(ADDRESSES),
      type: (c) =>
        c.pickOne(["transit-switch-port", "transit-switch-port", "transit-router-port", null] as const),
      external_ids: (c, now) => c.mutateMap({ "router-id": [routerId(c)] }, now),
    },
    Route: {
      transit_switch: (c) => c.pickOne(SWITCHES),
      availability_zone: zone,
      route_table: (c) => c.pickOne(ROUTE_TABLES),
      ip_prefix: (c) => c.pickOne(PREFIXES),
      nexthop: (c) => c.pickOne(NEXTHOPS),
      origin: (c) => c.pickOne(["static", "connected", "loadbalancer", "connected-dynamic"] as const),
      options: (c, now) => c.mutateMap({ "override-connected": BOOLEANS }, now),
      external_ids: (c, now) =>
        c.mutateMap({ "ic-route-tag": ["t1", "t2"], "lr-id": [routerId(c), "bad"] }, now),
    },
    Service_Monitor: {
      ...monitor,
      src_mac: (c) => c.pickOne(MACS),
      target_availability_zone: (c) => c.pickOne(["az1", "az1", "az2"]),
      source_availability_zone: (c) => c.pickOne(["az2", "az2", "az3", "az1"]),
      options: (c, now) => c.mutateMap({ "az-name": ["az1"], interval: ["5", "6"], odd: ["1"] }, now),
    },
    Address_Set: {
      name: (c) => c.pickOne(SETS),
      addresses: (c) => c.pickSome(ELEMENTS),
      availability_zone: zone,
    },
  },
};

const maybeDisabled = (c: RandomSource) => c.pickOne([true, false, null]);
const toggleUsableOnly = (c: RandomSource, now: ReadonlyMap<string, string> | undefined) =>
  c.mutateMap({ "ic-route-usable-only": MOSTLY_TRUE }, now);

/** Generators that concentrate on the inputs of `ic-route-usable-only`. */
export const USABLE_ROUTE_GENERATORS: ValueGenerators = {
  nb: {
    NB_Global: {
      options: (c, now) =>
        c.mutateMap(
          { "ic-route-usable-only": MOSTLY_TRUE, northd_internal_version: ["23.03.1", "26.03.1"] },
          now,
        ),
    },
    Logical_Router: { enabled: maybeDisabled, options: toggleUsableOnly },
    Logical_Router_Port: {
      ...VALUE_GENERATORS.nb.Logical_Router_Port,
      enabled: maybeDisabled,
      options: toggleUsableOnly,
    },
    Logical_Switch_Port: { ...VALUE_GENERATORS.nb.Logical_Switch_Port, enabled: maybeDisabled },
    Logical_Router_Static_Route: {
      ip_prefix: (c) => c.pickOne(PREFIXES),
      nexthop: (c) => c.pickOne(["10.1.0.7", "10.3.0.7", "fd03::7", "discard"]),
      output_port: (c) => c.pickOne([null, null, "lr1-net", "lr2-net"]),
      bfd: (c) => maybeNull(c, c.pickUuid("nb", "BFD")),
    },
    BFD: {
      logical_port: (c) => c.pickOne(LRPS),
      dst_ip: (c) => c.pickOne(["10.1.0.7", "10.3.0.7"]),
      status: (c) => c.pickOne(["up", "down", null] as const),
    },
  },
  sb: { Chassis: { ...VALUE_GENERATORS.sb.Chassis }, Port_Binding: { ...VALUE_GENERATORS.sb.Port_Binding } },
  icNb: { Transit_Switch: { ...VALUE_GENERATORS.icNb.Transit_Switch } },
  icSb: {
    Gateway: { ...VALUE_GENERATORS.icSb.Gateway },
    Port_Binding: { ...VALUE_GENERATORS.icSb.Port_Binding },
    Route: { ...VALUE_GENERATORS.icSb.Route },
  },
};
