import { expect, test } from "vitest";
import { parseAggregateList } from "#commands/icctl/subcommands/attach/options";
import { toProblemJson } from "#commands/shared/hints";
import { findRouterAggregateWarnings } from "#operations/attach/attach-checks";

test.each([
  ["10.1.0.0/33", "the prefix length must be at most 32"],
  ["fd00::/129", "the prefix length must be at most 128"],
  ["10.1.0.300/33", "expected a CIDR"],
])("--aggregate %s fails with: %s", (text, message) => {
  expect(() => parseAggregateList(text)).toThrow(message);
});

test("--aggregate none warns only if the router has aggregates", () => {
  const router = { name: "lr1", options: new Map([["ic-route-aggregate", "10.1.0.0/22"]]) };
  expect(
    findRouterAggregateWarnings("az1", router, { aggregate: null }).map(toProblemJson)[0]?.hint,
  ).toContain("ovn-nbctl remove Logical_Router lr1 options ic-route-aggregate");
  expect(findRouterAggregateWarnings("az1", router, {})).toEqual([]);
  expect(findRouterAggregateWarnings("az1", { ...router, options: new Map() }, { aggregate: null })).toEqual(
    [],
  );
});
