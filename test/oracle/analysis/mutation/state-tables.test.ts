import { expect, test } from "vitest";
import type { HealthState } from "#analysis/status/health";
import { formatStateTables, listWorseCells } from "./state-tables.ts";

/** Formats the tables of one mutation, which is healthy without a baseline. */
function formatTables(isOutage: boolean, withBaseline: HealthState): string {
  return formatStateTables([{ isOutage, states: { withBaseline, withoutBaseline: "healthy" } }]);
}

test.for([
  ["outage", "failed", "degraded"],
  ["outage", "degraded", "unknown"],
  ["outage", "unknown", "healthy"],
  ["no outage", "healthy", "unknown"],
  ["no outage", "degraded", "failed"],
] as const)("in the row %s, a move from %s to %s is worse, and the reverse is not", ([row, from, to]) => {
  const [better, worse] = [formatTables(row === "outage", from), formatTables(row === "outage", to)];
  expect(listWorseCells(better, worse)).toEqual([`${row} with a baseline: 1 ${to}, expected 0`]);
  expect(listWorseCells(worse, better)).toEqual([]);
});

test("an outage that no longer loses packets is reported", () => {
  expect(listWorseCells(formatTables(true, "failed"), formatTables(false, "healthy"))).toContain(
    "outage with a baseline: 0 mutations, expected 1",
  );
});
