// Tests when a loss ends, and the reason that the monitor gives.

import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { isUndoFix } from "#analysis/fixes/undo";
import { ListedBaseline } from "#analysis/monitoring/losses/listed-baseline";
import { selectExpired } from "#analysis/monitoring/losses/tracked-loss";
import { listPathGroups } from "#analysis/monitoring/shards/health-summary";
import { DeploymentState } from "#deployment/state/deployment-state";
import { addPolicy, addRoutedNetworks } from "../reachability/fixtures.ts";
import { createDeploymentWithVms } from "../trace/fixtures.ts";
import { DAY_MS, Follower, omitNb, TIMEOUT_MS } from "./follower.ts";
import { buildTenants, detach, drain, dropTraffic, followLoss, forbid, listFaults } from "./two-tenants.ts";

beforeEach(() => void vi.useFakeTimers({ toFake: ["performance", "Date"] }));
afterEach(() => void vi.useRealTimers());

/** Leaves room for the losses in the file, but not for their rows. */
const LOSSES_ONLY_BYTES = 4000;

const listFindings = ({ report }: Follower) => report.health.findings.filter(({ code }) => code === "IC0655");
const listIds = (follower: Follower) => listFindings(follower).map(({ id }) => id);
const listTimes = ({ report }: Follower) => report.health.lostPaths.map(({ since }) => since);
const hasUndo = (follower: Follower) => listFindings(follower).some(({ fix }) => fix.some(isUndoFix));

test("a closed path outlasts days, a mute, an unreadable zone and a restart", async () => {
  const [follower, lost] = [followLoss(dropTraffic(2)), buildTenants(dropTraffic(2))];
  const times = listTimes(follower);
  follower.mutes = [{ code: "IC0655", row: null, until: null, ids: listIds(follower) }];
  expect(follower.advance(2 * DAY_MS).losses).toEqual([]);
  follower.mutes = [];
  follower
    .change(omitNb(lost, "az1"))
    .advance(2 * DAY_MS)
    .change(lost);
  const after = await follower.restart(lost, 2 * DAY_MS);
  expect(listFaults(after)).toEqual(["ts2 failed IC0655"]);
  expect(listTimes(after)).toEqual(times);
});

test.each([
  ["narrowed", dropTraffic(2, "tcp.dst == 23")],
  ["removed", detach(2)],
])("a %s path expires after 24 hours, and stays expired after a restart", async (_, change) => {
  const follower = followLoss(change);
  const [id = ""] = listIds(follower);
  expect(listIds(follower.advance(DAY_MS - 2 * TIMEOUT_MS - 1))).toEqual([id]);
  expect(listIds(follower.advance(1))).toEqual([]);
  expect(follower.report.lossOutcomes?.get(id)).toBe("expired");
  expect(listIds((await follower.restart(buildTenants(change))).advance(TIMEOUT_MS))).toEqual([]);
});

test("removed paths do not expire while they cut off a zone", async () => {
  const lost = buildTenants(detach(1), detach(2));
  const follower = followLoss(detach(1), detach(2)).advance(2 * DAY_MS);
  expect(listFaults(follower)).toContain("az1 failed IC0655");
  const after = await follower.restart(omitNb(lost, "az2"));
  expect(listFaults(after.advance(DAY_MS).change(lost))).toContain("az1 failed IC0655");
  expect(after.change(buildTenants(detach(2))).advance(TIMEOUT_MS).losses).toEqual([]);
});

test("unknown paths let the removed paths of a cut-off zone expire only if all databases were read", () => {
  const { deployment, health } = followLoss(dropTraffic(1), detach(2)).report;
  const baseline = new ListedBaseline({ zones: [], paths: [] });
  const history = { baseline, lastWorking: undefined, startedAt: 0, wasStopped: true, findings: [] };
  const losses = health.lostPaths.map((loss) => ({ ...loss, ...history }));
  // With a third zone, an outage makes some paths of az1 unknown, while others remain removed.
  const groups = listPathGroups(health).map((group) => ({ ...group, verdict: "unknown" as const }));
  const listExpired = (state: DeploymentState) =>
    Array.from(
      selectExpired(losses, DAY_MS, state, () => groups),
      ({ grade }) => grade,
    );
  expect(listExpired(deployment)).toEqual(["removed", "removed"]);
  expect(listExpired(omitNb(deployment, "az2"))).toEqual([]);
});

test("an expired path that is then closed is reported again", () => {
  const build = (match: string, isRunning: boolean) => {
    const fixture = addRoutedNetworks(createDeploymentWithVms(), ["10.7.0.0/24"]);
    if (!isRunning) fixture.set("az2.sb", "Port_Binding", "vm2", { chassis: null });
    return new DeploymentState(addPolicy(fixture, { match, action: "drop" }).dumps);
  };
  const listGrades = ({ report }: Follower) =>
    report.health.lostPaths.flatMap(({ destinations, grade }) =>
      destinations.some(({ prefix }) => prefix === "10.7.0.0/24") ? grade : [],
    );
  const follower = new Follower(build("ip4.dst == 192.0.2.1", true));
  // The loss of the other network keeps the baseline, which still shows the expired path.
  follower.change(build("tcp && ip4.dst == 10.0.2.0/24", false));
  expect(listGrades(follower.advance(TIMEOUT_MS))).toEqual(["removed"]);
  expect(listGrades(follower.advance(DAY_MS))).toEqual([]);
  follower.change(build("tcp", true));
  expect(listGrades(follower.advance(TIMEOUT_MS))).toEqual(["closed"]);
});

test.each([
  ["a repair", [], undefined],
  ["a drain", [dropTraffic(2), drain], "retired"],
  ["an assertion", [dropTraffic(2), forbid()], "retired"],
])("the outcome of a loss shows %s, also if the monitor is stopped", async (_, changes, outcome) => {
  const follower = followLoss(dropTraffic(2));
  const [id = ""] = listIds(follower);
  const state = buildTenants(...changes);
  for (const own of [await follower.restart(state), follower.change(state)]) {
    expect(listIds(own)).not.toContain(id);
    expect(own.report.lossOutcomes?.get(id)).toBe(outcome);
  }
});

test("a detachment continues a loss, unless the monitor is stopped", async () => {
  const [follower, state] = [
    followLoss(dropTraffic(1), dropTraffic(2)),
    buildTenants(dropTraffic(1), detach(2)),
  ];
  const listGrades = ({ report }: Follower) => report.health.lostPaths.map(({ grade }) => grade);
  const after = await follower.restart(state);
  // The other loss keeps the baseline, which still shows the removal.
  for (const own of [after, await after.restart(state)])
    expect(listGrades(own.advance(TIMEOUT_MS))).toEqual(["closed", "closed"]);
  expect(listGrades(follower.change(state))).toEqual(["closed", "closed", "removed", "removed"]);
});

test("a loss whose rows exceed the file's limit keeps its identity and start, until its path is reachable", async () => {
  const [before, lost] = [followLoss(dropTraffic(2)), buildTenants(dropTraffic(2))];
  const after = await (await before.restart(lost, DAY_MS, LOSSES_ONLY_BYTES)).restart(lost, DAY_MS);
  expect([listIds(after), listTimes(after)]).toEqual([listIds(before), listTimes(before)]);
  expect([hasUndo(before), hasUndo(after)]).toEqual([true, false]);
  expect(after.change(buildTenants(dropTraffic(2, "tcp.dst == 23"))).losses).toEqual(["IC0655 az1"]);
  expect(after.change(buildTenants()).losses).toEqual([]);
  expect(after.incremental.memory.snapshot?.records.losses).toEqual([]);
});

test("more losses than baselines are all reported", () => {
  const networks = Array.from({ length: 9 }, (_, i) => `172.16.${i}.0/24`);
  const build = (added: number, blocked: number) => {
    const fixture = addRoutedNetworks(createDeploymentWithVms(), networks.slice(0, added));
    const match = `ip4.dst == {${["192.0.2.1", ...networks.slice(0, blocked)].join(", ")}}`;
    return new DeploymentState(addPolicy(fixture, { match, action: "drop" }).dumps);
  };
  const follower = new Follower(build(0, 0));
  for (let count = 1; count <= networks.length; count++) {
    follower.change(build(count, count - 1)).advance(TIMEOUT_MS);
    const { lostPaths } = follower.change(build(count, count)).advance(TIMEOUT_MS).report.health;
    const prefixes = lostPaths.flatMap(({ destinations }) => destinations.map(({ prefix }) => prefix));
    expect(prefixes.sort()).toEqual(networks.slice(0, count));
  }
  expect(follower.snapshot.records.baselines).toHaveLength(8);
  expect(follower.change(build(networks.length, 0)).report.health.lostPaths).toEqual([]);
});
