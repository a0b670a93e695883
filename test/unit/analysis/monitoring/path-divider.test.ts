import { expect, test } from "vitest";
import { PathDivider } from "#analysis/paths/path-divider";
import { formatPathSet, parsePaths } from "../paths/fixtures.ts";

const PATHS = "az1/a 1, az1/a 2 > az2/b 3, az2/b 4";

test.each<[string, string[]]>([
  [PATHS, []],
  ["az1/a 1 > az2/b 3, az2/b 4", ["az1/a 2 > az2/b 3, az2/b 4"]],
  ["az1/a 1, az1/a 2 > az2/b 3", ["az1/a 1, az1/a 2 > az2/b 4"]],
  ["az1/a 1 > az2/b 3", ["az1/a 1 > az2/b 4", "az1/a 2 > az2/b 3, az2/b 4"]],
  ["az1/a 1, az1/a 2 > az2/c 3, az2/b 4", ["az1/a 1, az1/a 2 > az2/b 3"]],
  ["az1/a 9 > az2/b 3", [PATHS]],
  ["az1/a 1 > az2/b 9", [PATHS]],
  ["az1/c 1 > az2/b 3", [PATHS]],
  ["az1/a 1 > az3/b 3", [PATHS]],
])("four paths without %s leave %j", (indexed, expected) => {
  expect(new PathDivider([parsePaths(indexed)]).subtract(parsePaths(PATHS)).map(formatPathSet)).toEqual(
    expected,
  );
});

test("each path matches only the first set that contains it, and no part is empty", () => {
  const sets = ["az1/a 9 > az2/b 3", "az1/a 1 > az2/b 9", "az1/a 1 > az2/b 3, az2/b 4", PATHS].map(
    parsePaths,
  );
  const parts = new PathDivider(sets).divide(parsePaths(PATHS));
  expect(parts.map((part) => [formatPathSet(part), part.match])).toEqual([
    ["az1/a 1 > az2/b 3, az2/b 4", sets[2]],
    ["az1/a 2 > az2/b 3, az2/b 4", sets[3]],
  ]);
});
