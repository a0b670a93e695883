/** The crossing between zones, including peers and zones that were not read. */
import { expect, test } from "vitest";
import type { FixtureMutation } from "#test/harness/analysis/fixture-mutations";
import {
  acl,
  addAcls,
  addIc,
  addNat,
  addNb,
  addRoutes,
  addSb,
  addSwitchPorts,
  combine,
  dropNb,
  nat,
  route,
  setIcSb,
  setNb,
  setSb,
} from "#test/harness/analysis/fixture-mutations";
import type { Setup } from "./scenarios.ts";
import { addHypervisor, onlyRoutes, setVm, testMessages, testTraces, trace } from "./scenarios.ts";

const PEER = "az2 is a peer";
const [TO_PEER, FROM_PEER] = ["vm1 10.0.2.10", "10.0.2.10 vm1"];
const dropIc =
  (table: string, name: string): FixtureMutation =>
  (fixture) =>
    fixture.drop("ic.sb", table, name);
const UNBOUND_COPY = setSb(1, "Port_Binding", "ts1-az2", { chassis: null });
const UNCLAIMED = (n: 1 | 2) => setSb(n, "Port_Binding", `cr-lr${n}-ts1`, { chassis: null });
const VXLAN = combine(
  ...([1, 2] as const).flatMap((n) => [
    setSb(n, "Encap", "gw1", { type: "vxlan" }),
    setSb(n, "Encap", "gw2", { type: "vxlan" }),
    setSb(n, "Datapath_Binding", "ts1", { tunnel_key: 1025 }),
  ]),
);
const UNSIMULATED = setVm(1, { options: { "is-nf": "true" } });
const UNADVERTISED = dropIc("Route", "az1");
const STATIC_TO_PEER = combine(onlyRoutes(route("10.0.2.0/24", "169.254.100.2")), dropIc("Route", "az2"));
const DEFAULT_VIA_VM = onlyRoutes(route("0.0.0.0/0", "10.0.1.10"));
const DELETED_PORT = combine(
  setNb(2, "Logical_Switch", "ts1", { ports: ["ts1-az1"] }),
  dropNb(2, "Logical_Switch_Port", "ts1-az2"),
);
const PEER_DEFAULT = setIcSb("Route", "az2", { ip_prefix: "0.0.0.0/0", origin: "static" });
testTraces([
  [
    "a remote port that IC-SB lacks",
    [dropIc("Port_Binding", "ts1-az2"), DELETED_PORT],
    "vm1 vm2",
    "remote-port-missing",
  ],
  ["a remote port that its zone has deleted", [DELETED_PORT], "vm1 vm2", "remote-port-missing"],
  [
    "a disabled copy of a remote port",
    [setNb(1, "Logical_Switch_Port", "ts1-az2", { enabled: false })],
    "vm1 vm2",
    "port-disabled",
  ],
  ["an unbound copy of a remote port", [UNBOUND_COPY], "vm1 vm2", "gateway-mismatch"],
  [
    "an unclaimed gateway port of the receiver",
    [UNBOUND_COPY, UNCLAIMED(2), setIcSb("Port_Binding", "ts1-az2", { gateway: "" })],
    "vm1 vm2",
    "gateway-not-bound",
  ],
  ["an unclaimed gateway port of the sender", [UNCLAIMED(1)], "vm1 vm2", "gateway-not-bound"],
  [
    "an outdated MAC of a remote port",
    [setNb(2, "Logical_Router_Port", "lr2-ts1", { mac: "aa:aa:aa:aa:aa:22" })],
    "vm1 vm2",
    "mac-mismatch",
  ],
  [
    "a gateway port on a hypervisor",
    [addHypervisor(1), setSb(1, "Port_Binding", "cr-lr1-ts1", { chassis: "hv1" })],
    "vm1 vm2",
    "gateway-not-interconn",
  ],
  [
    "an unclaimed only port after a setting that is not simulated",
    [UNSIMULATED, UNCLAIMED(1)],
    "vm1 vm2",
    "unsupported?+gateway-not-bound",
  ],
  [
    "a disabled only port after a setting that is not simulated",
    [UNSIMULATED, setNb(1, "Logical_Switch_Port", "ts1-az1", { enabled: false })],
    "vm1 vm2",
    "unsupported?+port-disabled",
  ],
  [
    "a disabled inner port after a setting that is not simulated",
    [UNSIMULATED, setNb(2, "Logical_Router_Port", "lr2-ls1", { enabled: false })],
    "vm1 vm2",
    "unsupported?+router-port-disabled?",
  ],
  ["a peer", [PEER], TO_PEER, "ok", "ok"],
  ["a request from a peer", [PEER], FROM_PEER, "ok", "ok"],
  ["the transit address of a peer", [PEER], "vm1 169.254.100.2", "ok", "ok"],
  ["a request from a peer to the transit address", [PEER, UNADVERTISED], "10.0.2.10 169.254.100.1", "ok"],
  [
    "a peer's port without a gateway",
    [PEER, UNBOUND_COPY, setIcSb("Port_Binding", "ts1-az2", { gateway: "" })],
    TO_PEER,
    "port-not-bound",
  ],
  [
    "an outdated key of a peer's port",
    [PEER, setSb(1, "Port_Binding", "ts1-az2", { tunnel_key: 7 })],
    TO_PEER,
    "tunnel-key-mismatch",
    "ok",
  ],
  [
    "an outdated key of the local port",
    [PEER, setSb(1, "Port_Binding", "ts1-az1", { tunnel_key: 7 })],
    FROM_PEER,
    "tunnel-key-mismatch",
  ],
  [
    "an outdated MAC of a peer's port",
    [PEER, setIcSb("Port_Binding", "ts1-az2", { address: "aa:aa:aa:aa:aa:22 169.254.100.2/24" })],
    TO_PEER,
    "mac-mismatch",
  ],
  ["a request from a peer to an unclaimed port", [PEER, UNCLAIMED(1)], FROM_PEER, "gateway-not-bound"],
  ["a request from a peer to an unadvertised network", [PEER, UNADVERTISED], FROM_PEER, "not-advertised?"],
  ["a reply from a peer to an unadvertised network", [PEER, UNADVERTISED], TO_PEER, "ok", "not-advertised?"],
  ["a request to a peer with static routes", [PEER, UNADVERTISED, STATIC_TO_PEER], TO_PEER, "ok", "ok"],
  ["a request from a peer with static routes", [PEER, UNADVERTISED, STATIC_TO_PEER], FROM_PEER, "ok", "ok"],
  [
    "an ACL for the port of a peer",
    [PEER, addAcls(1, "ts1", acl("to", 'inport == "ts1-az2"', "drop"))],
    FROM_PEER,
    "acl",
  ],
  [
    "a source that only a peer's default route contains",
    [PEER, PEER_DEFAULT],
    "192.0.2.1 vm1",
    "address-unknown?",
  ],
  ["a source in a named peer with a default route", [PEER, PEER_DEFAULT], "az2/192.0.2.1 vm1", "ok"],
  [
    "a request from a peer that is routed back",
    [PEER, addRoutes(1, route("10.0.1.10/32", "169.254.100.2"))],
    FROM_PEER,
    "loop?",
  ],
  [
    "an unused next hop of a static route next to a peer",
    [PEER, addRoutes(1, route("10.0.2.10/32", "169.254.100.77"))],
    TO_PEER,
    "no-neighbor?",
  ],
  [
    "an unused next hop of a learned route next to a peer",
    [PEER, setNb(1, "Logical_Router_Static_Route", "10.0.2.1/24", { nexthop: "169.254.100.77" })],
    TO_PEER,
    "no-neighbor",
  ],
  [
    "an advertised next hop that no port has",
    [PEER, setIcSb("Route", "az1", { nexthop: "169.254.100.77" })],
    FROM_PEER,
    "not-advertised?",
  ],
  [
    "an invalid advertised next hop",
    [PEER, setIcSb("Route", "az1", { nexthop: "x" })],
    FROM_PEER,
    "not-advertised?",
  ],
  [
    "a request from a peer with static routes, to an address behind that peer",
    [
      PEER,
      UNADVERTISED,
      dropIc("Route", "az2"),
      onlyRoutes(route("10.0.2.0/24", "169.254.100.2"), route("10.0.1.10/32", "169.254.100.2")),
    ],
    FROM_PEER,
    "not-advertised?",
  ],
  ["two addresses without a port", [PEER], "10.0.2.10 10.0.2.11", "address-unknown?", "address-unknown?"],
  [
    "a drop for another remote ingress port, over VXLAN",
    [VXLAN, addAcls(2, "ts1", acl("to", 'inport == "ts1-az3"', "drop"))],
    "vm1 vm2",
    "acl?",
  ],
  [
    "a VM on the transit switch of another zone",
    [addSwitchPorts(2, "ts1", { name: "vm9", addresses: ["aa:aa:aa:aa:aa:09 169.254.100.9"] })],
    "vm1 vm9",
    "no-neighbor",
  ],
  ["an unused transit address next to a peer", [PEER], "vm1 169.254.100.77", "neighbor-unknown?"],
  ["a default route instead of a peer's route", [PEER, DEFAULT_VIA_VM], TO_PEER, "no-route+leaves-ovn?"],
  ["an unreadable zone", ["az2 is unreadable"], TO_PEER, "zone-unavailable?"],
]);

test.each<[query: string, verdicts: string, setup: Setup]>([
  [TO_PEER, "peer peer peer", [PEER]],
  [FROM_PEER, "peer peer peer", [PEER]],
  ["vm1 lr1", "reachable reachable reachable", [PEER]],
  [TO_PEER, "unknown peer unknown", [PEER, UNADVERTISED]],
  [
    "vm1 10.0.2.10",
    "ambiguous ambiguous peer",
    [PEER, addRoutes(1, route("10.0.2.10/32", "169.254.100.2"), route("10.0.2.10/32", "169.254.100.1"))],
  ],
  ["vm1 192.0.2.1", "external external unknown", [DEFAULT_VIA_VM]],
  [
    "vm1 192.0.2.1",
    "ambiguous ambiguous unknown",
    [addRoutes(1, route("0.0.0.0/0", "10.0.1.10"), route("0.0.0.0/0", "169.254.100.77"))],
  ],
  [
    "vm1 192.0.2.1",
    "unknown unknown unknown",
    [addRoutes(1, route("0.0.0.0/0", "10.0.1.77"), route("0.0.0.0/0", "169.254.100.77"))],
  ],
])(
  "case %#: for %s, the verdicts of the trace, the request and the reply are %s",
  (query, verdicts, setup) => {
    const result = trace(setup, query);
    expect([result, result.forward, result.return].map(({ verdict }) => verdict).join(" ")).toBe(verdicts);
  },
);

test.each<[string, string[], Setup]>([
  ["no fault", ["request az1 ts1-az2", "request az2 vm2", "reply az2 ts1-az1", "reply az1 vm1"], []],
  [
    "a drop",
    ["request az1 ts1-az2", "request az2 dropped", "reply az2 ts1-az1", "reply az1 vm1"],
    [addAcls(2, "ls2", acl("to", "ip4.dst == 10.0.2.10", "drop"))],
  ],
  [
    "a possible drop",
    ["request az1 ts1-az2", "request az2 vm2?", "reply az2 ts1-az1", "reply az1 vm1"],
    [addAcls(2, "ls2", acl("to", "ip4.dst == 10.0.2.10 && pkt.mark == 1", "drop"))],
  ],
  [
    "a missing tunnel",
    ["request az1 ts1-az2", "request az2 vm2", "reply az2 ts1-az1", "reply az1 vm1"],
    [setSb(1, "Encap", "gw2", { type: "vxlan" })],
  ],
  [
    "SNAT",
    ["request az1 ts1-az2", "request az2 vm2", "reply az2 ts1-az1", "reply az1 vm1?"],
    [addNat(1, nat("snat", "169.254.100.1", "10.0.1.0/24"))],
  ],
])("with %s, the segments for ovn-trace end at %j", (_, expected, setup) => {
  const result = trace(setup);
  const found = [...result.forward.paths, ...result.return.paths]
    .flatMap(({ segments }) => segments)
    .map(
      ({ isReply, zone, port, certain }) =>
        `${isReply ? "reply" : "request"} ${zone} ${port ?? "dropped"}${certain ? "" : "?"}`,
    );
  expect(found).toEqual(expected);
});

test.each([
  ["vm1 vm2", "icmp4.type==8", "icmp4.type==0"],
  ["vm1 vm2 udp 53", "udp.dst==53", "udp.src==53"],
])("the microflows of %s end with %s and %s", (query, request, reply) => {
  const result = trace([], query);
  expect([result.forward, result.return].map(({ paths }) => paths[0]?.segments[0]?.microflow)).toEqual([
    `inport=="vm1" && eth.src==aa:aa:aa:aa:01:10 && eth.dst==aa:aa:aa:aa:01:01 && ip4.src==10.0.1.10 && ip4.dst==10.0.2.10 && ip.ttl==64 && ${request}`,
    `inport=="vm2" && eth.src==aa:aa:aa:aa:02:10 && eth.dst==aa:aa:aa:aa:02:01 && ip4.src==10.0.2.10 && ip4.dst==10.0.1.10 && ip.ttl==64 && ${reply}`,
  ]);
});

test.each([
  [["aa:aa:aa:aa:aa:02 169.254.100.2/24"], ["az1"]],
  [["unknown"], []],
])("a request from a peer's port with the addresses %j has a microflow in %j", (addresses, zones) => {
  const { forward } = trace([PEER, setNb(1, "Logical_Switch_Port", "ts1-az2", { addresses })], FROM_PEER);
  expect(forward.paths.map(({ segments }) => segments.map(({ zone }) => zone))).toEqual([zones]);
});

/** Connects the switches to the transit router tr1 instead of the zones' routers. */
const TRANSIT_ROUTER = combine(
  ...([1, 2] as const).flatMap((n) => {
    const options = { "interconn-tr": "tr1" };
    const ports = [1, 2].map((i) => ({
      name: `trp${i}`,
      mac: `aa:aa:aa:aa:bb:0${i}`,
      networks: [`10.0.${i}.254/24`],
      options: { ...options, "requested-chassis": `gw${i}` },
    }));
    return [
      addNb(n, "Logical_Router", { name: "tr1", ports: ["trp1", "trp2"], options }),
      addNb(n, "Logical_Router_Port", ...ports),
      setNb(n, "Logical_Switch_Port", `ls${n}-lr${n}`, { options: { "router-port": `trp${n}` } }),
      addSb(n, "Port_Binding", {
        logical_port: "trp2",
        datapath: `ls${n}`,
        tunnel_key: 5,
        chassis: n === 1 ? "gw2" : null,
      }),
      addIc("ic.sb", "Port_Binding", {
        logical_port: `trp${n}`,
        availability_zone: `az${n}`,
        type: "transit-router-port",
        tunnel_key: 3 + n,
      }),
    ];
  }),
);
const UNMARKED = setNb(1, "Logical_Router_Port", "trp2", { options: { "interconn-tr": undefined } });

testTraces([
  ["a transit router", [TRANSIT_ROUTER], "vm1 vm2", "ok"],
  [
    "a transit router port of an unreadable zone",
    [TRANSIT_ROUTER, "az2 is unreadable"],
    TO_PEER,
    "zone-unavailable?",
  ],
  [
    "a transit router port that its zone lacks",
    [
      TRANSIT_ROUTER,
      setNb(2, "Logical_Router", "tr1", { ports: ["trp1"] }),
      dropNb(2, "Logical_Router_Port", "trp2"),
    ],
    "vm1 vm2",
    "no-switch-port",
  ],
  [
    "a transit router port of a peer",
    [
      TRANSIT_ROUTER,
      PEER,
      setIcSb("Port_Binding", "trp2", { address: "aa:aa:aa:aa:bb:02 10.0.2.254/24" }),
      dropIc("Route", "az2"),
    ],
    TO_PEER,
    "ok",
    "ok",
  ],
  ["an undeclared router port on a remote chassis", [TRANSIT_ROUTER, UNMARKED], "vm1 vm2", "unsupported?"],
  [
    "an undeclared router port on a local chassis",
    [TRANSIT_ROUTER, UNMARKED, setSb(1, "Port_Binding", "trp2", { chassis: "gw1" })],
    "vm1 vm2",
    "no-switch-port",
  ],
]);

testMessages([
  [
    [DELETED_PORT],
    "vm1 vm2",
    "zone az1 still sends traffic to port ts1-az2, which no longer exists in zone az2",
  ],
  [
    [DELETED_PORT, dropIc("Port_Binding", "ts1-az2")],
    "vm1 vm2",
    "remote port ts1-az2 on ts1 no longer belongs to any zone",
  ],
  [
    [addSwitchPorts(2, "ts1", { name: "vm9", addresses: ["aa:aa:aa:aa:aa:09 169.254.100.9"] })],
    "vm1 vm9",
    "port vm9 of zone az2 is a VM port on transit switch ts1, and such ports are not copied to other zones",
  ],
]);

/** Lets a second router of az1 advertise vm1's network on ts1, for another tenant. */
function addSecondTenant(tag: string): FixtureMutation {
  const tags = (name: string) => ({ "ic-route-tag": name, "ic-route-learn-tag-rules": `allow:${name}` });
  const [mac, network] = ["aa:aa:aa:aa:aa:03", "169.254.100.3/24"];
  const owner = { transit_switch: "ts1", availability_zone: "az1" };
  return combine(
    setNb(1, "Logical_Router_Port", "lr1-ts1", { options: tags("red") }),
    setIcSb("Route", "az1", { external_ids: { "ic-route-tag": "red" } }),
    addNb(1, "Logical_Router_Port", { name: "lr3-ts1", mac, networks: [network], options: tags(tag) }),
    addNb(1, "Logical_Router", { name: "lr3", ports: ["lr3-ts1"] }),
    addSwitchPorts(1, "ts1", {
      name: "ts1-lr3",
      type: "router",
      addresses: ["router"],
      options: { "router-port": "lr3-ts1" },
    }),
    addIc("ic.sb", "Port_Binding", {
      ...owner,
      logical_port: "ts1-lr3",
      tunnel_key: 3,
      address: `${mac} ${network}`,
      gateway: "gw1",
    }),
    addIc("ic.sb", "Route", {
      ...owner,
      _uuid: "lr3",
      ip_prefix: "10.0.1.1/24",
      nexthop: "169.254.100.3",
      origin: "connected",
      external_ids: { "ic-route-tag": tag },
    }),
  );
}

test.each([
  ["blue", ["ts1-az1"]],
  ["red", ["ts1-az1", "ts1-lr3"]],
])("if a route with the tag %s competes with the client's red route, a peer replies to %j", (tag, ports) => {
  const { paths } = trace([PEER, addSecondTenant(tag)], TO_PEER).return;
  expect(paths.map(({ steps: [first] }) => first?.kind === "transit" && first.port).sort()).toEqual(ports);
});
