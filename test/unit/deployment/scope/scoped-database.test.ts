import { expect, test } from "vitest";
import { createRequestedRows } from "#deployment/scope/scoped-database";
import type { RowLookup } from "#deployment/state/row-lookups";

const PORTS = "Logical_Switch_Port";
const listMissing = (table: string, count: number, column: string) =>
  Array.from({ length: count }, (_, i) => ({ table, lookup: { column, value: String(i) } }));

test("5,000 ports are requested in three steps, and never as a whole table", () => {
  const requested = createRequestedRows()("nb", 0);
  const counts = [1, 2, 3].map(() => {
    requested.add(listMissing(PORTS, 5000, "_uuid"));
    return requested.lookups[PORTS]?.length;
  });
  expect(counts).toEqual([2000, 4000, 5000]);
});

test("a table is read in full instead of with more than 500 clauses that the server cannot hash", () => {
  const requested = createRequestedRows()("nb", 0);
  const isWhole = [1, 2, 3].map(() => {
    requested.add(listMissing("Port_Group", 600, "ports"));
    return requested.covers("Port_Group", null);
  });
  expect(isWhole).toEqual([false, false, true]);
});

test("the search for a Neutron name is left out of the next condition, but stays covered", () => {
  const requested = createRequestedRows()("nb", 0);
  const lookup: RowLookup = { column: "external_ids", key: "neutron:port_name", value: "web" };
  requested.add([{ table: PORTS, lookup }]);
  expect(requested.lookups[PORTS]).toEqual([lookup]);
  requested.add([]);
  expect([requested.lookups[PORTS], requested.covers(PORTS, lookup)]).toEqual([[], true]);
});

test("a lookup that the last search has not used is left out of the next condition", () => {
  const requested = createRequestedRows()("nb", 0);
  requested.add(listMissing(PORTS, 2, "_uuid"));
  requested.covers(PORTS, { column: "_uuid", value: "1" });
  requested.forgetUnused();
  requested.add([]);
  expect(requested.lookups[PORTS]).toEqual([{ column: "_uuid", value: "1" }]);
});
