// Tests the incremental analysis while IC-NB or IC-SB is down.

import { afterEach, beforeEach, describe, expect, test, vi } from "vitest";
import { brokenPath } from "#analysis/doctor/checks/routes/broken-path";
import { FindingConfirmer } from "#analysis/doctor/index";
import { KeptBaseline } from "#analysis/monitoring/losses/kept-baseline";
import { buildMonitorDiagnosis } from "#analysis/monitoring/reports/monitor-diagnosis";
import { runSteps } from "#core/util/steps";
import { DeploymentState } from "#deployment/state/deployment-state";
import type { FixtureMutation } from "#test/harness/analysis/fixture-mutations";
import { buildDeployment, forgetRoutes } from "#test/harness/analysis/fixture-mutations";
import { addChassis } from "#test/unit/deployment/gateway-mutations";
import { buildUnreachable } from "#test/unit/deployment/state/dump-fixtures";
import { addAssertion } from "../doctor/cases/ports.ts";
import { buildTenantFixture, getTenantNames } from "../doctor/tenant-fixture.ts";
import {
  DAY_MS,
  diagnoseDirectly,
  Follower,
  omitDatabases,
  POSTPONE_ALL_SHARDS,
  TIMEOUT_MS,
} from "./follower.ts";
import { createHistory, listChanges, SETTLE_MS } from "./history-fixtures.ts";
import { buildTenants, disablePort, dropTraffic, followLoss, listFaults } from "./two-tenants.ts";

beforeEach(() => void vi.useFakeTimers({ toFake: ["performance"] }));
afterEach(() => void vi.useRealTimers());

describe.each(["icNb", "icSb"] as const)("while %s is down", (database) => {
  const buildOutage = (...mutations: FixtureMutation[]) => {
    const fixture = buildTenantFixture(2);
    for (const mutate of mutations) mutate(fixture);
    return new DeploymentState({ ...fixture.dumps, [database]: buildUnreachable(database) });
  };

  test("working paths stay reachable, and no zone or tenant is healthy", () => {
    const follower = followLoss().change(buildOutage()).advance(TIMEOUT_MS);
    const { paths, zones, tenants, lostPaths } = follower.report.health;
    expect(paths).toMatchObject(Array(2).fill({ counts: { reachable: 2, unknown: 0 } }));
    expect([...zones, ...tenants]).toMatchObject(Array(4).fill({ state: "unknown" }));
    expect([follower.codes, lostPaths]).toEqual([[], []]);
    expect(follower.change(buildTenants()).advance(TIMEOUT_MS).report.health.lostPaths).toEqual([]);
  });

  test("the paths to a peer are still counted, and are not lost", () => {
    const { zones, ...ic } = buildTenantFixture(2).dumps;
    const dumps = { ...ic, zones: zones.slice(0, 1) };
    const follower = new Follower(new DeploymentState(dumps)).advance(TIMEOUT_MS);
    follower.change(new DeploymentState({ ...dumps, [database]: buildUnreachable(database) }));
    expect(follower.advance(TIMEOUT_MS).codes).toEqual([]);
    const counts = database === "icSb" ? { unknown: 2, peer: 0 } : { unknown: 0, peer: 2 };
    expect(follower.report.health.paths).toMatchObject([{ counts }, { counts }]);
  });

  test("an earlier loss and a new one are reported, also after the outage", () => {
    const follower = followLoss(dropTraffic(2));
    const listLost = (state: DeploymentState) => {
      const { lostPaths } = follower.change(state).advance(TIMEOUT_MS).report.health;
      return [...new Set(lostPaths.map(({ transits, grade }) => `${transits} ${grade}`))].sort();
    };
    expect(listLost(buildOutage(dropTraffic(2)))).toEqual(["ts2 closed"]);
    expect(follower.losses).toEqual(["IC0655 az1"]);
    for (const build of [buildOutage, buildTenants])
      expect(listLost(build(dropTraffic(1), dropTraffic(2)))).toEqual(["ts1 closed", "ts2 closed"]);
  });

  const listLostTransits = ({ report }: Follower) => [
    ...new Set(report.health.lostPaths.map(({ transits, grade }) => `${transits} ${grade}`)),
  ];
  const buildMany = (count: number, ...mutations: FixtureMutation[]) => {
    const fixture = buildTenantFixture(count);
    for (const mutate of mutations) mutate(fixture);
    return new DeploymentState(fixture.dumps);
  };
  const omitOtherZone = ({ dumps, rows }: DeploymentState) =>
    new DeploymentState(
      { ...dumps, zones: dumps.zones.slice(0, 1) },
      { ...rows, zones: rows.zones.slice(0, 1) },
    );

  test("a policy is evaluated only in the shard of its tenant, and its loss keeps its time after the outage", () => {
    const healthy = buildMany(5);
    const follower = new Follower(healthy).change(omitDatabases(healthy, database)).advance(TIMEOUT_MS);
    const observe = vi.spyOn(FindingConfirmer.prototype, "observeInSteps");
    const blocked = buildMany(5, dropTraffic(5));
    follower.change(omitDatabases(blocked, database));
    const traced = observe.mock.calls.filter(([, checks]) => checks.includes(brokenPath));
    observe.mockRestore();
    expect(traced.map(([{ scope }]) => scope?.selector.switches)).toEqual([["ts5"]]);
    expect(listLostTransits(follower.advance(TIMEOUT_MS))).toEqual(["ts5 closed"]);
    const listTimes = () => follower.report.health.lostPaths.map(({ startedAt }) => startedAt);
    const times = listTimes();
    expect(listLostTransits(follower.change(blocked))).toEqual(["ts5 closed"]);
    expect(listTimes()).toEqual(times);
  });

  test("a loss that begins before the first evaluation of the outage is reported during the outage", () => {
    const follower = followLoss().change(buildOutage(dropTraffic(2)));
    expect(listLostTransits(follower.advance(TIMEOUT_MS))).toEqual(["ts2 closed"]);
  });

  test("a monitor that starts during the outage reports a loss until it is repaired", () => {
    const follower = new Follower(buildOutage()).change(buildOutage(dropTraffic(2)));
    expect(listLostTransits(follower.advance(TIMEOUT_MS))).toEqual(["ts2 closed"]);
    expect(listLostTransits(follower.change(buildTenants(dropTraffic(2))))).toEqual(["ts2 closed"]);
    expect(listLostTransits(follower.change(buildTenants()))).toEqual([]);
  });

  test("a path to a peer that closes during the outage is reported afterwards", () => {
    const [healthy, blocked] = [omitOtherZone(buildTenants()), omitOtherZone(buildTenants(dropTraffic(2)))];
    const follower = new Follower(healthy).change(omitDatabases(healthy, database)).advance(TIMEOUT_MS);
    expect(listLostTransits(follower)).toEqual([]);
    follower.change(omitDatabases(blocked, database)).advance(2 * DAY_MS);
    expect(listLostTransits(follower.change(blocked).advance(TIMEOUT_MS))).toEqual(["ts2 closed"]);
  });

  test("an undo during the outage is not a loss afterwards", () => {
    const follower = new Follower(buildTenants(dropTraffic(2, "tcp")));
    follower.change(buildTenants(dropTraffic(2, "udp"))).advance(TIMEOUT_MS);
    for (const match of ["udp", "tcp"])
      follower.change(buildOutage(dropTraffic(2, match))).advance(TIMEOUT_MS);
    expect(listLostTransits(follower)).toEqual([]);
    follower.change(buildTenants(dropTraffic(2, "tcp")));
    expect(listLostTransits(follower.advance(TIMEOUT_MS))).toEqual([]);
  });

  test("an added tenant is evaluated, and a deleted one is unknown until the outage ends", () => {
    const follower = new Follower(buildMany(5));
    const count = (state: DeploymentState) => {
      const { paths, ports, tenants } = follower.change(state).advance(TIMEOUT_MS).report.health;
      const known = paths.filter(({ counts }) => counts.reachable > 0);
      return { tenants: tenants.length, ports: ports.length, reachable: known.length };
    };
    expect(count(omitDatabases(buildMany(9), database))).toMatchObject({ tenants: 9, reachable: 9 });
    expect(count(omitDatabases(buildMany(4), database))).toEqual({ tenants: 5, ports: 10, reachable: 4 });
    expect(count(buildMany(4))).toEqual({ tenants: 4, ports: 8, reachable: 4 });
  });

  test.each([0, 1, 2])("the ports and tenants stay, as unknown, with %i configured zones", (zoneCount) => {
    const { dumps } = buildTenantFixture(5);
    const healthy = new DeploymentState({ ...dumps, zones: dumps.zones.slice(0, zoneCount) });
    const follower = new Follower(healthy);
    const before = follower.report.health;
    for (const outage of [omitDatabases(healthy, database), omitDatabases(healthy, "icNb", "icSb")]) {
      const { ports, tenants } = follower.change(outage).advance(TIMEOUT_MS).report.health;
      expect(ports).toMatchObject(Array(10).fill({ state: "unknown" }));
      expect(tenants).toMatchObject(Array(5).fill({ state: "unknown" }));
    }
    expect(follower.change(healthy).report.health).toEqual(before);
  });

  test("the paths to a peer stay unknown after the outage until their shard is evaluated", () => {
    const healthy = omitOtherZone(buildTenants());
    const follower = new Follower(healthy).change(omitDatabases(healthy, database));
    runSteps(follower.incremental.evaluate(healthy, [], POSTPONE_ALL_SHARDS));
    expect(follower.report.isComplete).toBe(false);
    expect(follower.report.health.paths).toMatchObject(Array(2).fill({ counts: { unknown: 2, peer: 0 } }));
  });

  test("a gateway that one tenant's port has bypassed affects the same paths as in a direct read", () => {
    const bypass: FixtureMutation = (fixture) => {
      const { port, redirect } = getTenantNames(5, 1);
      return fixture
        .add("az1.nb", "Gateway_Chassis", { name: "standby", chassis_name: "gw3", priority: 0 })
        .set("az1.nb", "Logical_Router_Port", port, { gateway_chassis: [port, "standby"] })
        .set("az1.sb", "Port_Binding", redirect, { chassis: "gw3" });
    };
    const build = (...mutations: FixtureMutation[]) =>
      omitDatabases(buildMany(5, addChassis("gw3", "registered"), ...mutations), database);
    const follower = new Follower(build()).change(build(bypass)).advance(TIMEOUT_MS);
    const served = buildMonitorDiagnosis(follower.advance(TIMEOUT_MS).report);
    expect(served.diagnosis.paths).toEqual(diagnoseDirectly(build(bypass)).diagnosis.paths);
  });

  test("a tenant's fault keeps its labels, so it does not page again", () => {
    const follower = followLoss(disablePort).change(buildOutage(disablePort)).advance(TIMEOUT_MS);
    expect(listFaults(follower)).toEqual(["ts1 failed IC0412"]);
  });

  test("the finding of a skipped check clears only after the outage", () => {
    const follower = followLoss((fixture) => fixture.stopController("az1"));
    const history = createHistory();
    expect(listChanges(history, follower.report)).toEqual(["open IC0215"]);
    expect(listChanges(history, follower.change(buildOutage()).advance(SETTLE_MS).report)).toEqual([]);
    listChanges(history, follower.change(buildTenants()).report);
    expect(listChanges(history, follower.advance(SETTLE_MS).report)).toEqual(["repaired IC0215"]);
  });

  test("an overdue change is not cleared when the outage ends", () => {
    const stuck = buildDeployment(forgetRoutes);
    const follower = new Follower(stuck).advance(TIMEOUT_MS);
    const { codes } = follower;
    const history = createHistory();
    expect(listChanges(history, follower.report)).not.toEqual([]);
    follower.change(omitDatabases(stuck, database)).advance(TIMEOUT_MS);
    expect(listChanges(history, follower.change(stuck).report)).toEqual([]);
    expect(follower.codes).toEqual(codes);
  });

  test("a confirmed finding is not cleared if a change is pending when the outage ends", () => {
    const assertMissingRouter: FixtureMutation = (fixture) =>
      addAssertion(fixture, { from: "az2/lr2", to: "az1/blue", expect: "reachable" });
    const faulty = buildDeployment(assertMissingRouter);
    const follower = new Follower(faulty).advance(TIMEOUT_MS);
    const { codes } = follower;
    expect(codes).not.toEqual([]);
    follower.change(omitDatabases(faulty, database)).advance(TIMEOUT_MS);
    expect(follower.change(buildDeployment(assertMissingRouter, forgetRoutes)).codes).toEqual(codes);
  });

  test("a new loss keeps no baseline of the whole deployment after the outage", () => {
    const follower = followLoss()
      .change(buildOutage())
      .change(buildOutage(dropTraffic(2)));
    follower.change(buildTenants(dropTraffic(2))).advance(TIMEOUT_MS);
    const evaluate = vi.spyOn(KeptBaseline.prototype, "evaluate");
    follower.change(buildTenants());
    // These are the state before the outage, and the last state in which the paths worked.
    expect(evaluate.mock.contexts).toMatchObject(Array(2).fill({ seeds: { switches: ["ts1", "ts2"] } }));
    evaluate.mockRestore();
  });

  test("a failover that the other zone cannot follow breaks paths", () => {
    const failOver: FixtureMutation = (fixture) =>
      fixture.set("az1.sb", "Port_Binding", `cr-${getTenantNames(1, 1).port}`, { chassis: "gw3" });
    const moved = buildOutage(addChassis("gw3", "registered"), failOver);
    const { health } = followLoss().change(buildOutage()).change(moved).advance(TIMEOUT_MS).report;
    expect(health.findings).toContainEqual(expect.objectContaining({ code: "IC0416", severity: "error" }));
    expect(health.paths.map(({ counts }) => counts.broken)).toEqual([2, 0]);
    expect(health.tenants.map(({ state }) => state)).toEqual(["failed", "unknown"]);
  });
});
