import { beforeEach, describe, expect, it } from "vitest";
import type { Reconciler } from "#core/sync/plan/reconciler";
import {
  completeOldest,
  emitGatewayChange,
  listKeys,
  planNext,
  reported,
  resetScheduler,
  runUntilIdle,
  ScriptedReconciler,
  scheduler,
  script,
  start,
  useScheduler,
} from "./scripted-scheduler.ts";

beforeEach(() => resetScheduler());

describe("a server that denies a lock it granted", () => {
  it("makes items that need the lock back off with one report, while others continue", () => {
    script.leader.add("a");
    start("a", "b");
    const refused: number[] = [];
    for (let now = 0; now < 100_000; now += 10) {
      for (const transaction of scheduler.planNext(now)) {
        const names = transaction.parts.map(({ item }) => item.key);
        if (names.includes("a")) {
          refused.push(now);
          scheduler.handleOutcome(transaction, { status: "notLocked", text: "not owner" }, now);
          continue;
        }
        for (const name of names) script.wanted.delete(name);
        scheduler.handleOutcome(transaction, { status: "committed" }, now);
      }
    }
    expect([...script.wanted]).toEqual(["a"]);
    expect(refused.length).toBeLessThan(13);
    expect(reported).toHaveLength(1);
    expect(reported[0]).toMatch(/^a: icSb: not owner, although the server granted the lock/);
    expect(scheduler.stuck).toBe(true);
  });
});

it("retries an unavailable server every second without penalizing items", () => {
  start("a", "b", "c");
  let now = 0;
  for (let asked = 0; asked < 10; asked++) {
    expect(listKeys(planNext(now))).toEqual([["a", "b", "c"]]);
    completeOldest({ status: "unavailable", text: "I/O error" }, now);
    expect(planNext(now)).toEqual([]);
    expect((scheduler.deadline ?? 0) - now).toBe(1000);
    now = scheduler.deadline ?? 0;
  }
  expect(reported).toEqual(["a: icSb: I/O error"]);
  expect(runUntilIdle(new Set(), now)).toEqual(["a", "b", "c"]);
  expect(scheduler.problems).toEqual([]);
});

it("retries a read-only server once per second, regardless of the number of items", () => {
  const many = Array.from({ length: 2500 }, (_, n) => `unit${n}`);
  start(...many);
  for (const now of [0, 1000, 2000]) {
    expect(planNext(now)).toHaveLength(1);
    completeOldest({ status: "unavailable", text: "not allowed", persistent: true }, now);
    for (const key of many) emitGatewayChange(key);
    expect(planNext(now)).toEqual([]);
    expect(scheduler).toMatchObject({ stuck: true, deadline: now + 1000 });
  }
  expect(reported).toEqual(["unit0: icSb: not allowed"]);
  expect(runUntilIdle(new Set(), 3000)).toEqual(many);
  expect(scheduler.counters.committed).toBe(3);
});

it("reports a read-only server under one item, and under another when that is done", () => {
  start("a", "b", "c");
  const refuse = (now: number) => {
    planNext(now);
    completeOldest({ status: "unavailable", text: "not allowed", persistent: true }, now);
    return scheduler.problems.map(({ item }) => item.key);
  };
  expect(refuse(0)).toEqual(["a"]);
  emitGatewayChange("c");
  expect(refuse(1000)).toEqual(["a"]);
  script.wanted.delete("a");
  expect(refuse(2000)).toEqual(["c"]);
});

it("does not plan the last reconciler while a server is read-only", () => {
  const told: string[] = [];
  const plan = (key: string) => told.push(key);
  useScheduler([
    script.reconciler,
    {
      name: "last",
      writes: ["icNb"],
      dependsOnLeader: false,
      runsLast: true,
      watches: {},
      keys: () => ["all"],
      plan,
    },
  ]);
  start("a");
  for (const now of [0, 1000]) {
    planNext(now);
    completeOldest({ status: "unavailable", text: "not allowed", persistent: true }, now);
    planNext(now);
    expect({ told, stuck: scheduler.stuck }).toEqual({ told: [], stuck: true });
  }
  runUntilIdle(new Set(), 2000);
  expect(told).toEqual(["all"]);
});

describe("a quarantined item does not reserve its database while it waits", () => {
  it.each(["for all others", "for rows"])("%s", (what) => {
    const other = new ScriptedReconciler();
    const watches = { icSb: { Route: () => [] } };
    useScheduler([script.reconciler, { ...other.reconciler, watches, runsLast: what === "for all others" }]);
    other.wanted.add("refused");
    start();
    expect(runUntilIdle(new Set(["refused"]))).toEqual([]);
    if (what === "for rows") scheduler.setIncomplete(new Set(["icSb.Route"]));
    script.wanted.add("gateway");
    emitGatewayChange("gateway");
    expect(listKeys(planNext(1000))).toEqual([["gateway"]]);
    script.wanted.clear();
    completeOldest({ status: "committed" }, 1000);
    scheduler.setIncomplete(new Set());
    expect(listKeys(planNext(1000))).toEqual([["refused"]]);
  });
});

it("counts rejections by two databases as a single race", () => {
  const plan: Reconciler["plan"] = (name, view, plan) => {
    script.reconciler.plan(name, view, plan);
    plan.insert("icNb", "Transit_Switch", { name }, { why: name });
  };
  useScheduler([{ ...script.reconciler, writes: ["icNb", "icSb"], plan }]);
  start("a");
  for (const problems of [0, 2]) {
    expect(planNext(0)).toHaveLength(2);
    completeOldest({ status: "tryAgain" }, 0);
    completeOldest({ status: "tryAgain" }, 0);
    expect(reported).toHaveLength(problems);
  }
});

describe("a rejected transaction", () => {
  it("is retried once without a report", () => {
    start("a", "b");
    planNext(0);
    completeOldest({ status: "tryAgain" }, 0);
    expect(listKeys(planNext(0))).toEqual([["a", "b"]]);
    expect(reported).toEqual([]);
  });

  it.each([[["m"]], [["a"]], [["z"]], [["c", "q", "r"]]])(
    "with the failing items %j commits all other items",
    (bad) => {
      const all = [..."abcdefghijklmnopqrstuvwxyz"];
      start(...all);
      const committed = runUntilIdle(new Set(bad));
      expect(committed.sort()).toEqual(all.filter((key) => !bad.includes(key)));
      expect(reported.sort()).toEqual(bad.map((key) => `${key}: icSb: constraint violation`));
      expect(scheduler.problems.map(({ item }) => item.key).sort()).toEqual(bad);
      expect(scheduler.settled).toBe(false);
    },
  );

  it("needs no more transactions than a bisection", () => {
    const all = Array.from({ length: 1000 }, (_, i) => `unit${i}`);
    start(...all);
    runUntilIdle(new Set(["unit500"]));
    expect(scheduler.counters.refused).toBeLessThanOrEqual(2 + 10);
    expect(scheduler.counters.committed).toBeLessThanOrEqual(10);
  });

  it("has its failing item retried alone with exponential backoff", () => {
    start("a", "bad");
    runUntilIdle(new Set(["bad"]));
    const delays: number[] = [];
    let now = 0;
    for (let i = 0; i < 12; i++) {
      const deadline = scheduler.deadline ?? Number.NaN;
      delays.push(deadline - now);
      now = deadline;
      script.wanted.add(`other${i}`);
      emitGatewayChange(`other${i}`);
      expect(runUntilIdle(new Set(["bad"]), now)).toEqual([`other${i}`]);
    }
    expect(delays.slice(0, 4)).toEqual([100, 200, 400, 800]);
    expect(Math.max(...delays)).toBe(30_000);
    expect(reported).toEqual(["bad: icSb: constraint violation"]);
  });

  it("has its problem cleared when the failing item succeeds", () => {
    start("a", "bad");
    runUntilIdle(new Set(["bad"]));
    emitGatewayChange("bad");
    expect(runUntilIdle(new Set())).toEqual(["bad"]);
    expect(scheduler.problems).toEqual([]);
    expect(scheduler.settled).toBe(true);
  });
});

it("skips an item whose reconciler throws until a watch enqueues it", () => {
  const { plan } = script.reconciler;
  let broken = true;
  Object.assign(script.reconciler, {
    plan: (...args: Parameters<Reconciler["plan"]>) => {
      if (args[0] === "bad" && broken) throw new Error("nonsense");
      plan(...args);
    },
  });
  start("a", "bad", "c");
  expect(runUntilIdle(new Set()).sort()).toEqual(["a", "c"]);
  expect(reported).toEqual(["bad: reconciler failed: nonsense"]);
  expect(scheduler.settled).toBe(false);
  expect(scheduler.deadline).toBeNull();
  broken = false;
  emitGatewayChange("bad");
  expect(runUntilIdle(new Set())).toEqual(["bad"]);
  expect(scheduler.settled).toBe(true);
});

it("retries 500 denied work items as one transaction with backoff, and reports them once", () => {
  start(...Array.from({ length: 500 }, (_, i) => `gw${i}`));
  let sent = 0;
  for (let now = 0; now < 100_000; now += 100)
    for (const transaction of scheduler.planNext(now)) {
      sent++;
      expect(transaction.parts).toHaveLength(500);
      scheduler.handleOutcome(transaction, { status: "error", text: "permission error", denied: true }, now);
    }
  expect(sent).toBeLessThan(13);
  expect(reported).toEqual(["gw0: icSb: permission error (to check the role, run: ovn-icctl rbac status)"]);
  expect(scheduler.stuck).toBe(true);
});
