/** ACL tiers, port security, and connection tracking at the ports of VMs and routers. */
import { expect, test } from "vitest";
import {
  acl,
  addAcls,
  addLoadBalancers,
  addNb,
  addSwitchPorts,
  setNb,
  setRelease,
  setSb,
  setZoneOptions,
} from "#test/harness/analysis/fixture-mutations";
import {
  describePaths,
  onlyRoutes,
  pinRouter,
  setVm,
  testMessages,
  testRequestSets,
  testTraces,
  trace,
  traceBranches,
} from "./scenarios.ts";

const onServer = (...rows: Record<string, unknown>[]) => addAcls(2, "ls2", ...rows);
const DEFAULT_DROP = setZoneOptions(2, { default_acl_drop: "true" });
const NO_INVALID_MATCH = setZoneOptions(2, { use_ct_inv_match: "false" });
const AFTER_LB = { options: { "apply-after-lb": "true" } };
const [REQUEST, REPLY] = ["ip4.src == 10.0.1.10", "ip4.src == 10.0.2.10"];
const DROP_IN_TIER_1 = acl("to", REQUEST, "drop", { tier: 1 });
const LOAD_BALANCER = { vips: { "192.0.2.1": "10.0.2.10" } };
const secure = (n: 1 | 2, address: string) =>
  setVm(n, { port_security: [`aa:aa:aa:aa:0${n}:10 ${address}`] });

/** Allows the request on az2's copy of the transit switch, and drops the reply unless it is tracked. */
const onTransit = (action = "allow-related") =>
  addAcls(2, "ts1", acl("to", REQUEST, action), acl("from", REPLY, "drop"));
const TRACK = setNb(2, "Logical_Switch_Port", "ts1-az2", { options: { enable_router_port_acl: "true" } });
const STATELESS_REQUEST = onServer(
  acl("to", REQUEST, "allow-stateless"),
  acl("from", "udp", "allow-related"),
);
const BALANCED_STATELESS_REQUEST = [
  onServer(acl("to", REQUEST, "allow-stateless")),
  addLoadBalancers(2, "ls2", LOAD_BALANCER),
];

testTraces([
  [
    "a pass before a drop in a later tier",
    [onServer(acl("to", "ip4", "pass"), DROP_IN_TIER_1)],
    "vm1 vm2",
    "acl",
  ],
  [
    "an allow before a drop in a later tier",
    [onServer(acl("to", "ip4", "allow", { priority: 1 }), DROP_IN_TIER_1)],
    "vm1 vm2",
    "ok",
  ],
  [
    "a pass before a drop in its own tier",
    [onServer(acl("to", "ip4", "pass"), acl("to", "ip4", "drop"))],
    "vm1 vm2",
    "ok",
  ],
  [
    "a possible drop before a pass",
    [onServer(acl("to", "pkt.mark == 1", "drop"), acl("to", "ip4", "pass"))],
    "vm1 vm2",
    "acl?",
  ],
  [
    "a possible allow before a pass",
    [onServer(acl("to", "pkt.mark == 1", "allow"), acl("to", "ip4", "pass"))],
    "vm1 vm2",
    "ok",
  ],
  [
    "a possible pass before an allow",
    [onServer(acl("to", "pkt.mark == 1", "pass"), acl("to", "ip4", "allow"))],
    "vm1 vm2",
    "ok",
  ],
  [
    "a possible drop before a drop",
    [onServer(acl("to", "pkt.mark == 1", "drop"), acl("to", "ip4", "drop"))],
    "vm1 vm2",
    "acl",
  ],
  ["a reject", [onServer(acl("to", REQUEST, "reject"))], "vm1 vm2", "acl", "ok"],
  [
    "a drop for the ingress port",
    [onServer(acl("to", `inport == "ls2-lr2" && ${REQUEST}`, "drop"))],
    "vm1 vm2",
    "acl",
  ],
  [
    "an ingress drop that tests the egress port",
    [onServer(acl("from", 'outport == "vm2"', "drop"))],
    "vm1 vm2",
    "ok",
  ],
  [
    "a drop for a remote ingress port",
    [addAcls(2, "ts1", acl("to", 'inport == "ts1-az1"', "drop"))],
    "vm1 vm2",
    "acl",
  ],
  [
    "a drop for another remote ingress port",
    [addAcls(2, "ts1", acl("to", 'inport == "ts1-az3"', "drop"))],
    "vm1 vm2",
    "ok",
  ],
  [
    "an allow before a drop after load balancing",
    [onServer(acl("from", "ip4", "allow"), acl("from", REQUEST, "drop", AFTER_LB))],
    "vm1 vm2",
    "acl",
  ],
  ["default_acl_drop without ACLs", [DEFAULT_DROP], "vm1 vm2", "ok", "ok"],
  ["default_acl_drop without ACLs on 23.03", [DEFAULT_DROP, setRelease(2, "23.03.1")], "vm1 vm2", "ok", "ok"],
  [
    "default_acl_drop with an empty load balancer on 23.03",
    [DEFAULT_DROP, setRelease(2, "23.03.1"), addLoadBalancers(2, "ls2", {})],
    "vm1 vm2",
    "ok",
  ],
  [
    "acl_ct_translation on a stateful switch",
    [onServer(acl("to", "ip4", "allow-related")), setZoneOptions(2, { acl_ct_translation: "true" })],
    "vm1 vm2",
    "unsupported?",
  ],
  [
    "acl_ct_translation on a stateless switch",
    [onServer(acl("to", "ip4", "allow")), setZoneOptions(2, { acl_ct_translation: "true" })],
    "vm1 vm2",
    "ok",
  ],
  ["port security for the server's address", [secure(2, "10.0.2.10")], "vm1 vm2", "ok", "ok"],
  [
    "port security for another address",
    [secure(2, "10.0.2.11")],
    "vm1 vm2",
    "port-security",
    "port-security",
  ],
  [
    "port security for another address, between networks",
    [secure(2, "10.0.2.11")],
    "10.0.1.10%lr1 10.0.2.10%lr2",
    "ok",
    "ok",
  ],
  [
    "a tracked request and a drop for the reply",
    [onServer(acl("to", REQUEST, "allow-related"), acl("from", REPLY, "drop"), acl("to", REPLY, "drop"))],
    "vm1 vm2",
    "ok",
    "ok",
  ],
  [
    "an untracked request and a drop for the reply",
    [onServer(acl("to", REQUEST, "allow"), acl("from", REPLY, "drop"))],
    "vm1 vm2",
    "ok",
    "stateless-acl",
  ],
  [
    "a request that another switch allows, and a drop for the reply",
    [addAcls(2, "ts1", acl("to", REQUEST, "allow")), onServer(acl("from", REPLY, "drop"))],
    "vm1 vm2",
    "ok",
    "acl",
  ],
  [
    "an allowed request and a possible drop for the reply",
    [onServer(acl("to", REQUEST, "allow"), acl("from", `${REPLY} && pkt.mark == 1`, "drop"))],
    "vm1 vm2",
    "ok",
    "acl?",
  ],
  [
    "a stateless request without use_ct_inv_match",
    [STATELESS_REQUEST, NO_INVALID_MATCH],
    "vm1 vm2",
    "ok",
    "ok",
  ],
  [
    "a stateless request on a stateless switch",
    [onServer(acl("to", REQUEST, "allow-stateless"))],
    "vm1 vm2",
    "ok",
    "ok",
  ],
  [
    "a stateless request on a switch with a load balancer",
    BALANCED_STATELESS_REQUEST,
    "vm1 vm2",
    "ok",
    "untracked-reply?",
  ],
  ["allow-related on a transit switch", [onTransit()], "vm1 vm2", "ok", "stateless-acl"],
  ["enable_router_port_acl", [onTransit(), TRACK], "vm1 vm2", "ok", "ok"],
  [
    "enable_router_port_acl without a stateful ACL",
    [onTransit("allow"), TRACK],
    "vm1 vm2",
    "ok",
    "stateless-acl",
  ],
  [
    "enable_router_port_acl on 23.03",
    [onTransit(), TRACK, setRelease(2, "23.03.1")],
    "vm1 vm2",
    "ok",
    "stateless-acl",
  ],
  [
    "enable_router_port_acl and a stateless request",
    [addAcls(2, "ts1", acl("to", REQUEST, "allow-stateless"), acl("to", "tcp", "allow-related")), TRACK],
    "vm1 vm2",
    "ok",
    "untracked-reply",
  ],
  [
    "enable_router_port_acl and a stateless UDP request",
    [addAcls(2, "ts1", acl("to", REQUEST, "allow-stateless"), acl("to", "tcp", "allow-related")), TRACK],
    "vm1 vm2 udp 53",
    "ok",
    "ok",
  ],
  [
    "enable_router_port_acl and a request without a route",
    [onTransit(), TRACK, onlyRoutes()],
    "vm1 vm2",
    "no-route",
    "ok",
  ],
]);

const UNSUPPORTED = "trace does not simulate options:enable_router_port_acl of port ts1-az2";

testMessages([
  [[onTransit(), TRACK, setRelease(2, "25.03.0")], "vm1 vm2", `${UNSUPPORTED} with this ovn-northd`],
  [[onTransit(), TRACK, pinRouter(2)], "vm1 vm2", `${UNSUPPORTED} without a distributed gateway port`],
  [
    [onTransit(), TRACK, addLoadBalancers(2, "ts1", LOAD_BALANCER)],
    "vm1 vm2",
    `${UNSUPPORTED} on a switch with a load balancer`,
  ],
  [[onTransit(), TRACK, NO_INVALID_MATCH], "vm1 vm2", `${UNSUPPORTED} with use_ct_inv_match=false`],
  [[onServer(acl("to", REQUEST, "drop"))], "vm1 vm2", `dropped by an ACL on ls2: ${REQUEST}`],
  [
    [onServer(acl("to", "pkt.mark == 1", "drop"))],
    "vm1 vm2",
    "may be dropped by an ACL on ls2: pkt.mark == 1",
  ],
  [
    [onServer(acl("to", "ip4 && tcp || ip4", "drop"))],
    "vm1 vm2",
    "may be dropped by an ACL on ls2: ip4 && tcp || ip4; OVN does not install this rule, because the match is invalid: && and || need parentheses when they are used together",
  ],
  [
    [onServer(acl("to", "ip4.src == $gone", "allow"), acl("to", "ip4", "drop"))],
    "vm1 vm2",
    "dropped by an ACL on ls2: ip4; OVN does not install the allow rule (ip4.src == $gone), because address set gone does not exist",
  ],
  ...[101, 100_000].map((depth): Parameters<typeof testMessages>[0][number] => [
    [onServer(acl("to", `${"(".repeat(depth)}ip4${")".repeat(depth)}`, "allow"), acl("to", "ip4", "drop"))],
    "vm1 vm2",
    "dropped by an ACL on ls2: ip4",
  ]),
  [
    [onServer(acl("to", "ip4.src == $gone", "drop"), acl("to", "ip4", "drop"))],
    "vm1 vm2",
    "dropped by an ACL on ls2: ip4",
  ],
  [[onServer(acl("to", "arp", "drop"))], "vm2 vm1", "ARP of port vm2 dropped by an ACL on ls2: arp"],
  [[onServer(acl("to", "arp", "drop"))], "10.0.2.50%lr2 vm1", "ARP of hosts dropped by an ACL on ls2: arp"],
  [
    [DEFAULT_DROP, onServer(acl("to", "1", "allow"))],
    "vm1 vm2",
    "dropped by default_acl_drop in zone az2: no ACL on ls2 allows it",
  ],
  [
    [DEFAULT_DROP, onServer(acl("from", "1", "allow"))],
    "vm1 vm2",
    "dropped by default_acl_drop in zone az2: no apply-after-lb ACL on ls2 allows it",
  ],
  [
    [STATELESS_REQUEST],
    "vm1 vm2",
    `connection tracking on ls2 drops the connection as invalid, because only its request matches an allow-stateless ACL: ${REQUEST}`,
  ],
]);

test.each([
  ["allow-related", true, [onTransit()]],
  ["allow", false, [onTransit("allow")]],
  ["allow-related on 25.03", false, [onTransit(), setRelease(2, "25.03.0")]],
])(
  "for a reply that a transit switch drops after %s, suggesting enable_router_port_acl is %s",
  (_, expected, setup) => {
    const argv = trace(setup).return.paths[0]?.obstacles[0]?.fix?.argv ?? [];
    expect(argv.includes("options:enable_router_port_acl=true")).toBe(expected);
  },
);

test("an allowing ACL is a step of the request, but not of ARP", () => {
  const [path] = trace([addAcls(1, "ls1", acl("from", 'inport == "vm1"', "allow"))]).forward.paths;
  expect(path?.steps.filter(({ kind }) => kind === "acl")).toMatchObject([{ zone: "az1", action: "allow" }]);
});

const NETWORKS = "10.0.1.50%lr1 10.0.2.50%lr2";
const ONLY_FROM_VM1 = addAcls(1, "ls1", acl("from", 'inport == "vm1"', "allow"), acl("from", "ip4", "drop"));
const ONLY_TO_VM2 = onServer(acl("to", 'outport == "vm2"', "allow"), acl("to", "ip4", "drop"));

testRequestSets([
  ["a drop for all", [onServer(acl("to", "ip4", "drop"))], "vm1 vm2", "acl"],
  ["a drop for ICMP", [onServer(acl("to", "icmp4", "drop"))], "vm1 vm2", "acl?"],
  ["a drop for TCP and another protocol", [onServer(acl("to", "tcp", "drop"))], "vm1 vm2", "ok"],
  ["a drop for IGMP", [onServer(acl("to", "igmp", "drop"))], "vm1 vm2", "acl?"],
  ["a drop for a low source port", [onServer(acl("to", "tcp.src == 53", "drop"))], "vm1 vm2 tcp 80", "acl?"],
  ["a drop with a recent field", [onServer(acl("to", "ip4 || nd_ns_mcast", "drop"))], "vm1 vm2", "acl?"],
  ["a drop with a connection state", [onServer(acl("to", "ip4 || ct.new", "drop"))], "vm1 vm2", "acl"],
  [
    "a drop with a set that SB lacks",
    [addNb(2, "Address_Set", { name: "new" }), onServer(acl("to", "ip4 || ip4.src == $new", "drop"))],
    "vm1 vm2",
    "acl?",
  ],
  [
    "a possible allow before a pass and a drop",
    [onServer(acl("to", "icmp4", "allow"), acl("to", "ip4", "pass"), DROP_IN_TIER_1)],
    "vm1 vm2",
    "acl?",
  ],
  [
    "a possible pass before a pass and a drop",
    [onServer(acl("to", "icmp4", "pass"), acl("to", "ip4", "pass"), DROP_IN_TIER_1)],
    "vm1 vm2",
    "acl",
  ],
  [
    "a drop before a disabled port",
    [addAcls(1, "ls1", acl("from", "ip4", "drop")), setVm(2, { enabled: false })],
    "vm1 vm2",
    "acl",
  ],
  ["a stopped server", [setSb(2, "Port_Binding", "vm2", { chassis: null })], "vm1 vm2", "port-not-bound?"],
  ["from an address that an allowed port can use", [ONLY_FROM_VM1], NETWORKS, "acl | port-security?"],
  [
    "from an address that the allowed port cannot use",
    [ONLY_FROM_VM1, secure(1, "10.0.1.10")],
    NETWORKS,
    "acl",
  ],
  ["from the address of an allowed port", [ONLY_FROM_VM1], "10.0.1.10%lr1 10.0.2.50%lr2", "ok"],
  ["to an address that an allowed port can use", [ONLY_TO_VM2], NETWORKS, "acl | port-security?"],
  [
    "to the address of an allowed port",
    [ONLY_TO_VM2, addSwitchPorts(2, "ls2", { name: "other" })],
    "10.0.1.50%lr1 10.0.2.10%lr2",
    "ok",
  ],
]);

test("a set of requests names the ACL that may allow some of them", () => {
  const { branches } = traceBranches(
    [onServer(acl("to", "icmp4", "allow"), acl("to", "ip4", "drop"))],
    "vm1 vm2",
    {},
  );
  expect(branches[0]?.obstacles).toMatchObject([
    { text: "may be allowed by an ACL on ls2: icmp4", certain: false },
  ]);
});

test.each([
  ["icmp4.type == 8", "vm1 vm2", "acl", "ok"],
  ["icmp4.type == 0 && icmp4.code == 0", "vm1 vm2", "ok", "acl"],
  ["icmp4.type == 8", "vm1 vm2 udp 53", "ok", "ok"],
  ["udp.dst == 53", "vm1 vm2 udp 53", "acl", "ok"],
  ["udp.src == 53", "vm1 vm2 udp 53", "ok", "acl"],
  ["udp.src == 1024", "vm1 vm2 udp 53", "acl?", "ok"],
  ["udp.src == 65535", "vm1 vm2 udp 53", "acl?", "ok"],
  ["udp.src > 1023", "vm1 vm2 udp 53", "acl", "ok"],
  ["ip.proto == 17", "vm1 vm2 udp 53", "acl", "acl"],
  ["sctp || igmp || tcp", "vm1 vm2 udp 53", "ok", "ok"],
])("a drop ACL for %s gives %s the paths %s and %s", (match, query, request, reply) => {
  const result = trace([onServer(acl("to", match, "drop"))], query);
  expect([result.forward, result.return].map(({ paths }) => describePaths(paths))).toEqual([request, reply]);
});
