// The record of a copy's Transit_Switch row, and the ports that are left over from a deleted switch.
import { describe, expect, test } from "vitest";
import { planSilently } from "#core/sync/plan/index";
import { switchIdentityReconciler } from "#core/sync/reconcilers/transit-switches/switch-identities";
import type { FixtureRow, FixtureRows } from "#test/harness/memory/memory-zone";
import { fixtureUuid, MemoryZone } from "#test/harness/memory/memory-zone";
import { itEnqueues, mergeRows } from "../support/table-tests.ts";

const identify = (database: string, row: string) =>
  `${fixtureUuid("icNb", "IC_NB_Global", database)}/${fixtureUuid("icNb", "Transit_Switch", row)}`;

interface Copy {
  readonly record?: string | null;
  readonly port?: FixtureRow<"nb", "Logical_Switch_Port">;
  readonly binding?: FixtureRow<"icSb", "Port_Binding"> | null;
  readonly zoneIds?: Record<string, string>;
}

/** The copy of ts1 with the registered port p1. By default, the copy represents a deleted row. */
function copy({ record = identify("ic", "old"), port, binding = {}, zoneIds = {} }: Copy = {}): FixtureRows {
  const external_ids: Record<string, string> = record === null ? {} : { "interconn-ts-identity": record };
  const registered = { logical_port: "p1", transit_switch: "ts1", availability_zone: "az1", tunnel_key: 7 };
  return {
    nb: {
      NB_Global: [{ name: "az1", external_ids: zoneIds }],
      Logical_Switch: [{ name: "ts1", other_config: { "interconn-ts": "ts1" }, external_ids, ports: ["p1"] }],
      Logical_Switch_Port: [{ name: "p1", type: "router", options: { "requested-tnl-key": "7" }, ...port }],
    },
    icNb: { IC_NB_Global: [{ _uuid: "ic" }], Transit_Switch: [{ name: "ts1" }] },
    icSb: {
      Availability_Zone: [{ name: "az1" }, { name: "az2" }],
      Port_Binding: binding === null ? [] : [{ ...registered, ...binding }],
    },
  };
}

/** Returns the values of the planned updates. */
function listUpdates({ view }: MemoryZone) {
  const { operations } = planSilently(view, { reconciler: switchIdentityReconciler, key: "ts1" });
  return operations.nb.map(
    (operation) => operation.kind === "update" && { ...operation.columns, ...operation.keys },
  );
}

const recordRow = (row: string) => ({ external_ids: { "interconn-ts-identity": identify("ic", row) } });
const withdraw = (row: string) => ({
  enabled: false,
  external_ids: { "interconn-withdrawn": fixtureUuid("icNb", "Transit_Switch", row) },
});
const RESET_IC_SB = { "interconn-sb": fixtureUuid("icSb", "IC_SB_Global", "old") };

test.each<[string, Copy]>([
  ["a registered port", {}],
  ["a port whose registration a reset of IC-SB has lost", { binding: null, zoneIds: RESET_IC_SB }],
])("%s is withdrawn together with the new record", (_, given) => {
  expect(listUpdates(new MemoryZone(copy(given)))).toEqual([withdraw("old"), recordRow("ts1")]);
});

test.each<[string, Copy]>([
  ["the copy has no record", { record: null }],
  ["the record is from another IC-NB", { record: identify("former", "old") }],
  ["the record is invalid", { record: "junk" }],
  ["the port was never registered", { binding: null }],
  [
    "the port was created after a reset of IC-SB",
    { binding: null, zoneIds: RESET_IC_SB, port: { options: {} } },
  ],
  ["the port is registered on another switch", { binding: { transit_switch: "ts2" } }],
  ["another zone has registered the port's name", { binding: { availability_zone: "az2" } }],
  ["the port is remote", { binding: null, zoneIds: RESET_IC_SB, port: { type: "remote" } }],
  ["IC-NB declares the port", { port: { options: { "interconn-tsp": "p1" } } }],
  ["the port is already withdrawn", { port: { external_ids: { "interconn-withdrawn": "earlier" } } }],
])("only the record is written if %s", (_, given) => {
  expect(listUpdates(new MemoryZone(copy(given)))).toEqual([recordRow("ts1")]);
});

test("nothing is written for a current record, or while IC-NB has no identity", () => {
  expect(listUpdates(new MemoryZone(copy({ record: identify("ic", "ts1") })))).toEqual([]);
  expect(
    listUpdates(new MemoryZone(mergeRows({ ...copy(), icNb: { Transit_Switch: [{ name: "ts1" }] } }))),
  ).toEqual([]);
});

describe("a controller that is running", () => {
  const remove = (uuid: string) => ({ delete: "Transit_Switch", uuid }) as const;
  const add = (_uuid: string) => ({ insert: "Transit_Switch", row: { _uuid, name: "ts1" } }) as const;
  const KEEPS = [recordRow("new")];
  const WITHDRAWS = [withdraw("ts1"), recordRow("new")];

  test.each([
    ["one update", [[remove("ts1"), add("new")]], false, KEEPS],
    [
      "two replacements",
      [
        [remove("ts1"), add("next")],
        [remove("next"), add("new")],
      ],
      false,
      KEEPS,
    ],
    ["a reload", [[remove("ts1"), add("new")]], true, WITHDRAWS],
    ["two updates", [[remove("ts1")], [add("new")]], false, WITHDRAWS],
    [
      "a replacement and then a gap",
      [[remove("ts1"), add("next")], [remove("next")], [add("new")]],
      false,
      WITHDRAWS,
    ],
  ])("receives the deletion and the insertion in %s", (_, updates, isReload, expected) => {
    const zone = new MemoryZone(copy({ record: identify("ic", "ts1") }));
    for (const edits of updates)
      zone.view.replacedSwitches.handleChanges("icNb", zone.change("icNb", ...edits).changes, isReload);
    expect(listUpdates(zone)).toEqual(expected);
  });

  itEnqueues(switchIdentityReconciler, [
    {
      name: "plans every switch when IC-NB gets another identity",
      given: copy(),
      change: (zone) =>
        zone.change(
          "icNb",
          { delete: "IC_NB_Global", uuid: "ic" },
          { insert: "IC_NB_Global", row: { _uuid: "new" } },
        ),
      enqueues: ["(all)"],
    },
    {
      name: "plans no switch when nb_ic_cfg changes",
      given: copy(),
      change: (zone) => zone.change("icNb", { update: "IC_NB_Global", uuid: "ic", row: { nb_ic_cfg: 1 } }),
      enqueues: [],
    },
  ]);
});
