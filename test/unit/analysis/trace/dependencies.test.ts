/** The lookups and chassis dependencies that a trace records, and their prediction from the rows. */
import { expect, test } from "vitest";
import type { ChassisDependency } from "#analysis/trace/index";
import {
  getDomainLayout,
  isPacketIndependent,
  listChassisDependencies,
  predictChassisDependencies,
} from "#analysis/trace/index";
import { listRoutingDomains } from "#deployment/domains/routing-domains";
import {
  acl,
  addAcls,
  addLoadBalancers,
  addNat,
  addPolicies,
  addQos,
  addRoutes,
  addSb,
  addSwitchPorts,
  nat,
  route,
  setNb,
  setSb,
} from "#test/harness/analysis/fixture-mutations";
import type { Setup } from "./scenarios.ts";
import {
  addGatewayPort,
  addHypervisor,
  configureChassis,
  deploy,
  LOCALNET_PORT,
  moveVm,
  pinRouter,
  traceBranches,
} from "./scenarios.ts";

const SNAT = addNat(1, nat("snat", "169.254.100.1", "10.0.1.0/24"));
const LOAD_BALANCER = { vips: { "192.0.2.1": "10.0.2.10" } };
const STATEFUL = addAcls(1, "ls1", acl("from", "ip4", "allow-related"));
const USERSPACE = configureChassis(1, "gw1", { "datapath-type": "netdev" });
const MARK = addPolicies(1, { match: "ip4", action: "allow", options: { pkt_mark: "1" } });
const BRIDGED = setNb(1, "Logical_Router_Port", "lr1-ts1", { options: { "redirect-type": "bridged" } });
const PHYSICAL = addSwitchPorts(1, "ls1", LOCALNET_PORT);

test.each<[string, string, string[], Setup]>([
  ["no rules", "vm1 vm2", ["routes"], []],
  ["a router as the destination", "vm1 lr1", ["protocol"], []],
  ["a policy", "vm1 vm2", ["routes", "rules"], [MARK]],
  ["an ACL", "vm1 vm2", ["routes", "rules"], [STATEFUL]],
  [
    "an ACL for another port",
    "vm1 vm2",
    ["routes"],
    [addAcls(1, "ls1", acl("from", 'inport == "vm9"', "drop"))],
  ],
  ["SNAT", "vm1 vm2", ["nat", "protocol", "routes"], [SNAT]],
  ["a gateway router", "vm1 vm2", ["protocol", "routes"], [pinRouter(1)]],
  ["a load balancer", "vm1 vm2", ["load-balancers", "routes"], [addLoadBalancers(1, "ls1", LOAD_BALANCER)]],
  [
    "a route via the destination",
    "vm1 vm2",
    ["nexthop", "routes"],
    [addRoutes(2, route("10.0.2.0/25", "10.0.2.10"))],
  ],
  ["a route via another host", "vm1 vm2", ["routes"], [addRoutes(2, route("10.0.2.0/25", "10.0.2.11"))]],
])("with %s, the request %s depends on the tables %j", (_, query, expected, setup) => {
  const lookups = traceBranches(setup, query).lookups.filter((lookup) => !isPacketIndependent(lookup));
  expect([...new Set(lookups.map(({ table }) => table.kind))].sort()).toEqual(expected);
});

test.each([
  ["allow", ["ts1-az1 ts1-az2"]],
  ["drop", []],
])(
  "a set of requests that meets the ACL action %s on the transit switch records the crossings %j",
  (action, expected) => {
    const { lookups } = traceBranches([addAcls(1, "ts1", acl("from", "ip4", action))], "vm1 vm2", {});
    expect(lookups.flatMap(({ table }) => (table.kind === "crossing" ? table.port : []))).toEqual(expected);
  },
);

/** Omits `remote-port`, on which every crossing depends. */
function listSubjects(dependencies: readonly ChassisDependency[]): string[] {
  const subjects = dependencies.flatMap((dependency) =>
    dependency.on === "tunnel" ? [] : dependency.subject,
  );
  return [...new Set(subjects)].filter((subject) => subject !== "remote-port").sort();
}

function listTunnels(dependencies: readonly ChassisDependency[]): string[] {
  const tunnels = dependencies.flatMap((dependency) =>
    dependency.on === "tunnel" ? `${dependency.from.chassis?.name}>${dependency.to.chassis?.name}` : [],
  );
  return [...new Set(tunnels)].sort();
}

/** Predicts the dependencies for a move of the port with the given binding. */
function predict(setup: Setup, moved = "cr-lr1-ts1"): ChassisDependency[] {
  const deployment = deploy(setup);
  return listRoutingDomains(deployment).flatMap((domain) => [
    ...predictChassisDependencies(
      getDomainLayout(deployment, domain),
      (binding) => binding?.logical_port === moved,
    ),
  ]);
}

const record = (setup: Setup, query: string) => listChassisDependencies(traceBranches(setup, query).lookups);

test.each<[string, string[], Setup]>([
  ["no rules", [], []],
  ["a peer", ["peer"], ["az2 is a peer"]],
  ["a localnet port", ["localnet"], [PHYSICAL]],
  ["a port of type switch", ["localnet"], [addSwitchPorts(1, "ls1", { name: "link", type: "switch" })]],
  ["a marking policy", ["packet-mark"], [MARK]],
  ["another policy", [], [addPolicies(1, { match: "ip4", action: "allow" })]],
  [
    "a marking QoS rule",
    ["packet-mark"],
    [addQos(1, "ls1", { direction: "from-lport", match: "ip4", action: { mark: 1 } })],
  ],
  ["a bridged redirect", ["bridged-redirect"], [BRIDGED]],
  ["a second gateway port", ["delivery", "gateway-access"], [addGatewayPort(1)]],
  ["a VM on the transit switch", ["gateway-access"], [addSwitchPorts(1, "ts1", { name: "vm9" })]],
  ["SNAT", ["connection"], [SNAT]],
  ["a switch's load balancer", ["connection"], [addLoadBalancers(1, "ls1", LOAD_BALANCER)]],
  ["a router's load balancer", ["connection", "load-balancer"], [addLoadBalancers(1, "lr1", LOAD_BALANCER)]],
  [
    "enable_router_port_acl",
    ["connection"],
    [setNb(1, "Logical_Switch_Port", "ts1-az1", { options: { enable_router_port_acl: "true" } })],
  ],
  ["SNAT and stateful ACLs in userspace", ["connection", "recirculation"], [SNAT, STATEFUL, USERSPACE]],
  ["SNAT and stateful ACLs in the kernel", ["connection"], [SNAT, STATEFUL]],
  ["SNAT in userspace", ["connection"], [SNAT, USERSPACE]],
  ["stateful ACLs in userspace", [], [STATEFUL, USERSPACE]],
])("a domain with %s can depend on %j", (_, expected, setup) => {
  expect(listSubjects(predict(setup))).toEqual(expected);
});

test.each<[string, string, string[], Setup]>([
  ["no rules", "vm1 vm2", [], []],
  ["a marking policy", "vm1 vm2", ["packet-mark"], [MARK]],
  ["a bridged redirect", "vm1 vm2", ["bridged-redirect"], [BRIDGED]],
  ["a second gateway port", "vm1 vm2", ["gateway-access"], [addGatewayPort(1)]],
  ["a localnet port", "vm2 vm1", ["localnet"], [PHYSICAL]],
  ["a localnet port", "vm2 10.0.1.77", ["localnet"], [PHYSICAL]],
  [
    "a localnet port on the transit switch",
    "vm1 vm2",
    ["localnet"],
    [addSwitchPorts(1, "ts1", LOCALNET_PORT)],
  ],
  [
    "a router's load balancer",
    "vm1 192.0.2.1",
    ["connection", "load-balancer"],
    [addLoadBalancers(1, "lr1", LOAD_BALANCER)],
  ],
])("with %s, the request %s depends on %j", (_, query, expected, setup) => {
  expect(listSubjects(record(setup, query))).toEqual(expected);
});

test("the predicted tunnels are those of the requests in both directions", () => {
  const setup = [moveVm(1)];
  const tunnels = ["gw1>gw2", "gw1>hv1", "gw2>gw1", "hv1>gw1"];
  const betweenChassis = (names: string[]) => names.filter((name) => name !== "gw2>gw2");
  expect(listTunnels(predict(setup))).toEqual(tunnels);
  const recorded = [...record(setup, "vm1 vm2"), ...record(setup, "vm2 vm1")];
  expect(betweenChassis(listTunnels(recorded))).toEqual(tunnels);
});

test("a request from a distributed router records no tunnel from its unknown chassis", () => {
  expect(listTunnels(record([], "lr1 lr2"))).toEqual(["gw1>gw2"]);
});

test("a chassis to which only the sender binds a port is a location in the receiving zone", () => {
  const setup = [
    addHypervisor(1),
    addSb(2, "Encap", { _uuid: "hv1", type: "geneve", ip: "10.255.1.1" }),
    addSb(2, "Chassis", { name: "hv1", encaps: ["hv1"] }),
  ];
  expect(listTunnels(predict(setup))).not.toContain("hv1>gw1");
  expect(listTunnels(predict([...setup, setSb(2, "Port_Binding", "ts1-az1", { chassis: "hv1" })]))).toContain(
    "hv1>gw1",
  );
});

test("a move in another domain affects only a domain with a physical network", () => {
  expect(predict([MARK], "cr-other")).toEqual([]);
  expect(listSubjects(predict([PHYSICAL], "cr-other"))).toEqual(["localnet"]);
});
