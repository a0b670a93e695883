/** The size and order of the transactions of an independent reconciler. */
import { beforeEach, describe, expect, it } from "vitest";
import type { CommitOutcome } from "#core/sync/plan/work-item";
import { MAX_BULK_ADDITIONS, MAX_BULK_ITEMS } from "#core/sync/scheduler/staged-writes";
import {
  completeOldest,
  emitGatewayChange,
  listKeys,
  planNext,
  resetScheduler,
  runUntilIdle,
  ScriptedReconciler,
  scheduler,
  script,
  sent,
  start,
  useScheduler,
} from "./scripted-scheduler.ts";

/**
 * The work keys of the next change. A key that starts with "del" deletes a row, and other keys insert one. The
 * keys that start with "new" replace every deleted row.
 */
let affected: readonly string[] = [];
/** The number of times that the scheduler has searched for the replacements of a deleted row. */
let lookups = 0;

const createKeys = (prefix: string, count: number) => Array.from({ length: count }, (_, n) => prefix + n);
const isDeletion = (key: string) => key.startsWith("del");

function change(keys: readonly string[]): void {
  affected = keys;
  for (const key of keys) script.wanted.add(key);
  emitGatewayChange("any");
}

/** Plans until a transaction is sent, completes that transaction, and returns its work keys. */
function commitNext(outcome: CommitOutcome = { status: "committed" }, now = 0): string[] {
  let keys: string[] | undefined;
  do [keys] = listKeys(planNext(now));
  while (keys === undefined && scheduler.interrupted);
  if (keys === undefined) return [];
  if (outcome.status === "committed") for (const key of keys) script.wanted.delete(key);
  completeOldest(outcome, now);
  return keys;
}

function expectInsertionsFirst(keys: readonly string[], count: number): void {
  expect(keys).toHaveLength(count);
  expect(keys.slice(keys.findIndex(isDeletion)).filter((key) => !isDeletion(key))).toEqual([]);
}

beforeEach(() => {
  resetScheduler();
  lookups = 0;
  useScheduler([
    {
      ...script.reconciler,
      independent: true,
      replacements: {
        listKeys: function* () {
          lookups++;
          for (const key of script.wanted) if (key.startsWith("new")) yield key;
        },
        getScope: () => "",
      },
      partialTables: ["icSb.Route"],
      watches: { icSb: { Gateway: () => affected, Route: () => [] } },
      plan(key, view, plan) {
        if (!isDeletion(key)) script.reconciler.plan(key, view, plan);
        else if (script.wanted.has(key))
          plan.delete("icSb", "Availability_Zone", { _uuid: key, name: key } as never, { why: key });
      },
    },
  ]);
  start();
  runUntilIdle(new Set());
});

describe("one change with insertions and deletions", () => {
  it.each([
    [1, 4000],
    [MAX_BULK_ADDITIONS - 1, 1],
    [1, 20],
    [1, MAX_BULK_ITEMS - 1],
  ])("is one transaction: %i insertions, %i deletions", (insertions, deletions) => {
    change([...createKeys("del", deletions), ...createKeys("new", insertions)]);
    expect(commitNext()).toHaveLength(insertions + deletions);
  });

  it.each([
    ["a change", change],
    ["a full pass", (keys: string[]) => start(...keys)],
  ])("commits the insertions first if %s exceeds the limit", (_, enqueue) => {
    const insertions = 1.5 * MAX_BULK_ADDITIONS;
    const deletions = 2 * MAX_BULK_ITEMS - 0.5 * MAX_BULK_ADDITIONS;
    enqueue([...createKeys("del", deletions), ...createKeys("new", insertions)]);
    const transactions = [commitNext(), commitNext(), commitNext()];
    const sizes = transactions.map(({ length }) => length);
    expect(sizes).toEqual([MAX_BULK_ADDITIONS, MAX_BULK_ITEMS, MAX_BULK_ITEMS]);
    expectInsertionsFirst(transactions.flat(), insertions + deletions);
  });

  it("is in the first transaction if it is small and a large change is queued", () => {
    change(createKeys("bulk", 7000));
    change(["del", "new"]);
    expect(commitNext().filter((key) => !key.startsWith("bulk"))).toEqual(["new"]);
    expect(runUntilIdle(new Set())).toContain("del");
  });

  it("keeps its order if a later small change affects one of its deletions", () => {
    change(["del", ...createKeys("new", 4000)]);
    change(["del"]);
    expectInsertionsFirst(runUntilIdle(new Set()), 4001);
  });

  it("keeps its order if the deletion arrives as a small change of its own", () => {
    change(createKeys("new", 7000));
    change(["del"]);
    expectInsertionsFirst(runUntilIdle(new Set()), 7001);
  });

  it("commits the insertions first while a rejected row is isolated", () => {
    change([...createKeys("del", 100), ...createKeys("new", 100)]);
    expectInsertionsFirst(runUntilIdle(new Set(["del7"])), 199);
  });

  it("holds the deletions while an insertion is rejected, and is stuck but not settled meanwhile", () => {
    change(["del", "new"]);
    const bad = new Set(["new"]);
    expect([0, 100, 300, 1000, 60_000].flatMap((now) => runUntilIdle(bad, now))).toEqual([]);
    expect(scheduler).toMatchObject({ stuck: true, settled: false });
    expect(runUntilIdle(new Set(), 120_000)).toEqual(["new", "del"]);
    expect(scheduler.settled).toBe(true);
  });

  it("sends the deletions when a rejected insertion is no longer desired", () => {
    change(["del", "new"]);
    expect(runUntilIdle(new Set(["new"]))).toEqual([]);
    script.wanted.delete("new");
    expect(commitNext()).toEqual(["del"]);
  });

  it("holds the deletions while an insertion is dampened", () => {
    do {
      script.version = (script.version + 1) % 2;
      change(["new"]);
    } while (commitNext().length > 0);
    change(["del"]);
    expect(commitNext()).toEqual([]);
    expect(runUntilIdle(new Set(), 1000)).toEqual(["new", "del"]);
  });

  it("plans held deletions again only when their replacement exists, and sends them together", () => {
    change(["new", ...createKeys("del", 4000)]);
    runUntilIdle(new Set(["new"]));
    const { planned } = scheduler.counters;
    for (const now of [100, 300, 1000]) runUntilIdle(new Set(["new"]), now);
    expect(scheduler.counters.planned - planned).toBe(3);
    expect(commitNext(undefined, 60_000)).toEqual(["new"]);
    expect(commitNext(undefined, 60_000)).toHaveLength(4000);
  });

  it("holds the deletions while the first transaction of a split change backs off", () => {
    change([...createKeys("del", 1000), ...createKeys("new", MAX_BULK_ADDITIONS)]);
    commitNext({ status: "notLocked" });
    expect(commitNext()).toEqual([]);
    expectInsertionsFirst(runUntilIdle(new Set(), 100), MAX_BULK_ADDITIONS + 1000);
  });
});

it.each([1, 2 * MAX_BULK_ITEMS])("a withdrawal of %i rows does not search for replacements", (count) => {
  change(createKeys("del", count));
  expect(runUntilIdle(new Set())).toHaveLength(count);
  expect(lookups).toBe(0);
});

it("the deletions of a large change wait until all rows have arrived, but its insertions do not", () => {
  scheduler.setIncomplete(new Set(["icSb.Route"]));
  change([...createKeys("del", 100), "new"]);
  expect([commitNext(), commitNext()]).toEqual([["new"], []]);
  scheduler.setIncomplete(new Set());
  expect(commitNext()).toHaveLength(100);
});

describe("during continuous changes", () => {
  it("a rejected deletion does not block the other deletions", () => {
    change(createKeys("del", 100));
    for (let turn = 0; turn < 100; turn++) {
      change([`other${turn}`]);
      const [keys = []] = listKeys(planNext(0));
      const isRejected = keys.includes("del7");
      if (!isRejected) for (const key of keys) script.wanted.delete(key);
      completeOldest(isRejected ? { status: "error", text: "no" } : { status: "committed" }, 0);
    }
    expect([...script.wanted].filter(isDeletion)).toEqual(["del7"]);
  });

  it("a dampened flapping insertion does not delay an unrelated deletion", () => {
    do {
      script.version = (script.version + 1) % 2;
      change(["flapping"]);
    } while (commitNext().length > 0);
    change(["del"]);
    expect(commitNext()).toEqual(["del"]);
  });

  it("more work items than one turn can plan do not block an insertion or a deletion", () => {
    const keys = ["del", "new", ...createKeys("unchanged", 3100)];
    script.wanted.add("del").add("new");
    affected = keys;
    const committed: string[] = [];
    for (let turn = 0; turn < 600 && script.wanted.size > 0; turn++) {
      script.planned.length = 0;
      emitGatewayChange("any");
      for (const part of listKeys(planNext(0))) {
        for (const key of part) script.wanted.delete(key);
        committed.push(...part);
        completeOldest({ status: "committed" }, 0);
      }
    }
    expect(committed).toEqual(["new", "del"]);
  });
});

it("one rejected row in a full transaction costs less than five times the operations", () => {
  change([...createKeys("del", 100), ...createKeys("other", MAX_BULK_ITEMS - 100)]);
  let operations = 0;
  for (let now = 0; now < 1000; now += 10) {
    for (const keys of listKeys(planNext(now))) {
      operations += keys.length;
      const isRejected = keys.includes("other7");
      if (!isRejected) for (const key of keys) script.wanted.delete(key);
      completeOldest(isRejected ? { status: "error", text: "no" } : { status: "committed" }, now);
    }
  }
  expect([...script.wanted]).toEqual(["other7"]);
  expect(operations).toBeLessThan(5 * MAX_BULK_ITEMS);
});

describe("a large change", () => {
  /** Plans until the scheduler has to wait, and returns the sizes of the transactions that it sends. */
  function sendAll(): number[] {
    const sizes: number[] = [];
    for (;;) {
      const transactions = planNext(0);
      if (transactions.length === 0 && !scheduler.interrupted) return sizes;
      sizes.push(...transactions.map(({ parts }) => parts.length));
    }
  }

  it("has two transactions of insertions in flight, and plans only one more", () => {
    const { planned } = scheduler.counters;
    change(createKeys("new", 10 * MAX_BULK_ADDITIONS));
    expect(sendAll()).toEqual([MAX_BULK_ADDITIONS, MAX_BULK_ADDITIONS]);
    expect(scheduler.counters.planned - planned).toBe(3 * MAX_BULK_ADDITIONS);
  });

  it("waits for a transaction in flight that deletes a row", () => {
    change(["del"]);
    expect(sendAll()).toEqual([1]);
    change(createKeys("other", 2 * MAX_BULK_ADDITIONS));
    expect(sendAll()).toEqual([]);
  });

  it("does not delay another independent reconciler until it is complete", () => {
    const bulk = { ...script.reconciler, independent: true, watches: { icSb: { Gateway: () => affected } } };
    const other = new ScriptedReconciler();
    useScheduler([bulk, { ...other.reconciler, independent: true }]);
    start(...createKeys("new", 10 * MAX_BULK_ADDITIONS));
    sendAll();
    affected = [];
    other.wanted.add("small");
    emitGatewayChange("small");
    for (let replies = 0; replies < 2; replies++) {
      completeOldest({ status: "committed" }, 0);
      sendAll();
    }
    expect(listKeys(sent).flat().includes("small")).toBe(true);
  });

  it("commits every other row once if both transactions in flight are rejected", () => {
    change(createKeys("other", 3 * MAX_BULK_ADDITIONS));
    for (const _ of sendAll()) completeOldest({ status: "error", text: "no" }, 0);
    const committed = runUntilIdle(new Set(["other1", "other2001"]));
    expect(committed).toHaveLength(3 * MAX_BULK_ADDITIONS - 2);
    expect([...script.wanted]).toEqual(["other1", "other2001"]);
  });
});

describe("while a transaction is in flight", () => {
  beforeEach(() => {
    change(["sent"]);
    planNext(0);
    script.wanted.delete("sent");
    change(createKeys("first", 100));
    expect(planNext(0)).toEqual([]);
  });

  it("changes are collected into the next transaction", () => {
    change(createKeys("second", 100));
    completeOldest({ status: "committed" }, 0);
    expect(commitNext()).toHaveLength(200);
  });

  it.each([
    ["a change", () => emitGatewayChange("any")],
    ["a full pass", () => scheduler.enqueueAll()],
  ])("a staged write that %s makes obsolete is not sent", (_, enqueue) => {
    script.wanted.delete("first7");
    affected = ["first7"];
    enqueue();
    completeOldest({ status: "committed" }, 0);
    expect(commitNext()).toHaveLength(99);
  });
});
