// Grouping, memoization and the phrases for lists.
import { expect, test } from "vitest";
import { formatAllOf } from "#core/util/counted-noun";
import { putDistinctFirst, selectDistinct } from "#core/util/group-by";
import { memoizeSteps, runSteps } from "#core/util/steps";
import { summarizeNames } from "#core/util/summarize-names";

const getLetter = (word: string) => word.charAt(0);

test("the first item of each kind moves to the front", () => {
  expect(putDistinctFirst(["a1", "a2", "b1"], getLetter)).toEqual(["a1", "b1", "a2"]);
});

test("the first item with the lowest rank is kept for each key", () => {
  expect(selectDistinct(["a11", "b1", "a2", "a3", "b22"], getLetter, (word) => word.length)).toEqual([
    "a2",
    "b1",
  ]);
});

test("a computation in steps runs once for each argument", () => {
  const compute = memoizeSteps(function* (_: object) {
    yield;
    return {};
  });
  const argument = {};
  expect(runSteps(compute(argument))).toBe(runSteps(compute(argument)));
  expect(runSteps(compute({}))).not.toBe(runSteps(compute(argument)));
});

test.each([
  ["", []],
  ["a", ["port a"]],
  ["abc", ["ports a, b, c"]],
  ["abcd", ["ports a, b, c and 1 more"]],
])("the names %j are summarized as %j", (letters, expected) => {
  expect(summarizeNames("port", [...letters])).toEqual(expected);
});

test("two items are both, and three are all", () => {
  expect([2, 3].map((count) => formatAllOf(count, "zones"))).toEqual(["Both zones", "All 3 zones"]);
});
