import { assert, expect, test } from "vitest";
import type { ResolvedTransitPort } from "#deployment/ports/resolved-ports";
import {
  findPortOwner,
  listDeclaredPorts,
  listZoneTransitPorts,
  resolveRegisteredPort,
} from "#deployment/ports/resolved-ports";
import { DeploymentState } from "#deployment/state/deployment-state";
import { DeploymentFixture } from "#test/harness/analysis/deployment-fixture";
import type { FixtureMutation } from "#test/harness/analysis/fixture-mutations";
import { buildFixture } from "#test/harness/analysis/fixture-mutations";
import { labelToUuid } from "#test/harness/memory/fixture-database";
import { addChassis, bind, pinRouter } from "./gateway-mutations.ts";

function summarize({ zone, router, routerPort, binding, ...port }: ResolvedTransitPort) {
  const names = { zone: zone?.name, router: router?.name, routerPort: routerPort?.name };
  return { ...port, ...names, isRegistered: binding !== undefined };
}

function listPorts(deployment: DeploymentState, name: string) {
  const zone = deployment.zones.get(name);
  assert(zone !== undefined);
  return listZoneTransitPorts(deployment, zone).map(summarize);
}

/** Adds the port p1 to az1's copy of ts1. */
const addSwitchPort =
  (columns: object): FixtureMutation =>
  (fixture) =>
    fixture
      .add("az1.nb", "Logical_Switch_Port", { name: "p1", ...columns })
      .set("az1.nb", "Logical_Switch", "ts1", { ports: ["ts1-az1", "ts1-az2", "p1"] });

const register =
  (columns: object): FixtureMutation =>
  (fixture) =>
    fixture.add("ic.sb", "Port_Binding", {
      logical_port: "p1",
      availability_zone: "az1",
      tunnel_key: 7,
      ...columns,
    });

const MAC = "02:00:00:00:00:01";

const declareSwitchPort: FixtureMutation = (fixture) =>
  fixture
    .add("ic.nb", "Transit_Switch_Port", { name: "p1", chassis: "gw1", addresses: [`${MAC} 169.254.100.9`] })
    .set("ic.nb", "Transit_Switch", "ts1", { ports: ["p1"] });

const declareRouterPort: FixtureMutation = (fixture) =>
  fixture
    .add("ic.nb", "Transit_Router_Port", { name: "p1", chassis: "gw1", mac: MAC, networks: ["10.9.0.1/30"] })
    .add("ic.nb", "Transit_Router", { name: "tr1", ports: ["p1"] });

const connectToTransitRouter: FixtureMutation = (fixture) =>
  fixture
    .add("az1.nb", "Logical_Router_Port", { name: "p1", options: { "interconn-tr": "p1" }, peer: "lr1-ls1" })
    .add("az1.nb", "Logical_Router", { name: "tr1", ports: ["p1"], options: { "interconn-tr": "tr1" } })
    .set("az1.nb", "Logical_Router_Port", "lr1-ls1", { peer: "p1" });

const disable =
  (table: string, name: string): FixtureMutation =>
  (fixture) =>
    fixture.set("az1.nb", table, name, { enabled: false });

const ROUTER_PORT = {
  name: "ts1-az1",
  kind: "router",
  transit: "ts1",
  zone: "az1",
  router: "lr1",
  routerPort: "lr1-ts1",
  routerId: labelToUuid("nb", "Logical_Router", "lr1"),
  mac: "aa:aa:aa:aa:aa:01",
  addresses: ["169.254.100.1/24"],
  isRegistered: true,
  isEnabled: true,
  pinnedTo: null,
  published: "gw1",
  active: "gw1",
};

test.each<[string, FixtureMutation[], object]>([
  ["is healthy", [], {}],
  ["is not claimed", [bind(null)], { active: null }],
  ["has failed over in SB only", [addChassis("gw3", "registered"), bind("gw3")], { active: "gw3" }],
  ["has a pinned router", [pinRouter], { pinnedTo: "gw1" }],
  ["has a disabled router", [disable("Logical_Router", "lr1")], { isEnabled: false }],
  ["has a disabled router port", [disable("Logical_Router_Port", "lr1-ts1")], { isEnabled: false }],
  ["has a disabled switch port", [disable("Logical_Switch_Port", "ts1-az1")], { isEnabled: false }],
  [
    "is not registered yet",
    [(fixture) => fixture.drop("ic.sb", "Port_Binding", "ts1-az1")],
    { isRegistered: false, published: null },
  ],
  [
    "has a name that another zone has registered",
    [(fixture) => fixture.set("ic.sb", "Port_Binding", "ts1-az1", { availability_zone: "az2" })],
    { isRegistered: false, published: null },
  ],
  [
    "has a new address that is not published yet",
    [
      (fixture) =>
        fixture.set("az1.nb", "Logical_Router_Port", "lr1-ts1", { networks: ["169.254.100.7/24"] }),
    ],
    {},
  ],
])("resolves a router's port that %s", (_, mutations, expected) => {
  const deployment = new DeploymentState(buildFixture(...mutations).dumps);
  expect(listPorts(deployment, "az1")).toMatchObject([{ ...ROUTER_PORT, ...expected }]);
});

test.each<[string, FixtureMutation[], object]>([
  [
    "a port of type switch",
    [
      addSwitchPort({ type: "switch", options: { "requested-chassis": "gw1" } }),
      register({ transit_switch: "ts1", address: "unknown", gateway: "gw1" }),
    ],
    { kind: "switch", transit: "ts1", router: undefined, mac: null, addresses: [] },
  ],
  [
    "a Transit_Switch_Port",
    [
      declareSwitchPort,
      addSwitchPort({ options: { "interconn-tsp": "p1" } }),
      register({ transit_switch: "ts1", address: `${MAC} 169.254.100.9`, gateway: "gw1" }),
    ],
    {
      kind: "Transit_Switch_Port",
      transit: "ts1",
      router: undefined,
      mac: MAC,
      addresses: ["169.254.100.9"],
    },
  ],
  [
    "a transit router port",
    [declareRouterPort, connectToTransitRouter, register({ type: "transit-router-port", address: MAC })],
    { kind: "Transit_Router_Port", transit: "tr1", router: "lr1", mac: MAC, addresses: ["10.9.0.1/30"] },
  ],
])("resolves %s as pinned and bound", (_, mutations, expected) => {
  const [port] = listPorts(new DeploymentState(buildFixture(...mutations).dumps), "az1");
  expect(port).toMatchObject({
    name: "p1",
    zone: "az1",
    isEnabled: true,
    pinnedTo: "gw1",
    active: "gw1",
    ...expected,
  });
});

test.each<[string, FixtureMutation, object]>([
  ["Transit_Switch_Port", declareSwitchPort, { transit: "ts1", addresses: ["169.254.100.9"] }],
  ["Transit_Router_Port", declareRouterPort, { transit: "tr1", addresses: ["10.9.0.1/30"] }],
])("a %s that no zone has registered is pinned but not bound", (kind, declare, expected) => {
  expect(
    listDeclaredPorts(new DeploymentState(buildFixture(...[declare]).dumps)).map(summarize),
  ).toMatchObject([
    { kind, zone: undefined, mac: MAC, isEnabled: null, pinnedTo: "gw1", active: null, ...expected },
  ]);
});

test("a port that is still registered on its former transit switch is listed on both switches", () => {
  const fixture = new DeploymentFixture().set("ic.sb", "Port_Binding", "ts1-az1", { transit_switch: "ts2" });
  expect(listPorts(new DeploymentState(fixture.dumps), "az1")).toMatchObject([
    { ...ROUTER_PORT, transit: "ts2", router: undefined, routerPort: undefined },
    { ...ROUTER_PORT, isRegistered: false, published: null },
  ]);
});

test("a VM port on a transit switch is not a transit port", () => {
  const deployment = new DeploymentState(buildFixture(...[addSwitchPort({ addresses: [MAC] })]).dumps);
  expect(listPorts(deployment, "az1").map(({ name }) => name)).toEqual(["ts1-az1"]);
});

test("the port of a zone that was not read has the facts of IC-SB, and its enabled state is unknown", () => {
  const { dumps } = new DeploymentFixture();
  expect(listPorts(new DeploymentState({ ...dumps, zones: dumps.zones.slice(1) }), "az1")).toMatchObject([
    { ...ROUTER_PORT, router: undefined, routerPort: undefined, isEnabled: null },
  ]);
});

test("a row that another zone registers under the name of its remote port resolves to no router", () => {
  const fixture = new DeploymentFixture().set("ic.sb", "Port_Binding", "ts1-az1", {
    availability_zone: "az2",
  });
  const deployment = new DeploymentState(fixture.dumps);
  const binding = deployment.ic.icSbIndexes.portByName.get("ts1-az1");
  assert(binding !== undefined);
  expect(summarize(resolveRegisteredPort(deployment, binding))).toMatchObject({
    zone: "az2",
    router: undefined,
  });
});

test.each([
  ["ts1-az2", "az2"],
  ["p1", "az1"],
  ["missing", undefined],
])("without IC-SB, the owner of port %s is %s according to NB", (port, zone) => {
  const { dumps } = buildFixture(...[connectToTransitRouter]);
  const icSb = {
    database: "icSb",
    remote: "unix:ic-sb.sock",
    kind: "unreachable",
    reason: "connection refused",
  } as const;
  expect(findPortOwner(new DeploymentState({ ...dumps, icSb }).withOptionalIc(), port)?.name).toBe(zone);
});
