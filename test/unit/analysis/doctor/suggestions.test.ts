// Tests that suggested fixes match the current configuration of ports and routers, and that risky fixes are
// not automatic.
import { expect, test } from "vitest";
import { DOCTOR_CHECKS, runChecks } from "#analysis/doctor/index";
import {
  listFixEdits,
  removeSwitchKeyFix,
  requireReviewOfPlaceholders,
} from "#analysis/fixes/automatic-fixes";
import { attributeFindings } from "#analysis/status/attribution";
import { formatGatewayDrainOption } from "#core/model/index";
import { DeploymentState } from "#deployment/state/deployment-state";
import { DeploymentFixture } from "#test/harness/analysis/deployment-fixture";
import type { FixtureMutation } from "#test/harness/analysis/fixture-mutations";
import { addOtherTenantPort, nbUuid, noChange } from "./cases/mutations.ts";

/** Returns the commands that a check suggests, and asserts that `doctor --fix` would not apply them. */
function listManualCommands(fixture: DeploymentFixture, code: string): string[] {
  const checks = DOCTOR_CHECKS.filter((check) => check.code === code);
  const { findings } = runChecks(new DeploymentState(fixture.dumps), checks);
  expect(findings).not.toEqual([]);
  expect(findings.flatMap(({ fix }) => listFixEdits(fix))).toEqual([]);
  return findings.flatMap(({ fix }) => fix.map(({ argv }) => argv.slice(1).join(" ")));
}

const buildUnclaimedPort = () =>
  new DeploymentFixture().set("az1.sb", "Port_Binding", "cr-lr1-ts1", { chassis: null });

const assignGateway = (fixture: DeploymentFixture, port: string, chassis: string) =>
  fixture
    .add("az1.nb", "Gateway_Chassis", { name: port, chassis_name: chassis, priority: 20 })
    .set("az1.nb", "Logical_Router_Port", port, { gateway_chassis: [port] });

/** Builds a router that has an SNAT rule and no gateway port. */
const buildNatRouter = () =>
  new DeploymentFixture()
    .drop("az1.sb", "Port_Binding", "cr-lr1-ts1")
    .add("az1.nb", "NAT", { _uuid: "snat", type: "snat", external_ip: "192.0.2.1", logical_ip: "10.0.0.0/8" })
    .set("az1.nb", "Logical_Router", "lr1", { nat: ["snat"] });

test("adds a gateway to the HA chassis group of an unclaimed port", () => {
  const fixture = buildUnclaimedPort()
    .add("az1.nb", "HA_Chassis", { _uuid: "gone", chassis_name: "gone", priority: 100 })
    .add("az1.nb", "HA_Chassis_Group", { name: "group", ha_chassis: ["gone"] })
    .set("az1.nb", "Logical_Router_Port", "lr1-ts1", { ha_chassis_group: "group" });
  expect(listManualCommands(fixture, "IC0404")).toEqual(["ha-chassis-group-add-chassis group gw1 99"]);
});

test.each([
  ["gone", ["lrp-set-gateway-chassis lr1-ts1 gw1 19"]],
  // gw2 belongs to az2, so starting its ovn-controller would not help.
  ["gw2", ["lrp-set-gateway-chassis lr1-ts1 gw1 19"]],
  ["gw1", [expect.stringMatching(/warn.*ovn-controller.log$/), "start_controller"]],
])("keeps the priority of gateway %s on an unclaimed port", (chassis, commands) => {
  expect(listManualCommands(assignGateway(buildUnclaimedPort(), "lr1-ts1", chassis), "IC0404")).toEqual(
    commands,
  );
});

test("does not suggest a drained gateway for an unclaimed port", () => {
  const options = { [formatGatewayDrainOption("gw1")]: "true" };
  const fixture = assignGateway(buildUnclaimedPort(), "lr1-ts1", "gone").set("az1.nb", "NB_Global", "az1", {
    options,
  });
  expect(listManualCommands(fixture, "IC0404")).toEqual(["lrp-set-gateway-chassis lr1-ts1 CHASSIS 19"]);
});

test.each([
  ["drained", "true", ["start_controller", "undrain", "remove"], /is retired for good$/],
  ["not drained", null, ["remove"], /will not become/],
])("the removal of a missing gateway that is %s is the last suggestion", (_, record, verbs, condition) => {
  const options = record === null ? {} : { [formatGatewayDrainOption("gone")]: record };
  const { dumps } = assignGateway(new DeploymentFixture(), "lr1-ts1", "gw1")
    .add("az1.nb", "Gateway_Chassis", { name: "gone", chassis_name: "gone" })
    .set("az1.nb", "Logical_Router_Port", "lr1-ts1", { gateway_chassis: ["lr1-ts1", "gone"] })
    .set("az1.nb", "NB_Global", "az1", { options });
  const { findings } = runChecks(new DeploymentState(dumps), DOCTOR_CHECKS);
  const fixes = findings.filter(({ code }) => code === "IC0415").flatMap(({ fix }) => fix);
  expect(fixes.map(({ argv }) => argv)).toEqual(verbs.map((verb) => expect.arrayContaining([verb])));
  expect(fixes.at(-1)?.condition).toMatch(condition);
  expect(fixes.filter(({ isAlternative }) => isAlternative)).toEqual(record === null ? [] : fixes.slice(-1));
});

test("suggests a placeholder for a zone that has neither a name nor a label", () => {
  const { dumps } = new DeploymentFixture().set("az1.nb", "NB_Global", "az1", { name: "" });
  const deployment = new DeploymentState({
    ...dumps,
    zones: dumps.zones.map((zone) => ({ ...zone, name: null })),
  });
  expect(runChecks(deployment, DOCTOR_CHECKS).findings.find(({ code }) => code === "IC0201")?.fix).toEqual([
    { zone: "(no name)", argv: ["ovn-nbctl", "set", "NB_Global", ".", "name=NAME"], placeholders: ["NAME"] },
  ]);
});

test("keeps NAT at the external port when it suggests a second gateway port", () => {
  expect(listManualCommands(assignGateway(buildNatRouter(), "lr1-ls1", "gw1"), "IC0403")).toEqual([
    `lrp-set-gateway-chassis lr1-ts1 gw1 20 -- set NAT ${nbUuid("NAT", "snat")} gateway_port=${nbUuid("Logical_Router_Port", "lr1-ls1")}`,
  ]);
});

test("does not suggest unpinning a gateway router that has NAT rules", () => {
  const fixture = buildNatRouter().set("az1.nb", "Logical_Router", "lr1", { options: { chassis: "gw1" } });
  expect(listManualCommands(fixture, "IC0406")).toEqual(["list Logical_Router_Port lr1-ts1"]);
});

test.each([
  ["lr1-ls1", "remove Logical_Router lr1 options chassis"],
  ["lr1-ts1", "list Logical_Router_Port lr1-ts1"],
])("for a pinned router with NAT rules whose gateway port is %s, suggests %s", (port, command) => {
  const fixture = assignGateway(buildNatRouter(), port, "gw1").set("az1.nb", "Logical_Router", "lr1", {
    options: { chassis: "gw1" },
  });
  expect(listManualCommands(fixture, "IC0406")[0]).toBe(command);
});

test("replaces both duplicate addresses of a dual-stack port, and skips those that Incus allocated", () => {
  const networks = ["169.254.100.1/24", "fd00::1/64"];
  const fixture = new DeploymentFixture()
    .set("ic.nb", "Transit_Switch", "ts1", {
      external_ids: { "incus-allocation-az3": "169.254.100.2,fd00::2" },
    })
    .set("az2.nb", "Logical_Router_Port", "lr2-ts1", { networks });
  for (const n of [1, 2])
    fixture.set("ic.sb", "Port_Binding", `ts1-az${n}`, {
      address: `aa:aa:aa:aa:aa:0${n} ${networks.join(" ")}`,
    });
  const commands = listManualCommands(fixture, "IC0408").flatMap((command) => command.split(" -- "));
  expect(commands.map((command) => command.replace(" Logical_Router_Port lr2-ts1 networks", ""))).toEqual([
    "add 169.254.100.3/24",
    "remove 169.254.100.1/24",
    'add "fd00::3/64"',
    'remove "fd00::1/64"',
  ]);
});

const SHOW_BOTH_PORTS = ["list Logical_Switch_Port old", "list Logical_Switch_Port ts1-az1"];

test.each(
  ["IC0408", "IC0411"].flatMap((code) => [
    { code, peer: "ts1-az1", commands: ["--if-exists lsp-del old"] },
    { code, peer: "old", commands: SHOW_BOTH_PORTS },
    { code, peer: "unknown", commands: SHOW_BOTH_PORTS },
  ]),
)(
  "$code deletes only an unused switch port of a router port whose peer is $peer",
  ({ code, peer, commands }) => {
    const fixture = new DeploymentFixture()
      .set("az1.sb", "Port_Binding", "lr1-ts1", { options: { peer } })
      .add("az1.nb", "Logical_Switch_Port", {
        name: "old",
        type: "router",
        addresses: ["router"],
        options: { "router-port": "lr1-ts1" },
      })
      .set("az1.nb", "Logical_Switch", "ts1", { ports: ["ts1-az1", "ts1-az2", "old"] })
      .add("ic.sb", "Port_Binding", {
        logical_port: "old",
        transit_switch: "ts1",
        availability_zone: "az1",
        tunnel_key: 11,
        address: "aa:aa:aa:aa:aa:01 169.254.100.1/24",
        external_ids: { "router-id": nbUuid("Logical_Router", "lr1") },
      });
    expect(listManualCommands(fixture, code).sort()).toEqual(commands);
  },
);

test("only shows a stale switch that has a local port", () => {
  const fixture = new DeploymentFixture()
    .drop("ic.nb", "Transit_Switch")
    .add("ic.nb", "Transit_Switch", { name: "ts2" });
  fixture.add("az1.nb", "Logical_Switch", { name: "ts2", other_config: { "interconn-ts": "ts2" } });
  fixture.add("az2.nb", "Logical_Switch", { name: "ts2", other_config: { "interconn-ts": "ts2" } });
  const commands = listManualCommands(fixture, "IC0704");
  expect(commands.filter((command) => command.includes("ls-del"))).toEqual([]);
  expect(commands.filter((command) => command.startsWith("show "))).toHaveLength(2);
});

test("a placeholder removes the edit of an automatic fix", () => {
  const fix = removeSwitchKeyFix("az1", "", "KEY", "ts1");
  expect(listFixEdits([requireReviewOfPlaceholders(fix)])).toHaveLength(1);
  expect(listFixEdits([requireReviewOfPlaceholders({ ...fix, placeholders: ["KEY"] })])).toEqual([]);
});

/** Adds a router whose disconnected port has the subnet of ts1, and the empty transit switch ts2. */
const addDisconnectedRouter = (port: string) =>
  assignGateway(
    new DeploymentFixture()
      .add("ic.nb", "Transit_Switch", { name: "ts2" })
      .add("az1.nb", "Logical_Router", { name: "vpc", ports: [port] })
      .add("az1.nb", "Logical_Router_Port", {
        name: port,
        mac: "aa:aa:aa:aa:cc:01",
        networks: ["169.254.100.7/24"],
      }),
    port,
    "gw1",
  );

const reserve = (transitSwitch: string, owner: string) => (fixture: DeploymentFixture) =>
  fixture.set("ic.nb", "Transit_Switch", transitSwitch, {
    external_ids: { "ovn-ic-address:169.254.100.7/24": owner },
  });

const register = (fixture: DeploymentFixture) =>
  fixture.add("ic.sb", "Port_Binding", {
    logical_port: "old",
    transit_switch: "ts2",
    availability_zone: "az1",
    tunnel_key: 1,
    address: "aa:aa:aa:aa:cc:01 169.254.100.7/24",
    external_ids: { "router-id": nbUuid("Logical_Router", "vpc") },
  });

test.each<[title: string, port: string, mutate: FixtureMutation, transitSwitch: string | null]>([
  ["only an equal subnet", "uplink", noChange, null],
  ["a reservation of another router", "uplink", reserve("ts2", "az1/lr1"), null],
  ["a name that only ends like a switch", "lrp-vpc-prod-ts1", noChange, null],
  ["the name of a switch in another subnet", "lrp-vpc-ts2", addOtherTenantPort("169.254.200.2"), null],
  ["links to two switches", "lrp-vpc-ts2", reserve("ts1", "az1/vpc"), null],
  ["a reservation", "uplink", reserve("ts2", "az1/vpc"), "ts2"],
  ["a row in IC-SB", "uplink", register, "ts2"],
  ["the name that attach assigns", "lrp-vpc-ts2", noChange, "ts2"],
])(
  "for a disconnected port with %s, suggests a switch only on evidence",
  (_, port, mutate, transitSwitch) => {
    const fixture = addDisconnectedRouter(port);
    mutate(fixture);
    expect(listManualCommands(fixture, "IC0414")).toEqual(
      transitSwitch === null
        ? ["--may-exist ts-add SWITCH", `attach --router-port ${port} az1/vpc SWITCH`, `lrp-del ${port}`]
        : [`attach --yes --router-port ${port} az1/vpc ${transitSwitch}`],
    );
  },
);

test("does not connect a switch port to the only free router port, which belongs to another tenant", () => {
  const fixture = addDisconnectedRouter("uplink")
    .drop("az1.nb", "Logical_Router_Port", "lr1-ts1")
    .set("az1.nb", "Logical_Router", "lr1", { ports: ["lr1-ls1"] });
  expect(listManualCommands(fixture, "IC0401")).toEqual([
    "attach --router-port lr1-ts1 --switch-port ts1-az1 az1/ROUTER ts1",
    "lsp-del ts1-az1",
  ]);
});

/** Builds a zone with two gateways, whose transit port has none. */
const buildTwoGateways = () =>
  new DeploymentFixture()
    .drop("az1.sb", "Port_Binding", "cr-lr1-ts1")
    .add("az1.sb", "Encap", { _uuid: "gw3", type: "geneve", ip: "10.255.0.3", chassis_name: "gw3" })
    .add("az1.sb", "Chassis", { name: "gw3", encaps: ["gw3"], other_config: { "is-interconn": "true" } });

test("does not choose between two gateways", () => {
  expect(listManualCommands(buildTwoGateways(), "IC0403")).toEqual([
    "lrp-set-gateway-chassis lr1-ts1 CHASSIS 20",
  ]);
});

test("keeps a gateway router on its chassis when it suggests unpinning the router", () => {
  const fixture = buildTwoGateways().set("az1.nb", "Logical_Router", "lr1", { options: { chassis: "gw3" } });
  expect(listManualCommands(fixture, "IC0406").at(-1)).toBe("lrp-set-gateway-chassis lr1-ts1 gw3 20");
});

test.each(["IC0404", "IC0415"])("%s does not edit an HA chassis group that another router uses", (code) => {
  const fixture = buildUnclaimedPort()
    .add("az1.nb", "HA_Chassis", { _uuid: "gone", chassis_name: "gone" })
    .add("az1.nb", "HA_Chassis_Group", { name: "shared", ha_chassis: ["gone"] })
    .set("az1.nb", "Logical_Router_Port", "lr1-ts1", { ha_chassis_group: "shared" })
    .add("az1.nb", "Logical_Router", { name: "vpc", ports: ["uplink"] })
    .add("az1.nb", "Logical_Router_Port", { name: "uplink", ha_chassis_group: "shared" });
  expect(listManualCommands(fixture, code)).toEqual([
    "-- --id=@group get HA_Chassis_Group GROUP -- set Logical_Router_Port lr1-ts1 ha_chassis_group=@group",
  ]);
});

test("a port in the subnet of another switch is moved there, and counts against that switch", () => {
  const { dumps } = addOtherTenantPort("169.254.101.2")(
    new DeploymentFixture().add("ic.nb", "Transit_Switch", { name: "ts2" }),
  )
    .set("az1.nb", "Logical_Router_Port", "lr1-ts1", { networks: ["169.254.101.1/24"] })
    .set("ic.sb", "Port_Binding", "ts1-az1", { address: "aa:aa:aa:aa:aa:01 169.254.101.1/24" })
    .set("ic.sb", "Route", "az1", { nexthop: "169.254.101.1" });
  const deployment = new DeploymentState(dumps);
  const findings = runChecks(deployment, DOCTOR_CHECKS).findings.filter(({ code }) => code === "IC0410");
  const condition = "router lr1 belongs on ts2";
  expect(attributeFindings(deployment, findings)).toMatchObject([
    {
      transits: ["ts2"],
      finding: {
        text: expect.stringMatching(/its subnet belongs to ts2$/),
        fix: [
          { argv: ["ovn-nbctl", "lsp-del", "ts1-az1"], condition },
          { argv: ["ovn-icctl", "attach", "--yes", "--router-port", "lr1-ts1", "az1/lr1", "ts2"], condition },
        ],
      },
    },
  ]);
});

test("replaces the only gateway of a port in one transaction if the operator must choose the new one", () => {
  expect(listManualCommands(assignGateway(buildTwoGateways(), "lr1-ts1", "gone"), "IC0415")).toEqual([
    expect.stringMatching(/^lrp-set-gateway-chassis lr1-ts1 CHASSIS 19 -- remove .* gateway_chassis /),
  ]);
});

const deleteRouterPort: FixtureMutation = (fixture) =>
  fixture
    .set("az1.nb", "Logical_Switch_Port", "ts1-az1", { external_ids: { "ovn-ic-apply": "red" } })
    .set("az1.nb", "Logical_Router", "lr1", { ports: ["lr1-ls1"] })
    .drop("az1.nb", "Logical_Router_Port", "lr1-ts1");

const deleteSwitchPort: FixtureMutation = (fixture) =>
  assignGateway(fixture, "lr1-ts1", "gw1")
    .set("az1.nb", "Logical_Router_Port", "lr1-ts1", {
      external_ids: { "ovn-ic-apply:options:gateway_mtu": "red" },
    })
    .set("az1.nb", "Logical_Switch", "ts1", { ports: ["ts1-az2"] })
    .drop("az1.nb", "Logical_Switch_Port", "ts1-az1");

const deleteSwitch: FixtureMutation = (fixture) =>
  deleteSwitchPort(fixture)
    .drop("az1.nb", "Logical_Switch", "ts1")
    .drop("az1.nb", "Logical_Switch_Port", "ts1-az2");

test.each([
  ["IC0212", deleteSwitch, ["sync", "apply", "# attach"]],
  ["IC0401", deleteRouterPort, ["apply", "# attach", "# lsp-del"]],
  ["IC0414", deleteSwitchPort, ["apply", "# attach"]],
])("the fix of %s restores a port from the manifest that owns it", (code, mutate, verbs) => {
  const fixture = new DeploymentFixture();
  mutate(fixture);
  const { findings } = runChecks(new DeploymentState(fixture.dumps), DOCTOR_CHECKS, { verbose: true });
  const fix = findings.find((finding) => finding.code === code)?.fix ?? [];
  expect(fix.map(({ argv, isAlternative }) => `${isAlternative ? "# " : ""}${argv[1]}`)).toEqual(verbs);
  expect(fix.find(({ argv }) => argv[1] === "apply")).toMatchObject({
    placeholders: ["FILE"],
    condition: expect.stringContaining("manifest red"),
  });
});

test("the pasted fix for a port that only its name links to a switch attaches the router, and does not detach it", () => {
  const { dumps } = assignGateway(new DeploymentFixture(), "lr1-ts1", "gw1")
    .set("az1.nb", "Logical_Switch", "ts1", { ports: ["ts1-az2"] })
    .drop("az1.nb", "Logical_Switch_Port", "ts1-az1")
    .drop("ic.sb", "Port_Binding", "ts1-az1")
    .set("az1.nb", "Logical_Router", "lr1", { static_routes: [] })
    .drop("az1.nb", "Logical_Router_Static_Route");
  const { findings } = runChecks(new DeploymentState(dumps), DOCTOR_CHECKS);
  const fix = findings.find(({ code }) => code === "IC0414")?.fix ?? [];
  expect(fix.map(({ argv, isAlternative }) => [argv[1], isAlternative])).toEqual([
    ["attach", undefined],
    ["detach", true],
  ]);
});
