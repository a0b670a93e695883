import { expect, test } from "vitest";
import { DeploymentState } from "#deployment/state/deployment-state";
import {
  describeLayer2Dependents,
  describeNexthopDependents,
  findZoneDependents,
  listBackendRenameCommands,
} from "#operations/zone/dependents";
import { checkZoneRemoval } from "#operations/zone/removal-check";
import { DeploymentFixture } from "#test/harness/analysis/deployment-fixture";
import type { FixtureMutation } from "#test/harness/analysis/fixture-mutations";
import { toDeploymentState } from "#test/harness/deployment/dumps";
import { MemoryZone } from "#test/harness/memory/memory-zone";
import { drainFixtureZone } from "#test/unit/analysis/doctor/cases/load-balancers";
import { addOtherTenantPort } from "#test/unit/analysis/doctor/cases/mutations";
import { addPolicy } from "#test/unit/analysis/reachability/fixtures";
import { createDeploymentWithVms } from "#test/unit/analysis/trace/fixtures";
import { addTransitRouterPort, declarePort } from "#test/unit/deployment/gateway-mutations";
import { buildState } from "../pipeline/fixture-states.ts";

test("lists load balancers that reference a renamed zone, each with a command to update it", () => {
  const monitor = { ip: "10.0.2.5", port: 80, logical_port: "vm2", src_ip: "10.0.2.9", remote: true };
  const deployment = new MemoryZone({
    nb: {
      NB_Global: [{ name: "az1" }],
      Load_Balancer: [
        {
          name: "other",
          vips: { "10.9.0.1:80": "10.0.2.5:80" },
          ip_port_mappings: { "10.0.2.5": "other-tenant:10.0.2.9:az3" },
        },
        {
          _uuid: "00000000-0000-4000-8000-000000000001",
          name: "web",
          vips: { "10.9.0.2:80": "10.0.1.5:80,10.0.2.5:80" },
          ip_port_mappings: { "10.0.2.5": "vm2:10.0.2.9:az2" },
        },
      ],
    },
    sb: {
      Service_Monitor: [
        { ...monitor, options: { "az-name": "az2" } },
        { ...monitor, logical_port: "vm3", ip: "10.0.3.5", options: { "az-name": "az3" } },
      ],
    },
    icSb: { Availability_Zone: [{ name: "az1" }, { name: "az2" }] },
  });
  const set = ["ovn-nbctl", "set", "Load_Balancer", "00000000-0000-4000-8000-000000000001"];
  expect(listBackendRenameCommands(toDeploymentState(deployment), "az2", "rome")).toEqual([
    ["az1", [...set, 'ip_port_mappings:10.0.2.5="vm2:10.0.2.9:rome"']],
  ]);
  expect(listBackendRenameCommands(toDeploymentState(deployment), "az4", "rome")).toEqual([]);
});

test.each([
  ["the zone's port", "169.254.100.2", { learned: new Map([["az1", 1]]), hasStaleRoutes: false }],
  [
    "an address that the zone has on another switch",
    "169.254.100.9",
    { learned: new Map(), hasStaleRoutes: true },
  ],
])("attributes a withdrawn route via %s", (_title, nexthop, expected) => {
  const fixture = addOtherTenantPort("169.254.100.9")(new DeploymentFixture())
    .drop("ic.sb", "Route", "az2")
    .set("az1.nb", "Logical_Router_Static_Route", "10.0.2.1/24", { nexthop });
  const { learned, hasStaleRoutes } = findZoneDependents(new DeploymentState(fixture.dumps), "az2");
  expect({ learned, hasStaleRoutes }).toEqual(expected);
});

test("a static route whose next hop has a prefix length depends on the zone", () => {
  const fixture = new DeploymentFixture()
    .add("az1.nb", "Logical_Router_Static_Route", {
      _uuid: "own",
      ip_prefix: "10.9.0.0/16",
      nexthop: "169.254.100.2/32",
    })
    .set("az1.nb", "Logical_Router", "lr1", { static_routes: ["10.0.2.1/24", "own"] });
  expect(describeNexthopDependents(new DeploymentState(fixture.dumps), "az2")).toEqual([
    "az1 has static route 10.9.0.0/16 with a next hop in az2",
  ]);
});

test.each<[string, (fixture: DeploymentFixture) => DeploymentFixture, string[], string[]]>([
  ["working paths", (fixture) => fixture, ["az1 has 2 working paths to, from or through az2"], []],
  [
    "a route that no zone learns",
    (fixture) =>
      fixture
        .drop("az1.nb", "Logical_Router_Static_Route")
        .set("az1.nb", "Logical_Router", "lr1", { static_routes: [] })
        .set("az1.nb", "NB_Global", "az1", { options: { "ic-route-learn": "false" } }),
    [],
    [],
  ],
  [
    "unknown paths",
    (fixture) => addPolicy(fixture, { match: "ip4", action: "jump" }),
    ["az1 has learned 1 route from az2"],
    ["az1"],
  ],
])("checks the removal of a zone with %s", async (_, mutate, reasons, unknown) => {
  const deployment = new DeploymentState(mutate(createDeploymentWithVms()).dumps);
  expect(await checkZoneRemoval(deployment, "az2")).toMatchObject({ reasons, unknown });
});

test("a drained zone is not safe to remove while IC-NB declares a port on its gateway", async () => {
  const fixture = drainFixtureZone(createDeploymentWithVms(), 1);
  const check = () => checkZoneRemoval(new DeploymentState(fixture.dumps), "az1");
  expect(await check()).toMatchObject({ safe: true });
  addTransitRouterPort(fixture);
  expect(await check()).toMatchObject({
    safe: false,
    reasons: [
      "decommission would be refused: port tr1-a on tr1 has no gateway: no zone has a gateway named gw1",
    ],
  });
});

test("only the health checks of backends in the zone depend on it, and an unread zone is unknown", () => {
  const monitor = { port: 80, remote: true };
  const addMonitors: FixtureMutation = (fixture) =>
    fixture.add(
      "az1.sb",
      "Service_Monitor",
      { ...monitor, ip: "10.0.2.5", logical_port: "vm2", options: { "az-name": "az2" } },
      { ...monitor, ip: "10.0.3.5", logical_port: "vm3", options: { "az-name": "az3" } },
    );
  const state = buildState([addMonitors]);
  expect(findZoneDependents(state, "az2")).toMatchObject({
    backends: new Map([["az1", ["10.0.2.5 port 80"]]]),
    unknown: [],
  });
  expect(listBackendRenameCommands(state, "az2", "rome")).toEqual([]);
  expect(findZoneDependents(buildState([addMonitors], { az1: "peer" }), "az2")).toEqual({
    advertised: 1,
    learned: new Map(),
    hasStaleRoutes: false,
    backends: new Map(),
    unknown: ["az1"],
  });
});

test("a withdrawn route via another zone's port does not depend on the zone", () => {
  const state = buildState([(fixture) => fixture.drop("ic.sb", "Route", "az2")]);
  expect(findZoneDependents(state, "az3").learned).toEqual(new Map());
  expect(describeNexthopDependents(state, "az3")).toEqual([]);
});

const declareVmPort =
  (chassis: string): FixtureMutation =>
  (fixture) => {
    declarePort(chassis)(fixture);
    fixture.set("ic.nb", "Transit_Switch_Port", "ts1-az1", { type: "", peer: "" });
    fixture.set("az1.nb", "Logical_Switch_Port", "ts1-az1", { type: "" });
  };

test.each<[string, FixtureMutation[], boolean]>([
  ["a declared router port", [declarePort("gw1")], false],
  ["a declared VM port on its gateway", [declareVmPort("gw1")], true],
  ["a declared VM port without a chassis", [declareVmPort("")], false],
  [
    "a disabled VM port",
    [
      declareVmPort("gw1"),
      (fixture) => fixture.set("az1.nb", "Logical_Switch_Port", "ts1-az1", { enabled: false }),
    ],
    false,
  ],
])("a zone with %s is in use at layer 2 only as listed", (_, mutations, isUsed) => {
  expect(describeLayer2Dependents(buildState(mutations), "az1")).toEqual(
    isUsed ? ["port ts1-az1 on ts1 connects az1 to zone az2 at layer 2"] : [],
  );
});

test.each([
  ["az1", { safe: true, unknown: [], faults: [] }],
  ["az2", { safe: false, unknown: ["az2"], faults: [expect.stringContaining("az2")] }],
])(
  "a stopped controller in %s gives the removal of the drained az1 the result %j",
  async (zone, expected) => {
    const fixture = drainFixtureZone(createDeploymentWithVms(), 1).stopController(zone);
    expect(await checkZoneRemoval(new DeploymentState(fixture.dumps), "az1")).toMatchObject(expected);
  },
);

test("the removal of a zone without ports is unknown while any registered zone has a stopped controller", async () => {
  const state = buildState([
    (fixture) => fixture.add("ic.sb", "Availability_Zone", { name: "az3" }).stopController("az1"),
  ]);
  expect(await checkZoneRemoval(state, "az3")).toMatchObject({
    safe: false,
    unknown: ["az1"],
    isRegistered: true,
    advertisesRoutes: false,
  });
});
