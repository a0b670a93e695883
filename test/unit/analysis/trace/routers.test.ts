/** Routes, policies and packet marks in the router pipeline. */
import { expect, test } from "vitest";
import {
  addNat,
  addNb,
  addPolicies,
  addQos,
  addRoutes,
  addSwitchPorts,
  nat,
  route,
  setNb,
  setRelease,
  setRouter,
  setRouterPort,
} from "#test/harness/analysis/fixture-mutations";
import {
  addNeighborRouter,
  configureChassis,
  describePaths,
  LOCALNET_PORT,
  moveVm,
  onlyRoutes,
  testMessages,
  testRequestSets,
  testTraces,
  trace,
  traceBranches,
} from "./scenarios.ts";

const [NET2, LR1, LR2, UNUSED] = ["10.0.2.0/24", "169.254.100.1", "169.254.100.2", "169.254.100.77"];
const TO_VM2 = "ip4.dst == 10.0.2.10";
const policy = (match: string, action: string, more = {}) => ({ match, action, ...more });
const reroute = (match: string, ...nexthops: string[]) => policy(match, "reroute", { nexthops });
const BLUE = setRouterPort(1, "lr1-ls1", { options: { route_table: "blue" } });
const BY_SOURCE = { policy: "src-ip" };
const BFD_DOWN = addNb(1, "BFD", { _uuid: "bfd", status: "down", dst_ip: LR2, logical_port: "lr1-ts1" });
const KUBE_OVN = setRouter(1, { external_ids: { vendor: "kube-ovn" } });

testTraces([
  ["TCP to a router", [], "vm1 lr2 tcp 80", "no-service"],
  [
    "TCP to a router port that redirects BGP",
    [setRouterPort(1, "lr1-ls1", { options: { "routing-protocols": "BGP" } })],
    "vm1 lr1 tcp 179",
    "unsupported?+no-service?",
  ],
  ["TCP from a router", [], "lr1 vm2 tcp 80", "ok", "ok"],
  [
    "a VM with the address of the remote router",
    [setNb(2, "Logical_Router_Port", "lr2-ls1", { networks: ["10.0.2.1/24", "10.0.1.10/32"] })],
    "vm1 vm2",
    "duplicate-address",
  ],
  [
    "a router port with a multicast MAC",
    [setRouterPort(1, "lr1-ls1", { mac: "01:00:00:00:00:01" })],
    "vm1 vm2",
    "multicast-mac",
    "multicast-mac",
  ],
  [
    "a router port without a switch",
    [setNb(2, "Logical_Switch_Port", "ls2-lr2", { options: { "router-port": "gone" } })],
    "vm1 vm2",
    "no-switch-port",
  ],
  [
    "reside-on-redirect-chassis without a localnet port",
    [setRouterPort(1, "lr1-ls1", { options: { "reside-on-redirect-chassis": "true" } })],
    "vm1 vm2",
    "ok",
  ],
  [
    "reside-on-redirect-chassis with a localnet port",
    [
      setRouterPort(1, "lr1-ls1", { options: { "reside-on-redirect-chassis": "true" } }),
      addSwitchPorts(1, "ls1", LOCALNET_PORT),
    ],
    "vm1 vm2",
    "unsupported?",
  ],
  [
    "an unknown option on a known release",
    [setRouter(1, { options: { novel: "1" } }), setRelease(1, "26.03.1")],
    "vm1 vm2",
    "ok",
  ],
  [
    "an unknown option on a future release",
    [setRouter(1, { options: { novel: "1" } }), setRelease(1, "40.03.0")],
    "vm1 vm2",
    "unsupported?",
  ],
  [
    "ecmp_symmetric_reply before an unused next hop",
    [onlyRoutes(route(NET2, UNUSED, { options: { ecmp_symmetric_reply: "true" } }))],
    "vm1 vm2",
    "unsupported?+no-neighbor",
  ],
  ["a next hop that is the router's own address", [onlyRoutes(route(NET2, LR1))], "vm1 vm2", "no-neighbor"],
  [
    "a longer src-ip route",
    [addRoutes(1, route("10.0.1.0/25", UNUSED, BY_SOURCE))],
    "vm1 vm2",
    "no-neighbor",
  ],
  [
    "a longer src-ip route on kube-ovn",
    [addRoutes(1, route("10.0.1.0/25", UNUSED, BY_SOURCE)), KUBE_OVN],
    "vm1 vm2",
    "ok",
  ],
  [
    "a src-ip route and a default route on kube-ovn",
    [onlyRoutes(route("10.0.1.0/25", LR2, BY_SOURCE), route("0.0.0.0/0", UNUSED)), KUBE_OVN],
    "vm1 vm2",
    "ok",
  ],
  [
    "a src-ip discard route",
    [addRoutes(1, route("10.0.1.0/25", "discard", BY_SOURCE))],
    "vm1 vm2",
    "discard-route",
  ],
  [
    "a src-ip route without an output port",
    [addRoutes(1, route("10.0.1.0/25", "192.0.2.1", BY_SOURCE))],
    "vm1 vm2",
    "ok",
  ],
  [
    "a src-ip route of the main table on 24.03",
    [addRoutes(1, route("10.0.1.0/25", UNUSED, BY_SOURCE)), BLUE, setRelease(1, "24.03.9")],
    "vm1 vm2",
    "no-neighbor",
  ],
  [
    "a src-ip route of the main table on 25.03",
    [addRoutes(1, route("10.0.1.0/25", UNUSED, BY_SOURCE)), BLUE, setRelease(1, "25.03.0")],
    "vm1 vm2",
    "ok",
  ],
  [
    "a src-ip route of another table on 24.03",
    [
      addRoutes(1, route("10.0.1.0/25", UNUSED, { ...BY_SOURCE, route_table: "red" })),
      setRelease(1, "24.03.9"),
    ],
    "vm1 vm2",
    "ok",
  ],
  ["a static route next to a learned connected route", [addRoutes(1, route(NET2, UNUSED))], "vm1 vm2", "ok"],
  [
    "override-connected on 26.09",
    [
      addRoutes(1, route(NET2, UNUSED, { options: { "override-connected": "true" } })),
      setRelease(1, "26.09.0"),
    ],
    "vm1 vm2",
    "no-neighbor",
  ],
  [
    "override-connected on 26.03",
    [
      addRoutes(1, route(NET2, UNUSED, { options: { "override-connected": "true" } })),
      setRelease(1, "26.03.1"),
    ],
    "vm1 vm2",
    "ok",
  ],
  [
    "a default route instead of the learned route",
    [onlyRoutes(route("0.0.0.0/0", "10.0.1.10"))],
    "vm1 vm2",
    "no-route+leaves-ovn?",
  ],
  [
    "a default route to a VM that an uplink can reach",
    [onlyRoutes(route("0.0.0.0/0", "10.0.1.10")), addSwitchPorts(2, "ls2", LOCALNET_PORT)],
    "vm1 vm2",
    "no-route?+leaves-ovn?",
  ],
  [
    "a default route to a router that an uplink can reach",
    [onlyRoutes(route("0.0.0.0/0", "10.0.1.10")), addSwitchPorts(2, "ls2", LOCALNET_PORT)],
    "vm1 lr2",
    "no-route?+leaves-ovn?",
  ],
  [
    "a default route to an external address",
    [onlyRoutes(route("0.0.0.0/0", "10.0.1.10"))],
    "vm1 192.0.2.1",
    "leaves-ovn?",
  ],
  [
    "a default route to an unlisted address of another zone",
    [onlyRoutes(route("0.0.0.0/0", "10.0.1.10"))],
    "vm1 10.0.2.77",
    "no-route?+leaves-ovn?",
  ],
  ["a policy in a chain", [addPolicies(1, policy(TO_VM2, "drop", { chain: "c" }))], "vm1 vm2", "ok"],
  ["a jump", [addPolicies(1, policy(TO_VM2, "jump"))], "vm1 vm2", "policy?", "ok"],
  [
    "an allow policy with next hops",
    [addPolicies(1, policy(TO_VM2, "allow", { nexthops: [UNUSED] }))],
    "vm1 vm2",
    "ok",
  ],
  [
    "a drop policy for the egress port",
    [addPolicies(1, policy('outport == "lr1-ts1"', "drop"))],
    "vm1 vm2",
    "policy",
    "ok",
  ],
  [
    "a drop policy for the ingress port",
    [addPolicies(1, policy('inport == "lr1-ts1"', "drop"))],
    "vm1 vm2",
    "ok",
    "policy",
  ],
  [
    "a drop policy for the egress port, with ECMP",
    [
      onlyRoutes(route(NET2, LR2), route(NET2, UNUSED)),
      addPolicies(1, policy('outport == "lr1-ls1"', "drop")),
    ],
    "vm1 vm2",
    "policy? | policy?+no-neighbor",
  ],
  [
    "a possible allow before a reroute",
    [addPolicies(1, policy("pkt.mark == 1", "allow"), reroute(TO_VM2, LR2))],
    "vm1 vm2",
    "policy?",
  ],
  [
    "a reroute with BFD sessions",
    [
      BFD_DOWN,
      setNb(1, "BFD", "bfd", { status: "up" }),
      addPolicies(1, { ...reroute(TO_VM2, LR2), bfd_sessions: ["bfd"] }),
    ],
    "vm1 vm2",
    "unsupported?",
  ],
]);

testMessages([
  [[onlyRoutes()], "vm1 vm2", "router lr1 has no route to 10.0.2.10"],
  [[onlyRoutes(), BLUE], "vm1 vm2", "router lr1 has no route to 10.0.2.10"],
  [
    [BFD_DOWN, onlyRoutes(route("10.9.0.0/24", LR2, { bfd: "bfd" }))],
    "vm1 vm2",
    "router lr1 has no route to 10.0.2.10",
  ],
  [
    [onlyRoutes(route("0.0.0.0/0", "203.0.113.1"), route(NET2, "203.0.113.2"))],
    "vm1 vm2",
    `router lr1 ignores its route to ${NET2}, because next hop 203.0.113.2 is on none of its networks`,
  ],
  [
    [onlyRoutes(route(NET2, LR2, { output_port: "gone" }))],
    "vm1 vm2",
    `router lr1 ignores its route to ${NET2}, because it has no port gone`,
  ],
  [
    [onlyRoutes(route(NET2, "fe80::2", { output_port: "lr1-ts1" })), setRelease(1, "24.03.9")],
    "vm1 vm2",
    `router lr1 ignores its route to ${NET2}, because ovn-northd 24.03 does not support a next hop of the other address family (fe80::2)`,
  ],
  [
    [onlyRoutes(route("0.0.0.0/0", "10.0.1.10"), route(NET2, "203.0.113.2"))],
    "vm1 vm2",
    `router lr1 ignores its route to ${NET2}, because next hop 203.0.113.2 is on none of its networks, so route 0.0.0.0/0 sends the packet to 10.0.1.10`,
  ],
  [
    [onlyRoutes(route(NET2, "203.0.113.2", { route_table: "blue" }), route(NET2, "203.0.113.2", BY_SOURCE))],
    "vm1 vm2",
    "router lr1 has no route to 10.0.2.10",
  ],
  [[onlyRoutes(route(NET2, "discard"))], "vm1 vm2", `dropped by discard route ${NET2} on router lr1`],
  [
    [onlyRoutes(route(NET2, LR1))],
    "vm1 vm2",
    `next hop ${LR1} on switch ts1 is an address of the sending router`,
  ],
  [
    [onlyRoutes(route("0.0.0.0/0", "10.0.1.10"))],
    "vm1 vm2",
    `router lr1 has no route to ${NET2} of zone az2, so route 0.0.0.0/0 sends the packet to 10.0.1.10`,
  ],
  [
    [onlyRoutes(route("0.0.0.0/0", "10.0.1.10", { route_table: "blue" })), BLUE],
    "vm1 vm2",
    `router lr1 has no route to ${NET2} of zone az2 in route table blue, so route 0.0.0.0/0 sends the packet to 10.0.1.10`,
  ],
  [
    [onlyRoutes(route("0.0.0.0/0", LR2)), addPolicies(1, reroute(TO_VM2, "10.0.1.10"))],
    "vm1 vm2",
    `router lr1 has no route to ${NET2} of zone az2, so a reroute policy sends the packet to 10.0.1.10`,
  ],
  [[addPolicies(1, policy(TO_VM2, "drop"))], "vm1 vm2", `dropped by a policy on router lr1: ${TO_VM2}`],
  [
    [addPolicies(1, policy(TO_VM2, "jump"))],
    "vm1 vm2",
    `may be sent to another chain by a policy on router lr1: ${TO_VM2}`,
  ],
]);

test.each([
  ["an unused next hop of a route", "Logical_Router_Static_Route", [onlyRoutes(route(NET2, UNUSED))]],
  ["an unused next hop of a policy", "Logical_Router_Policy", [addPolicies(1, reroute(TO_VM2, UNUSED))]],
  [
    "an unused next hop of a learned route",
    "Logical_Switch",
    [setNb(1, "Logical_Router_Static_Route", "10.0.2.1/24", { nexthop: UNUSED })],
  ],
  ["a route table without routes", "Logical_Router_Port", [onlyRoutes(route(NET2, LR2)), BLUE]],
  [
    "a route table with other routes",
    "Logical_Router",
    [onlyRoutes(route(NET2, LR2), route("10.9.0.0/24", LR2, { route_table: "blue" })), BLUE],
  ],
])("the obstacle for %s names a %s", (_, table, setup) => {
  expect(trace(setup).forward.paths[0]?.obstacles.map(({ row }) => row?.table)).toEqual([table]);
});

test.each(["vm1", "vm2"])("a loop that %s enters names its most specific static route", (source) => {
  const setup = [addRoutes(1, route("10.9.0.0/16", LR2)), addRoutes(2, route("10.9.0.0/24", LR1))];
  expect(trace(setup, `${source} 10.9.0.1`).forward.paths[0]?.obstacles).toMatchObject([
    { cause: "loop", zone: "az2" },
  ]);
});

test("a router step has the ingress port, and the MTU of the egress port if it is set", () => {
  const [path] = trace([setRouterPort(1, "lr1-ts1", { options: { gateway_mtu: "1400" } })]).forward.paths;
  expect(path?.steps.filter(({ kind }) => kind === "router")).toMatchObject([
    { from: "lr1-ls1", port: "lr1-ts1", nexthop: LR2, mtu: 1400 },
    { from: "lr2-ts1", port: "lr2-ls1", nexthop: "10.0.2.10", mtu: null },
  ]);
});

testRequestSets([
  ["a drop policy", [addPolicies(1, policy("ip4", "drop"))], "vm1 vm2", "policy"],
  ["a drop policy for ICMP", [addPolicies(1, policy("icmp4", "drop"))], "vm1 vm2", "policy?"],
  ["an allow policy for ICMP", [addPolicies(1, policy("icmp4", "allow"))], "vm1 vm2", "ok | ok"],
  [
    "an allow policy for ICMP before a drop",
    [addPolicies(1, policy("icmp4", "allow"), policy("ip4", "drop"))],
    "vm1 vm2",
    "policy?",
  ],
  ["a reroute", [addPolicies(1, reroute("ip4", UNUSED))], "vm1 vm2", "no-neighbor"],
  [
    "a reroute for ICMP",
    [addPolicies(1, reroute("icmp4", UNUSED))],
    "vm1 vm2",
    "policy? | policy?+no-neighbor",
  ],
  [
    "a reroute with one unusable next hop",
    [addPolicies(1, reroute("ip4", UNUSED, "192.0.2.1"))],
    "vm1 vm2",
    "no-neighbor",
  ],
  [
    "a reroute with one unusable next hop on 24.03",
    [addPolicies(1, reroute("ip4", UNUSED, "192.0.2.1")), setRelease(1, "24.03.9")],
    "vm1 vm2",
    "ok",
  ],
  ["a jump", [addPolicies(1, policy("ip4", "jump"))], "vm1 vm2", "unsupported?"],
  [
    "a route whose BFD session is down",
    [BFD_DOWN, onlyRoutes(route(NET2, LR2, { bfd: "bfd" }))],
    "vm1 vm2",
    "no-route?",
  ],
  ["a multicast address", [], "vm1 224.0.0.9", "no-route"],
]);

const USERSPACE = configureChassis(1, "gw1", { "datapath-type": "netdev" });
const mark = (match: string, more = {}) =>
  addPolicies(1, policy(match, "allow", { options: { pkt_mark: "1" }, ...more }));
const qos = (direction: string, match: string, value = 1) =>
  addQos(1, "ls1", { direction, match, action: { mark: value } });
const SNAT = addNat(1, nat("snat", LR1, "10.0.1.0/24"));
const TRANSLATED = `src=${LR1}`;

testTraces([
  ["a marked packet in the kernel", [mark("ip4")], "vm1 vm2", "ok"],
  ["a marked packet in userspace", [mark("ip4"), USERSPACE], "vm1 vm2", "no-tunnel?", "ok"],
  ["the mark 0 in userspace", [mark("ip4", { options: { pkt_mark: "0" } }), USERSPACE], "vm1 vm2", "ok"],
  ["a mark that an earlier tunnel has cleared", [mark("ip4"), moveVm(1), USERSPACE], "vm1 vm2", "ok"],
  ["a mark on other packets", [mark("tcp"), USERSPACE], "vm1 vm2", "ok"],
  [
    "a mark on other packets, with SNAT",
    [mark("tcp"), USERSPACE, SNAT],
    "vm1 vm2",
    `${TRANSLATED} no-tunnel?`,
  ],
  [
    "a mark for another destination, with SNAT",
    [mark("ip4.dst == 10.9.0.1"), USERSPACE, SNAT],
    "vm1 vm2",
    `${TRANSLATED} no-tunnel?`,
  ],
  [
    "a mark for another ingress port, with SNAT",
    [mark('inport == "lr1-ts1"'), USERSPACE, SNAT],
    "vm1 vm2",
    `${TRANSLATED} ok`,
  ],
  [
    "a marking reroute to the same next hop, with SNAT",
    [mark("tcp", { action: "reroute", nexthops: [LR2] }), USERSPACE, SNAT],
    "vm1 vm2",
    `${TRANSLATED} no-tunnel?`,
  ],
  [
    "a marking reroute to another next hop, with SNAT",
    [mark("tcp", { action: "reroute", nexthops: [UNUSED] }), USERSPACE, SNAT],
    "vm1 vm2",
    `${TRANSLATED} ok`,
  ],
  [
    "a marking drop policy, with SNAT",
    [mark("tcp", { action: "drop" }), USERSPACE, SNAT],
    "vm1 vm2",
    `${TRANSLATED} ok`,
  ],
  ["a QoS mark for the sender", [qos("from-lport", 'inport == "vm1"'), USERSPACE], "vm1 vm2", "no-tunnel?"],
  ["a QoS mark for another port", [qos("from-lport", 'inport == "vm9"'), USERSPACE], "vm1 vm2", "ok"],
  ["the QoS mark 0", [qos("from-lport", "ip4", 0), USERSPACE], "vm1 vm2", "ok"],
  [
    "a QoS mark for the router's port",
    [qos("to-lport", 'outport == "ls1-lr1"'), USERSPACE],
    "vm1 vm2",
    "no-tunnel?",
  ],
  ["a QoS mark for packets to the sender", [qos("to-lport", 'outport == "vm1"'), USERSPACE], "vm1 vm2", "ok"],
]);

const DATAPATH = "the userspace datapath on chassis gw1";

testMessages([
  [
    [mark("ip4"), USERSPACE],
    "vm1 vm2",
    `a policy sets pkt_mark, and ${DATAPATH} drops the packet unless it has a tunnel route for that mark`,
  ],
  [
    [qos("from-lport", "ip4"), USERSPACE],
    "vm1 vm2",
    `a QoS rule may set a mark, and ${DATAPATH} drops the packet unless it has a tunnel route for that mark`,
  ],
]);

test("a packet with more than 500 paths gets one further path that reports the limit", () => {
  const spread = (n: 1 | 2, nexthop: string) =>
    addRoutes(
      n,
      ...Array.from({ length: 25 }, (_, i) =>
        route("10.9.0.0/24", nexthop, { external_ids: { copy: `${i}` } }),
      ),
    );
  const { branches } = traceBranches([spread(1, LR2), spread(2, "discard")], "vm1 10.9.0.1");
  expect([branches.length, describePaths(branches.slice(-2))]).toEqual([
    501,
    "discard-route | too-many-paths?",
  ]);
});

const AGGREGATE = route("10.0.0.0/16", "discard", { external_ids: { "ic-aggregate": "true" } });

testMessages([
  [
    [BFD_DOWN, onlyRoutes(AGGREGATE, route("10.0.0.0/17", LR2, { bfd: "bfd" }))],
    "vm1 vm2",
    `router lr1 ignores its route to 10.0.0.0/17: the BFD session with ${LR2} is down`,
  ],
  [
    [BFD_DOWN, onlyRoutes(AGGREGATE, route("10.0.0.0/16", LR2, { bfd: "bfd" }))],
    "vm1 vm2",
    "dropped by the discard route of aggregate 10.0.0.0/16: router lr1 has no more specific route to 10.0.2.10",
  ],
]);

test.each([
  ["red", false],
  ["blue", true],
  ["", true],
])(
  "if az2 offers a route for the table %j, its absence from the table blue needs an explanation: %s",
  (table, expected) => {
    const setup = [
      BLUE,
      onlyRoutes(route("10.8.0.0/24", LR2, { route_table: "blue" })),
      addRoutes(2, route("10.9.0.0/24", "10.0.2.10", { route_table: table })),
    ];
    const [obstacle] = trace(setup, "vm1 10.9.0.1").forward.paths[0]?.obstacles ?? [];
    expect([obstacle?.cause, obstacle?.explanation !== undefined]).toEqual(["no-route", expected]);
  },
);

test("a router without a transit port blames its ignored route, and not the exchange of routes", () => {
  const setup = [
    addNb(1, "Logical_Router_Static_Route", { _uuid: "ignored", ...route("0.0.0.0/0", "203.0.113.1") }),
    addNeighborRouter({ static_routes: ["ignored"] }),
  ];
  const [obstacle] = trace(setup, "lr3 vm2").forward.paths.flatMap(({ obstacles }) => obstacles);
  expect(obstacle).toMatchObject({ cause: "no-route", row: { table: "Logical_Router_Static_Route" } });
  expect(obstacle?.explanation).toBeUndefined();
});
