// Tests that the paths of a zone whose NB is unreadable stay in the counts, and are evidence for nothing.

import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { DOCTOR_CHECKS, runChecks } from "#analysis/doctor/index";
import { buildMonitorDiagnosis } from "#analysis/monitoring/reports/monitor-diagnosis";
import { summarizeReachability } from "#analysis/paths/summary";
import { analyzeReachability } from "#analysis/reachability/index";
import { computeStatus } from "#analysis/status/status";
import { buildTopology } from "#analysis/topology/index";
import { DeploymentState } from "#deployment/state/deployment-state";
import { findZonePaths } from "#operations/zone/zone-paths";
import { DeploymentFixture } from "#test/harness/analysis/deployment-fixture";
import { Follower, omitDatabases, omitNb, TIMEOUT_MS } from "../monitoring/follower.ts";
import { setRoutes } from "./fixtures.ts";

beforeEach(() => void vi.useFakeTimers({ toFake: ["performance"] }));
afterEach(() => void vi.useRealTimers());

// The networks of the fixture have no switches, so their paths are `not-connected` if both zones are read.
const build = (fixture = new DeploymentFixture(3)) => new DeploymentState(fixture.dumps);
const count = (state: DeploymentState) => summarizeReachability(analyzeReachability(state)).counts;

test.each([
  [["az3"], { "not-connected": 2, unknown: 4 }],
  [["az2", "az3"], { "not-connected": 0, unknown: 6 }],
  [["az1", "az2", "az3"], { "not-connected": 0, unknown: 6 }],
])("without the NB of %j, every view has all 6 paths", (zones, expected) => {
  const state = zones.reduce(omitNb, build());
  expect(count(state)).toMatchObject(expected);
  expect(computeStatus(state, { baseline: build() })).toMatchObject({
    state: "unknown",
    paths: { ...expected, broken: 0 },
    losses: { closed: 0, removed: 0 },
  });
  const { destinations } = buildTopology(state, runChecks(state, DOCTOR_CHECKS));
  expect(destinations.flatMap(({ sources }) => sources)).toHaveLength(6);
  const follower = new Follower(build()).change(state).advance(TIMEOUT_MS);
  expect(buildMonitorDiagnosis(follower.report).diagnosis.paths).toMatchObject(expected);
  expect(follower.losses).toEqual([]);
});

test("the monitor counts each path once if IC-NB is unreadable too", () => {
  const follower = new Follower(build()).change(omitDatabases(omitNb(build(), "az3"), "icNb"));
  const { paths } = buildMonitorDiagnosis(follower.advance(TIMEOUT_MS).report).diagnosis;
  expect(paths).toMatchObject({ "not-connected": 2, unknown: 4 });
});

test("the paths between a peer and an unreadable zone are unknown", () => {
  const { dumps } = new DeploymentFixture(3);
  const state = omitNb(new DeploymentState({ ...dumps, zones: dumps.zones.slice(0, 2) }), "az2");
  expect(count(state)).toMatchObject({ broken: 0, unknown: 4 });
});

test("a static route through its port shows a network of an unreadable zone, and nothing else does", () => {
  const fixture = setRoutes(new DeploymentFixture().drop("ic.sb", "Route", "az2"), "drop");
  expect(count(omitNb(build(fixture), "az2")).unknown).toBe(0);
  setRoutes(fixture, "drop", { ip_prefix: "10.0.2.0/24", nexthop: "169.254.100.2" });
  expect(count(omitNb(build(fixture), "az2")).unknown).toBe(2);
});

test("an inferred path does not prevent the removal of a zone", () => {
  const state = ["az2", "az3"].reduce(omitNb, build());
  expect([...findZonePaths(state, "az3").unknown.keys()]).toEqual(["az1"]);
});
