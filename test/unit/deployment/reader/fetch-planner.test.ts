import { expect, test } from "vitest";
import { FetchPlanner } from "#deployment/reader/fetch-planner";
import type { RowLookup } from "#deployment/state/row-lookups";

const PORTS = "Logical_Switch_Port";
const listMissing = (table: string, count: number, column = "_uuid") =>
  Array.from({ length: count }, (_, i) => ({ table, lookup: { column, value: String(i) }, depth: 1 }));

/** @param sizes the number of rows of the tables whose size is known */
function createPlanner(sizes: Record<string, number> = {}): FetchPlanner {
  return new FetchPlanner("nb", (table) =>
    table in sizes ? Array<string>(sizes[table] ?? 0).fill("") : null,
  );
}

test("5,000 of 50,000 ports are requested in three steps, and never as a whole table", () => {
  const planner = createPlanner({ [PORTS]: 50_000 });
  const counts = [1, 2, 3].map(() => planner.plan(listMissing(PORTS, 5000), false)?.lookups[PORTS]?.length);
  expect(counts).toEqual([2000, 4000, 5000]);
});

test.each([
  { size: 300, needed: 1, large: [] },
  { size: 3000, needed: 2000, large: [] },
  { size: 8000, needed: 5000, large: [PORTS] },
  { size: 100_000, needed: 20_000, large: [PORTS] },
])("$needed of $size ports are read as a whole table, with the parts $large", ({ size, needed, large }) => {
  const plan = createPlanner({ [PORTS]: size }).plan(listMissing(PORTS, needed), false);
  expect(plan?.lookups).not.toHaveProperty(PORTS);
  expect(plan?.large).toEqual(large);
});

test("a table is counted and then read in full, instead of with more than 500 clauses that the server cannot hash", () => {
  const sizes: Record<string, number> = {};
  const planner = createPlanner(sizes);
  expect(planner.plan(listMissing("Port_Group", 600, "ports"), false)).toMatchObject({
    counted: ["Port_Group"],
    lookups: { Port_Group: [] },
  });
  sizes.Port_Group = 9000;
  expect(planner.plan([], false)?.large).toEqual(["Port_Group"]);
  expect([planner.covers("Port_Group", null), planner.plan([], false)]).toEqual([true, null]);
});

test("the search for a Neutron name is left out of the next condition, but stays covered", () => {
  const planner = createPlanner();
  const lookup: RowLookup = { column: "external_ids", key: "neutron:port_name", value: "web" };
  expect(planner.plan([{ table: PORTS, lookup, depth: 0 }], false)?.lookups[PORTS]).toEqual([lookup]);
  expect(planner.plan(listMissing("ACL", 1), false)?.lookups[PORTS]).toEqual([]);
  expect(planner.covers(PORTS, lookup)).toBe(true);
});

test("a lookup that the last search has not used is left out of the next condition", () => {
  const planner = createPlanner();
  planner.plan(listMissing(PORTS, 2), false);
  planner.covers(PORTS, { column: "_uuid", value: "1" });
  planner.endSearch(true);
  expect(planner.plan(listMissing("ACL", 1), false)?.lookups[PORTS]).toEqual([
    { column: "_uuid", value: "1" },
  ]);
});

test("1,000 learned routes among 11,000 are requested with one clause, and not as a whole table", () => {
  const [table, lookup] = ["Logical_Router_Static_Route", { column: "external_ids" }];
  const plan = createPlanner({ [table]: 11_000 }).plan(
    [{ table, lookup, depth: 0 }, ...listMissing(table, 1000)],
    false,
  );
  expect(plan?.lookups[table]).toEqual([lookup]);
});

/** Plans a round in which one port is missing. Returns whether the ports are still read with conditions. */
function requestPort(planner: FetchPlanner, port: number, depth: number): boolean {
  planner.plan([{ table: PORTS, lookup: { column: "_uuid", value: String(port) }, depth }], false);
  return !planner.covers(PORTS, null);
}

test("a table that lacks a new port in each round is replicated in the fourth, without the zone's other tables", () => {
  const planner = createPlanner({ [PORTS]: 50_000 });
  expect([1, 2, 3, 4].map((port) => requestPort(planner, port, 1))).toEqual([true, true, true, false]);
  expect(planner.needsMostPorts).toBe(false);
});

test("a new port in each of 20 searches is requested with a condition", () => {
  const planner = createPlanner({ [PORTS]: 50_000 });
  for (let port = 0; port < 20; port++) {
    expect(requestPort(planner, port, 1)).toBe(true);
    planner.endSearch(false);
  }
});

test("9,000 of 50,000 ports take five rounds, which do not make the table busy", () => {
  const planner = createPlanner({ [PORTS]: 50_000 });
  const plans = [0, 2000, 4000, 6000, 8000].map((read) =>
    planner.plan(listMissing(PORTS, 9000).slice(read), false),
  );
  expect(plans.at(-1)?.lookups[PORTS]).toHaveLength(9000);
});
