// The descriptions of planned operations.
import { expect, test } from "vitest";
import type { DatabaseName } from "#core/model/index";
import type { PlannedOperation } from "#core/sync/plan/index";
import { countRows, describeRows, describeSimulatedRows } from "#core/sync/plan/index";
import { createPlaceholder } from "#core/sync/plan/operations";
import { ScriptedReconciler } from "../scheduler/scripted-scheduler.ts";

const BASE = { table: "Gateway", why: "test", leader: false };
const OLD = { _uuid: "u1", name: "gw1", hostname: "h1", external_ids: new Map([["a", "1"]]) };
const ENCAP = createPlaceholder(0);
const INSERT: PlannedOperation = {
  ...BASE,
  kind: "insert",
  table: "Encap",
  uuid: ENCAP,
  parent: null,
  columns: { ip: "192.0.2.1", tunnel_key: 5n, options: { csum: "true" } },
};
const UPDATE: PlannedOperation = {
  ...BASE,
  kind: "update",
  old: OLD,
  columns: { hostname: "h2", encaps: new Set([ENCAP]) },
  keys: { external_ids: { a: null, b: "2" } },
};
const DELETE: PlannedOperation = {
  ...BASE,
  kind: "delete",
  old: OLD,
  parent: null,
  verify: [],
  mayBeHeld: false,
};
const ABSENT: PlannedOperation = { ...BASE, kind: "absent", values: {} };

function toTransactions(database: DatabaseName, ...operations: PlannedOperation[]) {
  return [
    { database, parts: [{ item: { reconciler: new ScriptedReconciler().reconciler, key: "" }, operations }] },
  ];
}

test("each written row is described with JSON values, and an assertion is omitted", () => {
  const common = { database: "OVN_IC_Southbound", table: "Gateway", why: "test", uuid: "u1", name: "gw1" };
  expect(describeRows(toTransactions("icSb", ABSENT, INSERT, UPDATE, DELETE))).toStrictEqual([
    {
      ...common,
      table: "Encap",
      action: "insert",
      uuid: null,
      name: "192.0.2.1",
      columns: {
        ip: { new: "192.0.2.1" },
        tunnel_key: { new: "5", choice: "lowest free" },
        options: { new: { csum: "true" } },
      },
    },
    {
      ...common,
      action: "update",
      columns: {
        hostname: { old: "h1", new: "h2" },
        encaps: { old: null, new: ["(new Encap 192.0.2.1)"] },
        "external_ids:a": { old: "1", new: null },
        "external_ids:b": { old: null, new: "2" },
      },
    },
    { ...common, action: "delete", columns: {} },
  ]);
});

test("a tunnel key outside IC-SB is not provisional", () => {
  expect(describeRows(toTransactions("sb", INSERT))[0]?.columns.tunnel_key).toEqual({ new: "5" });
});

test("a simulated row has no UUID, and names the event that creates it", () => {
  const newRows = new Map([["u1", { table: "Gateway", name: "gw1", after: "ovn-northd" }]]);
  expect(describeSimulatedRows(toTransactions("icSb", UPDATE), newRows)).toMatchObject([
    { uuid: null, after: "ovn-northd" },
  ]);
});

test("rows are counted by table and action", () => {
  const counts = countRows(describeRows(toTransactions("icSb", INSERT, UPDATE, UPDATE, DELETE)));
  expect([...(counts.get("OVN_IC_Southbound") ?? [])]).toEqual([
    ["Encap", { inserted: 1, updated: 0, deleted: 0 }],
    ["Gateway", { inserted: 0, updated: 2, deleted: 1 }],
  ]);
});
