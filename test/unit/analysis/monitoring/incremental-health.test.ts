// Tests how the incremental analysis follows changes and mutes.

import { afterEach, beforeEach, describe, expect, test, vi } from "vitest";
import type { Mute } from "#analysis/doctor/index";
import { DOCTOR_CHECKS, FindingConfirmer, groupByCause, runChecks } from "#analysis/doctor/index";
import { KeptBaseline } from "#analysis/monitoring/losses/kept-baseline";
import { listZoneStates } from "#analysis/monitoring/reports/infrastructure";
import { buildMonitorDiagnosis } from "#analysis/monitoring/reports/monitor-diagnosis";
import type { MonitorReport } from "#analysis/monitoring/reports/monitor-report";
import { buildMonitorTopology } from "#analysis/monitoring/reports/monitor-topology";
import { WorkloadPause } from "#analysis/monitoring/workload-pause";
import { getShownState } from "#analysis/status/health";
import { computeStatus } from "#analysis/status/status";
import type { ProbedServer } from "#core/connection/server-status";
import { selectDomains } from "#deployment/scope/select-domains";
import { DeploymentState } from "#deployment/state/deployment-state";
import type { DeploymentFixture } from "#test/harness/analysis/deployment-fixture";
import { DUMP_TIME } from "#test/harness/analysis/deployment-fixture";
import type { FixtureMutation } from "#test/harness/analysis/fixture-mutations";
import { buildDeployment } from "#test/harness/analysis/fixture-mutations";
import { addChassis, addSbGroup, assign } from "#test/unit/deployment/gateway-mutations";
import { buildUnreachable } from "#test/unit/deployment/state/dump-fixtures";
import { addAssertion } from "../doctor/cases/ports.ts";
import { down, record } from "../doctor/cases/tunnels.ts";
import { buildTenantFixture, getTenantNames, releasePort } from "../doctor/tenant-fixture.ts";
import { addVms, createDeploymentWithVms } from "../trace/fixtures.ts";
import { DAY_MS, diagnoseDirectly, Follower, listCodes, summarizeResults, TIMEOUT_MS } from "./follower.ts";
import { createHistory } from "./history-fixtures.ts";
import { disablePort, dropTraffic, listFaults } from "./two-tenants.ts";

beforeEach(() => void vi.useFakeTimers({ toFake: ["performance"] }));
afterEach(() => void vi.useRealTimers());

test.each([1, 2])(
  "a monitor and a direct read agree on the switch of tenant %i if tenant 1 has a fault",
  (tenant) => {
    const fixture = buildTenantFixture(6);
    releasePort(fixture, 1);
    const deployment = new DeploymentState(fixture.dumps);
    const selector = { switches: [`ts${tenant}`] };
    const served = buildMonitorDiagnosis(new Follower(deployment).advance(TIMEOUT_MS).report, selector);
    expect(summarizeResults(served)).toEqual(
      summarizeResults(diagnoseDirectly(selectDomains(deployment, selector))),
    );
  },
);

test("a finding about a gateway counts the paths of all shards", () => {
  const fixture = buildTenantFixture(6);
  fixture.set("az1.sb", "Chassis", "gw1", { other_config: { "is-interconn": "false" } });
  const deployment = new DeploymentState(fixture.dumps);
  const served = buildMonitorDiagnosis(new Follower(deployment).advance(TIMEOUT_MS).report);
  expect(summarizeResults(served)).toEqual(summarizeResults(diagnoseDirectly(deployment)));
});

test("a finding of the first analysis has no time, also after a mute, until it clears and returns", () => {
  const follower = new Follower(buildDeployment(disablePort));
  const history = createHistory();
  const observe = () => {
    const { report } = follower.advance(TIMEOUT_MS);
    history.update(report);
    return history.addTimes(report).health.findings.find(({ code }) => code === "IC0412")?.since;
  };
  expect(observe()).toBeNull();
  const ids = follower.report.health.findings.map(({ id }) => id);
  follower.mutes = [{ code: "IC0412", row: null, until: null, ids }];
  expect(observe()).toBeUndefined();
  follower.mutes = [];
  expect(observe()).toBeNull();
  follower.change(buildDeployment());
  expect(observe()).toBeUndefined();
  follower.change(buildDeployment(disablePort));
  expect(observe()).toMatch(/^\d{4}-.*Z$/);
});

const addRouter =
  (name: string): FixtureMutation =>
  (fixture) =>
    fixture.add("az1.nb", "Logical_Router", { name });

test("a pending change is reported only after the timeout, and a series of changes never is", () => {
  const follower = new Follower();
  for (const name of ["a", "b", "c"])
    expect(follower.change(buildDeployment(addRouter(name))).advance(TIMEOUT_MS - 1).codes).toEqual([]);
  expect(follower.advance(1).codes).toEqual(["IC0209 az1"]);
  expect(follower.incremental.health.overdueChanges).toMatchObject([{ zone: "az1" }]);
});

describe("a remote port without a binding in SB", () => {
  const buildFixture = () => buildTenantFixture(2).drop("az1.sb", "Port_Binding", "ts2-az2");

  test("is reported as the lag of ovn-northd, and only after the timeout", () => {
    const follower = new Follower(new DeploymentState(buildFixture().dumps)).advance(TIMEOUT_MS - 1);
    expect(follower.codes).toEqual([]);
    expect(follower.advance(1).incremental.health.findings).toContainEqual(
      expect.objectContaining({
        code: "IC0209",
        text: expect.stringContaining("has not processed remote port ts2-az2"),
        paths: expect.anything(),
      }),
    );
  });

  test("is reported without that timeout if another port requests its tunnel key", () => {
    const other = { name: "other", type: "localport", options: { "requested-tnl-key": "2" } };
    const fixture = buildFixture()
      .add("az1.nb", "Logical_Switch_Port", other)
      .set("az1.nb", "Logical_Switch", "ts2", { ports: ["ts2-az1", "ts2-az2", "other"] });
    const state = new DeploymentState(fixture.dumps);
    expect(new Follower(state).advance(TIMEOUT_MS / 10).codes).toContain("IC0416 az1");
  });
});

/** Gives a tenant's port in az1 the standby gw3, and runs the tenant's only VM on gw1. Returns the port's name. */
function addStandbyWithLocalVm(fixture: DeploymentFixture, tenant: number): string {
  const { router, port } = getTenantNames(tenant, 1);
  const [network, vm, standby] = [`${router}-net`, `${router}-vm`, `${port}-standby`];
  fixture
    .add("az1.nb", "Gateway_Chassis", { name: standby, chassis_name: "gw3", priority: 0 })
    .set("az1.nb", "Logical_Router_Port", port, { gateway_chassis: [port, standby] })
    .add("az1.nb", "Logical_Switch_Port", { name: vm, addresses: ["aa:aa:aa:aa:01:10 10.0.1.10"] })
    .set("az1.nb", "Logical_Switch", network, { ports: [network, vm] })
    .add("az1.sb", "Port_Binding", { logical_port: vm, datapath: network, tunnel_key: 2, chassis: "gw1" });
  addSbGroup(["gw1"], port)(fixture);
  return port;
}

test("IC0426 names the ports of all shards, as one cause", () => {
  const fixture = buildTenantFixture(6);
  addChassis("gw3", "registered")(fixture);
  const ports = [1, 2, 3, 4, 5, 6].map((tenant) => addStandbyWithLocalVm(fixture, tenant));
  const deployment = new DeploymentState(fixture.dumps);
  const { findings } = new Follower(deployment).advance(TIMEOUT_MS).incremental.health;
  const warnings = findings.filter(({ code }) => code === "IC0426");
  expect(warnings.map(({ rows }) => rows[0]?.name).sort()).toEqual(ports.sort());
  expect(groupByCause(deployment, warnings)).toMatchObject([{ occurrences: { count: 6 } }]);
});

test("a change that is pending at the start prolongs the start, and its finding has no time", () => {
  expect(new Follower().report.isStarting).toBe(false);
  const follower = new Follower(buildDeployment(addRouter("a"))).advance(TIMEOUT_MS - 1);
  const history = createHistory();
  history.update(follower.report);
  expect(follower.report.isStarting).toBe(true);
  // A later change does not prolong it further.
  const { report } = follower.change(buildDeployment(addRouter("a"), addRouter("b"))).advance(1);
  history.update(report);
  expect(report.isStarting).toBe(false);
  expect(history.addTimes(report).health.findings.find(({ code }) => code === "IC0209")?.since).toBeNull();
});

test("the topology shows a pending change only when it is overdue", () => {
  const follower = new Follower().change(buildDeployment(addRouter("a")));
  const pending = buildMonitorTopology(follower.report);
  expect([pending.verdict.state, listCodes(pending.findings)]).toEqual(["healthy", []]);
  const overdue = buildMonitorTopology(follower.advance(TIMEOUT_MS).report);
  expect([overdue.verdict.state, listCodes(overdue.findings)]).toEqual(["failed", ["IC0209 az1"]]);
});

test("a fault of az2 makes az1 affected in the metrics and the topology", () => {
  const fixture = buildTenantFixture(1);
  disablePort(fixture);
  const { report } = new Follower().change(new DeploymentState(fixture.dumps)).advance(TIMEOUT_MS);
  expect(listZoneStates(report).map(getShownState)).toEqual(["affected", "failed"]);
  expect(buildMonitorTopology(report).zones.map(({ state }) => state)).toEqual(["affected", "failed"]);
});

test("the topology of an incomplete analysis shows no zone or stage as healthy", () => {
  const { verdict, zones } = buildMonitorTopology({ ...new Follower().report, isComplete: false });
  const parts = [verdict, ...zones, ...zones.flatMap(({ steps }) => steps)];
  expect(new Set(parts.map(({ state }) => state))).toEqual(new Set(["unknown"]));
});

test("a zone's failure that only one shard shows makes the tenants of the other shards unknown", () => {
  const follower = new Follower().change(buildDeployment(addRouter("a"))).advance(TIMEOUT_MS);
  const { zones, tenants } = follower.incremental.health;
  expect(zones).toMatchObject([{ state: "failed" }, { state: "healthy" }]);
  expect(tenants).toMatchObject([{ name: "ts1", state: "unknown", cause: "zone" }]);
  expect(follower.change(buildDeployment()).incremental.health.tenants).toMatchObject([{ state: "healthy" }]);
});

test("the last port of a zone decides whether the unclaimed ports of all shards count against the zone", () => {
  const count = 9;
  const follower = new Follower();
  for (const released of [count - 1, count, count - 1]) {
    const fixture = buildTenantFixture(count);
    for (let tenant = 1; tenant <= released; tenant++) releasePort(fixture, tenant);
    const deployment = new DeploymentState(fixture.dumps);
    const { health } = follower.change(deployment).advance(TIMEOUT_MS).advance(TIMEOUT_MS).incremental;
    const { zones, transits } = computeStatus(deployment);
    const describe = (tenants: typeof transits) =>
      tenants.map((tenant) => `${tenant.name} ${tenant.state} ${tenant.cause}`).sort();
    expect(zones[0]?.state).toBe(released === count ? "failed" : "healthy");
    expect(health.zones.map(({ state }) => state)).toEqual(zones.map(({ state }) => state));
    expect(listFaults(follower)).toHaveLength(released === count ? 1 : released);
    expect(describe(health.tenants)).toEqual(describe(transits));
    expect(buildMonitorTopology(follower.report).findings).toMatchObject([
      { occurrences: { count: released } },
    ]);
  }
});

test("a fault next to a pending change is reported without waiting for that change", () => {
  const dropRoute: FixtureMutation = (fixture) =>
    fixture
      .set("az1.nb", "Logical_Router", "lr1", { static_routes: [] })
      .drop("az1.nb", "Logical_Router_Static_Route");
  const follower = new Follower().change(buildDeployment(dropRoute, disablePort));
  expect(follower.codes).toEqual([]);
  expect(follower.advance(1000).codes).toContain("IC0412 az2");
  expect(follower.incremental.health.overdueChanges).toEqual([]);
});

test("a suspension of the process during an evaluation does not postpone the next one", () => {
  const hourMs = 3_600_000;
  const observe = vi.spyOn(FindingConfirmer.prototype, "observeInSteps");
  observe.mockImplementationOnce(function (this: FindingConfirmer, ...args) {
    observe.mockRestore();
    vi.advanceTimersByTime(24 * hourMs);
    return this.observeInSteps(...args);
  });
  expect(new Follower().change(buildDeployment(disablePort)).advance(hourMs).codes).toContain("IC0412 az2");
});

test("a mute hides a finding but no other finding of its check", () => {
  const follower = new Follower();
  const ids = runChecks(buildDeployment(disablePort), DOCTOR_CHECKS).findings.map(({ id }) => id);
  follower.mutes = [{ code: "IC0412", row: null, until: null, ids }];
  expect(follower.change(buildDeployment(disablePort)).codes).not.toContain("IC0412 az2");
  const disableOther: FixtureMutation = (fixture) =>
    fixture.set("az1.nb", "Logical_Router_Port", "lr1-ts1", { enabled: false });
  expect(follower.change(buildDeployment(disableOther)).advance(0).codes).toContain("IC0412 az1");
});

describe("a shared input of five tenants", () => {
  /** Two shards of tenants, the checks that count all domains, and the checks of servers. */
  const ALL_SHARDS = 4;

  function buildDumps(...mutations: FixtureMutation[]) {
    const fixture = buildTenantFixture(5);
    for (const mutate of mutations) mutate(fixture);
    return fixture.dumps;
  }

  /** Counts the evaluations that a change causes, and expects the results of a new monitor. */
  function countEvaluations(follower: Follower, change: () => unknown): number {
    const before = follower.incremental.evaluations;
    change();
    const { report } = follower.advance(TIMEOUT_MS);
    const summarize = (own: MonitorReport) => ({
      ...summarizeResults(buildMonitorDiagnosis(own)),
      zones: listZoneStates(own),
      tenants: own.health.tenants.map(({ name, state, cause }) => `${name} ${state} ${cause}`).sort(),
      muted: own.health.mutedFindings.map(({ id }) => id).sort(),
    });
    const fresh = new Follower(report.deployment, follower.mutes).advance(TIMEOUT_MS);
    expect(summarize(report)).toEqual(summarize(fresh.report));
    return report.evaluations - before;
  }

  function buildMute({ report }: Follower, code: string, until: string | null = null): Mute {
    const ids = report.health.findings.filter((finding) => finding.code === code).map(({ id }) => id);
    expect(ids).not.toEqual([]);
    return { code, row: null, until, ids };
  }

  function setMutes(follower: Follower, ...mutes: Mute[]): number {
    return countEvaluations(follower, () => Object.assign(follower, { mutes }));
  }

  test("a mute that is added, removed or expires repeats only the shard of its finding", () => {
    vi.useFakeTimers({ toFake: ["performance", "Date"] });
    const follower = new Follower(new DeploymentState(buildDumps(disablePort))).advance(TIMEOUT_MS);
    const mute = buildMute(follower, "IC0412", new Date(Date.now() + DAY_MS).toISOString());
    expect([setMutes(follower, mute), setMutes(follower), setMutes(follower, mute)]).toEqual([1, 1, 1]);
    expect(follower.codes).not.toContain("IC0412 az2");
    expect(countEvaluations(follower, () => vi.advanceTimersByTime(DAY_MS))).toBe(1);
    expect(follower.codes).toContain("IC0412 az2");
  });

  test("a mute that is renewed or hides nothing repeats no shard, and is still listed", () => {
    const follower = new Follower(new DeploymentState(buildDumps(disablePort))).advance(TIMEOUT_MS);
    const mute = buildMute(follower, "IC0412");
    setMutes(follower, mute);
    const mutes = [
      { ...mute, until: "2100-01-01T00:00:00.000Z" },
      { ...mute, row: "other", ids: ["IC0412:az1/other"] },
    ];
    expect(setMutes(follower, ...mutes)).toBe(0);
    expect(buildMonitorDiagnosis(follower.report).mutes.map((state) => state.mute)).toEqual(mutes);
  });

  test("a mute of a loss repeats no shard and no comparison", () => {
    const follower = new Follower(new DeploymentState(buildDumps()));
    follower
      .change(new DeploymentState(buildDumps(dropTraffic(5))))
      .advance(TIMEOUT_MS)
      .advance(TIMEOUT_MS);
    const before = follower.incremental.evaluations;
    const compare = vi.spyOn(KeptBaseline.prototype, "evaluate");
    follower.mutes = [buildMute(follower, "IC0655")];
    expect(follower.advance(0).losses).toEqual([]);
    follower.mutes = [];
    expect(follower.advance(0).losses).toEqual(["IC0655 az1"]);
    expect([follower.incremental.evaluations - before, compare.mock.calls.length]).toEqual([0, 0]);
    compare.mockRestore();
  });

  test("a mute of a tunnel restores the paths of all shards", () => {
    const deployment = new DeploymentState(buildDumps(record("gw1", [down("gw2")])));
    const follower = new Follower(deployment).advance(TIMEOUT_MS);
    expect(setMutes(follower, buildMute(follower, "IC0112"))).toBe(ALL_SHARDS);
    expect(buildMonitorDiagnosis(follower.report).diagnosis.paths).toMatchObject({
      broken: 0,
      reachable: 10,
    });
  });

  type Member = "leader" | "follower" | "behind" | "disconnected" | "down" | "expired";

  function buildServer(member: Member, i: number): ProbedServer {
    const remote = `ssl:db${i}:6645`;
    if (member === "down") return { remote, state: null, reason: "Connection refused", certificates: [] };
    const state = {
      model: "clustered",
      leader: member === "leader",
      connected: member !== "disconnected",
      cid: "c1",
      sid: remote,
      index: member === "behind" ? 1 : 2,
      schemaVersion: null,
    };
    const [from, until] = ["2020-01-01T00:00:00Z", `${member === "expired" ? 2021 : 2100}-01-01T00:00:00Z`];
    return { remote, state, reason: null, certificates: [{ subject: remote, from, until }] };
  }

  function buildCluster(...members: Member[]): DeploymentState {
    const dumps = buildDumps();
    const servers = members.map(buildServer);
    const probe = { timestamp: DUMP_TIME, index: 2, servers, files: [], unverified: false };
    return new DeploymentState({ ...dumps, icNb: { ...dumps.icNb, probe } });
  }

  test.each<[members: Member[], evaluations: number, codes: string[]]>([
    [["leader", "follower", "down"], 1, ["IC0907"]],
    [["leader", "follower", "behind"], 1, ["IC0908"]],
    [["leader", "follower", "disconnected"], 1, ["IC0903"]],
    [["follower", "follower", "follower"], 0, []],
    [["disconnected", "down", "down"], ALL_SHARDS, ["IC0903", "IC0907"]],
    [["leader", "follower", "expired"], ALL_SHARDS, ["IC0904"]],
  ])("the IC-NB members %j, and their recovery, each repeat %i shards", (members, evaluations, codes) => {
    const [healthy, changed] = [buildCluster("leader", "follower", "follower"), buildCluster(...members)];
    const follower = new Follower(healthy).advance(TIMEOUT_MS);
    expect(countEvaluations(follower, () => follower.change(changed))).toBe(evaluations);
    expect(follower.codes).toEqual(codes.map((code) => `${code} null`));
    const { health } = follower.report;
    expect(summarizeResults(buildMonitorDiagnosis(follower.report))).toEqual(
      summarizeResults(diagnoseDirectly(changed)),
    );
    expect(health.tenants.map(({ state }) => state)).toEqual(
      computeStatus(changed).transits.map(({ state }) => state),
    );
    expect(countEvaluations(follower, () => follower.change(healthy))).toBe(evaluations);
    expect(follower.codes).toEqual([]);
  });

  test("a stopped member is reported while IC-SB is down, and its mute repeats only the checks of servers", () => {
    const { dumps, rows } = buildCluster("leader", "follower", "down");
    const follower = new Follower(new DeploymentState({ ...dumps, icSb: buildUnreachable("icSb") }, rows));
    expect(setMutes(follower.advance(TIMEOUT_MS), buildMute(follower, "IC0907"))).toBe(1);
  });
});

test("a changed assertion is evaluated, and so is the deletion of its router in another domain", () => {
  const follower = new Follower();
  const follow = (kind: string, ...mutations: FixtureMutation[]) => {
    const assertion = { from: "az2/lr2", to: "az1/blue", expect: kind };
    follower.change(buildDeployment((fixture) => addAssertion(fixture, assertion), ...mutations));
    return follower.advance(TIMEOUT_MS).codes.filter((code) => code.startsWith("IC065"));
  };
  expect(follow("reachable", addRouter("blue"))).toEqual(["IC0651 az2"]);
  expect(follow("unreachable", addRouter("blue"))).toEqual([]);
  expect(follow("unreachable")).toEqual(["IC0653 az2"]);
  expect(follow("unreachable", addRouter("blue"))).toEqual([]);
});

describe("the pause of workload changes", () => {
  const INTERVAL_MS = 10_000;

  /** Starts a pause with an evaluation of the given cost. */
  function startPause(cpuTime: number) {
    const [follower, pause] = [new Follower(), new WorkloadPause(INTERVAL_MS)];
    vi.spyOn(follower.incremental, "sumCpuTimeSince").mockReturnValue(cpuTime);
    const admitAtNextProbe = () => {
      const { incremental, report } = follower.advance(INTERVAL_MS);
      return pause.admitChanges(incremental, report.deployment.dumps.liveness);
    };
    expect(admitAtNextProbe()).toBe(true);
    return { follower, admitAtNextProbe };
  }

  test.each([
    [100, 0],
    [400, 2],
    [30_000, 5],
  ])("an evaluation that costs %i ms skips %i intervals", (cpuTime, skipped) => {
    const { admitAtNextProbe } = startPause(cpuTime);
    expect(Array.from({ length: 10 }, admitAtNextProbe).indexOf(true)).toBe(skipped);
  });

  test.each<[string, FixtureMutation]>([
    ["a new finding", disablePort],
    [
      "a late hypervisor without known VMs",
      (fixture) => fixture.setLiveness("az1", { lateChassis: ["hv5"] }),
    ],
  ])("%s ends one pause, but not the next", (_, mutate) => {
    const { follower, admitAtNextProbe } = startPause(30_000);
    follower.change(buildDeployment(mutate));
    expect([admitAtNextProbe(), admitAtNextProbe()]).toEqual([true, false]);
  });
});

test.each([
  ["a remote gateway", "no shard", "gw2"],
  ["a hypervisor", "its shard", "hv8"],
])("adding %s to the ref_chassis of a group invalidates %s", (_, invalidated, name) => {
  const build = (hosts: string[]) =>
    buildDeployment(
      addChassis("gw3", "registered"),
      addChassis("hv8", "hypervisor"),
      assign("gw1", "gw3"),
      addSbGroup(hosts),
    );
  const states = [build([]), build([name])] as const;
  const [old = null, row = null] = states.flatMap(({ rows }) => [
    ...(rows.zones[0]?.sb.table("HA_Chassis_Group") ?? []),
  ]);
  const { incremental } = new Follower(states[0]).advance(TIMEOUT_MS);
  incremental.markChanged(
    { database: "sb", zone: 0 },
    { table: "HA_Chassis_Group", uuid: row?._uuid ?? "", old, new: row, changed: new Set(["ref_chassis"]) },
  );
  expect(incremental.dueAt <= performance.now()).toBe(invalidated === "its shard");
});

/** Adds two shards of routers that use no chassis. */
const addRouters: FixtureMutation = (fixture) =>
  fixture.add("az2.nb", "Logical_Router", ...Array.from({ length: 32 }, (_, i) => ({ name: `r${i}` })));

test("a change of a hypervisor is evaluated only for the domains that use it", () => {
  const build = (changed: string | null) =>
    buildDeployment(createDeploymentWithVms, addRouters, (fixture) => {
      for (const name of ["hv5", "hv6"]) addChassis(name, "hypervisor")(fixture);
      if (changed !== null) fixture.set("az1.sb", "Chassis", changed, { transport_zones: ["rack1"] });
      return fixture.add("az1.nb", "Logical_Router", { name: "pinned", options: { chassis: "hv5" } });
    });
  const countEvaluations = (changed: string) => {
    const follower = new Follower().change(build(null)).advance(TIMEOUT_MS).advance(TIMEOUT_MS);
    const before = follower.incremental.evaluations;
    return follower.change(build(changed)).incremental.evaluations - before;
  };
  // One shard reports on the hypervisor itself, and the checks that count all domains run too.
  expect(["hv6", "hv5"].map(countEvaluations)).toEqual([2, 3]);
});

test("a change of ref_chassis is evaluated only for the domain of its port", () => {
  const build = (host: string) =>
    buildDeployment(addVms, addRouters, (fixture) => {
      for (const name of ["hv5", "hv6"]) addChassis(name, "hypervisor")(fixture);
      const group = addSbGroup([host]);
      for (const mutate of [addChassis("gw3", "registered"), assign("gw1", "gw3"), group]) mutate(fixture);
      return fixture;
    });
  const follower = new Follower().change(build("hv5")).advance(TIMEOUT_MS).advance(TIMEOUT_MS);
  const before = follower.incremental.evaluations;
  // The checks that count all domains run too.
  expect(follower.change(build("hv6")).incremental.evaluations - before).toBe(2);
  expect(follower.change(build("gw3")).codes).toContain("IC0426 az1");
  expect(follower.change(build("hv5")).codes).not.toContain("IC0426 az1");
});

test("a finding about an unused hypervisor is cleared in all shards", () => {
  const addUnimportedGateway: FixtureMutation = (fixture) => {
    addChassis("gw3", "registered")(fixture);
    return fixture.drop("az2.sb", "Chassis", "gw3").drop("az2.sb", "Encap", "gw3");
  };
  const addHypervisor: FixtureMutation = (fixture) =>
    fixture
      .add("az2.sb", "Encap", { _uuid: "hv", type: "geneve", ip: "10.255.1.3", chassis_name: "hv" })
      .add("az2.sb", "Chassis", { name: "hv", encaps: ["hv"] });
  const follower = new Follower().change(buildDeployment(addRouters, addUnimportedGateway, addHypervisor));
  expect(follower.advance(TIMEOUT_MS).codes).toContain("IC0103 az2");
  expect(follower.change(buildDeployment(addRouters, addUnimportedGateway)).codes).not.toContain(
    "IC0103 az2",
  );
});
