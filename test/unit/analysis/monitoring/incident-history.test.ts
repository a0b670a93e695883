/** Tests the times, counts and limits of the incidents, on reports without an analysis. */
import { afterEach, beforeEach, describe, expect, test, vi } from "vitest";
import type { DoctorFinding } from "#analysis/doctor/index";
import type { IncidentHistory, MonitorReport, StoredHistory } from "#analysis/monitoring/index";
import { selectIncidents } from "#analysis/monitoring/index";
import type { HealthSummary } from "#analysis/monitoring/shards/health-summary";
import { INCIDENT_FORMAT } from "#commands/icctl/health/incident-file-format";
import { formatHistory } from "#commands/icctl/subcommands/status/history";
import { labelToUuid } from "#test/harness/memory/fixture-database";
import { DAY_MS } from "./follower.ts";
import { createHistory, MAX_SILENCE_MS, record, SETTLE_MS } from "./history-fixtures.ts";
import { createFinding, createReport } from "./summary-fixtures.ts";

type Gap = HealthSummary["skipped"][number];

const GAP: Gap = { zone: "az1", reason: "NB cannot be read", failed: true, checks: ["IC0655"] };
const START = Date.parse("2026-01-01T00:00:00Z");
const [a, b, c] = [createFinding("a"), createFinding("b"), createFinding("c")];

beforeEach(() => void vi.useFakeTimers({ toFake: ["performance", "Date"], now: START }));
afterEach(() => void vi.useRealTimers());

const at = (seconds: number) => new Date(START + seconds * 1000).toISOString();

/** Passes a report at a time in seconds after `START`, and returns the changes. */
function observe(
  history: IncidentHistory,
  seconds: number,
  health: Partial<HealthSummary> = {},
  fields: Partial<MonitorReport> = {},
): string[] {
  vi.advanceTimersByTime(START + seconds * 1000 - Date.now());
  return record(history, createReport(health, fields)).map(
    ({ reason, finding }) => `${reason ?? finding.severity} ${finding.id}`,
  );
}

function start(limits = {}): IncidentHistory {
  const history = createHistory(null, limits);
  observe(history, 0);
  return history;
}

function serve(history: IncidentHistory) {
  return selectIncidents(createReport({}), history.list(), { zones: [], switches: [] });
}

/** Returns the members of each incident that describe its course. */
function listCourses(history: IncidentHistory) {
  return serve(history).incidents.map(
    ({ finding: { id }, zone, zones, tenants, isTenantFault, ...course }) => ({
      id,
      ...course,
    }),
  );
}

function listTimes(history: IncidentHistory, ...findings: DoctorFinding[]) {
  return history.addTimes(createReport({ findings })).health.findings.map(({ since }) => since);
}

async function restart(history: IncidentHistory, seconds: number): Promise<IncidentHistory> {
  const { text } = await INCIDENT_FORMAT.encode(history.list());
  vi.advanceTimersByTime(START + seconds * 1000 - Date.now());
  return createHistory(await INCIDENT_FORMAT.decode(text ?? ""));
}

const OPEN = { end: null, reason: null, count: 1 };

test("only a finding that fails or degrades a state is an incident, which keeps its highest severity", () => {
  const history = start();
  const warning = createFinding("a", { severity: "warning", degrades: "redundancy-lost" });
  const remark = createFinding("c", { severity: "warning" });
  expect(observe(history, 1, { findings: [warning, b, remark] })).toEqual(["error b", "warning a"]);
  expect(observe(history, 2, { findings: [warning, b, remark] })).toEqual([]);
  expect(observe(history, 3, { findings: [a, remark] })).toEqual(["error a", "repaired b"]);
  expect(observe(history, 4, { findings: [warning, remark] })).toEqual(["warning a"]);
  expect(serve(history).incidents).toMatchObject([
    { finding: { id: "b" }, zone: "az1", start: at(1), end: at(3), reason: "repaired" },
    { finding: { id: "a", severity: "error" }, start: at(1), ...OPEN },
  ]);
  expect(listTimes(history, warning, remark)).toEqual([at(1), at(1)]);
});

test("a fault that returns within minutes continues its incident", () => {
  const history = start();
  for (const seconds of [10, 30, 300, 700]) {
    observe(history, seconds, { findings: [a] });
    expect(listTimes(history, a)).toEqual([at(seconds)]);
    observe(history, seconds + 5);
  }
  expect(listCourses(history)).toEqual([
    { id: "a", start: at(10), end: at(305), reason: "repaired", count: 3 },
    { id: "a", start: at(700), end: at(705), reason: "repaired", count: 1 },
  ]);
});

test("a mute ends an incident, which reopens with its start if the fault outlasts the mute", async () => {
  let history = start();
  observe(history, 1, { findings: [a, b], mutedFindings: [c] });
  expect(observe(history, 2, { mutedFindings: [a, b, c] })).toEqual(["muted a", "muted b"]);
  expect(observe(history, 3, { mutedFindings: [a] })).toEqual([]);
  history = await restart(history, 1000);
  observe(history, 1000, { mutedFindings: [a] });
  observe(history, 2000, { findings: [a] });
  expect(listCourses(history)).toEqual([
    { id: "a", start: at(1), ...OPEN },
    { id: "b", start: at(1), end: at(2), reason: "muted", count: 1 },
  ]);
  expect(listTimes(history, a)).toEqual([at(1)]);
});

test("a restart keeps the times, records its gap, and claims no time within it", async () => {
  let history = start();
  const d = createFinding("d");
  observe(history, 1, { findings: [a, b, c] });
  observe(history, 2, { findings: [b, c] });
  history = await restart(history, 100);
  expect(observe(history, 100, {}, { isStarting: true })).toEqual([]);
  expect(history.startedAt).toBeNull();
  observe(history, 101, { findings: [b, d] });
  expect(serve(history)).toMatchObject({ completeSince: at(0), gaps: [{ start: at(2), end: at(101) }] });
  expect(listCourses(history)).toEqual([
    { id: "a", start: at(1), end: at(2), reason: "repaired", count: 1 },
    { id: "b", start: at(1), ...OPEN },
    { id: "c", start: at(1), end: at(101), endedAfter: at(2), reason: "repaired", count: 1 },
    { id: "d", start: at(101), startedAfter: at(2), ...OPEN },
  ]);
  expect(listTimes(history, b, d)).toEqual([at(1), null]);
  const rows = formatHistory(serve(history)).split("\n");
  expect(rows.filter((row) => row.includes("before "))).toHaveLength(2);
  expect(rows.filter((row) => / gap /.test(row))).toHaveLength(1);
});

test("a fault of the first analysis has no known start", () => {
  const history = createHistory();
  observe(history, 0, { findings: [a] });
  expect(listCourses(history)).toEqual([{ id: "a", start: at(0), startedAfter: null, ...OPEN }]);
  expect([serve(history).gaps, listTimes(history, a)]).toEqual([[], [null]]);
});

test("a suspended monitor records a gap", () => {
  const history = start();
  const resumed = MAX_SILENCE_MS / 1000 + 10;
  observe(history, 1, { findings: [a] });
  observe(history, resumed, { findings: [a] });
  observe(history, resumed + 1, { findings: [b] });
  expect(serve(history)).toMatchObject({
    gaps: [{ start: at(1), end: at(resumed) }],
    incidents: [{ endedAfter: at(1) }, { startedAfter: at(1) }],
  });
});

test.each<[string, boolean, string | null, Partial<Gap>, boolean?]>([
  ["its zone was not read", false, "az1", {}],
  ["another zone was not read", true, "az2", {}],
  ["it has no zone, and its check was skipped in one", false, null, {}],
  ["its check was skipped without a failure", true, "az1", { failed: false }],
  ["the analysis is incomplete", false, "az2", {}, false],
  ["its check was skipped in all zones", false, "az1", { zone: null }],
  ["another check was skipped in all zones", true, "az1", { zone: null, checks: ["IC0654"] }],
  ["its zone is missing during an outage", false, "peer", { zone: null, checks: ["IC0654"] }],
])("if %s, an absent finding is repaired: %s", (_, expected, zone, gap, isComplete = true) => {
  const history = start();
  observe(history, 1, { findings: [createFinding("a", { zone })] });
  observe(history, 2, { skipped: [{ ...GAP, ...gap }] }, { isComplete });
  expect(serve(history).incidents).toMatchObject([
    expected ? { reason: "repaired" } : { ...OPEN, isUnverified: true },
  ]);
});

test.each([
  ["ts1", []],
  ["ts2", ["repaired a"]],
])("if a check has no result for %s, its absent finding about ts1 gives %j", (transit, changes) => {
  const history = start();
  const uuid = labelToUuid("icNb", "Transit_Switch", "ts1");
  const rows = [{ database: "icNb", table: "Transit_Switch", uuid, name: "ts1" }] as const;
  observe(history, 1, { findings: [createFinding("a", { code: "IC0412", zone: null, rows })] });
  const gap: Gap = { zone: null, transit, reason: "unknown paths", failed: false, checks: ["IC0412"] };
  expect(observe(history, 2, { skipped: [gap] })).toEqual(changes);
});

test("after an outage of a database, a fault has time to be reported again", () => {
  const history = start();
  observe(history, 1, { findings: [a, b] });
  observe(history, 2, { skipped: [GAP] });
  expect(history.addTimes(createReport({})).unreadSince).toEqual(new Map([["az1", at(2)]]));
  expect(observe(history, 100)).toEqual([]);
  const report = createReport({ findings: [a, c] });
  observe(history, 110, {}, { health: report.health });
  expect(observe(history, 100 + SETTLE_MS / 1000, {}, { health: report.health })).toEqual(["repaired b"]);
  expect(listCourses(history)).toEqual([
    { id: "a", start: at(1), ...OPEN },
    { id: "b", start: at(1), end: at(100), endedAfter: at(1), reason: "repaired", count: 1 },
    { id: "c", start: at(110), startedAfter: at(1), ...OPEN },
  ]);
});

test("no period is negative after the clock is set back", async () => {
  let history = start();
  observe(history, 1, { findings: [a] });
  vi.setSystemTime(START - DAY_MS);
  record(history, createReport({}));
  record(history, createReport({ findings: [a] }));
  const stored = history.list();
  vi.setSystemTime(START - 2 * DAY_MS);
  history = createHistory(stored);
  record(history, createReport({}));
  const { gaps, incidents, completeSince } = serve(history);
  expect([gaps.length, incidents.length]).toEqual([1, 2]);
  for (const { start, end } of [...gaps, ...incidents]) expect(start <= String(end)).toBe(true);
  expect(Date.parse(completeSince)).toBeLessThanOrEqual(Date.now());
});

test("a text is stored without secrets, and with a limited length", () => {
  const history = start();
  const text = `https://user:hunter2@example.com/ ${"x".repeat(9999)} command:zones.az1.nb: hunter2`;
  observe(history, 1, { findings: [createFinding("a", { text })] });
  expect(JSON.stringify(history.list())).not.toContain("hunter2");
  expect(JSON.stringify(history.list()).length).toBeLessThan(2000);
});

describe("limits", () => {
  const listIds = (history: IncidentHistory) => listCourses(history).map(({ id }) => id);

  test.each([{ incidents: 2 }, { chars: 700 }])("%o drops the closed incident that ended first", (limits) => {
    const history = start(limits);
    observe(history, 1, { findings: [a, b] });
    observe(history, 2, { findings: [a] });
    expect(serve(history).completeSince).toBe(at(0));
    observe(history, 3, { findings: [a, c] });
    expect([listIds(history), serve(history).completeSince]).toEqual([["a", "c"], at(2)]);
  });

  test("age drops closed incidents and gaps, but no open incident", async () => {
    let history = start();
    observe(history, 1, { findings: [a, b] });
    observe(history, 2, { findings: [a] });
    history = createHistory(history.list(), { ageMs: 100_000 });
    observe(history, 5, { findings: [a] });
    observe(history, 106, { findings: [a] });
    expect(serve(history)).toMatchObject({ completeSince: at(5), gaps: [], incidents: [{ start: at(1) }] });
  });

  test("a storm of open incidents keeps the older errors, and the history is then not complete", () => {
    const history = start({ incidents: 2 });
    const warning = createFinding("w", { severity: "warning", degrades: "no-routes" });
    observe(history, 1, { findings: [warning] });
    observe(history, 2, { findings: [warning, a, b, c] });
    expect([listIds(history), serve(history).completeSince]).toEqual([["a", "b"], at(2)]);
    observe(history, 3, { findings: [warning, c] });
    expect([listIds(history), serve(history).completeSince]).toEqual([["w", "c"], at(3)]);
  });

  test("each of thousands of incidents gets its end, and unchanged results are not visited", () => {
    const history = start();
    const findings = Array.from({ length: 3000 }, (_, i) => createFinding(`f${i}`));
    const { health } = createReport({ findings });
    observe(history, 1, {}, { health });
    const { revision } = history;
    Object.defineProperty(health, "findings", { get: () => expect.unreachable() });
    observe(history, 2, {}, { health });
    observe(history, 3, { findings });
    expect(history.revision).toBe(revision);
    expect(observe(history, 4)).toHaveLength(3000);
    expect(serve(history).incidents.filter(({ end }) => end === at(4))).toHaveLength(3000);
  });
});

test.each<[string, Partial<Record<keyof StoredHistory | "version", unknown>>]>([
  ["another version", { version: 2 }],
  ["an invalid time", { savedAt: "soon" }],
  ["an incomplete incident", { incidents: [{ start: at(0) }] }],
])("a file with %s is rejected", (_, members) => {
  const text = JSON.stringify({ version: 1, ...start().list(), ...members });
  expect(() => INCIDENT_FORMAT.decode(text)).toThrow();
});
