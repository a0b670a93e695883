import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { FindingTracker } from "#core/sync/controller/finding-tracker";
import type { Reconciler } from "#core/sync/plan/reconciler";

let reported: string[];
let found: string[];
let findings: FindingTracker;
const stubReconciler: Reconciler = {
  name: "script",
  writes: [],
  dependsOnLeader: false,
  watches: {},
  keys: () => [],
  plan: () => {},
};

/** Plans a work item that reports the findings in `found`. */
function runPass(): void {
  const unit = { reconciler: stubReconciler, key: "unit" };
  findings.beforePlan(unit);
  for (const text of found)
    findings.finding({
      reason: "no-encap",
      text,
      subject: { database: "nb", table: "T", uuid: "" as never, name: "" },
    });
  findings.afterPlan(unit);
}

beforeEach(() => {
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "performance"] });
  reported = [];
  found = [];
  findings = new FindingTracker(({ text }) => reported.push(text));
});

afterEach(() => vi.useRealTimers());

test("logs a finding once after it has persisted for several seconds", () => {
  found = ["a"];
  runPass();
  vi.advanceTimersByTime(4000);
  expect(reported).toEqual([]);
  runPass();
  vi.advanceTimersByTime(200_000);
  runPass();
  expect(reported).toEqual(["a"]);
});

test("logs a finding that returns within a minute again when the minute has passed", () => {
  found = ["a"];
  runPass();
  vi.advanceTimersByTime(6000);
  found = [];
  runPass();
  found = ["a"];
  runPass();
  vi.advanceTimersByTime(30_000);
  expect(reported).toEqual(["a"]);
  vi.advanceTimersByTime(40_000);
  expect(reported).toEqual(["a", "a"]);
});

test("eventually logs each of many findings, at 20 per minute", () => {
  found = Array.from({ length: 50 }, (_, i) => `f${i}`);
  runPass();
  vi.advanceTimersByTime(6000);
  expect(reported).toHaveLength(20);
  vi.advanceTimersByTime(60_000);
  expect(reported).toHaveLength(40);
  vi.advanceTimersByTime(60_000);
  expect([...reported].sort()).toEqual([...found].sort());
});

test("tracks as many findings as a remote zone has routes", () => {
  found = Array.from({ length: 600_000 }, (_, n) => String(n));
  runPass();
  vi.advanceTimersByTime(66_000);
  expect(reported).toHaveLength(40);
});
