import { expect, test } from "vitest";
import type { DatabaseEdit } from "#core/model/tables/database-edit";
import { describeEdit } from "#operations/pipeline/simulate/describe-edit";
import { simulateEdit } from "#operations/pipeline/simulate/simulate-edit";
import { fixtureUuid } from "#test/harness/memory/memory-zone";
import { declarePort } from "#test/unit/deployment/gateway-mutations";
import { buildState } from "../fixture-states.ts";

type Fill = DatabaseEdit<"icNb">["fill"];
const TS1 = fixtureUuid("icNb", "Transit_Switch", "ts1");

async function describeFill(fill: Fill, more: Partial<DatabaseEdit<"icNb">> = {}) {
  const { icNb } = buildState([declarePort("gw1")]).rows;
  const simulated = await simulateEdit({ database: "icNb", zone: null, fill, ...more }, icNb);
  return describeEdit("icNb", simulated).map(({ action, name, columns }) => [action, name, columns]);
}

test.each<[string, Fill, unknown[]]>([
  ["no row for an unchanged value", (txn) => txn.update("Transit_Switch", TS1, { name: "ts1" }), []],
  [
    "new rows in the order of their names, without default values",
    (txn) => {
      for (const name of ["ts3", "ts2"]) txn.insert("Transit_Switch", { name });
    },
    ["ts2", "ts3"].map((name) => ["insert", name, { name: { new: name } }]),
  ],
  [
    "a placeholder for a new row without a name",
    (txn) => txn.mutate("Transit_Switch", TS1, "ports", "insert", [txn.insert("Transit_Switch_Port", {})]),
    [
      ["update", "ts1", { ports: { added: ["new Transit_Switch_Port row"], removed: [] } }],
      ["insert", "", {}],
    ],
  ],
  [
    "only the changed keys of a map",
    (txn) => txn.setKey("Transit_Switch", TS1, "other_config", "subnet", "10.0.0.0/24"),
    [["update", "ts1", { "other_config:subnet": { old: null, new: "10.0.0.0/24" } }]],
  ],
  [
    "only the added references, by name",
    (txn) =>
      txn.mutate("Transit_Switch", TS1, "ports", "insert", [
        txn.insert("Transit_Switch_Port", { name: "p" }),
      ]),
    [
      ["update", "ts1", { ports: { added: ["p"], removed: [] } }],
      ["insert", "p", { name: { new: "p" } }],
    ],
  ],
  [
    "the child rows of a deleted row",
    (txn) => txn.delete("Transit_Switch", TS1),
    [
      ["delete", "ts1", { name: { old: "ts1" }, ports: { old: ["ts1-az1"] } }],
      ["delete", "ts1-az1", expect.objectContaining({ chassis: { old: "gw1" } })],
    ],
  ],
])("a description has %s", async (_, fill, rows) => {
  expect(await describeFill(fill)).toEqual(rows);
});

test("the rows of a prerequisite exist for the edit, but are not described", async () => {
  const prerequisite: Fill = (txn) => txn.update("Transit_Switch", TS1, { name: "first" });
  const rows = await describeFill((txn) => txn.update("Transit_Switch", TS1, { name: "second" }), {
    prerequisite,
  });
  expect(rows).toEqual([["update", "first", { name: { old: "first", new: "second" } }]]);
});

test("an edit that violates an index is rejected", async () => {
  await expect(describeFill((txn) => void txn.insert("Transit_Switch", { name: "ts1" }))).rejects.toThrow(
    "the server would reject the transaction",
  );
});

test("an edit whose condition is not met is rejected", async () => {
  const fill: Fill = (txn) => {
    txn.waitFor("Transit_Switch", [["name", "==", "ts1"]], ["name"], "==", []);
    txn.insert("Transit_Switch", { name: "ts2" });
  };
  await expect(describeFill(fill)).rejects.toMatchObject({ code: "failed-precondition" });
});

test("the keys of a new map are sorted, so that their order does not change the digest", async () => {
  const rows = await describeFill(
    (txn) => void txn.insert("Transit_Switch", { name: "ts2", other_config: { b: "", a: "", c: "" } }),
  );
  expect(JSON.stringify(rows)).toContain('{"a":"","b":"","c":""}');
});
