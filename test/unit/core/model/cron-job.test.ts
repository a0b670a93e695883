import { expect, test } from "vitest";
import { assessCronJob, buildCronRunRecord, describeCronJob } from "#core/model/liveness/cron-job";

const NOW = Date.parse("2026-12-18T12:00:00Z");
const ago = (seconds: number) => new Date(NOW - seconds * 1000).toISOString();

/** Builds NB_Global of a cron zone. The keys omit their common prefix. */
function buildGlobal(ids: Readonly<Record<string, string>>) {
  const entries = Object.entries(ids).map(([key, value]) => [`interconn-cron-${key}`, value] as const);
  return { external_ids: new Map([["interconn-mode", "cron"], ...entries]) };
}

test.each([
  [{ interval: "60", "last-run": ago(130) }, "on-time", 130],
  [{ interval: "60", "last-run": ago(131) }, "overdue", 131],
  [{ interval: "0.5", "last-run": ago(11.5) }, "overdue", 11],
  [{ interval: "60", "last-run": ago(430), resolution: "300" }, "on-time", 430],
  [{ interval: "60", "last-run": ago(431), resolution: "300" }, "overdue", 431],
  [{ "last-run": ago(1e6) }, "no-interval", 1e6],
  [{ interval: "0", "last-run": ago(1e6) }, "no-interval", 1e6],
  [{ interval: "60", "last-run": ago(-60) }, "on-time", 0],
  [{ interval: "60", "last-run": ago(-61) }, "unknown", null],
  [{ interval: "60" }, "unknown", null],
  [{ interval: "60", "last-run": "5" }, "unknown", null],
  [{ interval: "60", "last-run": "2026-13-45T00:00:00Z" }, "unknown", null],
  [{ interval: "-1", "last-run": ago(500) }, "unknown", null],
  [{ interval: "60", "last-run": ago(500), resolution: "Infinity" }, "unknown", null],
])("a job with the record %j is %s", (ids, state, ageSeconds) => {
  expect(assessCronJob(buildGlobal(ids), NOW)).toMatchObject({ state, ageSeconds });
});

test("a zone without the cron mode has no job, even if a time is recorded", () => {
  const global = buildGlobal({ interval: "60", "last-run": ago(500) });
  global.external_ids.delete("interconn-mode");
  expect(assessCronJob(global, NOW)).toBeNull();
});

test.each([
  [{ interval: "60", "last-run": ago(5) }, "every 60 s; last successful run less than 1 min ago"],
  [{ interval: "2", "last-run": ago(20) }, "every 2 s, and is overdue; last successful run 20 s ago"],
  [
    { "last-run": ago(7300), resolution: "300" },
    "at an unknown interval; last successful run 2 h ago (recorded at most every 5 min)",
  ],
  [{ interval: "60" }, "every 60 s; no successful run is recorded"],
])("the record %j is described as %j", (ids, text) => {
  const job = assessCronJob(buildGlobal(ids), NOW);
  expect(job && describeCronJob(job)).toBe(text);
});

test.each([
  [{ "last-run": ago(299), resolution: "300" }, false],
  [{ "last-run": ago(300), resolution: "300" }, true],
  [{ "last-run": ago(-3600), resolution: "300" }, true],
  [{ "last-run": "never", resolution: "300" }, true],
  [{ "last-run": ago(1) }, true],
  [{}, true],
])("with limited writes, a run replaces the record %j: %s", (ids, isReplaced) => {
  expect(buildCronRunRecord(buildGlobal(ids), NOW, true)).toEqual(
    isReplaced ? { cronLastRun: ago(0), cronResolution: "300" } : null,
  );
});

test("without limited writes, each run is recorded and removes the resolution", () => {
  const global = buildGlobal({ "last-run": ago(1), resolution: "300" });
  expect(buildCronRunRecord(global, NOW, false)).toEqual({ cronLastRun: ago(0), cronResolution: null });
});
