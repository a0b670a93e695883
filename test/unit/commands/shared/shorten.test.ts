/** Tests when a list of single lines is shortened. */
import { expect, test } from "vitest";
import { shortenLines } from "#commands/shared/format/shorten";

test.each([
  [
    ["a", "b", "c"],
    ["a", "b", "c"],
  ],
  [
    ["a", "b", "c", "d"],
    ["a", "... and 3 more zones (use -v)"],
  ],
])("with a limit of one item, %j is printed as %j", (lines, expected) => {
  expect(shortenLines(lines, { maxItems: 1, noun: "zones" })).toEqual(expected);
});
