import { beforeEach, describe, expect, it } from "vitest";
import {
  completeOldest,
  emitGatewayChange,
  listKeys,
  planNext,
  reported,
  resetScheduler,
  runUntilIdle,
  scheduler,
  script,
  start,
} from "./scripted-scheduler.ts";

beforeEach(() => resetScheduler());

describe("a work item whose write is reverted", () => {
  /** Reverts each write immediately, advancing the time in steps until `end`. */
  function revertWrites(names: readonly string[], begin: number, end: number, step = 10): number[] {
    const times: number[] = [];
    for (let now = begin; now < end; now += step) {
      for (const transaction of scheduler.planNext(now)) {
        times.push(now);
        scheduler.handleOutcome(transaction, { status: "committed" }, now);
      }
      for (const name of names) emitGatewayChange(name);
    }
    return times;
  }

  it("retries three times immediately, then backs off, and is reported once", () => {
    start("a");
    const times = revertWrites(["a"], 0, 300_000);
    expect(times.slice(0, 4).every((time) => time < 100)).toBe(true);
    const gaps = times.slice(4).map((time, i) => Math.round((time - (times[i + 3] ?? 0)) / 1000));
    expect(gaps).toEqual([2, 2, 4, 8, 16, 32, 60, 60, 60]);
    expect(reported).toEqual([
      "a: write conflict: another client keeps reverting this change (check for a second controller, a script or a CMS); retrying with a backoff of up to 1 minute",
    ]);
  });

  it("is batched with other conflicting items in at most one transaction per second", () => {
    const names = Array.from({ length: 50 }, (_, i) => `u${i}`);
    start(...names);
    const [, , , , ...later] = revertWrites(names, 0, 120_000, 100);
    const gaps = later.slice(1).map((time, i) => time - (later[i] ?? 0));
    expect(Math.min(...gaps)).toBeGreaterThanOrEqual(1000);
    expect(later.length).toBeLessThan(12);
  });

  it("is retried within two seconds of its deadline, even among many items", () => {
    const names = Array.from({ length: 3500 }, (_, i) => `u${i}`);
    const changedBack = () => {
      start(...names);
      return runUntilIdle(new Set(), 0).length;
    };
    expect(Array.from({ length: 5 }, changedBack)).toEqual([3500, 3500, 3500, 3500, 0]);
    expect([1000, 2000].flatMap((now) => runUntilIdle(new Set(), now))).toHaveLength(3500);
  });

  it("does not count a large change from more than a minute ago as a repeat", () => {
    const names = Array.from({ length: 200 }, (_, i) => `u${i}`);
    const writeAt = (now: number) => {
      start(...names);
      return runUntilIdle(new Set(), now).length;
    };
    expect([0, 61_000, 61_001, 61_002, 61_003, 61_004].map(writeAt)).toEqual([200, 200, 200, 200, 200, 0]);
  });

  it("does not delay other items", () => {
    start("a");
    revertWrites(["a"], 0, 5000);
    script.wanted.add("b");
    emitGatewayChange("b");
    expect(listKeys(scheduler.planNext(5000))).toEqual([["b"]]);
    expect(scheduler.stuck).toBe(false);
  });

  it("is written immediately again after a minute without a conflict", () => {
    start("a");
    revertWrites(["a"], 0, 1000);
    script.wanted.clear();
    revertWrites([], 1000, 10_000);
    script.wanted.add("a");
    const later = revertWrites(["a"], 100_000, 101_000);
    expect(later.slice(0, 4).every((time) => time < 100_100)).toBe(true);
    expect(later).toHaveLength(4);
  });

  it("is not delayed when it writes something different", () => {
    start("a");
    revertWrites(["a"], 0, 5000);
    script.version++;
    emitGatewayChange("a");
    expect(listKeys(scheduler.planNext(5000))).toEqual([["a"]]);
  });

  it("is retried immediately when another zone registers", () => {
    start("a");
    revertWrites(["a"], 0, 5000);
    expect(scheduler.planNext(5000)).toEqual([]);
    const change = { table: "Availability_Zone", uuid: "z", old: null, new: { _uuid: "z", name: "z" } };
    scheduler.handleChanges("icSb", Object.assign([change], { initial: false }) as never, 5000);
    expect(listKeys(scheduler.planNext(5000))).toEqual([["a"]]);
  });

  it("has a deadline only while the scheduler is enabled", () => {
    start("a");
    revertWrites(["a"], 0, 5000);
    expect(scheduler.planNext(5000)).toEqual([]);
    expect(scheduler.deadline).toBeGreaterThan(5000);
    scheduler.setEnabled(false);
    expect(scheduler.deadline).toBeNull();
  });

  it("is not delayed while its desired state keeps changing", () => {
    start("a");
    for (let now = 0; now < 1000; now += 10) {
      script.version++;
      emitGatewayChange("a");
      expect(listKeys(planNext(now))).toEqual([["a"]]);
      script.wanted.delete("a");
      completeOldest({ status: "committed" }, now);
      expect(planNext(now)).toEqual([]);
      script.wanted.add("a");
    }
    expect(reported).toEqual([]);
  });

  it.each(["after", "before"])(
    "waits at most a second when it alternates and the change arrives %s the reply",
    (order) => {
      start("a");
      const times: number[] = [];
      const change = () => {
        script.version = (script.version + 1) % 3;
        emitGatewayChange("a");
      };
      for (let now = 0; now < 10_000; now += 10)
        for (const transaction of scheduler.planNext(now)) {
          times.push(now);
          if (order === "before") change();
          scheduler.handleOutcome(transaction, { status: "committed" }, now);
          if (order === "after") change();
        }
      expect(times.slice(0, 20).every((time) => time < 500)).toBe(true);
      const gaps = [...times, 10_000].map((time, i) => time - (times[i - 1] ?? 0));
      expect(Math.max(...gaps)).toBeLessThanOrEqual(1000);
      expect(times.length).toBeLessThan(40);
    },
  );

  it("backs off if it never converges, even after one alternation", () => {
    start("a");
    const times: number[] = [];
    for (let now = 0; now < 100_000; now += 10)
      for (const transaction of scheduler.planNext(now)) {
        times.push(now);
        script.version = times.length === 2 ? 0 : times.length;
        emitGatewayChange("a");
        scheduler.handleOutcome(transaction, { status: "committed" }, now);
      }
    expect(times.filter((time) => time > 70_000).length).toBeLessThan(10);
  });
});

it("backs off a work item that does not converge", () => {
  start("a");
  let commits = 0;
  while (planNext(0).length > 0) {
    commits++;
    completeOldest({ status: "committed" }, 0);
    expect(commits).toBeLessThan(50);
  }
  expect(reported).toHaveLength(1);
  expect(scheduler.deadline).toBeGreaterThan(0);
});
