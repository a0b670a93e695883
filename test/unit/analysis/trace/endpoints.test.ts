/** The resolution of the names and addresses that a user enters. */
import { expect, test } from "vitest";
import { findTraceEndpoints, listHostChassis } from "#analysis/trace/index";
import { formatAddress } from "#core/net/prefix";
import {
  addLoadBalancers,
  addNb,
  addSb,
  addSwitchPorts,
  combine,
} from "#test/harness/analysis/fixture-mutations";
import type { Setup } from "./scenarios.ts";
import { addGatewayPort, deploy, deployZone, setVm, testTraces, trace } from "./scenarios.ts";

const NAMED = [
  setVm(1, {
    addresses: ["aa:aa:aa:aa:01:10 10.0.1.10 10.0.1.11"],
    external_ids: { "neutron:port_name": "web" },
  }),
  setVm(2, { external_ids: { "neutron:port_name": "" } }),
];

test.each([
  ["vm1", ["az1 vm1 10.0.1.10,10.0.1.11"]],
  ["web", ["az1 vm1 10.0.1.10,10.0.1.11"]],
  ["", []],
  ["az2/vm1", []],
  ["10.0.1.11%vm1", ["az1 vm1 10.0.1.11"]],
  ["10.0.1.11%vm2", []],
  ["10.0.1.50%lr1", ["az1 ls1 10.0.1.50"]],
  ["192.0.2.1%lr1", ["az1 lr1 192.0.2.1"]],
  ["lr1", ["az1 lr1 10.0.1.1,169.254.100.1"]],
  ["ts1-az2", ["az2 lr2-ts1 169.254.100.2"]],
  ["169.254.100.2", ["az2 lr2-ts1 169.254.100.2"]],
  ["192.0.2.1", ["nowhere 192.0.2.1"]],
  ["az2/192.0.2.1", ["nowhere 192.0.2.1"]],
])("%j matches %j", (text, expected) => {
  const found = findTraceEndpoints(deploy(NAMED), text).map(
    ({ at, addresses }) =>
      `${at === null ? "nowhere" : `${at.zone} ${at.row.name}`} ${addresses.map(formatAddress).join()}`,
  );
  expect(found).toEqual(expected);
});

const VIP = addLoadBalancers(2, "lr2", { vips: { "10.0.2.99": "10.0.2.10" } });

test.each(["10.0.2.99", "10.0.2.77"])(
  "az2/%s, which no port has, is traced like the address alone",
  (address) => {
    expect(trace([VIP], `vm1 az2/${address}`)).toEqual(trace([VIP], `vm1 ${address}`));
  },
);

const PEER_HINT = "the names in a peer are not visible; use an IP address";

test.each<[string, string, string, Setup, string[]?]>([
  ["vm1 gone", "not-found", 'unknown port or router "gone"', [], []],
  ["vm1 vm2", "not-found", 'unknown port or router "vm2"', ["az2 is a peer"], [PEER_HINT]],
  ["vm1 az2/gone", "not-found", 'unknown port or router "az2/gone"', []],
  ["vm1 az9/10.0.2.10", "unknown-zone", 'unknown zone "az9"', []],
  ["vm1 10.0.2.0/24", "not-found", "unknown port or router", []],
  ["vm1 az1/10.0.2.10", "not-found", "go to zone az2", []],
  ["vm1 az1/10.0.2.99", "not-found", "go to zone az2", [VIP]],
  ["vm1 az9/vm2", "unknown-zone", 'unknown zone "az9"', []],
  ["vm1 vm2", "unreachable", "cannot locate vm2: cannot read az2 (", ["az2 is unreadable"]],
  ["vm1 vm2", "failed-precondition", "vm2 has no IP address", [setVm(2, { addresses: ["unknown"] })]],
  ["vm1 fd00::1", "invalid-argument", "vm1 and fd00::1 have no address family in common", []],
  [
    "10.0.1.10 lr1",
    "invalid-argument",
    "10.0.1.10 is ambiguous: it matches az1/vm1 (Logical_Switch_Port), az2/vm2",
    [setVm(2, { addresses: ["aa:aa:aa:aa:02:10 10.0.1.10"] })],
  ],
])("%s fails with %s: %s", (query, code, message, setup, hints) => {
  expect(() => trace(setup, query)).toThrow(
    expect.objectContaining({ code, message: expect.stringContaining(message), ...(hints && { hints }) }),
  );
});

/** Adds a router without a transit port to az1, with a VM that has an address. */
function addIsolatedTenant(address: string) {
  return combine(
    addNb(1, "Logical_Router_Port", { name: "lr3-ls3", mac: "aa:aa:aa:aa:03:01", networks: ["10.0.0.3/16"] }),
    addNb(1, "Logical_Router", { name: "lr3", ports: ["lr3-ls3"] }),
    addNb(
      1,
      "Logical_Switch_Port",
      { name: "ls3-lr3", type: "router", addresses: ["router"], options: { "router-port": "lr3-ls3" } },
      { name: "vm3", addresses: [`aa:aa:aa:aa:03:10 ${address}`] },
    ),
    addNb(1, "Logical_Switch", { name: "ls3", ports: ["ls3-lr3", "vm3"] }),
  );
}

test.each([
  ["10.0.2.10", "vm1 10.0.2.10", "vm1", "vm2"],
  ["10.0.1.10", "10.0.1.10 vm2", "vm1", "vm2"],
  ["10.0.2.10", "vm1 vm3", "vm1", "vm3"],
])("if an isolated VM has %s, the query %s is traced from %s to %s", (address, query, from, to) => {
  expect(trace([addIsolatedTenant(address)], query)).toMatchObject({
    from: { name: from },
    to: { name: to },
    foreignMatches: 0,
  });
});

testTraces([
  [
    "a VM whose address a nearer VM also has",
    [
      addSwitchPorts(1, "ls1", { name: "twin", addresses: ["aa:aa:aa:aa:01:11 10.0.1.11"] }),
      addSb(1, "Port_Binding", { logical_port: "twin", datapath: "ls1", tunnel_key: 3, chassis: "gw1" }),
      setVm(2, { addresses: ["aa:aa:aa:aa:02:10 10.0.1.11"] }),
    ],
    "vm1 vm2",
    "duplicate-address",
  ],
]);

const onChassis = (n: number, type = "geneve", other_config = {}) =>
  combine(
    addSb(1, "Encap", { _uuid: `hv${n}`, type, ip: `10.255.1.${n}` }),
    addSb(1, "Chassis", { name: `hv${n}`, encaps: [`hv${n}`], other_config }),
    addSb(1, "Port_Binding", { logical_port: `vm${n}`, datapath: "ls1", tunnel_key: n, chassis: `hv${n}` }),
  );

test.each([
  ["equal settings", ["gw1", "hv3"], onChassis(4)],
  ["different encapsulations", ["gw1", "hv3", "hv4"], onChassis(4, "vxlan")],
  ["different datapath types", ["gw1", "hv3", "hv4"], onChassis(4, "geneve", { "datapath-type": "netdev" })],
  ["one gateway among them", ["gw1", "hv3", "hv4"], onChassis(4, "geneve", { "is-interconn": "true" })],
  ["a router port on one of them", ["gw1", "hv3", "hv4"], combine(onChassis(4), addGatewayPort(1, "hv4"))],
])("for two hypervisors with %s, the hosts of a switch are on %j", (_, expected, second) => {
  const { view } = deployZone([
    addSwitchPorts(1, "ls1", { name: "vm3" }, { name: "vm4" }),
    onChassis(3),
    second,
  ]);
  const found = view.nb.Logical_Switch.index("name")
    .find("ls1")
    .flatMap((ls) => listHostChassis(view, ls));
  expect(found.map((chassis) => chassis?.name).sort()).toEqual(expected);
});
