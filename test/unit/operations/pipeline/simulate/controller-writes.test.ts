import { expect, test } from "vitest";
import { SCHEMAS } from "#core/model/index";
import type { ForwardingEntry } from "#core/sync/impact/forwarding-state";
import type { RowDescription } from "#core/sync/plan/index";
import { omitUnusedCopies, subtractWrites } from "#operations/pipeline/simulate/controller-writes";
import { buildState } from "../fixture-states.ts";

const ROW: RowDescription = {
  database: SCHEMAS.nb.name,
  table: "Logical_Switch_Port",
  action: "update",
  uuid: null,
  name: "ts1-az1",
  columns: { addresses: {} },
};

test.each<[string, Partial<RowDescription>, string, boolean]>([
  ["a write that another zone would make anyway", {}, "az1", true],
  ["a write that the zone would make anyway", {}, "az2", false],
  ["an update of child rows", { columns: { ports: {}, static_routes: {} } }, "az1", false],
  ["an insertion with only child rows", { action: "insert", columns: { ports: {} } }, "az1", true],
])("decides whether %s is an effect of the change", (_, changes, backlogZone, isEffect) => {
  const row = { ...ROW, ...changes };
  const writesOf = (zone: string) => new Map([[zone, new Map([["signature", row]])]]);
  expect(subtractWrites(writesOf("az2"), writesOf(backlogZone))).toEqual(
    isEffect ? [{ zone: "az2", row }] : [],
  );
});

/** az2 has no port on ts1. */
const DETACHED = buildState([
  (fixture) =>
    fixture
      .drop("ic.sb", "Port_Binding", "ts1-az2")
      .drop("az2.nb", "Logical_Switch_Port", "ts1-az2")
      .set("az2.nb", "Logical_Switch", "ts1", { ports: ["ts1-az1"] }),
]);
const COPY: ForwardingEntry = { kind: "remote-port", zone: "az2", name: "deleted", transitSwitch: "ts1" };

test("only the remote ports of a zone without a port on the switch are omitted from the effects", () => {
  const kept: [string, ForwardingEntry][] = [
    ["attached", { ...COPY, zone: "az1" }],
    ["switch", { ...COPY, kind: "switch" }],
  ];
  const entries = new Map([["unused", COPY], ...kept]);
  const { diff } = omitUnusedCopies(DETACHED, { diff: { added: entries, removed: entries }, writes: [] });
  expect(diff).toEqual({ added: new Map(kept), removed: new Map(kept) });
});

test.each<[string, Partial<RowDescription>, boolean]>([
  ["az2", {}, false],
  ["az2", { database: SCHEMAS.sb.name, table: "Port_Binding" }, false],
  ["az2", { name: "deleted" }, false],
  ["az1", {}, true],
  ["az2", { name: "vm" }, true],
  ["az2", { table: "Logical_Router_Port" }, true],
  ["az2", { database: SCHEMAS.icSb.name, table: "Port_Binding" }, true],
])("if az2 is detached, the write of %s to %j is awaited: %s", (zone, changes, isAwaited) => {
  const writes = [{ zone, row: { ...ROW, ...changes } }];
  const diff = { added: new Map(), removed: new Map([["deleted", COPY]]) };
  expect(omitUnusedCopies(DETACHED, { diff, writes }).writes).toEqual(isAwaited ? writes : []);
});
