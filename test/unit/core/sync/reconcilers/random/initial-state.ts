/** The initial state of a random walk. There are three zones, and the first zone is the local zone. */

import type { FixtureRow, FixtureRows } from "#test/harness/memory/memory-zone";
import { fixtureUuid } from "#test/harness/memory/memory-zone";
import { mergeRows } from "../support/table-tests.ts";
import type { RandomSource } from "./random-source.ts";
import { ADDRESSES, PREFIXES, ROUTERS, ZONES } from "./value-generators.ts";

const ATTACHMENTS = [
  { router: "lr1", on: "ts1", n: 1 },
  { router: "lr1", on: "ts2", n: 2 },
  { router: "lr2", on: "ts1", n: 3 },
] as const;

export function generateInitialRows(rng: RandomSource): FixtureRows {
  const orderly = {
    nb: generateNb(rng),
    sb: generateSb(rng),
    icNb: generateIcNb(rng),
    icSb: generateIcSb(rng),
  };
  return mergeRows(orderly, ...rng.pickSome(CONFLICTING_ROWS, 0.5));
}

/** Rows that conflict with an IC port, or with the switch or router of an IC port. */
const CONFLICTING_ROWS: readonly FixtureRows[] = [
  {
    nb: {
      Logical_Router: [{ name: "lr9", ports: ["tsp1"] }],
      Logical_Router_Port: [{ name: "tsp1" }],
    },
  },
  {
    nb: {
      Logical_Switch: [{ name: "ls9", ports: ["trp1"] }],
      Logical_Switch_Port: [{ name: "trp1" }],
    },
  },
  { sb: { Port_Binding: [{ logical_port: "tsp1", datapath: "ts1", tunnel_key: 99 }] } },
  { sb: { Port_Binding: [{ logical_port: "trp1", datapath: "ts1", tunnel_key: 98 }] } },
  {
    nb: {
      Logical_Switch: [{ name: "ts1 again", other_config: { "interconn-ts": "ts1" }, ports: ["x1", "x2"] }],
      Logical_Switch_Port: [{ name: "x1" }, { name: "x2" }],
    },
  },
  {
    nb: {
      Logical_Router: [
        { name: "tr1 again", options: { "interconn-tr": "tr1" }, ports: ["y1"] },
        { name: "tr1 once more", options: { "interconn-tr": "tr1" }, ports: ["y2"] },
      ],
      Logical_Router_Port: [{ name: "y1" }, { name: "y2" }],
    },
  },
];

const ENABLED_OPTIONS = [
  "ic-route-adv",
  "ic-route-learn",
  "ic-route-adv-lb",
  "ic-route-learn-lb",
  "ic-as-adv",
  "ic-as-learn",
];

function generateNb(rng: RandomSource): NonNullable<FixtureRows["nb"]> {
  const routerPorts: FixtureRow<"nb", "Logical_Router_Port">[] = ATTACHMENTS.map(({ router, on, n }) => ({
    name: `${router}-${on}`,
    mac: `02:00:00:00:00:0${n}`,
    networks: [`169.254.${on.slice(2)}.${n}/24`, `fd0${on.slice(2)}::${n}/64`],
  }));
  return {
    NB_Global: [
      {
        name: "az1",
        options: Object.fromEntries(rng.pickSome(ENABLED_OPTIONS, 0.9).map((key) => [key, "true"])),
      },
    ],
    Logical_Switch: ["ts1", "ts2"].map((name) => ({
      name,
      other_config: { "interconn-ts": name },
      ports: ATTACHMENTS.filter(({ on }) => on === name).map(({ router, on }) => `${on}-${router}`),
    })),
    Logical_Switch_Port: ATTACHMENTS.map(({ router, on }) => ({
      name: `${on}-${router}`,
      type: "router",
      options: { "router-port": `${router}-${on}` },
    })),
    Logical_Router_Port: [
      ...routerPorts,
      { name: "lr1-net", mac: "02:00:00:00:00:11", networks: ["10.1.0.1/24"] },
      { name: "lr2-net", mac: "02:00:00:00:00:12", networks: ["10.3.0.1/24", "fd03::1/64"] },
    ],
    Logical_Router_Static_Route: [
      { _uuid: "s1", ip_prefix: "10.4.0.0/24", nexthop: "10.1.0.7" },
      { _uuid: "s2", ip_prefix: rng.pickOne(PREFIXES), nexthop: "10.3.0.7" },
    ],
    Load_Balancer: [
      { name: "lb1", vips: { "192.0.2.1:80": "10.1.0.5:80" } },
      { name: "lb2", vips: { "10.2.0.7:80": "10.1.0.5:80" } },
    ],
    Load_Balancer_Group: [{ name: "lbg1", load_balancer: rng.pickSome(["lb1", "lb2"]) }],
    Logical_Router: ROUTERS.map((name) => ({
      name,
      ports: [
        ...ATTACHMENTS.filter(({ router }) => router === name).map(({ on }) => `${name}-${on}`),
        ...(name === "lr3" ? [] : [`${name}-net`]),
      ],
      static_routes: name === "lr1" ? ["s1"] : name === "lr2" ? ["s2"] : [],
      load_balancer: rng.pickSome(["lb1", "lb2"], 0.3),
      load_balancer_group: rng.pickSome(["lbg1"], 0.4),
    })),
    Address_Set: [
      {
        name: "as1",
        addresses: ["10.1.0.1"],
        external_ids: rng.withProbability(0.6) ? { "ic-learnt": "true" } : {},
      },
    ],
    Port_Group: rng.pickSome([{ name: "pg1" }]),
  };
}

/** The SB rows that northd and ovn-controller would create. */
function generateSb(rng: RandomSource): NonNullable<FixtureRows["sb"]> {
  const tunnels = rng.withProbability(0.3) ? "vxlan" : "geneve";
  const ports: FixtureRow<"sb", "Port_Binding">[] = ATTACHMENTS.flatMap(({ router, on, n }) => [
    {
      logical_port: `${on}-${router}`,
      type: "patch",
      options: { peer: `${router}-${on}` },
      datapath: on,
      tunnel_key: n,
    },
    {
      logical_port: `${router}-${on}`,
      type: "patch",
      options: { peer: `${on}-${router}` },
      datapath: router,
      tunnel_key: n,
      mac: [`02:00:00:00:00:0${n} 169.254.${on.slice(2)}.${n}/24 fd0${on.slice(2)}::${n}/64`],
    },
    {
      logical_port: `cr-${router}-${on}`,
      type: "chassisredirect",
      datapath: router,
      tunnel_key: n + 10,
      chassis: rng.pickOne(["gw1", "gw2"]),
      encap: rng.pickOne(["e1", null]),
    },
  ]);
  return {
    SB_Global: [{ options: { svc_monitor_mac: "02:00:00:00:00:99" } }],
    Encap: [
      { _uuid: "e1", type: tunnels, ip: "172.16.0.1", chassis_name: "gw1" },
      { _uuid: "e2", type: "geneve", ip: "172.16.0.2", chassis_name: "gw2" },
    ],
    Chassis: [
      { name: "gw1", hostname: "h1", encaps: ["e1"], other_config: { "is-interconn": "true" } },
      {
        name: "gw2",
        hostname: "h2",
        encaps: ["e2"],
        other_config: { "is-interconn": rng.pickOne(["true", "false"]) },
      },
    ],
    Datapath_Binding: [
      ...ROUTERS.map((name, i) => ({ _uuid: name, tunnel_key: i + 1, ...generateDatapath(rng, name) })),
      { _uuid: "ts1", tunnel_key: 11 },
      { _uuid: "ts2", tunnel_key: 12 },
    ],
    Port_Binding: [
      ...ports,
      ...["vm1", "vm2"].map((name, i) => ({
        logical_port: name,
        datapath: "lr3",
        tunnel_key: i + 1,
        up: true,
        chassis: "gw2",
        mac: ["02:00:00:00:00:05 10.1.0.5"],
      })),
    ],
    Service_Monitor: [
      {
        _uuid: "m1",
        logical_port: "far",
        ip: "10.2.0.5",
        port: 80,
        protocol: "tcp",
        src_ip: "10.1.0.1",
        remote: true,
        type: "load-balancer",
        options: { "az-name": "az2" },
      },
    ],
    Address_Set: [{ name: "as2", addresses: ["10.1.0.2"], options: { "ic-adv": "true" } }],
    Learned_Route: [
      {
        _uuid: "d1",
        datapath: "lr1",
        logical_port: "lr1-ts1",
        ip_prefix: rng.pickOne(PREFIXES),
        nexthop: "10.1.0.9",
      },
      {
        _uuid: "d2",
        datapath: "ts2",
        logical_port: "lr1-ts1",
        ip_prefix: "10.2.0.0/24",
        nexthop: "10.1.0.9",
      },
    ],
  };
}

/**
 * Generates a router's datapath. The datapath refers to the router through either nb_uuid or external_ids.
 * Older versions of northd use external_ids.
 */
function generateDatapath(rng: RandomSource, router: string): FixtureRow<"sb", "Datapath_Binding"> {
  const uuid = fixtureUuid("nb", "Logical_Router", router);
  return rng.withProbability(0.5) ? { nb_uuid: uuid } : { external_ids: { "logical-router": uuid } };
}

function generateIcNb(rng: RandomSource): NonNullable<FixtureRows["icNb"]> {
  return {
    IC_NB_Global: [{ nb_ic_cfg: 1, options: { vxlan_mode: rng.pickOne(["true", "false"]) } }],
    Transit_Switch: [{ name: "ts1", ports: ["tsp1"] }, { name: "ts2" }, ...rng.pickSome([{ name: "ts3" }])],
    Transit_Switch_Port: [
      {
        name: "tsp1",
        chassis: rng.pickOne(["", "gw1", "gw21"]),
        addresses: ["02:00:00:00:03:01 169.254.1.77"],
        type: rng.pickOne(["", "router"]),
        peer: "x",
      },
    ],
    Transit_Router: [{ name: "tr1", ports: ["trp1"] }],
    Transit_Router_Port: [
      {
        name: "trp1",
        mac: "02:00:00:00:04:01",
        chassis: rng.pickOne(["gw1", "gw1", "gw21"]),
        networks: ["10.5.0.1/24"],
      },
    ],
  };
}

function generateIcSb(rng: RandomSource): NonNullable<FixtureRows["icSb"]> {
  const others = ["az2", "az2", "az3"].map((zone, i) => ({
    zone,
    name: ["gw21", "gw22", "gw31"][i] ?? "",
    ip: `172.16.0.${[21, 22, 31][i]}`,
  }));
  const ports: FixtureRow<"icSb", "Port_Binding">[] = [
    {
      logical_port: "p21",
      transit_switch: "ts1",
      availability_zone: "az2",
      tunnel_key: 6,
      gateway: "gw21",
      address: ADDRESSES[0] ?? "",
    },
    {
      logical_port: "p22",
      transit_switch: "ts2",
      availability_zone: "az2",
      tunnel_key: 6,
      gateway: "gw22",
      address: ADDRESSES[2] ?? "",
      encap: rng.pickOne([null, "e of gw22"]),
    },
    {
      logical_port: "p31",
      transit_switch: "ts1",
      availability_zone: "az3",
      tunnel_key: 7,
      gateway: "gw31",
      address: ADDRESSES[1] ?? "",
    },
  ];
  const routes = [
    "10.2.0.0/24",
    "10.2.0.9/24",
    "192.0.2.1/32",
    "fd02::/64",
    rng.pickOne(PREFIXES),
    rng.pickOne(PREFIXES),
  ];
  return {
    IC_SB_Global: [{ nb_ic_cfg: rng.below(2) }],
    Availability_Zone: ZONES.map((name) => ({ name, nb_ic_cfg: rng.below(2) })),
    Encap: others.map(({ name, ip }) => ({ _uuid: `e of ${name}`, type: "geneve", ip, gateway_name: name })),
    Gateway: others.map(({ name, zone }) => ({
      name,
      hostname: name,
      availability_zone: zone,
      encaps: [`e of ${name}`],
    })),
    Port_Binding: ports,
    Route: [...new Set(routes)].map((ip_prefix, i) => ({
      _uuid: `r${i}`,
      transit_switch: rng.pickOne(["ts1", "ts1", "ts2"]),
      availability_zone: rng.pickOne(["az2", "az3"]),
      ip_prefix,
      nexthop: ip_prefix.includes(":")
        ? "fd01::9"
        : rng.pickOne(["169.254.1.21", "169.254.1.22", "169.254.2.21"]),
      origin: rng.pickOne(["static", "connected", "loadbalancer"]),
    })),
    Service_Monitor: [
      {
        _uuid: "n1",
        logical_port: "vm1",
        ip: "10.1.0.5",
        port: 80,
        protocol: "tcp",
        src_ip: "10.9.0.1",
        type: "load-balancer",
        source_availability_zone: "az2",
        target_availability_zone: "az1",
      },
      {
        _uuid: "n2",
        logical_port: "vm2",
        ip: "10.1.0.5",
        port: 80,
        protocol: "tcp",
        src_ip: "10.9.0.1",
        type: "load-balancer",
        source_availability_zone: "az2",
        target_availability_zone: "az1",
      },
      {
        _uuid: "n3",
        logical_port: "vm2",
        ip: "10.1.0.5",
        port: 81,
        protocol: "tcp",
        src_ip: "10.3.0.1",
        type: "load-balancer",
        source_availability_zone: "az2",
        target_availability_zone: "az1",
      },
    ],
    Address_Set: [
      { _uuid: "a1", name: "as1", addresses: ["10.2.0.1"], availability_zone: "az2" },
      { _uuid: "a2", name: "as1", addresses: ["10.3.0.1"], availability_zone: "az3" },
      { _uuid: "a3", name: "pg1_ip4", addresses: ["10.2.0.2"], availability_zone: "az2" },
    ],
  };
}
