// The topology of a two-zone fixture: ports, routes, findings and filters.
import { describe, expect, it, test } from "vitest";
import { DOCTOR_CHECKS, runChecks } from "#analysis/doctor/index";
import { listRoutes } from "#analysis/explain/index";
import { buildTopology, describeActiveGateway, describeStandbyGateways } from "#analysis/topology/index";
import { orderMatrix } from "#analysis/topology/matrix-order";
import { formatGatewayDrainOption } from "#core/model/index";
import { DeploymentState } from "#deployment/state/deployment-state";
import { DeploymentFixture } from "#test/harness/analysis/deployment-fixture";
import { CASES } from "../doctor/cases/all.ts";

const buildDeploymentTopology = (deployment: DeploymentState) =>
  buildTopology(deployment, runChecks(deployment, DOCTOR_CHECKS));
const buildFixtureTopology = (fixture: DeploymentFixture) =>
  buildDeploymentTopology(new DeploymentState(fixture.dumps));

describe("two healthy zones", () => {
  const deployment = new DeploymentState(new DeploymentFixture().dumps);
  const topology = buildDeploymentTopology(deployment);

  it("each have a port and a router on the transit switch", () => {
    expect(topology.findings).toEqual([]);
    expect(topology.transits).toMatchObject([
      {
        kind: "switch",
        name: "ts1",
        key: 16711682,
        ports: [
          {
            name: "ts1-az1",
            zone: "az1",
            router: "lr1",
            routerPort: "lr1-ts1",
            addresses: ["169.254.100.1/24"],
            gateway: "gw1",
          },
          { name: "ts1-az2", zone: "az2", router: "lr2", gateway: "gw2" },
        ],
      },
    ]);
    expect(topology.zones.map(({ gateways }) => gateways)).toEqual([
      [{ name: "gw1", hostname: "host1", tunnels: ["geneve 10.255.0.1"], drained: false }],
      [{ name: "gw2", hostname: "host2", tunnels: ["geneve 10.255.0.2"], drained: false }],
    ]);
  });

  it("learn each other's route, consistent with listRoutes", () => {
    expect(topology.routes.map(({ port, outcomes }) => [port, outcomes])).toEqual([
      ["ts1-az1", [{ state: "learned", ruleChain: expect.any(Number), ports: ["ts1-az2"] }]],
      ["ts1-az2", [{ state: "learned", ruleChain: expect.any(Number), ports: ["ts1-az1"] }]],
    ]);
    const told = topology.routes.flatMap(({ prefix, state, outcomes }) => [
      `${prefix} ${state}`,
      ...outcomes.flatMap((outcome) => outcome.ports.map(() => `${prefix} ${outcome.state}`)),
    ]);
    expect(told.sort()).toEqual(
      listRoutes(deployment)
        .map(({ prefix, state }) => `${prefix} ${state}`)
        .sort(),
    );
  });
});

test("links a filtered route to the rule chain that rejects it", () => {
  const fixture = new DeploymentFixture()
    .set("az2.nb", "NB_Global", "az2", { options: { "ic-route-denylist": "10.0.1.0/24" } })
    .drop("az2.nb", "Logical_Router_Static_Route");
  fixture.set("az2.nb", "Logical_Router", "lr2", { static_routes: [] });
  const { routes, ruleChains } = buildFixtureTopology(fixture);
  const [outcome] = routes.find(({ prefix }) => prefix === "10.0.1.1/24")?.outcomes ?? [];
  expect(outcome).toMatchObject({ state: "filtered", ports: ["ts1-az2"] });
  expect(
    ruleChains[outcome?.ruleChain ?? -1]?.checks.find(({ state }) => state === "rejected"),
  ).toMatchObject({
    rule: "deny-list",
    decidedBy: { option: "ic-route-denylist" },
  });
});

test("attaches findings to the port that they refer to", () => {
  const options = { "router-port": "lr1-ts9" };
  const fixture = new DeploymentFixture().set("az1.nb", "Logical_Switch_Port", "ts1-az1", { options });
  const { transits, findings } = buildFixtureTopology(fixture);
  const [port] = transits[0]?.ports ?? [];
  expect(port?.findings.length).toBeGreaterThan(0);
  for (const place of port?.findings ?? [])
    expect(findings[place]?.rows.map(({ name }) => name).join()).toMatch(/az1|lr1/);
});

test("lists unavailable databases and omits the results that depend on them", () => {
  const { dumps } = new DeploymentFixture();
  const [az1, az2] = dumps.zones;
  if (az1 === undefined || az2 === undefined) throw new Error("expected two zones");
  const away = { database: "nb", remote: null, kind: "unreachable", reason: "no server" } as const;
  const { zones, routes, unavailable, transits, verdict } = buildDeploymentTopology(
    new DeploymentState({ ...dumps, zones: [az1, { ...az2, nb: away }] }),
  );
  expect(zones.map(({ name, loaded: read }) => [name, read])).toEqual([
    ["az1", true],
    ["az2", false],
  ]);
  expect(transits[0]?.ports[1]).toMatchObject({ active: { name: "gw2", drained: null }, standby: null });
  expect(verdict).toEqual({
    state: "unknown",
    text: "az2 could not be fully checked; 2 paths are unknown",
  });
  expect(unavailable).toMatchObject([{ zone: "az2", reason: expect.stringContaining("no server") }]);
  expect(routes.map(({ ruleChain, outcomes }) => [ruleChain === null, outcomes.length])).toEqual([
    [false, 0],
    [true, 1],
  ]);
});

describe("the gateways of a port", () => {
  /** Adds gateway gw3, which has a higher priority than the active gateway gw1. */
  const addGateway = () =>
    new DeploymentFixture()
      .add("az1.sb", "Encap", { _uuid: "gw3", type: "geneve", ip: "10.255.0.3", chassis_name: "gw3" })
      .add("az1.sb", "Chassis", { name: "gw3", encaps: ["gw3"], other_config: { "is-interconn": "true" } })
      .add(
        "az1.nb",
        "Gateway_Chassis",
        { name: "low", chassis_name: "gw1", priority: 10 },
        { name: "high", chassis_name: "gw3", priority: 20 },
      )
      .set("az1.nb", "Logical_Router_Port", "lr1-ts1", { gateway_chassis: ["low", "high"] });
  const describeGateways = (fixture: DeploymentFixture) => {
    const port = buildFixtureTopology(fixture).transits[0]?.ports[0];
    return port && [describeActiveGateway(port), describeStandbyGateways(port)];
  };

  it("follow the binding instead of the priorities, even if the bypassed gateway is not registered", () => {
    expect(describeGateways(addGateway())).toEqual([
      "active gw1",
      "no standby; gw3 (not working, not in IC-SB)",
    ]);
  });

  it("mark an unregistered standby", () => {
    const fixture = addGateway().set("az1.nb", "Gateway_Chassis", "high", { priority: 5 });
    expect(describeGateways(fixture)).toEqual(["active gw1", "standby gw3 (not in IC-SB)"]);
  });

  it("do not count a gateway as a standby if the port has bypassed it", () => {
    const fixture = addGateway().add("ic.sb", "Gateway", {
      name: "gw3",
      availability_zone: "az1",
      encaps: [],
    });
    expect(describeGateways(fixture)).toEqual(["active gw1", "no standby; gw3 (not working)"]);
  });

  it("include no standby if the router is pinned", () => {
    const fixture = addGateway()
      .set("az1.nb", "Logical_Router", "lr1", { options: { chassis: "gw1" } })
      .drop("az1.sb", "Port_Binding", "cr-lr1-ts1")
      .set("az1.sb", "Port_Binding", "lr1-ts1", { chassis: "gw1" })
      .set("ic.sb", "Port_Binding", "ts1-az1", { gateway: "" });
    expect(describeGateways(fixture)).toEqual(["active gw1 (not in IC-SB)", "no standby"]);
  });

  it("come from IC-NB for a transit router port", () => {
    const fixture = new DeploymentFixture()
      .add("ic.nb", "Transit_Router", { name: "tr1", ports: ["tr1-az1"] })
      .add("ic.nb", "Transit_Router_Port", { name: "tr1-az1", chassis: "gw1" })
      .add("ic.sb", "Port_Binding", {
        logical_port: "tr1-az1",
        transit_switch: "tr1",
        availability_zone: "az1",
        tunnel_key: 1,
        type: "transit-router-port",
      });
    const router = buildFixtureTopology(fixture).transits.find(({ kind }) => kind === "router");
    expect(router?.ports.map(describeActiveGateway)).toEqual(["active gw1"]);
  });

  it("show a failover that has not reached IC-SB, and a drained gateway", () => {
    const fixture = addGateway()
      .set("az1.sb", "Port_Binding", "cr-lr1-ts1", { chassis: "gw3" })
      .set("az1.nb", "NB_Global", "az1", { options: { [formatGatewayDrainOption("gw1")]: "{}" } });
    expect(describeGateways(fixture)).toEqual(["active gw3 (not in IC-SB)", "standby gw1 (drained)"]);
  });
});

test.each([
  [[], "healthy", "Both zones are healthy"],
  [["az1"], "failed", "az1 has failed"],
  [["az1", "az2"], "failed", "Both zones have failed"],
])("with the controllers of %j stopped, the verdict is %s: %s", (stopped, state, text) => {
  const fixture = new DeploymentFixture();
  for (const zone of stopped) fixture.stopController(zone);
  expect(buildFixtureTopology(fixture).verdict).toEqual({ state, text });
});

test("with two failed zones, the first cause of each is a main cause", () => {
  const fixture = new DeploymentFixture().set("az1.nb", "Logical_Router_Port", "lr1-ts1", { enabled: false });
  for (const zone of ["az1", "az2"]) fixture.stopController(zone);
  const { causes, nextSteps } = buildFixtureTopology(fixture);
  expect(causes.filter(({ isMain }) => isMain).flatMap(({ zones }) => zones)).toEqual(["az1", "az2"]);
  expect(causes.length).toBeGreaterThan(2);
  expect(nextSteps).not.toEqual([]);
});

test.each(CASES.filter(({ code }) => ["IC0412", "IC0416", "IC0606", "IC0701"].includes(code)))(
  "the fault of $code has a main cause and a next step (case %$)",
  ({ mutate }) => {
    const fixture = new DeploymentFixture();
    mutate(fixture);
    const { verdict, causes, violatedAssertions, nextSteps } = buildFixtureTopology(fixture);
    if (verdict.state !== "failed" && verdict.state !== "degraded") return;
    expect(verdict.text).not.toMatch(/;.*;|healthy/);
    expect([...causes.filter(({ isMain }) => isMain), ...violatedAssertions]).not.toEqual([]);
    expect(nextSteps).not.toEqual([]);
  },
);

test.each([
  ["2026-01-01T00:00:00.000Z", { since: "2026-01-01T00:00:00.000Z" }],
  [null, { predatesMonitor: true }],
])("a violated assertion has the start %s of its finding", (since, onset) => {
  const fixture = new DeploymentFixture();
  CASES.find(({ code }) => code === "IC0652")?.mutate(fixture);
  const deployment = new DeploymentState(fixture.dumps);
  const report = runChecks(deployment, DOCTOR_CHECKS);
  const findings = report.findings.map((finding) => ({ ...finding, since }));
  expect(buildTopology(deployment, { ...report, findings }).violatedAssertions).toMatchObject([onset]);
});

test("orderMatrix groups similar rows and columns and puts empty rows last", () => {
  // The even rows and columns form one group, and the odd rows and columns form another.
  const marks = [0, 1, 2, 3].flatMap((row) =>
    [0, 1, 2, 3].filter((column) => column % 2 === row % 2).map((column) => [row, column] as const),
  );
  const { rows, columns } = orderMatrix(6, 4, marks);
  expect(rows.slice(0, 4).map((row) => row % 2)).toEqual([0, 0, 1, 1]);
  expect(columns.map((column) => column % 2)).toEqual([0, 0, 1, 1]);
  expect(rows.slice(4)).toEqual([4, 5]);
  expect(orderMatrix(2, 2, [])).toEqual({ rows: [0, 1], columns: [0, 1] });
});
