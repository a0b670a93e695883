// The scheduler's reactions to renames, to tunnel keys, and to conflicts over rows.
import { expect, test } from "vitest";
import type { DatabaseName } from "#core/model/index";
import type { CommitOutcome, Reconciler } from "#core/sync/plan/index";
import { availabilityZoneReconciler } from "#core/sync/reconcilers/availability-zone/availability-zone";
import { freesTunnelKeys, ParkedItems } from "#core/sync/scheduler/parked-items";
import type { AnyEdit } from "#test/harness/memory/fixture-database";
import type { FixtureRows, MemoryZoneOptions } from "#test/harness/memory/memory-zone";
import { fixtureUuid, MemoryZone } from "#test/harness/memory/memory-zone";
import { mergeRows, twoZones } from "../reconcilers/support/table-tests.ts";
import {
  completeOldest,
  listKeys,
  planNext,
  reported,
  ScriptedReconciler,
  scheduler,
  useScheduler,
} from "./scripted-scheduler.ts";

const WHY = { why: "test" };
const ROWS = mergeRows(twoZones(), {
  icSb: {
    Port_Binding: [{ logical_port: "p1", availability_zone: "az2", transit_switch: "ts1", tunnel_key: 1 }],
  },
});

function createReconciler(
  keys: string[],
  plan: Reconciler["plan"],
  more: Partial<Reconciler> = {},
): Reconciler {
  return {
    name: "test",
    writes: ["icSb"],
    dependsOnLeader: false,
    watches: {},
    keys: () => keys,
    plan,
    ...more,
  };
}

/** Starts the scheduler, and returns a function that changes its databases. */
function startZone(reconciler: Reconciler, rows: FixtureRows = ROWS, options: MemoryZoneOptions = {}) {
  const zone = new MemoryZone(rows, options);
  useScheduler([reconciler], zone.databases);
  scheduler.enqueueAll();
  scheduler.setEnabled(true);
  return (database: DatabaseName, ...edits: AnyEdit[]) =>
    scheduler.handleChanges(database, zone.edit(database, edits).changes, 0);
}

function completeRounds(count: number, outcome: CommitOutcome): void {
  for (let i = 0; i < count; i++) {
    planNext(0);
    completeOldest(outcome, 0);
  }
}

const rename = (name: string): AnyEdit => ({ update: "NB_Global", uuid: "NB_Global", row: { name } });
const FOREIGN_GATEWAY: AnyEdit[] = [
  { insert: "Encap", row: { _uuid: "encap", type: "geneve", ip: "192.0.2.9" } },
  { insert: "Gateway", row: { name: "gw9", availability_zone: "az1", encaps: ["encap"] } },
];
const insertRoute: Reconciler["plan"] = (_key, _view, plan) => void plan.insert("icSb", "Route", {}, WHY);

test.each([
  ["committed", true, 2],
  ["unchanged", true, 2],
  ["error", false, 2],
  ["unknown", false, 1],
] as const)(
  "after a rename during its registration with the outcome %s, a zone adopts the row of its old name: %s",
  (status, adopts, fullPasses) => {
    const change = startZone(availabilityZoneReconciler, { nb: { NB_Global: [{ name: "az1" }] } });
    planNext(0);
    change("nb", rename("az3"));
    change("icSb", { insert: "Availability_Zone", row: { name: "az1" } });
    completeOldest({ status }, 0);
    expect(scheduler.view.zone).toBe(adopts ? fixtureUuid("icSb", "Availability_Zone", "az1") : null);
    expect(scheduler.counters.fullPasses).toBe(fullPasses);
  },
);

test.each([
  [4, true, false],
  [4, false, true],
  [3, true, true],
])(
  "after %i equal writes and a foreign gateway: %s, a renamed zone keeps its row: %s",
  (writes, hasGateway, keepsRow) => {
    const change = startZone(createReconciler(["a"], insertRoute));
    if (hasGateway) change("icSb", ...FOREIGN_GATEWAY);
    completeRounds(writes, { status: "committed" });
    change("nb", rename("az3"));
    expect(scheduler.view.zone !== null).toBe(keepsRow);
    expect(listKeys(planNext(0))).toEqual([["a"]]);
  },
);

test.each([
  [true, true, 2],
  [true, false, 1],
  [false, true, 1],
])(
  "a conflict over the zone's row: %s, with a foreign gateway: %s, leads to %i full passes",
  (ownsZoneRow, hasGateway, fullPasses) => {
    const change = startZone(createReconciler(["a"], insertRoute, { ownsZoneRow }));
    if (hasGateway) change("icSb", ...FOREIGN_GATEWAY);
    completeRounds(4, { status: "committed" });
    planNext(0);
    expect(scheduler.counters.fullPasses).toBe(fullPasses);
  },
);

test.each([
  ["gw1", 1],
  ["gw2", 0],
])("after an empty plan while the row has %s, a reverted update to gw1 has %i delays", (gateway, delays) => {
  let isWanted = true;
  const change = startZone(
    createReconciler(["a"], (_key, view, plan) => {
      for (const port of isWanted ? view.icSb.Port_Binding : [])
        plan.update("icSb", "Port_Binding", port, { gateway: "gw1" }, {}, WHY);
    }),
  );
  completeRounds(4, { status: "committed" });
  change("icSb", { update: "Port_Binding", uuid: "p1", row: { gateway } });
  isWanted = false;
  planNext(0);
  isWanted = true;
  scheduler.enqueueAll();
  expect(planNext(0)).toHaveLength(1 - delays);
});

test("an item that loses a tunnel key is retried after 100 ms without a report, and does not delay others", () => {
  startZone(
    createReconciler(
      ["1", "2"],
      (key, _view, plan) =>
        void plan.insert("icSb", "Port_Binding", { transit_switch: "ts1", tunnel_key: Number(key) }, WHY),
    ),
  );
  completeRounds(2, { status: "error", text: "constraint violation" });
  expect(listKeys(planNext(0))).toEqual([["2"]]);
  expect(scheduler.deadline).toBe(100);
  expect(reported).toEqual([]);
});

test("an item without a free tunnel key is planned again only when a key may have become free", () => {
  const change = startZone(
    createReconciler(["a"], (_key, _view, plan) => {
      while (plan.tunnelKeys.allocateDatapathKey(true, undefined) !== null);
    }),
  );
  planNext(0);
  change("icSb", ...FOREIGN_GATEWAY);
  expect(scheduler.queueLength).toBe(0);
  change("icSb", { delete: "Port_Binding", uuid: "p1" });
  expect(scheduler.queueLength).toBe(1);
});

test.each<[DatabaseName, AnyEdit, boolean]>([
  ["icSb", { delete: "Port_Binding", uuid: "p1" }, true],
  ["sb", { delete: "Port_Binding", uuid: "p1" }, false],
  ["icSb", { insert: "Datapath_Binding", row: { tunnel_key: 1 } }, false],
  ["icSb", { delete: "Availability_Zone", uuid: "az1" }, false],
])("in %s, %j may free a tunnel key: %s", (database, edit, expected) => {
  expect(freesTunnelKeys(database, new MemoryZone(ROWS).edit("icSb", [edit]).changes)).toBe(expected);
});

test("only the parked items of the selected reconcilers are taken, and only once", () => {
  const [first, second] = [new ScriptedReconciler().reconciler, new ScriptedReconciler().reconciler];
  const parked = new ParkedItems();
  parked.add({ reconciler: first, key: "a" });
  parked.add({ reconciler: second, key: "b" });
  expect(parked.take((reconciler) => reconciler === first)).toEqual([[first, new Set(["a"])]]);
  expect(parked.take(() => true)).toEqual([[second, new Set(["b"])]]);
});

test.each([
  ["", "rbac enable"],
  ["az2", "rbac status"],
])("denied updates of a row with the owner %j are retried by column, and suggest %s", (owner, command) => {
  const rows = mergeRows(twoZones(), {
    icSb: {
      Port_Binding: [{ logical_port: "p1", availability_zone: "az2", tunnel_key: 1, rbac_owner: owner }],
    },
  });
  startZone(
    createReconciler(["gateway", "address"], (column, view, plan) => {
      for (const port of view.icSb.Port_Binding)
        plan.update("icSb", "Port_Binding", port, { [column]: "x" }, {}, WHY);
    }),
    rows,
    { rbac: true },
  );
  completeRounds(2, { status: "error", denied: true });
  expect(reported).toEqual([expect.stringMatching(new RegExp(`^gateway: .* ${command}\\)$`))]);
  expect(listKeys(planNext(0))).toEqual([["address"]]);
});

test("a transaction without an effect counts as committed", () => {
  startZone(createReconciler(["a"], insertRoute));
  completeRounds(1, { status: "unchanged" });
  expect(scheduler.counters).toMatchObject({ committed: 1, refused: 0 });
});
