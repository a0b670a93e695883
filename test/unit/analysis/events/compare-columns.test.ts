// Compares the columns of the IC databases that no resource describes.
import type { JsonObject, JsonValue } from "ovsdb-client-ts";
import { parseJson } from "ovsdb-client-ts";
import { expect, test } from "vitest";
import { compareOtherColumns } from "#analysis/events/index";
import { SCHEMAS } from "#core/model/index";
import type { DumpResult } from "#deployment/state/database-dump";
import type { Rows } from "#test/unit/deployment/state/dump-fixtures";
import { buildDump, buildUnreachable, nextUuid } from "#test/unit/deployment/state/dump-fixtures";

const SET = { key: "string", min: 0, max: "unlimited" };
const COLUMNS = {
  text: { type: "string" },
  set: { type: SET },
  map: { type: { ...SET, value: "string" } },
  reference: { type: { key: { type: "uuid", refTable: "Transit_Switch" } } },
  ephemeral: { type: "string", ephemeral: true },
};

/** Builds IC-NB with an undeclared table that has one row. Its column `extra` was not saved if `value` is undefined. */
function withTable(
  type: keyof typeof COLUMNS,
  value: JsonValue | undefined,
  rows: Rows = {},
  table = "Future",
): DumpResult {
  const tables = { ...SCHEMAS.icNb.tables, [table]: { columns: { extra: COLUMNS[type] } } };
  const schema = parseJson(JSON.stringify({ ...SCHEMAS.icNb, tables })) as JsonObject;
  return {
    ...buildDump("icNb", { ...rows, [table]: [value === undefined ? {} : { extra: value }] }),
    schema,
  };
}

function referTo(name: string): DumpResult {
  const uuid = ["uuid", nextUuid()];
  return withTable("reference", uuid, { Transit_Switch: [{ _uuid: uuid, name }] });
}

function compare(before: DumpResult, now: DumpResult) {
  const others = { icSb: buildUnreachable("icSb"), zones: [] };
  return compareOtherColumns({ ...others, icNb: before }, { ...others, icNb: now });
}

const STOCK = buildDump("icNb", {});

test.each<[string, "changed" | "unknown" | "equal", DumpResult, DumpResult]>([
  ["the same text", "equal", withTable("text", "a"), withTable("text", "a")],
  ["another text", "changed", withTable("text", "a"), withTable("text", "b")],
  ["a reordered set", "equal", withTable("set", ["set", ["a", "b"]]), withTable("set", ["set", ["b", "a"]])],
  [
    "a reordered map",
    "equal",
    withTable("map", [
      "map",
      [
        ["a", "1"],
        ["b", "2"],
      ],
    ]),
    withTable("map", [
      "map",
      [
        ["b", "2"],
        ["a", "1"],
      ],
    ]),
  ],
  [
    "a swapped key and value",
    "changed",
    withTable("map", ["map", [["a", "b"]]]),
    withTable("map", ["map", [["b", "a"]]]),
  ],
  ["a reference to a recreated row", "equal", referTo("ts1"), referTo("ts1")],
  ["a reference to another row", "changed", referTo("ts1"), referTo("ts2")],
  ["another ephemeral value", "equal", withTable("ephemeral", "a"), withTable("ephemeral", "b")],
  ["a default value, new in the schema", "equal", STOCK, withTable("text", "")],
  ["an empty set, new in the schema", "equal", STOCK, withTable("set", ["set", []])],
  ["a set with an empty string, new in the schema", "changed", STOCK, withTable("set", "")],
  ["data only before", "unknown", withTable("text", "a"), withTable("text", undefined)],
  ["data only afterwards", "unknown", withTable("text", undefined), withTable("text", "a")],
  ["a default value that was saved once", "equal", withTable("text", ""), withTable("text", undefined)],
  [
    "RBAC data that was saved once",
    "equal",
    withTable("text", "a", {}, "RBAC_Role"),
    withTable("text", undefined, {}, "RBAC_Role"),
  ],
  ["an unreachable database", "equal", withTable("text", "a"), buildUnreachable("icNb")],
])("an undeclared column with %s is %s", (_, result, before, now) => {
  const listIf = (expected: string) => (result === expected ? ["OVN_IC_Northbound Future.extra"] : []);
  expect(compare(before, now)).toEqual({ changed: listIf("changed"), unknown: listIf("unknown") });
});

test("a listener is compared if both sides have saved it, except for its connection state", () => {
  const listen = (target: string, isConnected: boolean) =>
    buildDump("icNb", {
      Connection: [{ target, is_connected: isConnected }],
      Transit_Switch: [{ name: target }],
    });
  expect(compare(listen("ptcp:1", false), listen("ptcp:2", true))).toEqual({
    changed: ["OVN_IC_Northbound Connection.target"],
    unknown: [],
  });
  expect(compare(listen("ptcp:1", false), STOCK)).toEqual({ changed: [], unknown: [] });
});
