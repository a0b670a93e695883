/** The selection of NAT rules, and the connections that translate the replies. */
import { expect, test } from "vitest";
import {
  addNat,
  addNb,
  addRoutes,
  nat,
  route,
  setRelease,
  setRouter,
  setZoneOptions,
} from "#test/harness/analysis/fixture-mutations";
import {
  addAddressSet,
  addGatewayPort,
  addNeighborRouter,
  pinRouter,
  testMessages,
  testRequestSets,
  testTraces,
  traceBranches,
} from "./scenarios.ts";

const [VM1, VM2, NET1, NET2] = ["10.0.1.10", "10.0.2.10", "10.0.1.0/24", "10.0.2.0/24"];
const [A, B] = ["169.254.100.50", "169.254.100.51"];
const STATELESS = { options: { stateless: "true" } };
const floatingIp = (more = {}) => addNat(2, nat("dnat_and_snat", A, VM2, more));
const snat = (more = {}) => addNat(1, nat("snat", A, NET1, more));
const near = (n: 1 | 2) => addAddressSet(n, "set", NET1, NET2);
const far = (n: 1 | 2) => addAddressSet(n, "set", "192.0.2.0/24");
const old = (n: 1 | 2) => setRelease(n, "23.03.1");
const forceDnat = setRouter(2, { options: { dnat_force_snat_ip: "10.0.2.1" } });
const exemption = [
  far(1),
  addNat(1, nat("dnat_and_snat", A, "10.0.1.77", { ...STATELESS, exempted_ext_ips: "set" })),
];
const returned = (release: string) => [
  addRoutes(1, route("10.9.0.1", "169.254.100.2")),
  addRoutes(2, route("10.9.0.1", "169.254.100.1")),
  addNat(2, nat("snat", A, NET1)),
  setRelease(2, release),
];
const onTransitPort = { gateway_port: "lr1-ts1" };

testTraces([
  ["SNAT", [snat()], "vm1 vm2", `src=${A} ok`, `dst=${VM1} ok`],
  ["SNAT on 23.03", [snat(), old(1)], "vm1 vm2", `src=${A} ok`, `dst=${VM1} ok`],
  ["SNAT on a gateway router", [snat(), pinRouter(1)], "vm1 vm2", `src=${A} ok`, `dst=${VM1} ok`],
  [
    "SNAT on a gateway router of 23.03",
    [snat(), pinRouter(1), old(1)],
    "vm1 vm2 tcp 80",
    `src=${A} ok`,
    `dst=${VM1} ok`,
  ],
  ["SNAT of another network", [addNat(1, nat("snat", A, "10.0.9.0/24"))], "vm1 vm2", "ok", "ok"],
  ["SNAT to an invalid address", [addNat(1, nat("snat", "x", NET1))], "vm1 vm2", "ok"],
  ["SNAT to another family", [addNat(1, nat("snat", "fd00::1", NET1))], "vm1 vm2", "ok"],
  ["SNAT with the stateless option", [snat(STATELESS)], `vm2 ${A}`, "not-translated"],
  ["SNAT at the transit port", [addGatewayPort(1), snat(onTransitPort)], "vm1 vm2", `src=${A} ok`],
  ["SNAT at another gateway port", [addGatewayPort(1), snat({ gateway_port: "lr1-ls1" })], "vm1 vm2", "ok"],
  [
    "SNAT for a network and a host",
    [addNat(1, nat("snat", A, NET1), nat("snat", B, VM1))],
    "vm1 vm2",
    `src=${B} ok`,
  ],
  [
    "SNAT for a host, and for a network with a match",
    [addNat(1, nat("snat", A, NET1, { match: "ip4" }), nat("snat", B, VM1))],
    "vm1 vm2",
    `src=${A} ok`,
  ],
  [
    "two matches, the second with a higher priority",
    [
      addNat(
        1,
        nat("snat", A, NET1, { match: "ip4", priority: 1 }),
        nat("snat", B, NET1, { match: "ip4", priority: 2 }),
      ),
    ],
    "vm1 vm2",
    `src=${B} ok`,
  ],
  ["SNAT with a false match", [snat({ match: "tcp" })], "vm1 vm2", "ok"],
  [
    "SNAT that matches both ports",
    [snat({ match: 'inport == "lr1-ls1" && outport == "lr1-ts1"' })],
    "vm1 vm2",
    `src=${A} ok`,
  ],
  ["SNAT with an undecidable match", [snat({ match: "pkt.mark == 1" })], "vm1 vm2", `src=${A} unsupported?`],
  ["SNAT to an allowed destination", [near(1), snat({ allowed_ext_ips: "set" })], "vm1 vm2", `src=${A} ok`],
  [
    "SNAT that allows only the source",
    [addAddressSet(1, "set", NET1), snat({ allowed_ext_ips: "set" })],
    "vm1 vm2",
    "ok",
  ],
  ["SNAT to an exempted destination", [near(1), snat({ exempted_ext_ips: "set" })], "vm1 vm2", "ok"],
  [
    "SNAT that exempts other destinations",
    [far(1), snat({ exempted_ext_ips: "set" })],
    "vm1 vm2",
    `src=${A} ok`,
  ],
  [
    "SNAT with allowed and exempted addresses",
    [
      near(1),
      addAddressSet(1, "other", "192.0.2.1"),
      snat({ allowed_ext_ips: "set", exempted_ext_ips: "other" }),
    ],
    "vm1 vm2",
    "ok",
  ],
  ["SNAT with a port range", [snat({ external_port_range: "1-9" })], "vm1 vm2", `src=${A} ok`],
  [
    "SNAT in the common zone",
    [snat(), setZoneOptions(1, { use_common_zone: "true" })],
    "vm1 vm2",
    `src=${A} unsupported?`,
    `dst=${VM1} unsupported?`,
  ],
  ["the common zone without NAT", [setZoneOptions(1, { use_common_zone: "true" })], "vm1 vm2", "ok", "ok"],
  ["an SNAT address without a connection", [snat()], `vm2 ${A}`, "not-translated"],
  [
    "a ping to a router address that SNAT uses",
    [addNat(1, nat("snat", "169.254.100.1", NET1))],
    "vm2 169.254.100.1",
    "ok",
  ],
  [
    "TCP to a router address that SNAT uses",
    [addNat(1, nat("snat", "169.254.100.1", NET1))],
    "vm2 169.254.100.1 tcp 80",
    "no-service",
  ],
  ["a floating IP", [floatingIp()], `vm1 ${A}`, `dst=${VM2} ok`, `src=${A} ok`],
  ["a floating IP on 23.03", [floatingIp(), old(2)], `vm1 ${A} tcp 80`, `dst=${VM2} ok`, `src=${A} ok`],
  [
    "a floating IP on a gateway router",
    [floatingIp(), pinRouter(2)],
    `vm1 ${A}`,
    `dst=${VM2} ok`,
    `src=${A} ok`,
  ],
  ["a stateless floating IP", [floatingIp(STATELESS)], `vm1 ${A}`, `dst=${VM2} ok`, `src=${A} ok`],
  [
    "the logical address of a stateless floating IP",
    [floatingIp(STATELESS)],
    "vm1 vm2",
    "ok",
    `src=${A} reply-mismatch`,
  ],
  ["the logical address of a floating IP", [floatingIp()], "vm1 vm2 udp 53", "ok", "ok"],
  [
    "the logical address of a floating IP on 23.03",
    [floatingIp(), old(2)],
    "vm1 vm2 udp 53",
    "ok",
    `src=${A} reply-mismatch`,
  ],
  ["a ping to the logical address of a floating IP on 23.03", [floatingIp(), old(2)], "vm1 vm2", "ok", "ok"],
  [
    "a ping to the logical address of a floating IP on 25.03",
    [floatingIp(), setRelease(2, "25.03.0")],
    "vm1 vm2",
    "ok",
    "ok",
  ],
  [
    "TCP to a floating IP on 25.03",
    [floatingIp(), setRelease(2, "25.03.0")],
    `vm1 ${A} tcp 80`,
    `dst=${VM2} ok`,
    `src=${A} ok`,
  ],
  [
    "the logical address on a gateway router of 23.03",
    [floatingIp(), pinRouter(2), old(2)],
    "vm1 vm2 tcp 80",
    "ok",
    "ok",
  ],
  [
    "a floating IP with a port range",
    [floatingIp({ external_port_range: "1-9" })],
    `vm1 ${A}`,
    `dst=${VM2} unsupported?`,
  ],
  [
    "a stateless floating IP with a port range",
    [floatingIp({ ...STATELESS, external_port_range: "1-9" })],
    `vm1 ${A}`,
    `dst=${VM2} ok`,
  ],
  [
    "a floating IP with an external MAC",
    [floatingIp({ external_mac: "aa:aa:aa:aa:aa:50" })],
    `vm1 ${A}`,
    `dst=${VM2} unsupported?`,
  ],
  [
    "a floating IP for an allowed source",
    [addAddressSet(2, "set", NET1), floatingIp({ allowed_ext_ips: "set" })],
    `vm1 ${A}`,
    `dst=${VM2} ok`,
  ],
  [
    "a floating IP for other sources",
    [far(2), floatingIp({ allowed_ext_ips: "set" })],
    `vm1 ${A}`,
    "not-translated",
  ],
  [
    "a floating IP of the sender's own router",
    [addNat(1, nat("dnat_and_snat", A, VM1))],
    `vm1 ${A}`,
    `src=${A} dst=${VM1} ok`,
  ],
  [
    "SNAT of a packet that returns through its ingress port",
    returned("26.03.1"),
    "vm1 10.9.0.1",
    `src=${A} unsupported?+loop`,
  ],
  [
    "SNAT of a packet that returns through its ingress port on 23.03",
    returned("23.03.1"),
    "vm1 10.9.0.1",
    `src=${A} loop`,
  ],
  [
    "SNAT to the address of another router",
    [addNat(1, nat("snat", "10.0.2.1", NET1))],
    "vm1 169.254.100.2",
    "src=10.0.2.1 duplicate-address",
  ],
  [
    "SNAT to the address of another VM",
    [addNat(1, nat("snat", VM2, NET1))],
    "vm1 169.254.100.2",
    `src=${VM2} ok`,
    "reply-mismatch",
  ],
  ["DNAT", [addNat(2, nat("dnat", A, VM2))], `vm1 ${A}`, `dst=${VM2} ok`, `src=${A} ok`],
  ["a request from the logical address of DNAT", [addNat(2, nat("dnat", A, VM2))], "vm2 vm1", "ok", "ok"],
  ["DNAT to the router", [addNat(2, nat("dnat", A, "10.0.2.1"))], `vm1 ${A}`, "dst=10.0.2.1 no-service"],
  [
    "a ping to a router address with DNAT",
    [addNat(2, nat("dnat", "169.254.100.2", VM2))],
    "vm1 169.254.100.2",
    "ok",
  ],
  [
    "forced SNAT after DNAT on a gateway router",
    [floatingIp(), pinRouter(2), forceDnat],
    `vm1 ${A}`,
    `dst=${VM2} unsupported?`,
  ],
  ["forced SNAT after DNAT on a distributed router", [floatingIp(), forceDnat], `vm1 ${A}`, `dst=${VM2} ok`],
  [
    "a stateless exemption on 24.03",
    [...exemption, setRelease(1, "24.03.2")],
    "vm1 vm2",
    "unsupported?",
    "ok",
  ],
  ["a stateless exemption on 25.03", [...exemption, setRelease(1, "25.03.0")], "vm1 vm2", "ok"],
  [
    "a stateless exemption on a gateway router of 24.03",
    [...exemption, setRelease(1, "24.03.2"), pinRouter(1)],
    "vm1 vm2",
    "ok",
  ],
  [
    "a stateless rule without an exemption on 24.03",
    [addNat(1, nat("dnat_and_snat", A, "10.0.1.77", STATELESS)), setRelease(1, "24.03.2")],
    "vm1 vm2",
    "ok",
  ],
  [
    "a stateful exemption on 24.03",
    [far(1), snat({ exempted_ext_ips: "set" }), setRelease(1, "24.03.2")],
    "vm1 vm2",
    `src=${A} ok`,
  ],
]);

testMessages([
  [
    [addNat(1, nat("snat", VM2, NET1))],
    "vm1 169.254.100.2",
    `NAT rule snat ${NET1} ${VM2} translates the request but not the reply, so the reply goes to ${VM2} instead of ${VM1}`,
  ],
  [
    [addNat(2, nat("dnat", A, VM2), nat("dnat_and_snat", B, VM2, STATELESS))],
    `vm1 ${A}`,
    `stateless NAT rule dnat_and_snat ${VM2} ${B} may translate the reply, because a stateful rule has the same logical address`,
  ],
  [
    [floatingIp(STATELESS)],
    "vm1 vm2",
    `NAT rule dnat_and_snat ${VM2} ${A} translates the reply, so the reply arrives from ${A} instead of ${VM2}`,
  ],
  [
    [floatingIp(), old(2)],
    "vm1 vm2 udp 53",
    `NAT rule dnat_and_snat ${VM2} ${A} translates the reply, so the reply arrives from ${A} port 53 instead of ${VM2} port 53`,
  ],
  [
    [snat({ match: "pkt.mark == 1" })],
    "vm1 vm2",
    `cannot evaluate pkt.mark == 1 for NAT rule snat ${NET1} ${A}`,
  ],
]);

const twoRules = (second: string, more = {}) =>
  addNat(1, nat("snat", A, NET1, { match: "ip4" }), nat("snat", second, VM1, { match: "ip", ...more }));

testRequestSets([
  ["SNAT", [snat()], "vm1 vm2", `src=${A} ok | not-translated?`],
  ["stateless SNAT", [addNat(1, nat("dnat_and_snat", A, VM1, STATELESS))], "vm1 vm2", `src=${A} ok`],
  ["a floating IP", [floatingIp()], `vm1 ${A}`, `dst=${VM2} ok | not-translated?+not-translated`],
  ["a stateless floating IP", [floatingIp(STATELESS)], `vm1 ${A}`, `dst=${VM2} ok`],
  ["a gateway router without rules", [pinRouter(1)], "vm1 vm2", "ok"],
  ["tied rules with one result", [twoRules(A)], "vm1 vm2", `src=${A} ok | not-translated?`],
  [
    "tied rules of which one is false",
    [twoRules(B, { match: "tcp" })],
    "vm1 vm2",
    `src=${A} ok | not-translated?`,
  ],
  [
    "rules with different priorities",
    [twoRules(B, { priority: 1 })],
    "vm1 vm2",
    `src=${B} ok | not-translated?`,
  ],
]);

test("tied rules with two results make the translation of a set of requests unknown", () => {
  const [translated] = traceBranches([twoRules(B)], "vm1 vm2", {}).branches;
  expect(translated?.obstacles).toMatchObject([
    { certain: false, text: expect.stringMatching(/have the same priority$/) },
  ]);
});

const ADD_ROUTE = { options: { add_route: "true" } };
const neighborNat = (external: string, more = {}) => [
  addNb(1, "NAT", nat("dnat", external, "10.9.0.1", { _uuid: "n", ...more })),
  addNeighborRouter({ options: { chassis: "gw1" }, nat: ["n"] }),
];
const neighborVip = (vip: string, more = {}) => [
  addNb(1, "Load_Balancer", { name: "lb", vips: { [vip]: "10.9.0.1" }, ...more }),
  addNeighborRouter({ options: { chassis: "gw1" }, load_balancer: ["lb"] }),
];

testTraces([
  ["a neighbor's NAT address with add_route", neighborNat(VM2, ADD_ROUTE), "lr1-ls1 vm2", "unsupported?"],
  ["a neighbor's NAT address without add_route", neighborNat(VM2), "lr1-ls1 vm2", "ok"],
  ["a neighbor's add_route for another address", neighborNat(A, ADD_ROUTE), "lr1-ls1 vm2", "ok"],
  ["a neighbor's VIP with add_route", neighborVip(VM2, ADD_ROUTE), "lr1-ls1 vm2", "unsupported?"],
  ["a neighbor's add_route for another VIP", neighborVip(A, ADD_ROUTE), "lr1-ls1 vm2", "ok"],
  ["the router's own add_route", [addNat(1, nat("dnat", A, VM1, ADD_ROUTE))], `vm1 ${A}`, `dst=${VM1} ok`],
]);
