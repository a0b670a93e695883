import { expect, onTestFinished, test, vi } from "vitest";
import { failoverNeedsThirdChassis } from "#analysis/doctor/checks/registry";
import { runChecks } from "#analysis/doctor/index";
import { GatewayMove } from "#analysis/reachability/sharing/gateway-moves";
import { findGatewaySeverity, listGateways } from "#analysis/status/gateways";
import { formatGatewayList } from "#commands/icctl/subcommands/gateway/list-format";
import { PLAIN_PALETTE } from "#commands/shared/colors";
import { listDownGateways } from "#deployment/gateways/bypassed-gateways";
import type { ZoneLiveness } from "#deployment/liveness/liveness";
import { DeploymentState, listUnavailableDatabases } from "#deployment/state/deployment-state";
import { findMoveWarnings } from "#operations/gateway/drain-checks";
import { DeploymentFixture } from "#test/harness/analysis/deployment-fixture";
import type { FixtureMutation } from "#test/harness/analysis/fixture-mutations";
import {
  addBfdPeer,
  addChassis,
  addSbGroup,
  assign,
  assignGroup,
  bind,
  drain,
  pinRouter,
  publish,
  setEncapType,
  unbindInAz2,
} from "#test/unit/deployment/gateway-mutations";
import { overrideLiveness } from "#test/unit/deployment/override-liveness";
import { createDeploymentWithVms } from "../trace/fixtures.ts";

const preferInGroup: FixtureMutation = (fixture) =>
  fixture.set("az1.nb", "HA_Chassis", "gw1", { priority: 1 });
const tieWithThird: FixtureMutation = (fixture) =>
  fixture.set("az1.nb", "Gateway_Chassis", "gw3", { priority: 7 });
const tieStandbys: FixtureMutation[] = [
  addChassis("gw4", "registered"),
  assign("gw1", "gw3", "gw4"),
  tieWithThird,
];

function buildDeployment(...mutations: FixtureMutation[]): DeploymentState {
  const fixture = new DeploymentFixture();
  for (const mutate of [addChassis("gw3", "registered"), addBfdPeer, ...mutations]) mutate(fixture);
  return new DeploymentState(fixture.dumps);
}

test.each<[string, FixtureMutation[], string]>([
  ["a registered standby", [assign("gw1", "gw3")], "redundant: can fail over to gw3"],
  [
    "a standby with a higher priority",
    [assign("gw3", "gw1")],
    "no-failover: gw3 ranks higher, but has not claimed the port",
  ],
  ["an HA chassis group", [assign("gw1"), assignGroup, preferInGroup], "redundant: can fail over to gw3"],
  [
    "a standby of equal priority whose name sorts last",
    [assignGroup],
    "no-failover: gw3 ranks higher, but has not claimed the port",
  ],
  [
    "a hypervisor that loses a tie with the standby",
    [addChassis("compute5", "hypervisor"), assign("gw1", "gw3", "compute5"), tieWithThird],
    "redundant: can fail over to gw3",
  ],
  ["a missing chassis before the standby", [assign("gw1", "gw9", "gw3")], "redundant: can fail over to gw3"],
  ["two standbys of equal priority", tieStandbys, "redundant: can fail over to gw4"],
  ["one gateway", [assign("gw1")], "no-failover: no standby gateway"],
  ["a standby in another zone", [assign("gw1", "gw2")], "no-failover: gw2 belongs to another zone"],
  ["a drained standby", [assign("gw1", "gw3"), drain("gw3")], "no-failover: gw3 is drained"],
  [
    "an unregistered standby",
    [addChassis("gw4", "unregistered"), assign("gw1", "gw4")],
    "no-failover: gw4 is not registered in IC-SB",
  ],
  [
    "a hypervisor before the standby",
    [addChassis("hv5", "hypervisor"), assign("gw1", "hv5", "gw3")],
    "no-failover: hv5 is not an interconnection gateway",
  ],
  [
    "a gateway without a tunnel to the other zone",
    [
      assign("gw1", "gw3"),
      (fixture) => fixture.set("az1.sb", "Chassis", "gw1", { transport_zones: ["edge"] }),
    ],
    "down: chassis gw1 and gw2 have no transport zone in common",
  ],
  ["no claim", [assign("gw1", "gw3"), bind(null)], "down: not claimed by any gateway chassis"],
  [
    "an unpublished failover",
    [assign("gw1", "gw3"), bind("gw3")],
    "down: its copy in IC-SB has gw1 instead of gw3",
  ],
  [
    "an unregistered active gateway",
    [addChassis("gw4", "unregistered"), assign("gw4", "gw1"), bind("gw4")],
    "down: gw4 is not registered in IC-SB",
  ],
  [
    "an outdated binding in another zone",
    [assign("gw1", "gw3"), bind("gw3"), publish],
    "down: its copy in zone az2 has gw1 instead of gw3",
  ],
  ["a gateway router", [assign("gw1", "gw3"), pinRouter], "down: unreachable from other zones"],
])("reports the state of a port with %s", (_, mutations, expected) => {
  const [port] = listGateways(buildDeployment(...mutations)).ports;
  expect(`${port?.state}: ${port?.text}`).toContain(expected);
});

test.each<[string, string, FixtureMutation[]]>([
  ["drained", "a standby", [assign("gw3", "gw1"), bind("gw3"), publish, unbindInAz2]],
  ["still-used", "the binding in IC-SB", [assign("gw3", "gw1"), bind("gw3"), unbindInAz2]],
  ["still-used", "the binding in another zone", [assign("gw3", "gw1"), bind("gw3"), publish]],
  ["reverted", "the highest priority", [assign("gw1", "gw3"), bind("gw3")]],
  ["still-active", "the lowest priority and the binding", [assign("gw3", "gw1")]],
  ["still-active", "the only chassis", [assign("gw1")]],
])("the drain state is %s for a gateway with the role: %s", (state, _, mutations) => {
  expect(listGateways(buildDeployment(drain("gw1"), ...mutations)).gateways[0]).toMatchObject({
    drain: state,
  });
});

test("a port has no failover if another port has bypassed its standby", () => {
  const { dumps, rows } = buildDeployment(assign("gw1", "gw3"));
  const downGateways = listDownGateways(buildDeployment(assign("gw3", "gw1")));
  const [port] = listGateways(new DeploymentState({ ...dumps, downGateways }, rows)).ports;
  expect(port).toMatchObject({ state: "no-failover", text: "gw3 is down or unreachable" });
});

test("a port can fail over to a standby whose name only another zone has bypassed", () => {
  const { dumps, rows } = buildDeployment(assign("gw1", "gw3"));
  const bypassed = listDownGateways(buildDeployment(assign("gw3", "gw1")));
  const downGateways = bypassed.map((gateway) => ({ ...gateway, zone: "az2" }));
  const [port] = listGateways(new DeploymentState({ ...dumps, downGateways }, rows)).ports;
  expect(port).toMatchObject({ state: "redundant" });
});

const SILENT = { state: "not-working", cause: "unresponsive", text: "is not responding" } as const;
const UNTESTED = { state: "unknown", text: "was not tested", hint: "" } as const;

test.each<[string, string, Partial<ZoneLiveness>, string]>([
  [
    "a silent active gateway",
    "az1",
    { gateways: [{ name: "gw1", liveness: SILENT }] },
    "down: ovn-controller on gw1 is not responding",
  ],
  [
    "a silent standby",
    "az1",
    { gateways: [{ name: "gw3", liveness: SILENT }] },
    "no-failover: ovn-controller on gw3 is not responding",
  ],
  [
    "an unchecked standby",
    "az1",
    { gateways: [{ name: "gw3", liveness: UNTESTED }] },
    "unknown: ovn-controller on gw3 was not tested",
  ],
  [
    "a standby without evidence",
    "az1",
    { gateways: [{ name: "gw3", liveness: { ...UNTESTED, isUntestable: true } }] },
    "redundant: can fail over to gw3",
  ],
  [
    "a frozen controller",
    "az2",
    { controller: SILENT },
    "no-failover: the controller of zone az2 is not responding",
  ],
  [
    "cron",
    "az2",
    { activeController: "cron", controller: UNTESTED },
    "no-failover: the controller of zone az2 was not tested",
  ],
  ["a frozen ovn-northd", "az2", { northd: SILENT }, "unknown: ovn-northd of zone az2 is not responding"],
])("reports the state of a redundant port with %s in %s", (_, zone, liveness, expected) => {
  const fixture = new DeploymentFixture();
  for (const mutate of [addChassis("gw3", "registered"), addBfdPeer, assign("gw1", "gw3")]) mutate(fixture);
  const [port] = listGateways(new DeploymentState(overrideLiveness(fixture.dumps, zone, liveness))).ports;
  expect(`${port?.state}: ${port?.text}`).toBe(expected);
});

test.each<[string, FixtureMutation[], string]>([
  ["an equivalent standby", [], "redundant: can fail over to gw3"],
  [
    "a standby with another encapsulation",
    [setEncapType("gw3", "vxlan")],
    "no-failover: 2 paths would be broken on gw3",
  ],
  [
    "a standby that the other zone has not imported",
    [(fixture) => fixture.drop("az2.sb", "Chassis", "gw3").drop("az2.sb", "Encap", "gw3")],
    "no-failover: 2 paths would be broken on gw3",
  ],
])("traces the paths of a port with %s", (_, mutations, expected) => {
  const fixture = createDeploymentWithVms().drop("az1.nb", "Gateway_Chassis");
  for (const mutate of [addChassis("gw3", "registered"), addBfdPeer, assign("gw1", "gw3"), ...mutations])
    mutate(fixture);
  const [port] = listGateways(new DeploymentState(fixture.dumps)).ports;
  expect(`${port?.state}: ${port?.text}`).toContain(expected);
});

const setChassis =
  (name: string, columns: Parameters<DeploymentFixture["set"]>[3]): FixtureMutation =>
  (fixture) =>
    fixture.set("az1.sb", "Chassis", name, columns);
const moveVm =
  (chassis: string | null): FixtureMutation =>
  (fixture) =>
    fixture.set("az1.sb", "Port_Binding", "vm1", { chassis });

test.each<[string, FixtureMutation[], string, boolean]>([
  ["an equivalent standby", [], "redundant", false],
  ["a VM on the active gateway", [moveVm("gw1")], "redundant", false],
  ["a VM on the standby", [moveVm("gw3")], "redundant", false],
  [
    "a standby with the userspace datapath",
    [setChassis("gw3", { other_config: { "is-interconn": "true", "datapath-type": "netdev" } })],
    "redundant",
    false,
  ],
  [
    "a hypervisor that reaches only the active gateway",
    [
      (fixture) =>
        fixture
          .set("az1.sb", "Encap", "hv5", { type: "stt" })
          .add("az1.sb", "Encap", { _uuid: "stt", type: "stt", ip: "10.255.1.1", chassis_name: "gw1" }),
      setChassis("gw1", { encaps: ["gw1", "stt"] }),
    ],
    "no-failover",
    true,
  ],
  [
    "an outdated address of the standby in the other zone",
    [(fixture) => fixture.set("az2.sb", "Encap", "gw3", { ip: "10.255.1.99" })],
    "no-failover",
    true,
  ],
])("traces a failover only if it changes a dependency of a path: %s", (_, mutations, state, isTraced) => {
  const fixture = createDeploymentWithVms().drop("az1.nb", "Gateway_Chassis");
  const chassis = [addChassis("gw3", "registered"), addChassis("hv5", "hypervisor")];
  for (const mutate of [...chassis, addBfdPeer, assign("gw1", "gw3"), moveVm("hv5"), ...mutations])
    mutate(fixture);
  const preserves = vi.spyOn(GatewayMove.prototype, "preserves");
  onTestFinished(() => preserves.mockRestore());
  const [port] = listGateways(new DeploymentState(fixture.dumps)).ports;
  expect([port?.state, preserves.mock.results.some(({ value }) => value === false)]).toEqual([
    state,
    isTraced,
  ]);
});

const ownGroup = (...hosts: string[]) => addSbGroup(hosts);
const ISOLATED = "no-failover: the port needs a third gateway";

// test/e2e/icctl/gateway-loss.long.test.ts checks the rule with real packets.
test.each<[string, string, FixtureMutation[]]>([
  ["VMs only on the gateways", ISOLATED, [ownGroup("gw1", "gw3")]],
  ["a drained standby", "no-failover: gw3 is drained", [ownGroup("gw1"), drain("gw3")]],
  ["a VM on a hypervisor", "redundant", [ownGroup("hv5")]],
  ["a port on a chassis of another zone", ISOLATED, [ownGroup("gw1", "gw2")]],
  ["a VM on a drained gateway", ISOLATED, [ownGroup("gw4"), drain("gw4")]],
  ["another router's VM on a hypervisor", ISOLATED, [ownGroup("gw1"), addSbGroup(["hv5"], "other")]],
  ["no running VM", "unused", [ownGroup(), moveVm(null)]],
  ["no groups in SB", "unknown", []],
])("a port with two gateways and %s is reported as %s", (_, expected, mutations) => {
  const fixture = createDeploymentWithVms().drop("az1.nb", "Gateway_Chassis");
  const chassis = [
    addChassis("gw3", "registered"),
    addChassis("gw4", "registered"),
    addChassis("hv5", "hypervisor"),
  ];
  for (const mutate of [...chassis, assign("gw1", "gw3"), ...mutations]) mutate(fixture);
  const deployment = new DeploymentState(fixture.dumps);
  const [port] = listGateways(deployment).ports;
  expect(`${port?.state}: ${port?.text}`).toContain(expected);
  const warnings = runChecks(deployment, [failoverNeedsThirdChassis]).findings.filter(
    ({ code }) => code === "IC0426",
  );
  expect(warnings).toHaveLength(port?.state === "no-failover" ? 1 : 0);
});

test.each([
  { third: "a working gateway", order: ["gw1", "gw3", "gw4"], isIsolated: false },
  { third: "a bypassed gateway", order: ["gw4", "gw1", "gw3"], isIsolated: true },
  {
    third: "an unresponsive gateway",
    order: ["gw1", "gw3", "gw4"],
    liveness: { gateways: [{ name: "gw4", liveness: SILENT }] },
    isIsolated: true,
  },
  { third: "a working hypervisor", order: ["gw1", "gw3"], host: "hv5", isIsolated: false },
  {
    third: "a late hypervisor",
    order: ["gw1", "gw3"],
    host: "hv5",
    liveness: { lateChassis: ["hv5"] },
    isIsolated: true,
  },
])("if the third chassis is $third, the list, doctor and a drain warn: $isIsolated", (input) => {
  const { order, host = "gw1", liveness = {}, isIsolated } = input;
  const fixture = createDeploymentWithVms().drop("az1.nb", "Gateway_Chassis").setLiveness("az1", liveness);
  const chassis = [
    addChassis("gw3", "registered"),
    addChassis("gw4", "registered"),
    addChassis("hv5", "hypervisor"),
  ];
  for (const mutate of [...chassis, assign(...order), ownGroup(host)]) mutate(fixture);
  const deployment = new DeploymentState(fixture.dumps);
  const zone = deployment.loadedZones.get("az1");
  const warns = ({ text }: { text: string }) => text.includes("a third chassis");
  expect({
    list: listGateways(deployment).ports.some(warns),
    doctor: runChecks(deployment, [failoverNeedsThirdChassis]).findings.some(warns),
    drain: zone && findMoveWarnings(zone, "gw1", true).some(warns),
  }).toEqual({ list: isIsolated, doctor: isIsolated, drain: isIsolated });
});

test("reports a failed controller and ovn-northd although no port has a standby", () => {
  const fixture = createDeploymentWithVms().setLiveness("az2", { controller: SILENT, northd: SILENT });
  const list = listGateways(new DeploymentState(fixture.dumps));
  expect(formatGatewayList(list, [], PLAIN_PALETTE)).toContain(
    "The controller of zone az2 is not responding.\novn-northd of zone az2 is not responding.\n",
  );
  expect(findGatewaySeverity({ ...list, ports: [] })).toBe("warning");
});

test("lists a drained gateway that has left SB and IC-SB", () => {
  expect(listGateways(buildDeployment(drain("gw9"))).gateways).toContainEqual(
    expect.objectContaining({
      name: "gw9",
      drain: "drained",
      unusableReason: "does not exist in the zone's SB",
    }),
  );
});

test("a transit router port is pinned if a zone has bound it, and down otherwise", () => {
  const deployment = buildDeployment((fixture) =>
    fixture
      .add(
        "ic.nb",
        "Transit_Router_Port",
        { name: "tr1-a", chassis: "gw3" },
        { name: "tr1-b", chassis: "gw9" },
      )
      .add("ic.nb", "Transit_Router", { name: "tr1", ports: ["tr1-a", "tr1-b"] })
      .add("ic.sb", "Port_Binding", {
        logical_port: "tr1-a",
        type: "transit-router-port",
        availability_zone: "az1",
        tunnel_key: 7,
      }),
  );
  expect(listGateways(deployment).ports.filter(({ transit }) => transit === "tr1")).toMatchObject([
    { name: "tr1-a", zone: "az1", active: "gw3", state: "no-failover" },
    { name: "tr1-b", zone: null, active: null, state: "down" },
  ]);
});

test("a port that a zone has registered in place of another zone is listed as down in both", () => {
  const deployment = buildDeployment((fixture) =>
    fixture.set("ic.sb", "Port_Binding", "ts1-az1", { availability_zone: "az2" }),
  );
  expect(listGateways(deployment).ports.filter(({ state }) => state === "down")).toMatchObject([
    { zone: "az1", name: "lr1-ts1", text: "not registered in IC-SB" },
    { zone: "az2", name: "ts1-az1", text: "gw1 is not registered in IC-SB" },
  ]);
});

test("a long reason is wrapped at 80 columns in a pipe", () => {
  const name = "compute-node-in-rack-17.example.org-4";
  const list = listGateways(buildDeployment(addChassis(name, "hypervisor"), assign("gw1", name)));
  const output = formatGatewayList(list, [], PLAIN_PALETTE);
  expect(output.replace(/\s+/g, " ")).toContain(`no failover (${name} is not an interconnection gateway)`);
  expect(output.split("\n").filter((line) => line.length > 80)).toEqual([]);
});

test("a zone that is not configured is listed from IC-SB as a peer", () => {
  const fixture = new DeploymentFixture();
  for (const mutate of [addChassis("gw3", "registered"), assign("gw1", "gw3")]) mutate(fixture);
  const deployment = new DeploymentState({ ...fixture.dumps, zones: fixture.dumps.zones.slice(0, 1) });
  expect(
    formatGatewayList(listGateways(deployment), listUnavailableDatabases(deployment), PLAIN_PALETTE),
  ).toBe(`\
Failover status is unknown for 1 transit port.
Not checked: the NB and SB of peer az2; only IC-SB was used.

gw1 in zone az1
  host     host1
  encap    geneve 10.255.0.1
  state    in service (ovn-controller not tested)
  active   lr1-ts1 on ts1: failover unknown (the controller of zone az2 was not
           tested: no probe result is available)

gw3 in zone az1
  host     unknown
  encap    geneve 10.255.1.3
  state    in service (ovn-controller not tested)
  standby  lr1-ts1 on ts1 (active gateway: gw1)

gw2 in zone az2
  host     host2
  encap    geneve 10.255.0.2
  state    drain state, IPsec and standby ports unknown
  active   ts1-az2 on ts1: failover depends on the peer
`);
});
