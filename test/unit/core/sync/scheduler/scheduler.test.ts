import { beforeEach, describe, expect, it, test } from "vitest";
import type { Reconciler } from "#core/sync/plan/reconciler";
import { ALL_KEYS } from "#core/sync/plan/reconciler";
import { MemoryZone } from "#test/harness/memory/memory-zone";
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
  sent,
  start,
  useScheduler,
} from "./scripted-scheduler.ts";

beforeEach(() => resetScheduler());

test("a change costs nothing in a reconciler that does not watch its table and has no work", () => {
  const reads: string[] = [];
  const idle: Reconciler = {
    ...new ScriptedReconciler().reconciler,
    get writes() {
      reads.push("writes");
      return ["nb"] as const;
    },
    watches: {
      icSb: {
        get Route() {
          reads.push("watch");
          return () => [];
        },
      },
    },
  };
  useScheduler([idle, script.reconciler]);
  start();
  runUntilIdle(new Set());
  reads.length = 0;
  script.wanted.add("a");
  emitGatewayChange("a");
  expect([runUntilIdle(new Set()), reads]).toEqual([["a"], []]);
});

describe("a disabled scheduler", () => {
  it("plans nothing", () => {
    script.wanted.add("a");
    scheduler.enqueueAll();
    emitGatewayChange("b");
    expect(planNext(0)).toEqual([]);
    expect(script.planned).toEqual([]);
    expect(scheduler.settled).toBe(false);
  });

  it("queues changes until it is enabled", () => {
    start("a");
    runUntilIdle(new Set());
    scheduler.setEnabled(false);
    script.wanted.add("b");
    emitGatewayChange("b");
    expect(planNext(0)).toEqual([]);
    scheduler.setEnabled(true);
    expect(listKeys(planNext(0))).toEqual([["b"]]);
  });

  it("does not send the next transaction", () => {
    start("a");
    planNext(0);
    scheduler.setEnabled(false);
    completeOldest({ status: "unknown" }, 0);
    expect(planNext(0)).toEqual([]);
    expect(script.planned).toEqual(["a"]);
  });
});

describe("an incomplete table", () => {
  it("blocks the reconcilers that read it", () => {
    start("a");
    runUntilIdle(new Set());
    scheduler.setIncomplete(new Set(["icSb.Gateway"]));
    script.wanted.add("b");
    emitGatewayChange("b");
    expect(planNext(0)).toEqual([]);
    expect(script.planned).not.toContain("b");
    expect(scheduler.settled).toBe(false);
    scheduler.setIncomplete(new Set());
    expect(listKeys(planNext(0))).toEqual([["b"]]);
  });

  it("does not block other reconcilers", () => {
    start("a");
    scheduler.setIncomplete(new Set(["icSb.Route", "sb.Gateway"]));
    expect(listKeys(planNext(0))).toEqual([["a"]]);
  });

  it("also blocks rejected items", () => {
    start("a", "bad");
    for (let i = 0; i < 2; i++) {
      planNext(0);
      completeOldest({ status: "error", text: "no" }, 0);
    }
    scheduler.setIncomplete(new Set(["icSb.Gateway"]));
    expect(planNext(0)).toEqual([]);
    scheduler.setIncomplete(new Set());
    expect(runUntilIdle(new Set(["bad"]))).toEqual(["a"]);
  });

  it("prevents the settled state even with an empty queue", () => {
    start();
    runUntilIdle(new Set());
    expect(scheduler.settled).toBe(true);
    scheduler.setIncomplete(new Set(["icSb.Route"]));
    expect(scheduler.settled).toBe(false);
  });
});

describe("an incomplete table in partialTables", () => {
  const table = "icSb.Gateway";
  let planned: string[];

  beforeEach(() => {
    planned = [];
    const { reconciler } = script;
    const patient: Reconciler = {
      ...reconciler,
      watches: { ...reconciler.watches, nb: { Logical_Switch: () => [] } },
      partialTables: [table],
      plan: (key, view, plan) => {
        planned.push(key);
        if (key === "unsure" && view.incompleteTables.has(table)) plan.waitForRows();
        else reconciler.plan(key, view, plan);
      },
    };
    useScheduler([patient]);
    scheduler.setIncomplete(new Set([table]));
    start("sure", "unsure");
  });

  it("defers only the items that call waitForRows", () => {
    expect(scheduler.acceptsPartialTable(table)).toBe(true);
    expect(scheduler.acceptsPartialTable("icSb.Route")).toBe(false);
    expect(runUntilIdle(new Set())).toEqual(["sure"]);
    expect(scheduler.settled).toBe(false);
    scheduler.setIncomplete(new Set());
    expect(runUntilIdle(new Set())).toEqual(["unsure"]);
    expect(scheduler.settled).toBe(true);
  });

  it("does not requeue a deferred item that was planned again", () => {
    runUntilIdle(new Set());
    script.wanted.delete("unsure");
    emitGatewayChange("unsure");
    expect(runUntilIdle(new Set())).toEqual([]);
    scheduler.setIncomplete(new Set());
    planned = [];
    emitGatewayChange("unsure");
    expect(runUntilIdle(new Set())).toEqual([]);
    expect(planned).toEqual(["unsure"]);
  });

  it("is scanned for orphans incrementally, and only once complete", () => {
    function* leftovers() {
      for (let n = 0; n < 100_000; n++) yield null;
      yield "left";
    }
    useScheduler([
      { ...script.reconciler, partialTables: [table], keys: () => ["sure"], orphanKeys: leftovers },
    ]);
    scheduler.setIncomplete(new Set([table]));
    start("sure", "left");
    expect(runUntilIdle(new Set())).toEqual(["sure"]);
    scheduler.setIncomplete(new Set());
    expect(scheduler.settled).toBe(false);
    expect(planNext(0)).toEqual([]);
    expect(runUntilIdle(new Set())).toEqual(["left"]);
    expect(scheduler.settled).toBe(true);
  });

  it("still blocks a reconciler that reads another incomplete table", () => {
    scheduler.setIncomplete(new Set([table, "nb.Logical_Switch"]));
    expect(planNext(0)).toEqual([]);
    scheduler.setIncomplete(new Set([table]));
    expect(listKeys(planNext(0))).toEqual([["sure"]]);
  });
});

test("independent items of one batch are written in key order", () => {
  const affected = ["lr2 b", "lr1 b", "lr2 a", "lr1 a"];
  useScheduler([{ ...script.reconciler, independent: true, watches: { icSb: { Gateway: () => affected } } }]);
  start();
  runUntilIdle(new Set());
  for (const key of affected) script.wanted.add(key);
  emitGatewayChange("any");
  expect(runUntilIdle(new Set())).toEqual(["lr1 a", "lr1 b", "lr2 a", "lr2 b"]);
});

describe("with thousands of queued items", () => {
  const many = Array.from({ length: 2500 }, (_, n) => `unit${n}`);

  it.each(["late", "unit2499"])("the item of a small change is planned first and once: %s", (key) => {
    start(...many);
    planNext(0);
    completeOldest({ status: "unknown" }, 0);
    script.wanted.add(key);
    emitGatewayChange(key);
    expect(runUntilIdle(new Set())).toEqual([key, ...many.filter((other) => other !== key)]);
  });

  it("continuous small changes do not starve the queue", () => {
    start(...many);
    planNext(0);
    completeOldest({ status: "unknown" }, 0);
    for (const key of many) {
      script.wanted.add(`more ${key}`);
      emitGatewayChange(`more ${key}`);
    }
    expect(listKeys(planNext(0))[0]?.slice(0, 4)).toEqual(["more unit0", "unit0", "more unit1", "unit1"]);
  });

  it("the items of a large change are planned last, after a later small change", () => {
    const more = many.map((key) => `more ${key}`);
    const watches: Reconciler["watches"] = {
      icSb: { Gateway: ({ new: row }) => (row?.name === "large" ? more : ["late"]) },
    };
    useScheduler([{ ...script.reconciler, watches }]);
    start(...many);
    planNext(0);
    completeOldest({ status: "unknown" }, 0);
    for (const key of [...more, "late"]) script.wanted.add(key);
    emitGatewayChange("large");
    emitGatewayChange("small");
    expect(runUntilIdle(new Set())).toEqual(["late", ...many, ...more]);
  });
});

describe("a runsFirst reconciler", () => {
  let first: ScriptedReconciler;

  beforeEach(() => {
    first = new ScriptedReconciler();
    useScheduler([{ ...first.reconciler, name: "first", runsFirst: true }, script.reconciler]);
  });

  it("commits its writes before the others plan", () => {
    first.wanted.add("early");
    start("a");
    expect(listKeys(planNext(0))).toEqual([["early"]]);
    expect(script.planned).toEqual([]);
    first.wanted.clear();
    completeOldest({ status: "committed" }, 0);
    expect(listKeys(planNext(0))).toEqual([["a"]]);
  });

  it("delays nothing if its items have no writes", () => {
    start("a");
    emitGatewayChange("a");
    expect(listKeys(planNext(0))).toEqual([["a"]]);
    expect(first.planned).toEqual(["a"]);
  });
});

describe("a runsLast reconciler", () => {
  let last: string[];

  beforeEach(() => {
    last = [];
    const reconciler: Reconciler = {
      name: "last",
      writes: ["icNb"],
      dependsOnLeader: false,
      runsLast: true,
      watches: { icSb: { Gateway: () => ALL_KEYS } },
      keys: () => [""],
      plan: (_key, view) => last.push(String(view.confirmedNbIcCfg)),
    };
    useScheduler([script.reconciler, reconciler]);
  });

  it("waits until all other items are done", () => {
    start("a", "b");
    planNext(0);
    expect(last).toEqual([]);
    completeOldest({ status: "unknown" }, 0);
    runUntilIdle(new Set());
    expect(last).toEqual(["null"]);
    expect(scheduler.settled).toBe(true);
  });

  it("waits for failed writes and missing rows", () => {
    start("bad");
    runUntilIdle(new Set(["bad"]));
    expect(last).toEqual([]);
    scheduler.setIncomplete(new Set(["nb.Logical_Switch"]));
    emitGatewayChange("bad");
    runUntilIdle(new Set());
    expect(last).toEqual([]);
    scheduler.setIncomplete(new Set());
    runUntilIdle(new Set());
    expect(last).toEqual(["null"]);
  });

  it("waits while a failover queue has work", () => {
    scheduler.setFailoverRunning(true);
    start();
    runUntilIdle(new Set());
    expect([last, scheduler.settled]).toEqual([[], false]);
    scheduler.setFailoverRunning(false);
    runUntilIdle(new Set());
    expect([last, scheduler.settled]).toEqual([["null"], true]);
  });

  it("is replanned when a sequence number is confirmed", () => {
    start();
    runUntilIdle(new Set());
    scheduler.setConfirmed(5);
    expect(scheduler.settled).toBe(false);
    runUntilIdle(new Set());
    expect(last).toEqual(["null", "5"]);
  });
});

describe("transactions", () => {
  it("batch all due items, with one in flight per database", () => {
    start("a", "b");
    expect(listKeys(planNext(0))).toEqual([["a", "b"]]);
    script.wanted.add("c");
    emitGatewayChange("c");
    expect(planNext(0)).toEqual([]);
    script.wanted.delete("a");
    script.wanted.delete("b");
    completeOldest({ status: "committed" }, 0);
    expect(listKeys(planNext(0))).toEqual([["c"]]);
  });

  it("lead to the settled state only after an empty plan", () => {
    start("a");
    expect(listKeys(planNext(0))).toEqual([["a"]]);
    script.wanted.delete("a");
    completeOldest({ status: "committed" }, 0);
    expect(scheduler.settled).toBe(false);
    expect(planNext(0)).toEqual([]);
    expect(scheduler.settled).toBe(true);
    expect(script.planned).toEqual(["a", "a"]);
  });

  it("contain only enqueued items", () => {
    start("a", "b", "c");
    runUntilIdle(new Set());
    script.planned.length = 0;
    emitGatewayChange("b");
    runUntilIdle(new Set());
    expect(script.planned).toEqual(["b"]);
  });

  it("are replanned after an unknown outcome", () => {
    start("a");
    planNext(0);
    completeOldest({ status: "unknown" }, 0);
    expect(listKeys(planNext(0))).toEqual([["a"]]);
    expect(reported).toEqual([]);
  });

  it("are replanned after a delay if the lock was lost", () => {
    start("a");
    planNext(0);
    completeOldest({ status: "notLocked" }, 0);
    expect(planNext(0)).toEqual([]);
    expect(listKeys(planNext(scheduler.deadline ?? 0))).toEqual([["a"]]);
  });
});

it("replans leader-dependent items when the IC-SB lock is acquired or lost", () => {
  start("a");
  runUntilIdle(new Set());
  script.planned.length = 0;
  script.wanted.add("b");
  scheduler.setLeader(true);
  expect(listKeys(planNext(0))).toEqual([["b"]]);
});

describe("an independent reconciler", () => {
  const many = Array.from({ length: 2500 }, (_, n) => `unit${n}`);
  let other: ScriptedReconciler;

  beforeEach(() => {
    other = new ScriptedReconciler();
    const reconciler: Reconciler = {
      ...script.reconciler,
      name: "independent",
      independent: true,
      watches: {},
    };
    useScheduler([other.reconciler, reconciler]);
  });

  it("lets an earlier reconciler write after the transaction in flight", () => {
    start(...many);
    planNext(0);
    other.wanted.add("gateway");
    emitGatewayChange("gateway");
    expect(planNext(0)).toEqual([]);
    completeOldest({ status: "unknown" }, 0);
    expect(listKeys(planNext(0))[0]?.[0]).toBe("gateway");
  });

  it("lets a later reconciler write after the transaction in flight", () => {
    useScheduler([
      { ...script.reconciler, name: "independent", independent: true, watches: {} },
      other.reconciler,
    ]);
    start(...many);
    planNext(0);
    other.wanted.add("address set");
    emitGatewayChange("address set");
    completeOldest({ status: "unknown" }, 0);
    expect(listKeys(planNext(0))[0]).toContain("address set");
  });

  it("does not wait for an independent reconciler of another database", () => {
    const second: Reconciler = {
      ...other.reconciler,
      independent: true,
      writes: ["nb"],
      keys: () => ["route"],
      plan: (name, _view, plan) => plan.insert("nb", "Logical_Switch", { name }, { why: name }),
    };
    useScheduler([{ ...script.reconciler, independent: true }, second]);
    start(...many);
    expect(listKeys(planNext(0))).toContainEqual(["route"]);
  });

  it("plans rejected items separately, once nothing is in flight", () => {
    start(...many);
    const committed = runUntilIdle(new Set(["unit3"]));
    expect(committed).toHaveLength(many.length - 1);
  });
});

describe("a full pass", () => {
  const many = Array.from({ length: 25_000 }, (_, n) => `unit${n}`);

  it("over many items yields to the event loop before it completes", () => {
    start(...many);
    let turns = 1;
    for (; planNext(0).length === 0 && scheduler.interrupted; turns++) expect(scheduler.settled).toBe(false);
    expect(turns).toBeGreaterThan(2);
    expect(sent).toHaveLength(1);
  });

  it("includes items that appear while it runs", () => {
    start(...many);
    planNext(0);
    script.wanted.add("late");
    emitGatewayChange("late");
    expect(runUntilIdle(new Set(), 0)).toContain("late");
    expect(scheduler.settled).toBe(true);
  });
});

describe("a change that affects many items", () => {
  const many = Array.from({ length: 25_000 }, (_, n) => `unit${n}`);

  beforeEach(() => {
    const watches: Reconciler["watches"] = { icSb: { Gateway: () => [many] } };
    useScheduler([{ ...script.reconciler, watches }]);
    scheduler.setEnabled(true);
    for (const key of many) script.wanted.add(key);
    emitGatewayChange("all");
  });

  it("yields to the event loop before it completes", () => {
    let turns = 1;
    for (; planNext(0).length === 0 && scheduler.interrupted; turns++) expect(scheduler.settled).toBe(false);
    expect(turns).toBeGreaterThan(1);
    expect(sent).toHaveLength(1);
  });

  it("does not starve planning when it repeats", () => {
    for (let i = 0; i < 5 && sent.length === 0; i++) {
      planNext(0);
      emitGatewayChange("all");
    }
    expect(sent).toHaveLength(1);
  });
});

test("has no deadline while writes are suspended", () => {
  const { databases } = new MemoryZone({
    nb: {
      NB_Global: [{ name: "az1", external_ids: { "interconn-nb": "another" } }],
      Logical_Switch_Port: [{ name: "own" }],
      Logical_Switch: [{ name: "ts1", ports: ["own"], other_config: { "interconn-ts": "ts1" } }],
    },
    icNb: { Transit_Switch: [{ name: "ts1" }] },
  });
  useScheduler([script.reconciler], databases);
  start("a");
  planNext(0);
  completeOldest({ status: "unavailable" }, 0);
  expect(scheduler.deadline).toBe(1000);
  databases.icNb.edit([{ delete: "Transit_Switch", uuid: "ts1" }]);
  expect([scheduler.planNext(2000), scheduler.deadline]).toEqual([[], null]);
  databases.icNb.edit([{ insert: "Transit_Switch", row: { name: "ts1" } }]);
  expect(listKeys(scheduler.planNext(2000))).toEqual([["a"]]);
});
