/** Tests why the incidents of a real analysis end, and which tenants they concern. */
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import type { IncidentRecord } from "#analysis/monitoring/index";
import { buildMonitorTopology, selectIncidents } from "#analysis/monitoring/index";
import type { DeploymentState } from "#deployment/state/deployment-state";
import type { FixtureMutation } from "#test/harness/analysis/fixture-mutations";
import { Follower, omitDatabases, omitNb, TIMEOUT_MS } from "./follower.ts";
import { createHistory, listChanges, SETTLE_MS } from "./history-fixtures.ts";
import { buildTenants, disablePort, dropTraffic } from "./two-tenants.ts";

beforeEach(() => void vi.useFakeTimers({ toFake: ["performance", "Date"] }));
afterEach(() => void vi.useRealTimers());

/** Follows two healthy tenants. `change` returns the changes of the incidents until the results have settled. */
function follow() {
  const [follower, history] = [new Follower(buildTenants()), createHistory()];
  const observe = () =>
    [0, TIMEOUT_MS, SETTLE_MS]
      .flatMap((pause) => listChanges(history, follower.advance(pause).report))
      .sort();
  const change = (state: DeploymentState) => {
    follower.change(state);
    return observe();
  };
  const select = (zones: string[] = [], switches: string[] = []) =>
    selectIncidents(follower.report, history.list(), { zones, switches }).incidents;
  observe();
  return { follower, history, observe, change, select };
}

test("a loss starts before its confirmation, and its causes have that time", () => {
  const { follower, history, change, select } = follow();
  const since = new Date().toISOString();
  expect(change(buildTenants(dropTraffic(2)))).toEqual(["open IC0655"]);
  expect(select()).toMatchObject([{ zone: "az1", tenants: ["ts2"], start: since }]);
  const { causes, tenants } = buildMonitorTopology(history.addTimes(follower.report));
  expect([...causes, ...tenants.flatMap((tenant) => tenant.causes)]).toMatchObject([{ since }, { since }]);
  expect(change(buildTenants())).toEqual(["repaired IC0655"]);
});

test("a mute of a fault also ends the incident of its loss as muted", () => {
  const { follower, observe, change } = follow();
  expect(change(buildTenants(disablePort))).toEqual(["open IC0412", "open IC0655"]);
  const ids = follower.report.health.findings.flatMap(({ id, code }) => (code === "IC0412" ? id : []));
  follower.mutes = [{ code: "IC0412", row: null, until: null, ids }];
  expect(observe()).toEqual(["muted IC0412", "muted IC0655"]);
  follower.mutes = [];
  expect(observe()).toEqual(["open IC0412", "open IC0655"]);
  expect(change(buildTenants())).toEqual(["repaired IC0412", "repaired IC0655"]);
});

test("a loss whose network is deleted is retired", () => {
  const { change } = follow();
  const deleteNetwork: FixtureMutation = (fixture) =>
    fixture
      .drop("az1.nb", "Logical_Switch", "t2-lr1-net")
      .drop("az1.nb", "Logical_Switch_Port", "t2-lr1-net")
      .unlink("az1.nb", ["Logical_Router", "t2-lr1", "ports"], "t2-lr1-ls1")
      .drop("az1.nb", "Logical_Router_Port", "t2-lr1-ls1");
  change(buildTenants(dropTraffic(2)));
  expect(change(buildTenants(dropTraffic(2), deleteNetwork))).toContain("retired IC0655");
});

test("a loss is not repaired if another rule takes over", () => {
  const { change, select } = follow();
  const start = new Date().toISOString();
  for (const match of ["ip4", "ip", "ip4"]) {
    expect(change(buildTenants(dropTraffic(2, match)))).toEqual(["open IC0655"]);
    expect(select()).toMatchObject([{ start, end: null, count: 1 }]);
  }
  expect(change(buildTenants())).toEqual(["repaired IC0655"]);
});

test("a loss that had two explanations for a while has one incident afterwards", () => {
  const { change, select } = follow();
  const dropInPeer: FixtureMutation = (fixture) =>
    fixture
      .add("az2.nb", "Logical_Router_Policy", { _uuid: "drop", priority: 9, match: "ip4", action: "drop" })
      .set("az2.nb", "Logical_Router", "t2-lr2", { policies: ["drop"] });
  change(buildTenants(dropTraffic(2)));
  const incidents = select();
  change(buildTenants(dropTraffic(2), dropInPeer));
  expect(select()).toHaveLength(2);
  change(buildTenants(dropTraffic(2)));
  expect(select()).toEqual(incidents);
});

test("a transit does not select another whose name starts with its own", () => {
  const { follower, history, change } = follow();
  change(buildTenants(dropTraffic(2)));
  const stored = history.list();
  const count = (name: string, members: Partial<IncidentRecord>) => {
    const incidents = stored.incidents.map((incident) => ({ ...incident, ...members }));
    const selection = { zones: [], switches: [name] };
    return selectIncidents(follower.report, { ...stored, incidents }, selection).incidents.length;
  };
  expect(count("ts1", { tenants: ["ts1/b"] })).toBe(0);
  expect(count("ts1", { tenants: ["ts1/b"], sharedTransits: ["ts1"] })).toBe(1);
  expect(() => count("a", { tenants: ["a/b"] })).toThrow();
  expect(() => count("a/b", { tenants: ["a"] })).toThrow();
});

test("an unreadable zone ends no incident, and is a cause with a time", () => {
  const { follower, history, change, select } = follow();
  const faulty = buildTenants(disablePort, dropTraffic(2));
  change(faulty);
  const incidents = select();
  for (const zone of ["az1", "az2"]) {
    expect(change(omitNb(faulty, zone)).filter((text) => !text.startsWith("open"))).toEqual([]);
    const { causes } = buildMonitorTopology(history.addTimes(follower.report));
    expect(causes.filter(({ since }) => since === undefined)).toEqual([]);
    change(faulty);
  }
  expect(select()).toEqual(incidents);
});

test("a monitor that starts without IC-NB retires nothing, and sees a repair", () => {
  const { history, change } = follow();
  change(buildTenants(disablePort, dropTraffic(2)));
  const follower = new Follower(omitDatabases(buildTenants(dropTraffic(2)), "icNb"));
  const restarted = createHistory(history.list());
  for (const pause of [TIMEOUT_MS, SETTLE_MS, SETTLE_MS])
    listChanges(restarted, follower.advance(pause).report);
  expect(
    restarted
      .list()
      .incidents.map(({ tenants, reason }) => `${tenants} ${reason}`)
      .sort(),
  ).toEqual(["ts1 repaired", "ts1 repaired", "ts2 null"]);
});

test("a selection has the incidents of its tenants and zones, and those that all tenants share", () => {
  const { change, select } = follow();
  change(buildTenants(dropTraffic(2)));
  change(buildTenants((fixture) => fixture.stopController("az2")));
  const listCodes = (...names: Parameters<typeof select>) =>
    select(...names).map(({ finding }) => finding.code);
  expect(listCodes([], ["ts1"])).toEqual(["IC0215"]);
  expect(listCodes([], ["ts2"])).toEqual(["IC0655", "IC0215"]);
  expect(listCodes(["az1"])).toEqual(["IC0655"]);
  expect(() => select(["az9"])).toThrow(expect.objectContaining({ code: "unknown-zone" }));
  expect(() => select([], ["ts9"])).toThrow(expect.objectContaining({ code: "unknown-transit-switch" }));
});
