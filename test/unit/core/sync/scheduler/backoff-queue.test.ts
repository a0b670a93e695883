// The quarantine of rejected work items, and the history by which an item counts as stalled.
import { expect, test } from "vitest";
import type { DatabaseName } from "#core/model/index";
import { BackoffQueue } from "#core/sync/scheduler/backoff-queue";
import {
  createItemState,
  deferUntil,
  isStalled,
  markSent,
  recordAccepted,
  recordRejected,
  recordSoloFailure,
  setProblem,
} from "#core/sync/scheduler/work-item-state";
import { ScriptedReconciler } from "./scripted-scheduler.ts";

function createItem(writes: DatabaseName[] = ["icSb", "nb"]) {
  return createItemState({ reconciler: { ...new ScriptedReconciler().reconciler, writes }, key: "a" });
}

test.each([
  ["nothing", true],
  ["a busy database", false],
  ["a reserved database", false],
  ["a transaction in flight", false],
])("a quarantined item that waits for %s is taken: %s, and reserves its databases", (obstacle, expected) => {
  const [queue, item] = [new BackoffQueue(), createItem()];
  if (obstacle === "a transaction in flight") markSent(item, { database: "sb", parts: [] });
  queue.retryTogether("icSb", [item]);
  const reserved = new Set<DatabaseName>(obstacle === "a reserved database" ? ["nb"] : []);
  const isFree = (database: DatabaseName) => obstacle !== "a busy database" || database !== "nb";
  expect(queue.takeGroups(isFree, reserved, () => false)).toEqual(expected ? [item] : []);
  expect(reserved).toEqual(new Set(["icSb", "nb"]));
});

test.each<[DatabaseName[], boolean]>([
  [["icSb"], true],
  [["nb"], false],
  [["icSb", "nb"], false],
])("an outage of IC-SB blocks a reconciler that writes to %j until it ends: %s", (writes, expected) => {
  const queue = new BackoffQueue();
  queue.addOutage("icSb", { until: 1000, persistent: false });
  const isBlockedAt = (now: number) => {
    queue.expire(now);
    return queue.getOutage(createItem(writes).reconciler) !== undefined;
  };
  expect([999, 1000].map(isBlockedAt)).toEqual([expected, false]);
});

test.each([
  [2, 0, 7, false],
  [3, 0, 7, true],
  [3, 0, 0, false],
  [0, 12, 7, false],
  [0, 13, 7, true],
  [0, 0, Number.POSITIVE_INFINITY, true],
])(
  "an item with a problem, %i failures, %i commits and a delay until %d is stalled: %s",
  (failures, commits, until, expected) => {
    const item = createItem();
    for (let i = 0; i < commits; i++) recordAccepted(item, "icSb");
    for (let i = 0; i < failures; i++) recordSoloFailure(item);
    deferUntil(item, until);
    expect(isStalled(item)).toBe(false);
    setProblem(item, { item, name: "a", text: "failed" });
    expect(isStalled(item)).toBe(expected);
  },
);

test.each([
  ["icSb", 0],
  ["nb", 1],
] as const)("after a failure in IC-SB, a commit to %s leaves %i failures", (database, failures) => {
  const item = createItem();
  recordRejected(item, "icSb");
  recordSoloFailure(item);
  recordAccepted(item, database);
  expect([item.soloFailures, item.rejectedBy.length]).toEqual([failures, failures]);
});
