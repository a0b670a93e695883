/** The policies and src-ip routes that override lr1's route to 10.0.2.0/24, and the hosts that they affect. */
import { expect, test } from "vitest";
import { describeDiversion, findDiversions } from "#analysis/routing/diversions";
import { listTrafficSources } from "#analysis/routing/traffic-sources";
import { listProbeAddresses, listTransitRoutes } from "#analysis/routing/transit-routes";
import { formatAddress, parsePrefix } from "#core/net/prefix";
import { addPolicies, addRoutes, route, setNb } from "#test/harness/analysis/fixture-mutations";
import type { Setup } from "../trace/scenarios.ts";
import {
  addAddressSet,
  addGatewayPort,
  addNeighborRouter,
  deployZone,
  onlyRoutes,
  setVm,
} from "../trace/scenarios.ts";

const LR2 = "169.254.100.2";
const drop = (match: string) => addPolicies(1, { match, action: "drop" });
const reroute = (match: string, ...nexthops: string[]) =>
  addPolicies(1, { match, action: "reroute", nexthops });
const bySource = (prefix: string, nexthop: string) =>
  addRoutes(1, route(prefix, nexthop, { policy: "src-ip" }));

function diagnose(setup: Setup) {
  const { view, router } = deployZone(setup);
  return findDiversions(view, router, listTransitRoutes(view, router));
}

test.each<[string, string[], Setup]>([
  ["a drop for all", ["lost"], [drop("ip4")]],
  ["a drop for the network", ["deliberate"], [drop("ip4.dst == 10.0.2.0/24")]],
  [
    "a drop for the network in a set",
    ["deliberate"],
    [addAddressSet(1, "set", "10.0.2.0/24"), drop("ip4.dst == $set")],
  ],
  ["a drop for half of the network", [], [drop("ip4.dst == 10.0.2.0/25")]],
  ["a drop for 0.0.0.0/0", ["lost"], [drop("ip4.dst == 0.0.0.0/0")]],
  ["a drop for all, or for another network", ["lost"], [drop("ip4 || ip4.dst == 10.9.0.0/24")]],
  ["a drop for all, or for all other networks", ["lost"], [drop("ip4 || ip4.dst != 10.0.2.0/24")]],
  ["a drop for TCP", [], [drop("tcp")]],
  ["a drop for the only host", ["lost"], [drop("ip4.src == 10.0.1.10")]],
  ["a drop for an unused address", [], [drop("ip4.src == 10.0.1.11")]],
  ["a drop, and only a default route", [], [drop("ip4"), onlyRoutes(route("0.0.0.0/0", LR2))]],
  [
    "a drop, and a route that the hosts' table lacks",
    [],
    [
      drop("ip4"),
      onlyRoutes(route("10.0.2.0/24", LR2), route("0.0.0.0/0", "10.0.1.9", { route_table: "blue" })),
      setNb(1, "Logical_Router_Port", "lr1-ls1", { options: { route_table: "blue" } }),
    ],
  ],
  ["a reroute to a host", ["lost"], [reroute("ip4", "10.0.1.9")]],
  ["a reroute to another router", ["uncertain"], [reroute("ip4", "10.0.1.3"), addNeighborRouter()]],
  [
    "a reroute to another router and a host",
    ["lost"],
    [reroute("ip4", "10.0.1.3", "10.0.1.9"), addNeighborRouter()],
  ],
  ["a reroute to the router itself", ["lost"], [reroute("ip4", "10.0.1.1")]],
  ["a reroute to the transit switch", [], [reroute("ip4", LR2)]],
  ["a reroute of TCP to a host", ["uncertain"], [reroute("tcp", "10.0.1.9")]],
  [
    "a reroute of TCP for the network to a host",
    ["uncertain"],
    [reroute("tcp && ip4.dst == 10.0.2.0/24", "10.0.1.9")],
  ],
  ["a reroute of TCP to the transit switch", [], [reroute("tcp", LR2)]],
  ["an invalid reroute", [], [reroute("ip4 && tcp || ip4", "10.0.1.9")]],
  ["a longer src-ip route to a host", ["lost"], [bySource("10.0.1.0/25", "10.0.1.9")]],
  ["an equally long src-ip route to a host", [], [bySource("10.0.1.0/24", "10.0.1.9")]],
  ["a longer src-ip route to the transit switch", [], [bySource("10.0.1.0/25", LR2)]],
])("%s has the effects %j", (_, effects, setup) => {
  expect(diagnose(setup).map(({ effect }) => effect)).toEqual(effects);
});

test.each([
  ["policy 100 (ip4) drops traffic from 10.0.1.10 to az2", drop("ip4")],
  ["policy 100 (tcp) may divert traffic from 10.0.1.10 to az2 via 10.0.1.9", reroute("tcp", "10.0.1.9")],
  [
    "policy 100 (ip4) may divert traffic from 10.0.1.10 to az2",
    addPolicies(1, { match: "ip4", action: "jump" }),
  ],
  ["src-ip route 10.0.1.0/25 drops traffic from 10.0.1.10 to az2", bySource("10.0.1.0/25", "discard")],
])("describes a diversion as: %s", (text, change) => {
  expect(diagnose([change]).map((diversion) => describeDiversion(diversion, "az2"))).toEqual([text]);
});

const setLocalPort = (columns: Record<string, unknown>) =>
  setNb(1, "Logical_Router_Port", "lr1-ls1", columns);
const NO_HOSTS = setVm(1, { addresses: [] });

test.each<[string, string[], Setup, string[]]>([
  ["a VM", ["10.0.1.10"], [], []],
  [
    "a VM with a dynamic address",
    ["10.0.1.20"],
    [setVm(1, { addresses: ["dynamic"], dynamic_addresses: "aa:aa:aa:aa:01:10 10.0.1.20" })],
    [],
  ],
  ["no hosts", ["10.0.1.2"], [NO_HOSTS], []],
  [
    "no hosts, and rules for a subnet, the router and another network",
    ["10.0.1.2", "10.0.1.66"],
    [NO_HOSTS],
    ["10.0.1.64/26", "10.0.1.1/32", "10.9.0.0/24"],
  ],
  ["a link-local network", ["10.0.1.10"], [setLocalPort({ networks: ["10.0.1.1/24", "fe80::1/64"] })], []],
  ["a disabled port", [], [setLocalPort({ enabled: false })], []],
  ["an uplink", [], [addGatewayPort(1)], []],
])("a router with %s has the traffic sources %j", (_, expected, setup, prefixes) => {
  const { view, router } = deployZone(setup);
  const groups = prefixes.flatMap((text) => parsePrefix(text) ?? []).map((prefix) => [prefix]);
  expect(
    listTrafficSources(view, router, groups)
      .map(({ address }) => formatAddress(address))
      .sort(),
  ).toEqual(expected);
});

test.each([
  ["10.0.0.9/24", ["10.0.0.2", "10.0.0.128"]],
  ["10.0.0.0/31", ["10.0.0.0", "10.0.0.1"]],
  ["10.0.0.1/32", ["10.0.0.1"]],
  ["fd00::/64", ["fd00::2", "fd00::8000:0:0:0"]],
])("%s is probed at %j", (text, expected) => {
  const prefix = parsePrefix(text);
  expect(prefix && listProbeAddresses(prefix).map(formatAddress)).toEqual(expected);
});
