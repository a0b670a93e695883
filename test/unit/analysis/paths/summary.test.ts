import { expect, test } from "vitest";
import { compareNetworks, getCauseKey, isFaultCause, splitByRouter } from "#analysis/paths/paths";
import { countByGrade, sortPathSets, summarizeReachability } from "#analysis/paths/summary";
import { createCause, createGroup, formatPathSet, parseNetwork, parsePaths } from "./fixtures.ts";

test("causes are ordered by severity and then by their paths, and omit those that decide no verdict", () => {
  const [rare, frequent] = [createCause("broken", "no-route"), createCause("broken", "no-neighbor")];
  const groups = [
    createGroup("az1 a > az2 a, az2 b, az2 c", "blocked", createCause("blocked", "discard-route")),
    createGroup("az1 b > az2 a", "broken", rare, frequent, createCause("unknown", "unsupported")),
    createGroup("az1 c > az2 a", "broken", frequent),
  ];
  const { causes } = summarizeReachability({ groups });
  expect(causes.map(({ cause, pathCount }) => `${cause} ${pathCount}`)).toEqual([
    "no-neighbor 2",
    "no-route 1",
    "discard-route 3",
  ]);
});

test("a summary of another object than an analysis is rejected", () => {
  // @ts-expect-error A JavaScript caller can pass any value.
  expect(() => summarizeReachability({})).toThrow(/analyzeReachability/);
});

test("sets are sorted by both zones, then by both routers, and then by both prefixes", () => {
  const sorted = [
    "az1/b 9 > az2/b 9",
    "az1/b 9 > az2/b 10",
    "az1/b 10 > az2/b 1",
    "az1/b 1 > az2/c 1",
    "az1/a 1 > az3/a 1",
    "az2/a 1 > az1/a 1",
  ];
  expect(sortPathSets(sorted.toReversed().map(parsePaths)).map(formatPathSet)).toEqual(sorted);
});

test("networks are sorted by zone, router and prefix", () => {
  const sorted = ["az1/a 9", "az1/a 10", "az1/b 1", "az2/a 1"].map(parseNetwork);
  expect(sorted.toReversed().sort(compareNetworks)).toEqual(sorted);
});

test("each path counts for its grade", () => {
  const paths = parsePaths("az1 a, az1 b > az2 a, az2 b, az2 c");
  const losses = (["closed", "closed", "retired"] as const).map((grade) => ({ ...paths, grade }));
  expect(countByGrade(losses)).toEqual({ closed: 12, removed: 0, unknown: 0, narrowed: 0, retired: 6 });
});

test("a set is split by the routers of its destinations", () => {
  expect(splitByRouter(parsePaths("az1 1 > az2/a 1, az2/b 2, az2/a 3")).map(formatPathSet)).toEqual([
    "az1 1 > az2/a 1, az2/a 3",
    "az1 1 > az2/b 2",
  ]);
});

test.each([
  ["no-route", true],
  ["no-path", false],
  ["shared-network", false],
] as const)("the cause %s is an obstacle of a trace: %s", (kind, expected) => {
  expect(isFaultCause(createCause("not-connected", kind))).toBe(expected);
});

test("the text distinguishes two causes only if they have no row", () => {
  const row = { database: "nb", table: "ACL", uuid: "1", name: "acl" } as const;
  const causes = ["a", "b"].map((text) => createCause("broken", "no-route", text));
  expect(new Set(causes.map(getCauseKey)).size).toBe(2);
  expect(new Set(causes.map((cause) => getCauseKey({ ...cause, row }))).size).toBe(1);
});
