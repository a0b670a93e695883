// Valid and invalid phase transitions of a work item.
import { expect, test } from "vitest";
import type { PlannedTransaction, Reconciler } from "#core/sync/plan/index";
import type { QuarantineGroup, WorkItemState } from "#core/sync/scheduler/work-item-state";
import {
  createItemState,
  deferUntil,
  getQuarantineGroup,
  isDue,
  markCompleted,
  markPlanning,
  markQuarantined,
  markSent,
} from "#core/sync/scheduler/work-item-state";

const reconciler: Reconciler = {
  name: "gateways",
  writes: ["icSb"],
  dependsOnLeader: false,
  watches: {},
  keys: () => [],
  plan: () => undefined,
};
const first: PlannedTransaction = { database: "icSb", parts: [] };
const second: PlannedTransaction = { database: "nb", parts: [] };
const group: QuarantineGroup = { database: "icSb", items: [] };

type Step = (item: WorkItemState) => void;
const steps = {
  planning: markPlanning,
  sent: (item) => markSent(item, first),
  "sent to another, too": (item) => markSent(item, second),
  landed: (item) => markCompleted(item, first),
  "landed from the other": (item) => markCompleted(item, second),
  quarantined: (item) => markQuarantined(item, group),
  "deferred until 7": (item) => deferUntil(item, 7),
  fed: (item) => deferUntil(item, 0),
} as const satisfies Record<string, Step>;

const stateAfter = (...names: readonly (keyof typeof steps)[]) => {
  const item = createItemState({ reconciler, key: "gw1" });
  for (const name of names) steps[name](item);
  return item;
};

test.each<[names: (keyof typeof steps)[], phase: string, from: number, quarantine: boolean]>([
  [[], "queued", 0, false],
  [["deferred until 7"], "queued", 7, false],
  [["deferred until 7", "fed"], "queued", 0, false],
  [["deferred until 7", "planning"], "queued", 0, false],
  [["planning", "sent"], "in flight", 0, false],
  [["sent", "landed"], "queued", 0, false],
  [["sent", "sent to another, too", "landed"], "in flight", 0, false],
  [["sent", "sent to another, too", "landed", "landed from the other"], "queued", 0, false],
  [["sent", "deferred until 7", "landed"], "queued", 7, false],
  [["sent", "deferred until 7", "fed", "landed"], "queued", 0, false],
  [["sent", "quarantined"], "in flight", 0, true],
  [["sent", "quarantined", "landed"], "quarantined", 0, true],
  [["sent", "quarantined", "deferred until 7", "landed"], "quarantined", 7, true],
  [["quarantined", "deferred until 7", "fed"], "quarantined", 0, true],
  [["quarantined", "planning"], "queued", 0, false],
  [["quarantined", "planning", "sent", "landed"], "queued", 0, false],
])("after %j, the item is %s from time %d", (names, phase, from, quarantine) => {
  const item = stateAfter(...names);
  expect(item.phase).toMatchObject({ name: phase, from });
  expect(getQuarantineGroup(item)).toBe(quarantine ? group : null);
});

test("an item is due only when it is queued and its delay has passed", () => {
  const item = stateAfter("deferred until 7");
  expect([6, 7, 8].map((now) => isDue(item, now))).toEqual([false, true, true]);
  expect([stateAfter("sent"), stateAfter("quarantined")].map((state) => isDue(state, 9))).toEqual([
    false,
    false,
  ]);
});

test.each<[names: (keyof typeof steps)[], step: keyof typeof steps, said: string]>([
  [["sent"], "planning", "work item gateways gw1 cannot be planned while it is in flight"],
  [["quarantined"], "sent", "work item gateways gw1 cannot be sent while it is quarantined"],
  [[], "landed", "work item gateways gw1 cannot be completed while it is queued"],
  [["quarantined"], "landed", "work item gateways gw1 cannot be completed while it is quarantined"],
  [["sent"], "landed from the other", "work item gateways gw1 cannot be completed while it is in flight"],
  [["sent", "landed"], "landed", "work item gateways gw1 cannot be completed while it is queued"],
])("after %j, %s throws", (names, step, messages) => {
  const item = stateAfter(...names);
  const { phase } = item;
  expect(() => steps[step](item)).toThrow(messages);
  expect(item.phase).toBe(phase);
});
