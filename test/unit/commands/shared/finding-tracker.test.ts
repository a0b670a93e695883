import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { FindingTracker } from "#commands/shared/finding-tracker";
import type { Reconciler } from "#core/reconcile/reconciler";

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

/** Plans a unit, of which all that is in `found` is found. */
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

test("what is there for some seconds is said once", () => {
  found = ["a"];
  runPass();
  vi.advanceTimersByTime(4000);
  expect(reported).toEqual([]);
  runPass();
  vi.advanceTimersByTime(200_000);
  runPass();
  expect(reported).toEqual(["a"]);
});

test("what comes back within a minute, and stays, is said again after it", () => {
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

test("of many, each is said in the end, twenty a minute", () => {
  found = Array.from({ length: 50 }, (_, i) => `f${i}`);
  runPass();
  vi.advanceTimersByTime(6000);
  expect(reported).toHaveLength(20);
  vi.advanceTimersByTime(60_000);
  expect(reported).toHaveLength(40);
  vi.advanceTimersByTime(60_000);
  expect([...reported].sort()).toEqual([...found].sort());
});

test("there may be as much as another zone has routes", () => {
  found = Array.from({ length: 600_000 }, (_, n) => String(n));
  runPass();
  vi.advanceTimersByTime(66_000);
  expect(reported).toHaveLength(40);
});
