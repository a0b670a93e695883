/** Tests the paths between VMs whose switches are linked through a transit switch. */
import { expect, test } from "vitest";
import { DOCTOR_CHECKS, runChecks } from "#analysis/doctor/index";
import { describePathSet } from "#analysis/paths/descriptions";
import { analyzeReachability, compareReachability, traceTraffic } from "#analysis/reachability/index";
import { buildTopology } from "#analysis/topology/index";
import { traceFamily } from "#analysis/trace/index";
import { DeploymentState } from "#deployment/state/deployment-state";
import type { DeploymentFixture } from "#test/harness/analysis/deployment-fixture";
import type { ChainedMutation } from "#test/harness/analysis/fixture-mutations";
import { addLeafSwitch } from "../doctor/leaf-switch.ts";
import { createDeploymentWithVms } from "../trace/fixtures.ts";

/** Links leaf1 and leaf2, and gives each zone its copy of the other zone's port on ts1. */
function createStretchedDeployment(): DeploymentFixture {
  const fixture = addLeafSwitch(addLeafSwitch(createDeploymentWithVms(), 1), 2);
  for (const [n, other] of [
    [1, 2],
    [2, 1],
  ] as const) {
    const name = `down${other}`;
    const binding = { logical_port: name, datapath: "ts1", tunnel_key: 10 + other, chassis: `gw${other}` };
    fixture
      .add(`az${n}.nb`, "Logical_Switch_Port", { name, type: "remote", addresses: ["unknown"] })
      .set(`az${n}.nb`, "Logical_Switch", "ts1", { ports: ["ts1-az1", "ts1-az2", "down1", "down2"] })
      .add(`az${n}.sb`, "Port_Binding", { ...binding, type: "remote" });
  }
  return fixture;
}

function listLayer2Paths({ dumps }: DeploymentFixture) {
  return analyzeReachability(new DeploymentState(dumps)).groups.filter(({ sources }) => sources[0]?.switch);
}

function addVm(fixture: DeploymentFixture, addresses: string): DeploymentFixture {
  return fixture
    .add("az2.nb", "Logical_Switch_Port", { name: "host3", addresses: [`aa:aa:aa:aa:02:30 ${addresses}`] })
    .set("az2.nb", "Logical_Switch", "leaf2", { ports: ["up2", "host2", "host3"] })
    .add("az2.sb", "Port_Binding", {
      logical_port: "host3",
      datapath: "leaf2",
      tunnel_key: 2,
      chassis: "gw2",
    });
}

function addDropAcl(fixture: DeploymentFixture, match: string): DeploymentFixture {
  return fixture
    .add("az2.nb", "ACL", { _uuid: "acl", direction: "to-lport", priority: 1, action: "drop", match })
    .set("az2.nb", "Logical_Switch", "leaf2", { acls: ["acl"] });
}

const disableLink: ChainedMutation = (f) =>
  f.set("az2.nb", "Logical_Switch_Port", "down2", { enabled: false });

test("the topology attributes layer 2 paths to their transit switch", () => {
  const deployment = new DeploymentState(createStretchedDeployment().dumps);
  const { destinations, networks } = buildTopology(deployment, runChecks(deployment, DOCTOR_CHECKS));
  expect(destinations.find((destination) => destination.switch === "leaf2")).toMatchObject({
    prefixes: ["172.16.0.2/32"],
    sources: [{ switch: "leaf1", transits: ["ts1"], verdict: "reachable" }],
  });
  expect(networks.filter((network) => network.switch === "leaf2")).toMatchObject([
    { prefix: "172.16.0.2/32", kind: "host", tenants: ["ts1"] },
  ]);
});

test("two VMs on one chassis form one class, whose paths are named by switch and address", () => {
  const groups = listLayer2Paths(addVm(createStretchedDeployment(), "172.16.0.3 fe80::3"));
  expect(groups.map((group) => `${describePathSet(group)}: ${group.verdict}`)).toEqual([
    "az1/leaf1 172.16.0.1/32 to az2/leaf2 172.16.0.2/32, 172.16.0.3/32: reachable",
    "az2/leaf2 172.16.0.2/32, 172.16.0.3/32 to az1/leaf1 172.16.0.1/32: reachable",
  ]);
});

test.each<[string, string[], ChainedMutation]>([
  ["a disabled port on the transit switch", ["broken port-disabled"], disableLink],
  [
    "a remote port without a gateway",
    ["broken gateway-mismatch"],
    (f) => f.set("az1.sb", "Port_Binding", "down2", { chassis: [] }),
  ],
  [
    "a link whose port on the transit switch has lost its type",
    ["broken switch-port-unusable"],
    (f) => f.set("az1.nb", "Logical_Switch_Port", "down1", { type: "" }),
  ],
  ["an ACL for one TCP port", ["blocked acl"], (f) => addDropAcl(f, "tcp.dst == 22")],
  [
    "an ACL for one of two VM addresses",
    ["blocked acl", "reachable"],
    (f) => addDropAcl(addVm(f, "172.16.0.3"), "ip4.dst == 172.16.0.3"),
  ],
  [
    "port security that excludes the VM's address",
    ["reachable"],
    (f) => f.set("az2.nb", "Logical_Switch_Port", "host2", { port_security: ["aa:aa:aa:aa:02:20 10.9.9.9"] }),
  ],
  [
    "a security group that drops everything, and a disabled port on the transit switch",
    ["broken port-disabled"],
    (f) =>
      disableLink(addDropAcl(f, "outport == @group")).add("az2.nb", "Port_Group", {
        name: "group",
        ports: ["host2"],
      }),
  ],
  [
    "a source address that both zones use",
    ["not-connected shared-network", "not-connected shared-network"],
    (f) => addVm(f, "172.16.0.1"),
  ],
  ["a stopped VM", [], (f) => f.set("az2.sb", "Port_Binding", "host2", { chassis: [] })],
])("with %s, the layer 2 paths from az1 are %j", (_, expected, change) => {
  const verdicts = listLayer2Paths(change(createStretchedDeployment()))
    .filter(({ sources }) => sources[0]?.zone === "az1")
    .map(({ verdict, causes }) => [verdict, ...causes.map(({ cause }) => cause)].join(" "));
  expect(verdicts.sort()).toEqual(expected);
});

test.each<[string, string, ChainedMutation]>([
  ["works", "reachable", (fixture) => fixture],
  ["is disabled", "broken", disableLink],
])(
  "if the link from a VM to its router in another zone %s, its routed paths are %s",
  (_, verdict, change) => {
    const { dumps } = change(createStretchedDeployment())
      .add("az1.nb", "Logical_Router_Port", {
        name: "gw",
        mac: "aa:aa:aa:aa:01:99",
        networks: ["172.16.0.254/24"],
      })
      .add("az1.nb", "Logical_Switch_Port", {
        name: "to-gw",
        type: "router",
        addresses: ["router"],
        options: { "router-port": "gw" },
      })
      .set("az1.nb", "Logical_Switch", "leaf1", { ports: ["up1", "host1", "to-gw"] })
      .set("az2.nb", "Logical_Switch_Port", "host2", { port_security: ["aa:aa:aa:aa:02:20 10.9.9.9"] })
      .set("az1.nb", "Logical_Router", "lr1", { ports: ["lr1-ls1", "lr1-ts1", "gw"] });
    const paths = analyzeReachability(new DeploymentState(dumps)).groups.map(
      (group) => `${describePathSet(group)}: ${group.verdict}`,
    );
    expect(paths.filter((text) => text.includes("leaf2") && text.includes("lr1"))).toEqual([
      `az1/lr1 10.0.1.0/24 to az2/leaf2 172.16.0.2/32: ${verdict}`,
      `az2/leaf2 172.16.0.2/32 to az1/lr1 10.0.1.0/24: ${verdict}`,
    ]);
  },
);

test("the trace command of a layer 2 path selects the VM's second address, which another tenant also uses", () => {
  const fixture = addDropAcl(
    addVm(createStretchedDeployment(), "172.16.0.3 172.16.0.4"),
    "ip4.dst == 172.16.0.4",
  );
  fixture.set("az2.nb", "Logical_Switch_Port", "vm2", { addresses: ["aa:aa:aa:aa:02:10 172.16.0.4"] });
  const [source = "", target = ""] = listLayer2Paths(fixture).flatMap(({ causes }) => causes)[0]?.trace ?? [];
  expect([source, target]).toEqual(["az1/172.16.0.1%host1", "az2/172.16.0.4%host3"]);
  expect(traceFamily(new DeploymentState(fixture.dumps), { source, target, service: null })).toMatchObject({
    to: { name: "host3" },
    forward: { destination: "172.16.0.4", paths: [{ obstacles: [{ cause: "acl" }] }] },
  });
});

test.each<[string, ChainedMutation]>([
  ["disabling the port on the transit switch", disableLink],
  ["removing the peer of a port", (f) => f.set("az2.nb", "Logical_Switch_Port", "up2", { peer: [] })],
])("%s loses the layer 2 paths in both directions", (_, change) => {
  const before = new DeploymentState(createStretchedDeployment().dumps);
  const changes = compareReachability(before, new DeploymentState(change(createStretchedDeployment()).dumps));
  expect(changes.map((pathChange) => `${describePathSet(pathChange)}: ${pathChange.effect}`)).toEqual([
    "az1/leaf1 172.16.0.1/32 to az2/leaf2 172.16.0.2/32: lost",
    "az2/leaf2 172.16.0.2/32 to az1/leaf1 172.16.0.1/32: lost",
  ]);
});

test.each([
  ["up1", { peer: "missing" }],
  ["up1", { type: "" }],
  ["down1", { type: "" }],
])("setting %s to %j is one finding of its own zone, for both directions", (port, columns) => {
  const { dumps } = createStretchedDeployment().set("az1.nb", "Logical_Switch_Port", port, columns);
  const { findings } = runChecks(new DeploymentState(dumps), DOCTOR_CHECKS);
  expect(findings.filter(({ paths }) => paths)).toMatchObject([
    { code: "IC0419", zone: "az1", rows: [{ name: "down1" }], paths: { count: 2 } },
  ]);
});

test("a port without a chassis, of which each zone has a copy, is not connected to other zones", () => {
  const fixture = createStretchedDeployment()
    .add("ic.nb", "Transit_Switch_Port", { name: "shared" })
    .set("ic.nb", "Transit_Switch", "ts1", { ports: ["shared"] });
  for (const zone of ["az1", "az2"] as const)
    fixture
      .add(`${zone}.nb`, "Logical_Switch_Port", {
        name: "shared",
        addresses: ["aa:aa:aa:aa:00:09 172.16.0.9"],
      })
      .set(`${zone}.nb`, "Logical_Switch", "ts1", {
        ports: ["ts1-az1", "ts1-az2", "down1", "down2", "shared"],
      })
      .add(`${zone}.sb`, "Port_Binding", {
        logical_port: "shared",
        datapath: "ts1",
        tunnel_key: 9,
        chassis: zone === "az1" ? "gw1" : [],
      });
  const paths = listLayer2Paths(fixture).filter((group) => describePathSet(group).includes("172.16.0.9"));
  expect(paths.map(({ verdict }) => verdict)).toEqual(["not-connected", "not-connected"]);
});

test("a trace between two names fails if an ACL drops one of their families", () => {
  const fixture = addDropAcl(createStretchedDeployment(), "ip6");
  for (const n of [1, 2])
    fixture.set(`az${n}.nb`, "Logical_Switch_Port", `host${n}`, {
      addresses: [`aa:aa:aa:aa:0${n}:20 172.16.0.${n} fd00:16::${n}`],
    });
  const result = traceTraffic(new DeploymentState(fixture.dumps), { source: "host1", target: "host2" });
  expect(result).toMatchObject({ verdict: "unreachable", otherFamily: { family: 4, verdict: "reachable" } });
});
