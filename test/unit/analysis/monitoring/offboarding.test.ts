/** Tests the losses and the incidents of a hub tenant that is offboarded during an outage. */
import { afterEach, beforeAll, beforeEach, expect, test, vi } from "vitest";
import { isMuteFix } from "#analysis/fixes/mute";
import { buildMonitorDiagnosis, selectIncidents } from "#analysis/monitoring/index";
import { listRepairSteps } from "#analysis/status/next-steps";
import { buildStatusResults } from "#commands/icctl/health/results";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { buildHubFixture, convergeFixture } from "../reachability/hub-fixture.ts";
import { DAY_MS, Follower, omitNb, TIMEOUT_MS } from "./follower.ts";
import { createHistory, listChanges, SETTLE_MS } from "./history-fixtures.ts";
import { listFaults } from "./two-tenants.ts";

const learn = (filter: string) => ({ "ic-route-filter-learn": filter });

/** The only tenant of az1 uses a service in az2, which has another tenant. */
async function buildHub(filter: string, isAttached = true): Promise<DeploymentState> {
  const fixture = buildHubFixture({
    1: [{ networks: ["10.1.0.1/24"], transitOptions: learn(filter) }],
    2: [{ networks: ["10.99.0.1/24"] }, { networks: ["10.2.0.1/24"], transitOptions: learn("10.99.0.0/24") }],
  })
    .set("ic.nb", "Transit_Switch", "ts1", {
      external_ids: { "ovn-ic-shared": "true", "ovn-ic-apply": "hub" },
    })
    .set("az1.nb", "Logical_Switch_Port", "ts1-r1-1", { external_ids: { "ovn-ic-apply": "gold" } })
    .set("az2.nb", "Logical_Switch_Port", "ts1-r2-1", { external_ids: { "ovn-ic-apply": "hub" } });
  if (!isAttached)
    fixture
      .unlink("az1.nb", ["Logical_Switch", "ts1", "ports"], "ts1-r1-1")
      .drop("az1.nb", "Logical_Switch_Port", "ts1-r1-1")
      .unlink("az1.nb", ["Logical_Router", "r1-1", "ports"], "r1-1-ts1")
      .drop("az1.nb", "Logical_Router_Port", "r1-1-ts1")
      .drop("az1.nb", "Gateway_Chassis", "r1-1-ts1")
      .drop("az1.sb", "Port_Binding", "ts1-r1-1")
      .drop("az1.sb", "Port_Binding", "r1-1-ts1")
      .drop("az1.sb", "Port_Binding", "cr-r1-1-ts1");
  return (await convergeFixture(fixture)).getState();
}

let working: DeploymentState;
let filtered: DeploymentState;
let offboarded: DeploymentState;

beforeAll(async () => {
  working = await buildHub("10.99.0.0/24");
  filtered = await buildHub("10.98.0.0/24");
  offboarded = await buildHub("10.98.0.0/24", false);
});
beforeEach(() => void vi.useFakeTimers({ toFake: ["performance", "Date"] }));
afterEach(() => void vi.useRealTimers());

const FAILURE = "az1 failed IC0655";

/** Returns the changes of the incidents until the results have settled. */
function observe(follower: Follower, history: ReturnType<typeof createHistory>): string[] {
  return [0, TIMEOUT_MS, SETTLE_MS]
    .flatMap((pause) => listChanges(history, follower.advance(pause).report))
    .sort();
}

function followOutage() {
  const [follower, history] = [new Follower(working), createHistory()];
  observe(follower, history);
  expect(observe(follower.change(filtered), history)).toEqual(["open IC0508", "open IC0655"]);
  return { follower, history };
}

test("a path that is removed during a stop is retired, whether it worked or was lost", async () => {
  const { follower, history } = followOutage();
  for (const before of [new Follower(working), follower]) {
    const after = (await before.restart(offboarded)).advance(TIMEOUT_MS);
    expect([listFaults(after), after.report.health.lostPaths, after.report.retiredPaths]).toEqual([
      [],
      [],
      2,
    ]);
    expect(listFaults((await after.restart(offboarded)).advance(TIMEOUT_MS))).toEqual([]);
    const blind = (await before.restart(omitNb(offboarded, "az1"))).advance(TIMEOUT_MS);
    expect(listFaults(blind.change(offboarded).advance(TIMEOUT_MS))).toEqual([]);
  }
  const changes = observe(await follower.restart(offboarded), createHistory(history.list()));
  expect(changes).toEqual(["retired IC0508", "retired IC0655"]);
});

test("a removal that a running monitor sees cuts off the zone, until the suggested mute is permanent", async () => {
  const { follower } = followOutage();
  for (const before of [new Follower(working), await follower.restart(filtered), follower]) {
    before.change(offboarded).advance(TIMEOUT_MS).advance(TIMEOUT_MS);
    const after = await before.restart(offboarded, 2 * DAY_MS);
    expect([listFaults(before), listFaults(after)]).toEqual([[FAILURE], [FAILURE]]);
    const { status } = buildStatusResults(buildMonitorDiagnosis(after.report), []);
    const ids = listRepairSteps(status).flatMap(({ fix }) =>
      fix.filter(isMuteFix).flatMap(({ argv }) => argv.slice(-1)),
    );
    after.mutes = [{ code: "IC0655", row: null, until: null, ids }];
    expect(listFaults(after.advance(2 * DAY_MS))).toEqual([]);
  }
});

test("an offboarding retires the tenant's incident, and continues that of the loss", () => {
  const { follower, history } = followOutage();
  const listLosses = () =>
    selectIncidents(follower.report, history.list(), { zones: [], switches: ["ts1/gold"] }).incidents.filter(
      ({ finding }) => finding.code === "IC0655",
    );
  const start = listLosses()[0]?.start;
  expect(observe(follower.change(offboarded), history)).toEqual(["open IC0655", "retired IC0508"]);
  const ids = follower.report.health.findings.flatMap(({ id, code }) => (code === "IC0655" ? id : []));
  expect(listLosses()).toMatchObject([{ finding: { id: ids[0] }, start, end: null, count: 1 }]);
  follower.mutes = [{ code: "IC0655", row: null, until: null, ids }];
  expect(observe(follower, history)).toEqual(["muted IC0655"]);
});

test("a corrected filter repairs both incidents", () => {
  const { follower, history } = followOutage();
  expect(observe(follower.change(working), history)).toEqual(["repaired IC0508", "repaired IC0655"]);
});
