// The resolution of next hops to ports and zones.
import { expect, test } from "vitest";
import {
  findAdjacentRouterPort,
  findAdvertisingPort,
  findConfiguredPort,
  findOutputPort,
  findStaticNeighbor,
  formatRouteTarget,
  hasAdjacentPort,
  isExternalPort,
  isOnRouterLink,
  resolveRouteNexthop,
} from "#core/model/routing/next-hops";
import { hasReroutePolicy, listPolicyHops } from "#core/model/routing/policies";
import { findRouterLinkFault } from "#core/model/routing/router-link-faults";
import { findPeerSwitchPort, receivesRouterMac } from "#core/model/workloads/switch-ports";
import { parseAddress } from "#core/net/prefix";
import type { FixtureRow, FixtureRows } from "#test/harness/memory/memory-zone";
import { createZoneView } from "#test/harness/memory/memory-zone";
import { getRouter, getRouterPort, getSwitch, getSwitchPort, required } from "./rows.ts";

const address = (text: string) => required(parseAddress(text) ?? undefined);
const link = (port: string) => ({ name: `to-${port}`, type: "router", options: { "router-port": port } });

/** Router lr1 has a port for each kind of link. */
const NB = {
  NB_Global: [{ name: "az1" }],
  Logical_Router: [
    { name: "lr1", ports: ["transit", "vms", "uplink", "join1", "peer1", "subnet1", "subnet2", "loose1"] },
    { name: "lr2", ports: ["join2", "loose2"] },
    { name: "tr1", options: { "interconn-tr": "tr1" }, ports: ["peer2"] },
  ],
  Logical_Router_Port: [
    { name: "transit", networks: ["169.254.1.1/24"] },
    { name: "vms", networks: ["10.0.1.1/24"] },
    { name: "uplink", networks: ["10.0.2.1/24"] },
    { name: "join1", networks: ["10.0.3.1/24"] },
    { name: "join2", mac: "02:00:00:00:00:03", networks: ["10.0.3.2/24"] },
    { name: "peer1", networks: ["10.0.4.1/24"], peer: "peer2" },
    { name: "peer2", networks: ["10.0.4.2/24"], peer: "peer1" },
    { name: "subnet1", networks: ["10.0.5.1/24"] },
    { name: "subnet2", networks: ["10.0.6.1/24"] },
    { name: "loose1", networks: ["10.0.7.1/24"] },
    { name: "loose2", networks: ["10.0.7.2/24"] },
  ],
  Logical_Switch: [
    { name: "ts1", other_config: { "interconn-ts": "ts1" }, ports: ["to-transit", "remote"] },
    { name: "ls1", ports: ["to-vms", "vm-b", "vm-a"] },
    { name: "public", ports: ["to-uplink", "localnet"] },
    { name: "join", ports: ["to-join1", "to-join2"] },
    { name: "empty", ports: ["to-subnet1", "to-subnet2"] },
    { name: "misc", ports: ["to-missing", "unset", "s1", "s2", "s3", "s4", "s5"] },
  ],
  Logical_Switch_Port: [
    ...["transit", "vms", "uplink", "join1", "join2", "subnet1", "subnet2", "missing"].map(link),
    { name: "unset", type: "router" },
    { name: "remote", type: "remote", addresses: ["02:00:00:00:00:02 169.254.1.2/24"] },
    { name: "vm-a", addresses: ["02:00:00:00:00:0a 10.0.1.10"] },
    { name: "vm-b", addresses: ["dynamic"], dynamic_addresses: "02:00:00:00:00:0b 10.0.1.10" },
    { name: "localnet", type: "localnet" },
    { name: "s1", type: "switch", peer: "s2" },
    { name: "s2", type: "switch", peer: "s1" },
    { name: "s3", type: "switch", peer: "s1" },
    { name: "s4", type: "switch", peer: "s5" },
    { name: "s5", peer: "s4" },
  ],
} satisfies FixtureRows["nb"];

const binding = (name: string, zone: string, key: number, ip: string) => ({
  logical_port: name,
  availability_zone: zone,
  transit_switch: "ts1",
  tunnel_key: key,
  address: `02:00:00:00:00:0${key} ${ip}/24`,
});
const view = createZoneView({
  nb: NB,
  icSb: {
    Availability_Zone: [{ name: "az1" }, { name: "az2" }, { name: "az3" }],
    Port_Binding: [
      binding("b", "az3", 3, "169.254.1.2"),
      binding("a", "az2", 2, "169.254.1.2"),
      { ...binding("peer2", "az1", 4, "169.254.1.4"), type: "transit-router-port" },
    ],
    Route: ["az1", "az2"].map((zone) => ({
      availability_zone: zone,
      transit_switch: "ts1",
      nexthop: "169.254.1.2",
      origin: "static",
    })),
  },
});

test.each([
  ["169.254.1.2", null, { kind: "transit-switch", transit: "ts1", zone: "az3" }],
  ["fe80::ff:fe00:2", "transit", { kind: "transit-switch", zone: "az2" }],
  ["169.254.1.4", null, { kind: "absent", transit: "ts1" }],
  ["", "transit", { kind: "absent" }],
  ["10.0.4.2", null, { kind: "transit-router", transit: "tr1", port: "peer2", zone: "az1" }],
  ["10.0.1.10", null, { kind: "local" }],
  ["192.0.2.1", null, { kind: "no-output-port" }],
  ["discard", null, { kind: "no-output-port" }],
  ["10.0.1.10", "missing", { kind: "no-output-port" }],
])("next hop %j with output port %s resolves to %j", (nexthop, output_port, expected) => {
  expect(resolveRouteNexthop(view, getRouter(view, "lr1"), { nexthop, output_port })).toMatchObject(expected);
});

test("without IC-SB, the owner of a next hop is unknown", () => {
  const blind = createZoneView({ nb: NB }, { without: ["icSb.Port_Binding"] });
  const resolve = (nexthop: string) =>
    resolveRouteNexthop(blind, getRouter(blind, "lr1"), { nexthop, output_port: null });
  expect(resolve("169.254.1.2")).toEqual({ kind: "unknown", transit: "ts1" });
  expect(resolve("10.0.4.2")).toMatchObject({ kind: "transit-router", zone: null });
});

test("of two ports with a route's next hop, that of the advertising zone is preferred", () => {
  expect([...view.icSb.Route].map((route) => findAdvertisingPort(view, route)?.logical_port)).toEqual([
    "b",
    "a",
  ]);
});

test.each([
  ["join1", "10.0.3.2", "join2", true],
  ["join1", "fe80::ff:fe00:3", "join2", true],
  ["join1", "10.0.3.1", undefined, false],
  ["peer1", "10.0.4.2", "peer2", true],
  ["vms", "10.0.1.10", undefined, true],
  ["vms", "10.0.1.11", undefined, false],
  ["vms", "10.0.3.2", undefined, false],
  ["loose1", "10.0.7.2", undefined, false],
])("from port %s, %s is the router port %s, and adjacent: %s", (name, ip, routerPort, isAdjacent) => {
  const port = getRouterPort(view, name);
  expect(findAdjacentRouterPort(view, port, address(ip))?.name).toBe(routerPort);
  expect(hasAdjacentPort(view, port, address(ip))).toBe(isAdjacent);
});

test.each([
  ["vms", false, false],
  ["uplink", true, false],
  ["join1", false, true],
  ["peer1", false, true],
  ["subnet1", false, false],
  ["loose1", false, false],
])("port %s is external: %s, and leads only to routers: %s", (name, ...expected) => {
  const port = getRouterPort(view, name);
  expect([isExternalPort(view, port), isOnRouterLink(view, port)]).toEqual(expected);
});

test.each([
  ["ls1", "10.0.1.10", "vm-b", "vm-b"],
  ["ls1", "fe80::ff:fe00:a", undefined, undefined],
  ["ts1", "169.254.1.2", "remote", "remote"],
  ["ts1", "fe80::ff:fe00:2", "remote", undefined],
  ["join", "fe80::ff:fe00:3", "to-join2", "to-join2"],
])("on %s, %s is configured on %s, and has flows to %s", (name, ip, ...expected) => {
  const found = [findConfiguredPort, findStaticNeighbor].map(
    (find) => find(view, getSwitch(view, name), address(ip))?.name,
  );
  expect(found).toEqual(expected);
});

test.each([
  ["s1", "s2"],
  ["s3", undefined],
  ["s4", undefined],
  ["s5", undefined],
])("the peer of switch port %s is %s", (name, peer) => {
  expect(findPeerSwitchPort(view, getSwitchPort(view, name))?.name).toBe(peer);
});

test.each([
  ["router", true],
  ["unknown", true],
  ["02:00:00:00:00:03 10.0.3.2", true],
  ["02:00:00:00:00:04", false],
])("a port with the address %j receives the router's frames: %s", (text, expected) => {
  expect(
    receivesRouterMac(
      { ...getSwitchPort(view, "to-join2"), addresses: [text] },
      getRouterPort(view, "join2"),
    ),
  ).toBe(expected);
});

test.each([
  ["to-vms", undefined],
  ["vm-a", undefined],
  ["unset", "port unset on misc: options:router-port is not set"],
  [
    "to-missing",
    "port to-missing on misc: options:router-port is missing, but that router port does not exist",
  ],
])("port %s has the link fault %j", (name, text) => {
  expect(findRouterLinkFault({ name: "az1", view }, getSwitchPort(view, name))?.text).toBe(text);
});

const PORTS = [
  { name: "v4", networks: ["10.0.0.1/24"] },
  { name: "v6", networks: ["fd00::1/64"] },
];

test.each<[FixtureRow<"nb", "Logical_Router_Static_Route">, string, string | undefined]>([
  [{ nexthop: "10.0.0.2", bfd: "up" }, "25.03.0", "v4"],
  [{ nexthop: "10.0.0.3", bfd: "init" }, "25.03.0", "v4"],
  [{ nexthop: "10.0.0.4", bfd: "down" }, "25.03.0", undefined],
  [{ nexthop: "10.0.0.2", bfd: "down" }, "25.03.0", "v4"],
  [{ nexthop: "10.0.0.2", output_port: "v6" }, "25.03.0", undefined],
  [{ nexthop: "fd00::2" }, "25.03.0", "v6"],
  [{ nexthop: "fd00::2" }, "24.03.9", undefined],
  [{ nexthop: "fd00::2" }, "", "v6"],
  [{ nexthop: "10.0.0.2" }, "24.03.9", "v4"],
  [{ ip_prefix: "fd01::/64", nexthop: "", output_port: "v4" }, "24.03.9", "v4"],
])("a route with %j on ovn-northd %j leaves through %s", (route, version, expected) => {
  const zone = createZoneView({
    nb: {
      NB_Global: [{ options: { northd_internal_version: version } }],
      Logical_Router: [{ name: "lr1", ports: ["v4", "v6"], static_routes: ["route"] }],
      Logical_Router_Port: PORTS,
      Logical_Router_Static_Route: [{ _uuid: "route", ip_prefix: "10.9.0.0/24", ...route }],
      BFD: (["up", "init", "down"] as const).map((status, i) => ({
        _uuid: status,
        status,
        dst_ip: `10.0.0.${i + 2}`,
      })),
    },
  });
  expect(
    findOutputPort(zone, getRouter(zone, "lr1"), required(zone.nb.Logical_Router_Static_Route.first()))?.name,
  ).toBe(expected);
});

test.each<[FixtureRow<"nb", "Logical_Router_Policy">, string[]]>([
  [{ action: "drop" }, []],
  [{ nexthop: "10.0.0.2" }, ["10.0.0.2 null"]],
  [{ nexthop: "10.0.0.2", nexthops: ["10.0.0.3", "10.0.0.4"] }, ["10.0.0.3 null", "10.0.0.4 null"]],
  [{ nexthops: ["10.0.0.3"], output_port: "v4" }, ["10.0.0.3 v4"]],
  [{ nexthops: ["10.0.0.3", "10.0.0.4"], output_port: "v4" }, []],
])("a policy with %j has the next hops and ports %j", (policy, expected) => {
  const zone = createZoneView({
    nb: {
      NB_Global: [{ options: { northd_internal_version: "25.03.0" } }],
      Logical_Router: [{ name: "lr1", ports: ["v4", "v6"], policies: ["policy"] }],
      Logical_Router_Port: PORTS,
      Logical_Router_Policy: [{ _uuid: "policy", action: "reroute", ...policy }],
    },
  });
  const hops = listPolicyHops(zone, required(zone.nb.Logical_Router_Policy.first()));
  expect(hops.map(({ nexthop, output_port }) => `${nexthop} ${output_port}`)).toEqual(expected);
  expect(hasReroutePolicy(zone, getRouter(zone, "lr1"))).toBe(expected.length > 0);
});

test("the target of a route is its output port only if it has no next hop", () => {
  expect(formatRouteTarget("10.0.1.9", "vms")).toBe("10.0.1.9");
  expect(formatRouteTarget("", "vms")).toContain("vms");
});
