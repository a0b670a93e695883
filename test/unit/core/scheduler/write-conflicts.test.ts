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

describe("a unit whose row somebody else changes back", () => {
  /**
   * The other side undoes what was written, at once; so much was written until `end`. Time goes on in steps
   * of some milliseconds.
   */
  function war(names: readonly string[], begin: number, end: number, step = 10): number[] {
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

  it("writes at once three times, then ever later, and is reported once", () => {
    start("a");
    const times = war(["a"], 0, 300_000);
    expect(times.slice(0, 4).every((time) => time < 100)).toBe(true);
    const gaps = times.slice(4).map((time, i) => Math.round((time - (times[i + 3] ?? 0)) / 1000));
    expect(gaps).toEqual([2, 2, 4, 8, 16, 32, 60, 60, 60]);
    expect(reported).toEqual([
      "a: somebody else keeps changing back what it writes (a second controller, a script, a CMS?): written again at growing intervals, up to a minute",
    ]);
  });

  it("is written with all others of its kind, in one transaction a second at most", () => {
    const names = Array.from({ length: 50 }, (_, i) => `u${i}`);
    start(...names);
    const [, , , , ...later] = war(names, 0, 120_000, 100);
    const gaps = later.slice(1).map((time, i) => time - (later[i] ?? 0));
    expect(Math.min(...gaps)).toBeGreaterThanOrEqual(1000);
    expect(later.length).toBeLessThan(12);
  });

  it("is back within two seconds of its time, however many there are", () => {
    const names = Array.from({ length: 3500 }, (_, i) => `u${i}`);
    const changedBack = () => {
      start(...names);
      return runUntilIdle(new Set(), 0).length;
    };
    expect(Array.from({ length: 5 }, changedBack)).toEqual([3500, 3500, 3500, 3500, 0]);
    expect([1000, 2000].flatMap((now) => runUntilIdle(new Set(), now))).toHaveLength(3500);
  });

  it("holds up nothing else", () => {
    start("a");
    war(["a"], 0, 5000);
    script.wanted.add("b");
    emitGatewayChange("b");
    expect(listKeys(scheduler.planNext(5000))).toEqual([["b"]]);
    expect(scheduler.stuck).toBe(false);
  });

  it("is written at once again when it was left alone for a minute", () => {
    start("a");
    war(["a"], 0, 1000);
    script.wanted.clear();
    war([], 1000, 10_000);
    script.wanted.add("a");
    const later = war(["a"], 100_000, 101_000);
    expect(later.slice(0, 4).every((time) => time < 100_100)).toBe(true);
    expect(later).toHaveLength(4);
  });

  it("waits for nothing else", () => {
    start("a");
    war(["a"], 0, 5000);
    script.version++;
    emitGatewayChange("a");
    expect(listKeys(scheduler.planNext(5000))).toEqual([["a"]]);
  });

  it("goes on at once when another zone came, since that ends most quarrels", () => {
    start("a");
    war(["a"], 0, 5000);
    expect(scheduler.planNext(5000)).toEqual([]);
    const change = { table: "Availability_Zone", uuid: "z", old: null, new: { _uuid: "z", name: "z" } };
    scheduler.handleChanges("icSb", Object.assign([change], { initial: false }) as never, 5000);
    expect(listKeys(scheduler.planNext(5000))).toEqual([["a"]]);
  });

  it("is waited for only while the engine is open", () => {
    start("a");
    war(["a"], 0, 5000);
    expect(scheduler.planNext(5000)).toEqual([]);
    expect(scheduler.deadline).toBeGreaterThan(5000);
    scheduler.setEnabled(false);
    expect(scheduler.deadline).toBeNull();
  });

  it("may write other things as often as there is a reason", () => {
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
    "may write a few things by turns, and waits a second at most, if it hears of the change %s the answer",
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

  it("is slowed down if it wants something new each time, though it has once changed its mind", () => {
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

it("slows down a unit whose writes lead to nothing", () => {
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
