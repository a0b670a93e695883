import { expect, it } from "vitest";
import { getTableKey } from "#core/sync/plan/index";
import { CONTROLLER_RULES } from "#core/sync/reconcilers/registry";

it("the reconcilers declare at most one monitor condition for each table", () => {
  const tables = CONTROLLER_RULES.conditions.map(getTableKey);
  expect(tables).toEqual([...new Set(tables)]);
});
