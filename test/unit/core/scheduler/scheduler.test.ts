import { beforeEach, describe, expect, it, test } from "vitest";
import type { Reconciler } from "#core/reconcile/reconciler";
import { ALL_KEYS } from "#core/reconcile/reconciler";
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

describe("the gate", () => {
  it("lets nothing be planned while it is closed", () => {
    script.wanted.add("a");
    scheduler.enqueueAll();
    emitGatewayChange("b");
    expect(planNext(0)).toEqual([]);
    expect(script.planned).toEqual([]);
    expect(scheduler.settled).toBe(false);
  });

  it("keeps what changed meanwhile for when it opens", () => {
    start("a");
    runUntilIdle(new Set());
    scheduler.setEnabled(false);
    script.wanted.add("b");
    emitGatewayChange("b");
    expect(planNext(0)).toEqual([]);
    scheduler.setEnabled(true);
    expect(listKeys(planNext(0))).toEqual([["b"]]);
  });

  it("closes between two transactions", () => {
    start("a");
    planNext(0);
    scheduler.setEnabled(false);
    completeOldest({ status: "unknown" }, 0);
    expect(planNext(0)).toEqual([]);
    expect(script.planned).toEqual(["a"]);
  });
});

describe("a table that lacks rows", () => {
  it("keeps those waiting who read it, whatever seems to be gone from it", () => {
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

  it("keeps nobody else waiting", () => {
    start("a");
    scheduler.setIncomplete(new Set(["icSb.Route", "sb.Gateway"]));
    expect(listKeys(planNext(0))).toEqual([["a"]]);
  });

  it("keeps what was refused waiting too", () => {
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

  it("is a reason not to be settled, even with nothing to do", () => {
    start();
    runUntilIdle(new Set());
    expect(scheduler.settled).toBe(true);
    scheduler.setIncomplete(new Set(["icSb.Route"]));
    expect(scheduler.settled).toBe(false);
  });
});

describe("a table of which a part will do", () => {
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

  it("keeps only those units waiting that ask for it", () => {
    expect(scheduler.acceptsPartialTable(table)).toBe(true);
    expect(scheduler.acceptsPartialTable("icSb.Route")).toBe(false);
    expect(runUntilIdle(new Set())).toEqual(["sure"]);
    expect(scheduler.settled).toBe(false);
    scheduler.setIncomplete(new Set());
    expect(runUntilIdle(new Set())).toEqual(["unsure"]);
    expect(scheduler.settled).toBe(true);
  });

  it("is not waited for any more by a unit that was planned since", () => {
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

  it("has leftovers looked for when it is whole, and not before; in several turns", () => {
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

  it("is not enough for who lacks another one as well", () => {
    scheduler.setIncomplete(new Set([table, "nb.Logical_Switch"]));
    expect(planNext(0)).toEqual([]);
    scheduler.setIncomplete(new Set([table]));
    expect(listKeys(planNext(0))).toEqual([["sure"]]);
  });
});

test("independent units that one batch feeds are written in the order of their keys", () => {
  const affected = ["lr2 b", "lr1 b", "lr2 a", "lr1 a"];
  useScheduler([{ ...script.reconciler, independent: true, watches: { icSb: { Gateway: () => affected } } }]);
  start();
  runUntilIdle(new Set());
  for (const key of affected) script.wanted.add(key);
  emitGatewayChange("any");
  expect(runUntilIdle(new Set())).toEqual(["lr1 a", "lr1 b", "lr2 a", "lr2 b"]);
});

describe("with thousands of units to be written", () => {
  const many = Array.from({ length: 2500 }, (_, n) => `unit${n}`);

  it.each(["late", "unit2499"])("what a small change concerns comes first, and once: %s", (key) => {
    start(...many);
    planNext(0);
    completeOldest({ status: "unknown" }, 0);
    script.wanted.add(key);
    emitGatewayChange(key);
    expect(runUntilIdle(new Set())).toEqual([key, ...many.filter((other) => other !== key)]);
  });

  it("small changes without end leave room for these", () => {
    start(...many);
    planNext(0);
    completeOldest({ status: "unknown" }, 0);
    for (const key of many) {
      script.wanted.add(`more ${key}`);
      emitGatewayChange(`more ${key}`);
    }
    expect(listKeys(planNext(0))[0]?.slice(0, 4)).toEqual(["more unit0", "unit0", "more unit1", "unit1"]);
  });

  it("what a large one concerns goes to the end, and not before a later small one", () => {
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

describe("the last planner", () => {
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

  it("waits until nobody else has anything left to be done", () => {
    start("a", "b");
    planNext(0);
    expect(last).toEqual([]);
    completeOldest({ status: "unknown" }, 0);
    runUntilIdle(new Set());
    expect(last).toEqual(["null"]);
    expect(scheduler.settled).toBe(true);
  });

  it("waits for what can't be written, and for rows that are missing", () => {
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

  it("is planned anew when a number is confirmed", () => {
    start();
    runUntilIdle(new Set());
    scheduler.setConfirmed(5);
    expect(scheduler.settled).toBe(false);
    runUntilIdle(new Set());
    expect(last).toEqual(["null", "5"]);
  });
});

describe("transactions", () => {
  it("take all dirty units at once, one at a time for a database", () => {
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

  it("lead to settled only when the units plan nothing more", () => {
    start("a");
    expect(listKeys(planNext(0))).toEqual([["a"]]);
    script.wanted.delete("a");
    completeOldest({ status: "committed" }, 0);
    expect(scheduler.settled).toBe(false);
    expect(planNext(0)).toEqual([]);
    expect(scheduler.settled).toBe(true);
    expect(script.planned).toEqual(["a", "a"]);
  });

  it("plan only what is fed", () => {
    start("a", "b", "c");
    runUntilIdle(new Set());
    script.planned.length = 0;
    emitGatewayChange("b");
    runUntilIdle(new Set());
    expect(script.planned).toEqual(["b"]);
  });

  it("are planned anew after they were lost on the way", () => {
    start("a");
    planNext(0);
    completeOldest({ status: "unknown" }, 0);
    expect(listKeys(planNext(0))).toEqual([["a"]]);
    expect(reported).toEqual([]);
  });

  it("are planned anew, a little later, when the lock was gone", () => {
    start("a");
    planNext(0);
    completeOldest({ status: "notLocked" }, 0);
    expect(planNext(0)).toEqual([]);
    expect(listKeys(planNext(scheduler.deadline ?? 0))).toEqual([["a"]]);
  });
});

it("plans the units of a leading planner when the global lock comes or goes", () => {
  start("a");
  runUntilIdle(new Set());
  script.planned.length = 0;
  script.wanted.add("b");
  scheduler.setLeader(true);
  expect(listKeys(planNext(0))).toEqual([["b"]]);
});

describe("a planner whose units are independent", () => {
  /** More than go into one transaction. */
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

  it("has two transactions under way, and a third one when the first is answered", () => {
    start(...many);
    const [first] = planNext(0);
    const [second] = planNext(0);
    expect(first?.parts.length).toBeGreaterThan(1);
    expect(second?.parts[0]?.item.key).toBe(many[first?.parts.length ?? 0]);
    expect(planNext(0)).toEqual([]);
    for (const { item } of first?.parts ?? []) script.wanted.delete(item.key);
    completeOldest({ status: "committed" }, 0);
    const [third] = planNext(0);
    expect(third?.parts[0]?.item.key).toBe(many[(first?.parts.length ?? 0) + (second?.parts.length ?? 0)]);
  });

  it("lets others have their turn, who wait until nothing is under way", () => {
    start(...many);
    planNext(0);
    other.wanted.add("gateway");
    emitGatewayChange("gateway");
    expect(planNext(0)).toEqual([]);
    completeOldest({ status: "unknown" }, 0);
    expect(listKeys(planNext(0))[0]?.[0]).toBe("gateway");
  });

  it("lets those have their turn, too, who come after it", () => {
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

  it("doesn't wait for another such one that writes to another database", () => {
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

  it("plans what was refused apart from all others, when nothing is under way", () => {
    start(...many);
    const committed = runUntilIdle(new Set(["unit3"]));
    expect(committed).toHaveLength(many.length - 1);
  });
});

describe("a full pass", () => {
  const many = Array.from({ length: 25_000 }, (_, n) => `unit${n}`);

  it("of many units leaves others their turn, and is not through before", () => {
    start(...many);
    let turns = 1;
    for (; planNext(0).length === 0 && scheduler.interrupted; turns++) expect(scheduler.settled).toBe(false);
    expect(turns).toBeGreaterThan(2);
    expect(sent).toHaveLength(1);
  });

  it("names what comes while it is under way", () => {
    start(...many);
    planNext(0);
    script.wanted.add("late");
    emitGatewayChange("late");
    expect(runUntilIdle(new Set(), 0)).toContain("late");
    expect(scheduler.settled).toBe(true);
  });
});

describe("a change that concerns many units", () => {
  const many = Array.from({ length: 25_000 }, (_, n) => `unit${n}`);

  beforeEach(() => {
    const watches: Reconciler["watches"] = { icSb: { Gateway: () => [many] } };
    useScheduler([{ ...script.reconciler, watches }]);
    scheduler.setEnabled(true);
    for (const key of many) script.wanted.add(key);
    emitGatewayChange("all");
  });

  it("leaves others their turn, and is not through before", () => {
    let turns = 1;
    for (; planNext(0).length === 0 && scheduler.interrupted; turns++) expect(scheduler.settled).toBe(false);
    expect(turns).toBeGreaterThan(1);
    expect(sent).toHaveLength(1);
  });

  it("can't keep everything from being planned by coming again and again", () => {
    for (let i = 0; i < 5 && sent.length === 0; i++) {
      planNext(0);
      emitGatewayChange("all");
    }
    expect(sent).toHaveLength(1);
  });
});

test("while the interconnection is held, nobody is to look at what waits", () => {
  const { databases } = new MemoryZone({
    nb: {
      NB_Global: [{ name: "az1", external_ids: { "interconn-nb": "another" } }],
      Logical_Switch: [{ name: "ts1", other_config: { "interconn-ts": "ts1" } }],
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
