// Tests how the incremental analysis reports, mutes and forgets the paths that have stopped working.

import { afterEach, beforeEach, describe, expect, test, vi } from "vitest";
import { KeptBaseline } from "#analysis/monitoring/losses/kept-baseline";
import { listZoneStates } from "#analysis/monitoring/reports/infrastructure";
import { buildMonitorDiagnosis } from "#analysis/monitoring/reports/monitor-diagnosis";
import { buildMonitorTopology } from "#analysis/monitoring/reports/monitor-topology";
import { buildStatusResults } from "#commands/icctl/health/results";
import { runSteps } from "#core/util/steps";
import { DeploymentState } from "#deployment/state/deployment-state";
import type { FixtureMutation } from "#test/harness/analysis/fixture-mutations";
import { forgetRoutes, setZoneOptions } from "#test/harness/analysis/fixture-mutations";
import { buildUnreachable } from "#test/unit/deployment/state/dump-fixtures";
import { buildTenantFixture, getTenantNames } from "../doctor/tenant-fixture.ts";
import { addPolicy, addRoutedNetworks } from "../reachability/fixtures.ts";
import { createDeploymentWithVms } from "../trace/fixtures.ts";
import { DAY_MS, Follower, POSTPONE_ALL_SHARDS, TIMEOUT_MS } from "./follower.ts";
import { createHistory, listChanges, SETTLE_MS } from "./history-fixtures.ts";
import { buildTenants, disablePort, dropTraffic, followLoss, listFaults } from "./two-tenants.ts";

beforeEach(() => void vi.useFakeTimers({ toFake: ["performance"] }));
afterEach(() => void vi.useRealTimers());

test("a policy that blocks a working path fails its tenant after the timeout, until it is removed", () => {
  const follower = new Follower().change(buildTenants()).advance(TIMEOUT_MS);
  expect(follower.change(buildTenants(dropTraffic(2))).advance(TIMEOUT_MS - 1).losses).toEqual([]);
  expect(follower.advance(1).losses).toEqual(["IC0655 az1"]);
  const { verdict, causes, nextSteps, tenants, destinations } = buildMonitorTopology(follower.report);
  expect(verdict.text).toBe("1 of 2 transit switches has failed: ts2; 2 paths are broken");
  // The tenant's page must not call the same paths blocked.
  expect(tenants.map((tenant) => tenant.verdict.text)).toEqual(["ts1 is healthy", "ts2 has failed"]);
  const verdicts = destinations.flatMap(({ sources }) =>
    sources.map((own) => `${own.tenants} ${own.verdict}`),
  );
  expect(verdicts.sort()).toEqual(["ts1 reachable", "ts1 reachable", "ts2 broken", "ts2 broken"]);
  expect(causes).toMatchObject([{ text: expect.stringMatching(/^2 paths lost \(closed\): .*policy/) }]);
  expect(nextSteps[0]?.fix.at(-1)?.argv).toContain("mute");
  expect(listFaults(follower)).toEqual(["ts2 failed IC0655"]);
  expect(follower.change(buildTenants()).losses).toEqual([]);
});

test("a path that was blocked at the start is not lost", () => {
  const follower = new Follower().change(buildTenants(dropTraffic(2))).advance(TIMEOUT_MS);
  expect(follower.losses).toEqual([]);
  const sources = buildMonitorTopology(follower.report).destinations.flatMap((own) => own.sources);
  expect(new Set(sources.map(({ verdict }) => verdict))).toEqual(new Set(["reachable", "blocked"]));
});

test("a path that is narrowed is only a note, and is reported when it closes later", () => {
  const follower = followLoss(dropTraffic(2, "tcp.dst == 23"));
  expect(follower.losses).toEqual([]);
  expect(follower.report.health.lostPaths).toMatchObject([{ grade: "narrowed" }, { grade: "narrowed" }]);
  follower.advance(DAY_MS / 2).change(buildTenants(dropTraffic(2, "tcp || udp")));
  expect(follower.advance(DAY_MS - 1).losses).toEqual(["IC0655 az1"]);
});

test("a path that starts to work during another loss, and then closes, is reported too", () => {
  const follower = new Follower().change(buildTenants(dropTraffic(1)));
  follower.change(buildTenants(dropTraffic(2))).change(buildTenants(dropTraffic(1), dropTraffic(2)));
  const { lostPaths } = follower.advance(TIMEOUT_MS).report.health;
  expect(lostPaths.flatMap(({ transits }) => transits).sort()).toEqual(["ts1", "ts1", "ts2", "ts2"]);
});

test("a path that closes while its zone cannot be read is reported afterwards", () => {
  const { dumps } = buildTenantFixture(2);
  const nb = {
    database: "nb",
    remote: "unix:nb.sock",
    kind: "unreachable",
    reason: "connection refused",
  } as const;
  const zones = dumps.zones.map((zone, i) => (i === 0 ? { ...zone, nb } : zone));
  const follower = followLoss().change(new DeploymentState({ ...dumps, zones }));
  expect(follower.advance(TIMEOUT_MS).losses).toEqual([]);
  expect(follower.change(buildTenants(dropTraffic(2))).advance(TIMEOUT_MS).losses).toEqual(["IC0655 az1"]);
});

describe("a policy is edited, so that it opens TCP and closes UDP", () => {
  const buildPolicy = (match: string, ...others: FixtureMutation[]) =>
    buildTenants(dropTraffic(2, match), ...others);
  const followEdit = () => {
    const follower = new Follower(buildPolicy("tcp")).advance(TIMEOUT_MS);
    expect(follower.change(buildPolicy("udp")).advance(TIMEOUT_MS).losses).toEqual(["IC0655 az1"]);
    return follower;
  };

  test("the undo is not a loss, and a repetition of the edit is", () => {
    const follower = followEdit().change(buildPolicy("tcp")).advance(TIMEOUT_MS);
    expect(follower.report.health.lostPaths).toEqual([]);
    expect(follower.change(buildPolicy("udp")).advance(TIMEOUT_MS).losses).toEqual(["IC0655 az1"]);
  });

  test("another edit that closes TCP is a loss", () => {
    const follower = followEdit().change(buildPolicy("ip4 && tcp"));
    expect(follower.advance(TIMEOUT_MS).losses).toEqual(["IC0655 az1"]);
  });

  test("the undo is not a loss after a day either", () => {
    const follower = followEdit().advance(DAY_MS).change(buildPolicy("tcp"));
    expect(follower.advance(TIMEOUT_MS).losses).toEqual([]);
  });

  test("a revert that also closes the paths of a later change reports only these paths", () => {
    const follower = new Follower(buildPolicy("tcp", dropTraffic(1))).advance(TIMEOUT_MS);
    for (const state of [
      buildPolicy("udp", dropTraffic(1)),
      buildPolicy("udp"),
      buildPolicy("tcp", dropTraffic(1)),
    ])
      follower.change(state).advance(TIMEOUT_MS);
    expect(follower.report.health.lostPaths.flatMap(({ transits }) => transits)).toEqual(["ts1", "ts1"]);
  });
});

test("the undo of a policy's edit loses the path to a network that was added after the edit", () => {
  const build = (blocked: string, ...networks: string[]) => {
    const fixture = addRoutedNetworks(createDeploymentWithVms(), networks);
    return new DeploymentState(addPolicy(fixture, { match: `ip4.dst == ${blocked}`, action: "drop" }).dumps);
  };
  const added = "172.16.1.0/24";
  const follower = new Follower(build(added)).advance(TIMEOUT_MS);
  for (const state of [build("10.0.2.0/24"), build("10.0.2.0/24", added), build(added, added)])
    follower.change(state).advance(TIMEOUT_MS).advance(TIMEOUT_MS);
  expect(follower.report.health.lostPaths).toMatchObject([
    { grade: "closed", destinations: [{ prefix: added }] },
  ]);
});

test("a finding does not clear while the NB at either end of its paths cannot be read", () => {
  const follower = followLoss(dropTraffic(2));
  const history = createHistory();
  const follow = (state: DeploymentState) =>
    listChanges(history, follower.change(state).advance(TIMEOUT_MS).report);
  const fixture = buildTenantFixture(2);
  dropTraffic(2)(fixture);
  const { dumps } = fixture;
  expect(follow(new DeploymentState(dumps))).toEqual(["open IC0655"]);
  for (const down of dumps.zones) {
    const zones = dumps.zones.map((zone) => (zone === down ? { ...zone, nb: buildUnreachable("nb") } : zone));
    expect(follow(new DeploymentState({ ...dumps, zones }))).toEqual([]);
  }
  follow(buildTenants());
  expect(listChanges(history, follower.advance(SETTLE_MS).report)).toEqual(["repaired IC0655"]);
});

test("after an outage of NB, the analysis is incomplete until an earlier loss is compared again", () => {
  const fixture = buildTenantFixture(2);
  dropTraffic(2)(fixture);
  const { dumps } = fixture;
  const zones = dumps.zones.map((zone, i) => (i === 0 ? { ...zone, nb: buildUnreachable("nb") } : zone));
  const follower = followLoss(dropTraffic(2));
  const evaluate = vi.spyOn(KeptBaseline.prototype, "evaluate");
  follower.change(new DeploymentState({ ...dumps, zones })).advance(TIMEOUT_MS);
  // An expensive comparison is repeated later than the evaluation of its shard.
  for (const baseline of evaluate.mock.contexts)
    if (baseline instanceof KeptBaseline) baseline.cpuTime = TIMEOUT_MS;
  evaluate.mockRestore();
  expect(follower.change(new DeploymentState(dumps)).losses).toEqual([]);
  expect(follower.report.isComplete).toBe(false);
  expect(follower.advance(2 * TIMEOUT_MS).losses).toEqual(["IC0655 az1"]);
  expect(follower.report.isComplete).toBe(true);
});

test("a path that may have been lost makes its tenant unknown, as in a direct read with a baseline", () => {
  const inbound = `inport == "${getTenantNames(2, 1).port}" && tcp.dst == 443`;
  const { report } = followLoss(dropTraffic(2, `${inbound} && reg0 == 1`));
  expect(buildMonitorDiagnosis(report).diagnosis.paths).toMatchObject({ reachable: 3, unknown: 1 });
  const { transits } = buildStatusResults(buildMonitorDiagnosis(report), []).status;
  expect(transits.map(({ name, state }) => `${name} ${state}`).sort()).toEqual([
    "ts1 healthy",
    "ts2 unknown",
  ]);
});

test("the fault of a restarted controller ends before the shards are evaluated again, and other faults stay", () => {
  const follower = followLoss(disablePort, (fixture) => fixture.stopController("az1"));
  expect(listFaults(follower)).toContain("az1 failed IC0215");
  runSteps(follower.incremental.evaluate(buildTenants(disablePort), [], POSTPONE_ALL_SHARDS));
  expect(listFaults(follower)).toEqual(["ts1 failed IC0412"]);
  expect(listZoneStates(follower.report)[0]?.state).toBe("unknown");
});

test("a path that closes while its zone is drained is reported after the undrain", () => {
  const follower = followLoss(
    setZoneOptions(1, { "ovn-ic-drained": "true", "ic-route-adv": "false" }),
    dropTraffic(2),
  );
  expect(follower.advance(2 * DAY_MS).losses).toEqual([]);
  expect(follower.change(buildTenants(dropTraffic(2))).advance(TIMEOUT_MS).losses).toEqual(["IC0655 az1"]);
});

test("the loss of all paths cuts off the zone that has changed, and a mute accepts it", () => {
  const follower = followLoss(dropTraffic(1), dropTraffic(2));
  const { health } = follower.report;
  expect(listFaults(follower)).toEqual(["az1 failed IC0655"]);
  follower.mutes = [{ code: "IC0655", row: null, until: null, ids: health.findings.map(({ id }) => id) }];
  expect(follower.advance(TIMEOUT_MS).losses).toEqual([]);
  expect(listFaults(follower)).toEqual([]);
});

test("a zone that stops learning routes is cut off, although an error reports it", () => {
  const follower = new Follower().change(new DeploymentState(buildTenantFixture(1).dumps));
  const fixture = forgetRoutes(setZoneOptions(1, { "ic-route-learn": undefined })(buildTenantFixture(1)));
  follower.advance(TIMEOUT_MS).change(new DeploymentState(fixture.dumps));
  expect(follower.advance(TIMEOUT_MS).advance(TIMEOUT_MS).codes).toContain("IC0656 az1");
  expect(listFaults(follower)).toEqual(["az1 failed IC0656"]);
  const restarted = new Follower().change(new DeploymentState(fixture.dumps));
  expect(listFaults(restarted.advance(TIMEOUT_MS).advance(TIMEOUT_MS))).toEqual(["az1 failed IC0656"]);
});

test("a path that breaks keeps its own finding", () => {
  const follower = followLoss(disablePort);
  expect(follower.losses).toEqual(["IC0655 az2"]);
  expect(listFaults(follower)).toEqual(["ts1 failed IC0412"]);
});

test("a mute of the finding of a broken path also hides its loss", () => {
  const follower = followLoss(disablePort);
  const ids = follower.report.health.findings.map(({ id }) => id).filter((id) => id.startsWith("IC0412"));
  follower.mutes = [{ code: "IC0412", row: null, until: null, ids }];
  expect(follower.advance(TIMEOUT_MS).losses).toEqual([]);
});

test.each([
  { removed: "the switch port", hasRouterPort: true, grade: "closed" },
  { removed: "the switch port and the router port", hasRouterPort: false, grade: "removed" },
])("the removal of $removed has the grade $grade", ({ hasRouterPort, grade }) => {
  const { transit, router, port, switchPort } = getTenantNames(2, 1);
  const follower = followLoss((fixture) => {
    fixture
      .drop("az1.nb", "Logical_Switch_Port", switchPort)
      .set("az1.nb", "Logical_Switch", transit, { ports: [getTenantNames(2, 2).switchPort] });
    if (hasRouterPort) return fixture;
    return fixture
      .drop("az1.nb", "Logical_Router_Port", port)
      .drop("az1.nb", "Gateway_Chassis", port)
      .set("az1.nb", "Logical_Router", router, { ports: [`${router}-ls1`] });
  });
  expect(follower.report.health.lostPaths).toMatchObject([{ grade }, { grade }]);
});

test("a deleted transit switch is one loss that names the switch", () => {
  const follower = followLoss((fixture) => {
    for (const n of [1, 2] as const) {
      const [own, other] = [getTenantNames(2, n), getTenantNames(2, n === 1 ? 2 : 1)];
      fixture
        .drop(`az${n}.nb`, "Logical_Switch_Port", own.switchPort)
        .drop(`az${n}.nb`, "Logical_Switch_Port", other.switchPort)
        .drop(`az${n}.nb`, "Logical_Switch", own.transit)
        .drop("ic.sb", "Port_Binding", own.switchPort);
    }
    return fixture.drop("ic.nb", "Transit_Switch", "ts2");
  });
  expect(follower.report.health.findings.filter(({ code }) => code === "IC0655")).toMatchObject([
    { id: "IC0655:ts2/removed", text: "2 paths lost (removed): Transit_Switch ts2 was removed" },
  ]);
});
