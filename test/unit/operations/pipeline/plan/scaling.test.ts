/** Tests how the work of a plan grows with its edits. */
import { expect, test } from "vitest";
import type { DatabaseEdit } from "#core/model/tables/database-edit";
import { planChange } from "#operations/pipeline/plan/plan-change";
import { countCalls } from "#test/harness/analysis/call-counts";
import { buildDeployment } from "#test/harness/analysis/fixture-mutations";

const SWITCHES = 60;

function countPlanCalls(count: number): Promise<Map<string, number>> {
  const edit: DatabaseEdit<"icNb"> = {
    database: "icNb",
    zone: null,
    fill: (txn) => {
      for (let i = 0; i < count; i++) txn.insert("Transit_Switch", { name: `new${i}` });
    },
  };
  const deployment = buildDeployment();
  return countCalls(() => planChange(deployment, { edits: [edit] }));
}

test("twice as many new transit switches at most double the work", async () => {
  const few = await countPlanCalls(SWITCHES);
  const many = await countPlanCalls(2 * SWITCHES);
  expect(few.size).toBeGreaterThan(500);
  // A function that is called for each pair of switches has four times as many calls. Sorting stays below a factor of 3.
  expect(
    [...many].filter(([name, calls]) => calls > SWITCHES ** 2 && calls > 3 * (few.get(name) ?? 0)),
  ).toEqual([]);
});
