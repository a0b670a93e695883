// Tests against which tenants of a hub a fault counts, and what a selection of one tenant shows.
import { afterEach, beforeAll, describe, expect, test, vi } from "vitest";
import { buildMonitorDiagnosis } from "#analysis/monitoring/reports/monitor-diagnosis";
import { listStateFaults } from "#analysis/monitoring/reports/state-faults";
import { summarizeTenantReach } from "#analysis/paths/tenant-reach";
import { diagnoseDeployment } from "#analysis/status/diagnose-deployment";
import type { DeploymentStatus } from "#analysis/status/health";
import { listSelectedPaths } from "#analysis/status/selected-findings";
import { computeStatus } from "#analysis/status/status";
import { summarizeStatus } from "#analysis/status/verdict";
import { buildStatusResults } from "#commands/icctl/health/results";
import { selectDomains } from "#deployment/scope/select-domains";
import { DeploymentState } from "#deployment/state/deployment-state";
import type { DeploymentFixture } from "#test/harness/analysis/deployment-fixture";
import type { DeploymentPlan, TenantPlan } from "#test/harness/analysis/random-tenants";
import { buildPlannedDeployment } from "#test/harness/analysis/random-tenants";
import { buildUnreachable } from "#test/unit/deployment/state/dump-fixtures";
import { Follower, TIMEOUT_MS } from "../monitoring/follower.ts";

const PLAN: DeploymentPlan = {
  hasTags: false,
  hasOwners: true,
  isShared: true,
  serviceZone: 2,
  tenants: [
    { name: "red", id: 1, zone: 1, uses: "both", octet: 0 },
    { name: "blue", id: 2, zone: 1, uses: "both", octet: 0 },
    { name: "gold", id: 3, zone: 1, uses: "hub", octet: 0 },
  ],
};

const change = (changes: Record<string, Partial<TenantPlan>>, plan = PLAN): DeploymentPlan => ({
  ...plan,
  tenants: plan.tenants.map((tenant) => ({ ...tenant, ...changes[tenant.name] })),
});

const listFaulty = ({ zones, transits, detachedRouters }: DeploymentStatus) =>
  [...zones.map((zone) => ({ ...zone, name: zone.zone })), ...transits, ...detachedRouters]
    .flatMap(({ name, state }) => (state === "healthy" ? [] : name))
    .sort();

const setServicePort = (columns: Record<string, unknown>) => (fixture: DeploymentFixture) =>
  fixture.set("az2.nb", "Logical_Router_Port", "lrp-svc-hub", columns);

const assert = (from: string, to: string, columns: object) => (fixture: DeploymentFixture) =>
  fixture.set("ic.nb", "Transit_Switch", "hub", {
    external_ids: {
      "ovn-ic-assertions-hub": JSON.stringify([{ from, to, expect: "reachable", ...columns }]),
    },
  });

const SELECTIONS = ["ts-red", "ts-blue", "hub/gold", "hub"];

let healthy: DeploymentState;
/** The selections from `healthy`, by name. The cases share them, because a state caches its route explanations. */
let baselines: ReadonlyMap<string, DeploymentState>;
beforeAll(async () => {
  healthy = await buildPlannedDeployment(PLAN);
  baselines = new Map(SELECTIONS.map((name) => [name, selectDomains(healthy, { switches: [name] })]));
});
afterEach(() => void vi.useRealTimers());

describe.each<
  [string, DeploymentPlan, ((fixture: DeploymentFixture) => unknown) | undefined, string[], string[]]
>([
  ["a disabled port", change({ blue: { fault: "disabled-port" } }), undefined, ["ts-blue"], ["ts-blue"]],
  ["a deleted port", change({ gold: { fault: "deleted-port" } }), undefined, ["hub/gold"], ["hub/gold"]],
  ["a deleted hub port", change({ blue: { fault: "deleted-port" } }), undefined, ["ts-blue"], ["ts-blue"]],
  [
    "two policies on the service",
    change({ blue: { fault: "service-policy" }, gold: { fault: "service-policy" } }),
    undefined,
    ["hub/gold", "ts-blue"],
    ["hub/gold", "ts-blue"],
  ],
  [
    "a filter on the service",
    PLAN,
    setServicePort({ options: { "ic-route-filter-learn": "10.1.0.0/24" } }),
    ["hub/gold", "ts-blue"],
    ["hub/gold", "ts-blue"],
  ],
  [
    "a violated assertion of the service",
    change({ gold: { fault: "service-policy" } }),
    assert("az2/svc", "az1/gold1", { to_prefix: "10.3.0.0/24" }),
    ["hub/gold"],
    ["hub/gold"],
  ],
  [
    "a disabled port of the service",
    PLAN,
    setServicePort({ enabled: false }),
    ["hub/az2/svc", "hub/gold", "ts-blue", "ts-red"],
    ["hub/az2/svc"],
  ],
])("%s", (_title, plan, mutate, faulty, alerts) => {
  const isFaulty = (name: string) => faulty.includes(name);
  let all: DeploymentState;
  beforeAll(async () => {
    all = await buildPlannedDeployment(plan, mutate);
  });

  test(`counts against ${faulty} since a baseline`, () => {
    expect(listFaulty(computeStatus(all, { baseline: healthy }))).toEqual(faulty);
    for (const [name, baseline] of baselines) {
      const { state } = computeStatus(selectDomains(all, { switches: [name] }), { baseline });
      expect(state, name).toBe(isFaulty(name) || name === "hub" ? "failed" : "healthy");
    }
  });

  test(`raises alerts for ${alerts}`, () => {
    vi.useFakeTimers({ toFake: ["performance"] });
    const { report } = new Follower(healthy).change(all).advance(TIMEOUT_MS);
    expect([...new Set(listStateFaults(report).map(({ tenant }) => tenant))].sort()).toEqual(alerts);
    for (const name of ["ts-red", "ts-blue", "hub/gold"]) {
      const { status } = buildStatusResults(buildMonitorDiagnosis(report, { switches: [name] }), []);
      expect(status.state, name).toBe(isFaulty(name) ? "failed" : "healthy");
    }
  });
});

test("the verdict about a hub names the tenant that has failed", async () => {
  const all = await buildPlannedDeployment(change({ gold: { fault: "disabled-port" } }));
  for (const status of [computeStatus(all), computeStatus(selectDomains(all, { switches: ["hub"] }))])
    for (const isSelected of [true, false])
      expect(summarizeStatus(status, isSelected).text).toContain("hub/gold");
});

test("a fault of the service shows each tenant only its own paths", async () => {
  const all = await buildPlannedDeployment(PLAN, setServicePort({ enabled: false }));
  const { findings } = diagnoseDeployment(selectDomains(all, { switches: ["ts-red"] }));
  expect(findings).toMatchObject([{ code: "IC0412" }]);
  expect(JSON.stringify(findings)).not.toMatch(/blue|gold/);
});

test("a selection rejects an unknown tenant, and accepts a router", () => {
  expect(() => selectDomains(healthy, { switches: ["hub/teal"] })).toThrow(/hub\/teal/);
  const { transits, zones } = computeStatus(selectDomains(healthy, { switches: ["az1/gold1"] }));
  expect(zones[1]?.text).toBe("1 gateway, 1 port, 1 route advertised, 1 learned");
  expect(transits.map(({ name }) => name)).toEqual(["hub", "hub/az2/svc", "hub/gold"]);
});

test("a selection omits the paths between two partners of its tenant", async () => {
  const fault = "open-filter";
  const all = await buildPlannedDeployment(change({ blue: { zone: 2, fault }, gold: { fault } }));
  const pairs = listSelectedPaths(selectDomains(all, { switches: ["hub/gold"] })).map(
    ({ sources, destinations }) => `${sources[0]?.router} ${destinations[0]?.router}`,
  );
  expect(pairs).toEqual(expect.arrayContaining(["blue2 gold1", "gold1 svc"]));
  expect(pairs).not.toContain("blue2 svc");
});

test("a tenant in an unreadable zone is neither reported as isolated nor as misspelled", () => {
  const { dumps, rows } = healthy;
  const away = { nb: buildUnreachable("nb"), sb: buildUnreachable("sb") };
  const zones = dumps.zones.map((zone, i) => (i === 0 ? { ...zone, ...away } : zone));
  const all = new DeploymentState({ ...dumps, zones }, rows);
  const reach = summarizeTenantReach(all, listSelectedPaths(all));
  const service = reach.find(({ name }) => name === "hub/az2/svc");
  expect(service?.reachedBy.map(({ state }) => state)).toEqual(["unknown", "unknown", "unknown"]);
  expect(() => selectDomains(all, { switches: ["hub/gold"] })).toThrow(/az1/);
});

test("a leak is visible to both of its tenants, but not to a third", async () => {
  const all = await buildPlannedDeployment(change({ blue: { zone: 2, fault: "open-filter" } }));
  const listLeaks = (name: string) =>
    listSelectedPaths(selectDomains(all, { switches: [name] }))
      .filter(({ isOneWay, sources }) => isOneWay && sources[0]?.router === "blue2")
      .map(({ destinations }) => destinations[0]?.router);
  expect(listLeaks("hub/gold")).toContain("gold1");
  expect(listLeaks("ts-blue")).toContain("gold1");
  expect(listLeaks("ts-red")).not.toContain("gold1");
});

test.each<[string, Partial<DeploymentPlan>]>([
  ["filters", {}],
  ["tags", { hasTags: true }],
])("with %s, equal prefixes are a conflict only if the service learns both", async (_title, changes) => {
  const listCodes = async (plan: DeploymentPlan, mutate?: (fixture: DeploymentFixture) => unknown) =>
    diagnoseDeployment(await buildPlannedDeployment({ ...plan, ...changes }, mutate))
      .findings.filter(({ severity }) => severity !== "note")
      .map(({ code }) => code);
  const equal = change({ blue: { zone: 2, hubOctet: 1 }, gold: { zone: 1, octet: 1 } });
  expect(await listCodes(change({ blue: { octet: 1 } }))).toEqual([]);
  expect(await listCodes(change({ blue: { hubOctet: 1 } }))).toContain("IC0608");
  expect(await listCodes(equal)).toContain("IC0608");
  expect(
    await listCodes(equal, setServicePort({ options: { "ic-route-filter-learn": "10.3.0.0/24" } })),
  ).not.toContain("IC0608");
});

test("the monitor follows a change of an owner, and of the mark of a hub", async () => {
  const states = [
    healthy,
    await buildPlannedDeployment(PLAN, (fixture) =>
      fixture.set("az1.nb", "Logical_Switch_Port", "hub-gold1", { external_ids: { "ovn-ic-apply": "teal" } }),
    ),
    await buildPlannedDeployment({ ...PLAN, isShared: false }),
  ];
  vi.useFakeTimers({ toFake: ["performance"] });
  let follower: Follower | undefined;
  const names = states.map((state) => {
    follower = (follower?.change(state) ?? new Follower(state)).advance(TIMEOUT_MS);
    return follower.report.health.tenants.flatMap(({ name, transit }) => (transit ? name : []));
  });
  expect(names).toEqual([["hub/az2/svc", "hub/gold"], ["hub/az2/svc", "hub/teal"], []]);
});
