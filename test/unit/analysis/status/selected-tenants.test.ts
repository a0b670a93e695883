// Tests that the results for some tenants omit the faults, routes and ports of the others.
import { describe, expect, test } from "vitest";
import { DOCTOR_CHECKS, runChecks } from "#analysis/doctor/index";
import { explainRoute, listFailedRules, listRoutes } from "#analysis/explain/index";
import { attributeFindings } from "#analysis/status/attribution";
import { listFaultOwners } from "#analysis/status/fault-owners";
import { listGateways } from "#analysis/status/gateways";
import type { DeploymentStatus } from "#analysis/status/health";
import { omitOtherTenants } from "#analysis/status/selected-findings";
import { computeStatus, deriveStatus, selectShownStatus } from "#analysis/status/status";
import { buildTopology } from "#analysis/topology/index";
import { selectDomains } from "#deployment/scope/select-domains";
import { DeploymentState } from "#deployment/state/deployment-state";
import { DeploymentFixture } from "#test/harness/analysis/deployment-fixture";
import { setRouterPort } from "#test/harness/analysis/fixture-mutations";
import { buildUnreachable } from "#test/unit/deployment/state/dump-fixtures";
import { addAssertion } from "../doctor/cases/ports.ts";
import { buildTenantFixture, releasePort } from "../doctor/tenant-fixture.ts";
import { createDeploymentWithVms } from "../trace/fixtures.ts";
import { buildTaggedTenants, selectRed } from "./tagged-tenants.ts";

const listTenants = ({ transits }: DeploymentStatus) =>
  transits.map(({ name, state, cause }) => `${name} ${state} ${cause}`);
const listZoneStates = ({ zones }: DeploymentStatus) => zones.map(({ state }) => state);

describe("with a disabled port of the tenant blue", async () => {
  const all = await buildTaggedTenants(setRouterPort(1, "r1-2-ts1", { enabled: false }));
  const red = selectRed(all);
  const report = runChecks(all, DOCTOR_CHECKS);
  const redReport = runChecks(red, DOCTOR_CHECKS);

  test("only blue has failed, and it owns the finding", () => {
    const status = deriveStatus(all, report);
    expect(listTenants(status)).toEqual([
      "ts1 healthy null",
      "ts1/blue failed tenant",
      "ts1/red healthy null",
    ]);
    expect(listZoneStates(status)).toEqual(["healthy", "healthy"]);
    const errors = report.findings.filter(({ severity }) => severity === "error");
    expect(
      attributeFindings(all, errors).flatMap((finding) =>
        listFaultOwners(all, finding).map(({ name }) => name),
      ),
    ).toEqual(["ts1/blue"]);
  });

  test("the status of red is healthy, and counts only its own rows and paths", () => {
    const status = computeStatus(red);
    expect(listTenants(status)).toEqual(["ts1 healthy null", "ts1/red healthy null"]);
    expect(status).toMatchObject({
      state: "healthy",
      ic: { transitSwitches: 1, routes: 2 },
      paths: { reachable: 2, broken: 0 },
    });
    expect(status.zones[1]?.text).toBe("1 gateway, 1 port, 1 route advertised, 1 learned");
  });

  test("the finding is shown for blue, but not for red", () => {
    const blue = selectDomains(all, { routers: ["az2/r2-2"] });
    expect(computeStatus(blue).state).toBe("failed");
    expect(omitOtherTenants(red, redReport).findings.filter(({ severity }) => severity === "error")).toEqual(
      [],
    );
  });

  test("red keeps the findings of its zones", () => {
    const stopped = new DeploymentState(new DeploymentFixture().stopController("az1").dumps);
    const { findings } = runChecks(stopped, DOCTOR_CHECKS);
    expect(omitOtherTenants(red, { ...redReport, findings }).findings).toMatchObject([{ code: "IC0215" }]);
  });

  test("red keeps the skipped checks of the zones, of the whole switch and of its own tag", () => {
    const skipped = [
      {},
      { transit: "ts1" },
      { transit: "ts1", tenant: "ts1/red" },
      { transit: "ts1", tenant: "ts1/blue" },
    ].map((owner) => ({ zone: "az1", reason: "skipped", failed: false, checks: [], ...owner }));
    expect(omitOtherTenants(red, { ...redReport, skipped }).skipped).toEqual(skipped.slice(0, 3));
  });

  test.each([
    [{ transit: "ts1", tenant: "ts1/red" }, ["healthy", "healthy", "unknown"]],
    [{ transit: "ts1" }, ["unknown", "unknown", "unknown"]],
  ])("a skipped check of %j leaves the zones healthy, and makes ts1, blue and red %j", (owner, states) => {
    const skipped = [
      { zone: "az1", reason: "skipped", failed: false, checks: ["IC0412" as const], ...owner },
    ];
    const status = deriveStatus(all, { ...report, findings: [], skipped });
    expect([listZoneStates(status), status.transits.map(({ state }) => state)]).toEqual([
      ["healthy", "healthy"],
      states,
    ]);
  });

  test("the routes, gateways and topology of red omit blue", () => {
    expect(
      listRoutes(red)
        .map(({ router, state }) => `${router} ${state}`)
        .sort(),
    ).toEqual(["r1-1 advertised", "r1-1 learned", "r2-1 advertised", "r2-1 learned"]);
    expect(listGateways(red).ports.map(({ name }) => name)).toEqual(["r1-1-ts1", "r2-1-ts1"]);
    const { state, transits, tenants } = buildTopology(red, redReport);
    expect(transits.flatMap(({ ports }) => ports.map(({ name }) => name))).toEqual(["ts1-r1-1", "ts1-r2-1"]);
    expect([state, ...tenants.map(({ name }) => name)]).toEqual(["healthy", "ts1", "ts1/red"]);
  });

  test("the topology has the ports, the verdict and the next step of each tenant", () => {
    const failed = { causes: [{ state: "failed" }], nextSteps: [{ text: "for ts1/blue (IC0412)" }] };
    const { tenants } = buildTopology(all, report);
    expect(tenants).toMatchObject([
      {
        kind: "switch",
        name: "ts1",
        verdict: { text: "ts1/blue has failed; ts1/red is healthy" },
        ...failed,
      },
      {
        transit: "ts1",
        ports: ["ts1-r1-2", "ts1-r2-2"],
        verdict: { text: "ts1/blue has failed" },
        ...failed,
      },
      { ports: ["ts1-r1-1", "ts1-r2-1"], verdict: { text: "ts1/red is healthy" }, causes: [], nextSteps: [] },
    ]);
    expect(tenants[0]).not.toHaveProperty("ports");
  });

  test("a route of red is explained for blue only if the query names a router of blue", () => {
    const query = { text: "10.1.1.0/24", from: null };
    expect(explainRoute(all, { ...query, to: null })).toMatchObject({
      verdict: "learned",
      routers: [{ router: "r2-1" }],
    });
    const { verdict, paths } = explainRoute(all, { ...query, to: { zone: "az2", router: "r2-2" } });
    expect([verdict, listFailedRules(paths[0]?.learnResults[0]?.checks ?? [])[0]]).toMatchObject([
      "rejected",
      { reason: "tag", decidedBy: { routeTag: "red" } },
    ]);
    expect(explainRoute(red, { text: "10.2.2.0/24", from: null, to: null }).verdict).toBe("not-found");
  });
});

test("a fault of a port whose tag cannot be read makes the other tenants unknown", async () => {
  const all = await buildTaggedTenants((fixture) =>
    fixture.set("az1.nb", "Logical_Switch_Port", "ts1-r1-2", { options: { "router-port": "missing" } }),
  );
  expect(computeStatus(selectRed(all)).transits.find(({ tag }) => tag === "red")).toMatchObject({
    state: "unknown",
    text: "a port on ts1 has a fault (IC0401), and its tenant is unknown; check the whole switch",
  });
});

test.each([
  ["az1/r1-1", "az2/r2-1", 1, 0],
  ["az1/r1-2", "az2/r2-1", 0, 1],
  ["az1/r1-2", "az2/r2-2", 0, 0],
])(
  "an assertion from %s to %s gives red %i satisfied and %i violated",
  async (from, to, satisfied, violated) => {
    const all = await buildTaggedTenants((fixture) => addAssertion(fixture, { from, to }));
    expect(computeStatus(selectRed(all)).assertions).toMatchObject({ satisfied, violated });
  },
);

test("the paths that a policy has closed since the baseline count as broken only for their tenant", async () => {
  const baseline = await buildTaggedTenants();
  const all = await buildTaggedTenants((fixture) =>
    fixture
      .add("az1.nb", "Logical_Router_Policy", { _uuid: "drop", priority: 1, match: "ip4", action: "drop" })
      .set("az1.nb", "Logical_Router", "r1-2", { policies: ["drop"] }),
  );
  const report = runChecks(all, DOCTOR_CHECKS, { baseline });
  const { paths } = deriveStatus(all, report);
  expect([paths?.broken, (report.paths?.blocked ?? 0) - (paths?.blocked ?? 0)]).toEqual([2, 2]);
  expect(deriveStatus(selectRed(all), report).paths).toEqual(report.paths);
});

test("a router that has lost its transit port stays in its tenant", async () => {
  const all = await buildTaggedTenants((fixture) =>
    fixture.set("az1.nb", "Logical_Switch_Port", "ts1-r1-2", { options: { "router-port": "missing" } }),
  );
  const status = computeStatus(all);
  expect(status.detachedRouters).toEqual([]);
  expect(listTenants(status)).toContain("ts1/blue failed tenant");
  expect(listTenants(status)).toContain("ts1/(untagged) failed tenant");
  expect(listZoneStates(status)).toEqual(["healthy", "healthy"]);
});

test("a port without a gateway makes its zone unknown if the other tenants were not read", () => {
  const all = new DeploymentState(releasePort(buildTenantFixture(2), 1).dumps);
  expect(listZoneStates(computeStatus(all))).toEqual(["healthy", "healthy"]);
  const status = computeStatus(selectDomains(all, { switches: ["ts1"] }));
  expect([listZoneStates(status), listTenants(status)]).toEqual([
    ["unknown", "healthy"],
    ["ts1 failed tenant"],
  ]);
});

test("a zone without a port on the selected switch is not called unattached", () => {
  const all = new DeploymentState(
    new DeploymentFixture().add("ic.nb", "Transit_Switch", { name: "ts2" }).dumps,
  );
  expect(computeStatus(selectDomains(all, { switches: ["ts2"] })).zones[0]).toMatchObject({
    mode: "unattached",
    text: "no transit ports in the selected routing domains",
  });
});

describe("the status of one zone", () => {
  const select = (deployment: DeploymentState, zone: string) =>
    selectShownStatus(deployment, deriveStatus(deployment, runChecks(deployment, DOCTOR_CHECKS)), [zone]);

  test("is affected if another zone breaks its paths", () => {
    const { dumps } = createDeploymentWithVms().set("az1.nb", "Logical_Router_Port", "lr1-ts1", {
      enabled: false,
    });
    expect(select(new DeploymentState(dumps), "az2")).toMatchObject({
      state: "affected",
      zones: [{ zone: "az2", state: "healthy", text: "paths are broken by a fault in az1" }],
    });
    const own = select(new DeploymentState(dumps), "az1");
    expect([own.state, own.zones[0]?.isAffected]).toEqual(["failed", undefined]);
  });

  test("lists the unavailable IC databases, but not those of other zones", () => {
    const { dumps } = new DeploymentFixture();
    const zones = dumps.zones.map((zone) => ({ ...zone, sb: buildUnreachable("sb") }));
    const { unavailable, ic } = select(
      new DeploymentState({ ...dumps, zones, icNb: buildUnreachable("icNb") }),
      "az2",
    );
    expect(unavailable.map(({ zone }) => zone)).toEqual([null, "az2"]);
    expect(ic.state).toBe("unknown");
  });
});

describe("a peer", () => {
  const UNTESTED = { state: "unknown", text: "did not respond", hint: "ask its operator" } as const;

  test.each([
    [true, { ...UNTESTED, cause: "unresponsive" }, "unknown", true],
    [true, UNTESTED, "peer", true],
    [true, { state: "working", text: "responded" }, "peer", undefined],
    [false, { ...UNTESTED, cause: "unresponsive" }, "peer", undefined],
  ] as const)("after a probe (%s) with the result %j is %s", (incremented, controller, state, isSilent) => {
    const { dumps } = new DeploymentFixture().setLiveness("az2", { controller });
    const zones =
      dumps.liveness?.zones.map((zone) => (zone.zone === "az2" ? { ...zone, configIndex: null } : zone)) ??
      [];
    const liveness = dumps.liveness && { ...dumps.liveness, zones, incremented };
    const deployment = new DeploymentState({ ...dumps, zones: dumps.zones.slice(0, 1), liveness });
    const peer = deriveStatus(deployment, { findings: [], skipped: [], paths: null }).zones[1];
    expect([peer?.state, peer?.isSilent]).toEqual([state, isSilent]);
    const unknown = peer?.steps.filter((step) => step.state === "unknown").map(({ stage }) => stage);
    expect(unknown).toEqual(state === "unknown" ? ["controller"] : []);
  });

  test("makes a transit switch `peer` only if no configured zone uses it", () => {
    const { dumps } = new DeploymentFixture()
      .add("ic.nb", "Transit_Switch", { name: "ts2" }, { name: "ts3" })
      .add("ic.sb", "Port_Binding", {
        logical_port: "ts2-az2",
        transit_switch: "ts2",
        availability_zone: "az2",
        tunnel_key: 1,
      });
    const deployment = new DeploymentState({ ...dumps, zones: dumps.zones.slice(0, 1) });
    expect(listTenants(deriveStatus(deployment, { findings: [], skipped: [], paths: null })).sort()).toEqual([
      "ts1 healthy null",
      "ts2 peer null",
      "ts3 healthy null",
    ]);
  });
});

test.each([
  [{ zone: "az1", failed: false }, ["unknown", "healthy"]],
  [{ zone: "az1", failed: false, transit: "ts1" }, ["unknown", "healthy"]],
  [{ zone: null, failed: true }, ["unknown", "unknown"]],
  [{ zone: null, failed: false }, ["healthy", "healthy"]],
])("with one tenant, the skipped check %j makes the zones %j", (gap, states) => {
  const skipped = [{ ...gap, reason: "skipped", checks: ["IC0412" as const] }];
  const status = deriveStatus(new DeploymentState(new DeploymentFixture().dumps), {
    findings: [],
    skipped,
    paths: null,
  });
  expect(listZoneStates(status)).toEqual(states);
});
