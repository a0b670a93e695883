// The rules by which the damper recognizes repeated and alternating writes.
import { expect, test } from "vitest";
import type { PlannedOperation } from "#core/sync/plan/index";
import type { ColumnValues } from "#core/sync/plan/operations";
import { createPlaceholder } from "#core/sync/plan/operations";
import { WriteConflictDamper } from "#core/sync/scheduler/write-conflict-damper";
import { ScriptedReconciler } from "./scripted-scheduler.ts";

const ITEM = { reconciler: new ScriptedReconciler().reconciler, key: "a" };
const BASE = { table: "Gateway", why: "", leader: false };

function insert(columns: ColumnValues): PlannedOperation[] {
  return [{ ...BASE, kind: "insert", uuid: "", parent: null, columns }];
}

function update(uuid: string, columns: ColumnValues, value = "1"): PlannedOperation[] {
  return [{ ...BASE, kind: "update", old: { _uuid: uuid }, columns, keys: { options: { a: value } } }];
}

const WRITE = insert({ name: "a" });

/** Returns a damper in which a write has been in conflict since time 0. */
function startConflict(write = WRITE): WriteConflictDamper {
  const damper = new WriteConflictDamper();
  for (let i = 0; i < 4; i++) damper.recordCommit(ITEM, "icSb", write, 0, 1);
  return damper;
}

test.each([
  ["an allocated tunnel key", true, insert({ tunnel_key: 1 }), insert({ tunnel_key: 2 })],
  ["a placeholder", true, insert({ encap: createPlaceholder(0) }), insert({ encap: createPlaceholder(1) })],
  ["an assertion", true, WRITE, [{ ...BASE, kind: "absent", values: {} } as const, ...WRITE]],
  ["an updated tunnel key", false, update("u", { tunnel_key: 1 }), update("u", { tunnel_key: 2 })],
  ["the updated row", false, update("u", {}), update("v", {})],
  ["a map key", false, update("u", {}, "1"), update("u", {}, "2")],
  ["an element of a set", false, insert({ a: new Set(["1"]) }), insert({ a: new Set(["2"]) })],
  ["a value of a map", false, insert({ a: new Map([["k", "1"]]) }), insert({ a: new Map([["k", "2"]]) })],
])("a write that differs in %s continues a conflict: %s", (_name, expected, first, second) => {
  expect(startConflict(first).getDelay(ITEM, "icSb", second)).toEqual(
    expected ? { until: 1000, isConflict: true } : null,
  );
});

test.each([
  [61_000, true],
  [61_001, false],
])("at %i ms, a conflict that was delayed until 1000 continues: %s", (now, expected) => {
  const damper = startConflict();
  // Another write prunes the records just before, so that the record of the conflict still exists.
  damper.recordCommit({ ...ITEM, key: "b" }, "icSb", WRITE, 60_500, 1);
  expect(damper.isDamping(now)).toBe(expected);
  expect(damper.recordCommit(ITEM, "icSb", WRITE, now, 1)).toBe(expected);
});

test.each([true, false])(
  "an empty plan keeps a conflict only if the write is still applied: %s",
  (isApplied) => {
    const damper = startConflict();
    damper.recordNoChange(ITEM, "icSb", () => isApplied);
    expect(damper.isDamping(0)).toBe(isApplied);
  },
);

test("a reset ends a conflict, and reports whether there was one", () => {
  const damper = startConflict();
  damper.recordCommit({ ...ITEM, key: "b" }, "icSb", WRITE, 0, 1);
  expect([damper.reset(), damper.isDamping(0), damper.reset()]).toEqual([true, false, false]);
});

test("an insertion in a large transaction counts toward a later conflict", () => {
  const damper = new WriteConflictDamper();
  const results = [0, 60_000, 60_000, 60_000].map((now) =>
    damper.recordCommit(ITEM, "icSb", WRITE, now, 100),
  );
  expect(results).toEqual([false, false, false, true]);
});

test.each([
  [2, false, false],
  [22, true, false],
  [23, true, true],
])(
  "after %i writes of two values in turn, the item alternates: %s, and is delayed: %s",
  (count, isAlternating, isDelayed) => {
    const damper = new WriteConflictDamper();
    for (let i = 0; i < count; i++) damper.recordCommit(ITEM, "icSb", insert({ a: i % 2 }), 0, 1);
    expect([60_000, 60_001].map((now) => damper.isAlternating(ITEM, "icSb", now))).toEqual([
      isAlternating,
      false,
    ]);
    expect(damper.getDelay(ITEM, "icSb", insert({ a: count % 2 }))).toEqual(
      isDelayed ? { until: 1000, isConflict: false } : null,
    );
    expect(damper.getDelay(ITEM, "icSb", insert({ a: 2 }))).toBeNull();
  },
);
