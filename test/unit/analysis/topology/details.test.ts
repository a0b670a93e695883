// Tests the labels of a topology and its causes.
import { describe, expect, test } from "vitest";
import { DOCTOR_CHECKS, runChecks } from "#analysis/doctor/index";
import { analyzeReachability } from "#analysis/reachability/index";
import { toHealth } from "#analysis/status/finding-health";
import { listCauses } from "#analysis/topology/causes";
import { nameComponentState } from "#analysis/topology/component-state";
import { buildDestinations } from "#analysis/topology/destinations";
import { FindingIndex } from "#analysis/topology/finding-index";
import {
  buildTopology,
  describeActiveGateway,
  describeStandbyGateways,
  isPortBound,
} from "#analysis/topology/index";
import { applyPatch, createJsonPatch } from "#analysis/topology/json-patch";
import { describePortRouter } from "#analysis/topology/model";
import type { DeploymentDumps } from "#deployment/state/deployment-state";
import { DeploymentState } from "#deployment/state/deployment-state";
import { STOPPED } from "#test/harness/analysis/deployment-fixture";
import {
  buildFixture,
  forgetRoutes,
  setRouter,
  setRouterPort,
  setZoneOptions,
} from "#test/harness/analysis/fixture-mutations";
import { buildUnreachable } from "#test/unit/deployment/state/dump-fixtures";
import { aggregateInAz2 } from "../doctor/cases/aggregates.ts";
import { setPortOptions } from "../doctor/cases/mutations.ts";
import { nbRef, requireValue } from "../fixes/fix-fixtures.ts";
import { addAcl } from "../reachability/fixtures.ts";
import { HEALTHY, withTenants, withUnreadIc, withZones } from "../status/status-fixtures.ts";
import { createDeploymentWithVms } from "../trace/fixtures.ts";

function build(dumps: DeploymentDumps) {
  const deployment = new DeploymentState(dumps);
  return buildTopology(deployment, runChecks(deployment, DOCTOR_CHECKS));
}

const disablePort = setRouterPort(1, "lr1-ts1", { enabled: false });
const healthy = build(createDeploymentWithVms().dumps);
const broken = build(disablePort(createDeploymentWithVms()).dumps);
const port = requireValue(healthy.transits[0]?.ports[0]);
const UNKNOWN = { state: "unknown", text: "", hint: "" } as const;

test.each([
  [STOPPED, "not working"],
  [UNKNOWN, "unknown"],
  [{ ...UNKNOWN, isOffline: true }, "not tested"],
  [{ ...UNKNOWN, isUntestable: true }, "not tested"],
] as const)("a process with %j is %s", (liveness, name) => {
  expect(nameComponentState(liveness)).toBe(name);
});

test("a port is bound only if both its zone and IC-SB have a gateway", () => {
  expect([port, { ...port, gateway: null }, { ...port, active: null }].map(isPortBound)).toEqual([
    true,
    false,
    false,
  ]);
  expect(describeActiveGateway({ ...port, active: null })).toBe("no active gateway");
  expect(describeStandbyGateways({ ...port, standby: null })).toBe("standby unknown");
});

test("a port is labeled with its router and that router's name in Neutron, or else with its own name", () => {
  const { transits } = build(
    buildFixture(setRouter(1, { external_ids: { "neutron:router_name": "edge" } })).dumps,
  );
  const ports = [...(transits[0]?.ports ?? []), { ...port, router: null }];
  expect(ports.map(describePortRouter)).toEqual(["lr1 (edge)", "lr2", "ts1-az1"]);
});

test("an aggregate and its suppressed route are marked, and sorted by prefix", () => {
  const { routes } = build(aggregateInAz2(buildFixture()).dumps);
  expect(
    routes.map(({ prefix, port, isAggregate, suppressedBy }) => [prefix, port, isAggregate, suppressedBy]),
  ).toEqual([
    ["10.0.1.1/24", "ts1-az1", undefined, undefined],
    ["10.0.2.0/23", "ts1-az2", true, undefined],
    ["10.0.2.1/24", "ts1-az2", undefined, "10.0.2.0/23"],
  ]);
});

test("a rule chain names the rule that fails next", () => {
  const options = [
    setZoneOptions(1, { "ic-route-learn": "false" }),
    setPortOptions({ "ic-route-deny-learn": "10.0.0.0/8" }),
  ];
  const { ruleChains } = build(buildFixture(forgetRoutes, ...options).dumps);
  expect(ruleChains.flatMap(({ next }) => next ?? [])).toEqual([expect.stringContaining("deny")]);
});

test("an affected zone has the next step of the zone at fault, but not its verdict", () => {
  expect(broken.zones).toMatchObject([
    { state: "failed", text: "Zone az1 has failed", nextSteps: [{ text: "for az1 (IC0412)" }] },
    {
      state: "affected",
      text: "Zone az2 is affected (az1 has a fault)",
      nextSteps: [{ text: "for az1 (IC0412)" }],
    },
  ]);
});

test("the impact is stated only if an IC database is unreachable", () => {
  const { impact } = build({ ...buildFixture().dumps, icSb: buildUnreachable("icSb") });
  expect([typeof impact, healthy.impact]).toEqual(["string", undefined]);
});

test("a destination has its sources, with the transit ports of the working paths", () => {
  const ports = ["ts1-az1", "ts1-az2"];
  expect(healthy.destinations.find(({ zone }) => zone === "az2")).toMatchObject({
    prefixes: ["10.0.2.0/24"],
    sources: [
      {
        zone: "az1",
        networkCount: 1,
        verdict: "reachable",
        cause: null,
        sendingPorts: ports,
        receivingPorts: ports,
      },
    ],
  });
});

const listPaths = (dumps: DeploymentDumps) => analyzeReachability(new DeploymentState(dumps)).groups;
const brokenPaths = listPaths(disablePort(createDeploymentWithVms()).dumps);

test("the cause of the paths to a second router refers to the router that was traced", () => {
  const group = requireValue(brokenPaths.find(({ destinations }) => destinations[0]?.zone === "az2"));
  const destinations = group.destinations.flatMap((network) => [network, { ...network, router: "lr3" }]);
  const deployment = new DeploymentState(createDeploymentWithVms().dumps);
  const [traced, other] = buildDestinations(deployment, [{ ...group, destinations }]).destinations.map(
    ({ sources }) => sources[0]?.cause,
  );
  expect(other).toBe(`same cause as for the paths to az2/lr2: ${traced}`);
});

describe("the causes", () => {
  const unknownPaths = listPaths(addAcl(createDeploymentWithVms(), "reg0 == 1").dumps);
  const unchecked = { state: "unknown", text: "not probed" } as const;
  const error = requireValue(broken.findings[0]);

  test("combine the zones and tenants that were not checked for one reason", () => {
    const status = {
      ...withZones(unchecked, {}, unchecked, { ...unchecked, code: "IC0412" }),
      transits: withTenants(unchecked).transits,
    };
    expect(listCauses(status, [], unknownPaths)).toEqual([
      { ...unchecked, zones: ["az1", "az3"], affectedZones: [], isMain: true },
    ]);
  });

  test("include an unreachable IC database", () => {
    expect(listCauses(withUnreadIc("unreachable"), [], [])).toMatchObject([
      { text: "IC-NB: no server", isMain: true, isUnreadable: true },
    ]);
  });

  test("mark the error of one IC database although the other is unreachable", () => {
    const { paths: _paths, ...finding } = error;
    const status = { ...withUnreadIc("unreachable"), ic: { ...HEALTHY.ic, ...toHealth(finding) } };
    expect(listCauses(status, [finding], []).map(({ state, isMain }) => [state, isMain])).toEqual([
      ["failed", true],
      ["unknown", undefined],
    ]);
  });

  test("mark only the zone with an unread database as unreadable, whatever the texts are", () => {
    const unread = { zone: "az2", database: "nb", remote: null, kind: "unreachable", reason: "not" } as const;
    const status = { ...withZones(unchecked, { ...unchecked, text: "other" }), unavailable: [unread] };
    expect(listCauses(status, [], []).map(({ zones, isUnreadable }) => [zones, isUnreadable])).toEqual([
      [["az1"], undefined],
      [["az2"], true],
    ]);
  });

  test("mark the reason of each unchecked zone, even if it starts with another reason", () => {
    const status = withZones(unchecked, { ...unchecked, text: `${unchecked.text} yet` });
    expect(listCauses(status, [], []).map(({ isMain }) => isMain)).toEqual([true, true]);
  });

  test("the health of a zone has the ID of its finding", () => {
    expect(toHealth(error).findingId).toBe(error.id);
  });

  test("explain the broken and the unknown paths that no finding explains", () => {
    expect(listCauses(HEALTHY, [], [...brokenPaths, ...unknownPaths])).toMatchObject([
      { state: "unknown", isMain: true },
      { state: "degraded", isMain: true },
    ]);
    expect(listCauses(HEALTHY, [error], brokenPaths)).toMatchObject([
      { state: "failed", zones: ["az1"], affectedZones: ["az1", "az2"], finding: 0, isMain: true },
    ]);
  });

  test.each([
    ["ID", { text: "first", findingId: "3", code: "IC0404" }, "third"],
    ["code", { text: "third", findingId: "4", code: "IC0404" }, "second"],
    ["state", { text: "combined" }, "first"],
  ])("mark the finding that has the %s of a failed zone", (_, health, expected) => {
    const { paths: _paths, ...finding } = error;
    const findings = [
      { ...finding, text: "first" },
      { ...finding, text: "second", code: "IC0404" as const },
      { ...finding, id: "3", text: "third" },
    ];
    const causes = listCauses(withZones({ state: "failed", ...health }), findings, []);
    expect(causes.filter(({ isMain }) => isMain).map(({ text }) => text)).toEqual([expected]);
  });
});

test("the findings of a zone and of some rows are listed once, in order", () => {
  const [a, b] = [nbRef("Logical_Router", "a"), nbRef("Logical_Router", "b")];
  const finding = requireValue(broken.findings[0]);
  const index = new FindingIndex(new DeploymentState(createDeploymentWithVms().dumps), [
    { ...finding, zone: "az2", rows: [b] },
    { ...finding, zone: "az1", rows: [a] },
    { ...finding, zone: "az1", rows: [] },
  ]);
  expect(index.forRows(a.uuid, undefined, b.uuid)).toEqual([0, 1]);
  expect(index.forZone("az1", a.uuid)).toEqual([1, 2]);
});

describe("a JSON patch", () => {
  test("treats an undefined member as absent", () => {
    const patch = createJsonPatch({ a: undefined, b: 1, c: undefined }, { a: 1, b: undefined, c: undefined });
    expect(patch).toEqual([
      { op: "add", path: "/a", value: 1 },
      { op: "remove", path: "/b" },
    ]);
  });

  test("replaces an array element", () => {
    expect(applyPatch([1, 2], [{ op: "replace", path: "/0", value: 3 }])).toEqual([3, 2]);
  });

  test("is refused if its path does not exist", () => {
    expect(() => applyPatch({}, [{ op: "remove", path: "/a/b/c" }])).toThrow(RangeError);
  });
});
