import { expect, test } from "vitest";
import {
  describeAllPaths,
  describeCause,
  describeLoss,
  describePathSet,
  summarizeReachabilityChanges,
} from "#analysis/paths/descriptions";
import type { PathCrossing, ReachabilityChange } from "#analysis/paths/paths";
import { createCause, createCrossing, parsePaths } from "./fixtures.ts";

const TWO_PATHS = parsePaths("az1/a 10.0.1.0/24 > az2/b 10.0.3.0/24, az2/b 10.0.4.0/24");

function createChange(fields: Partial<ReachabilityChange>): ReachabilityChange {
  const paths = parsePaths("az1/a 10.0.1.0/24 > az2/b 10.0.2.0/24");
  const crossings = { removedCrossings: [], addedCrossings: [] };
  return { ...paths, ...crossings, effect: "lost", before: "reachable", after: null, causes: [], ...fields };
}

const describeChanges = (...changes: Partial<ReachabilityChange>[]) =>
  summarizeReachabilityChanges(changes.map(createChange)).map(({ text }) => text);
const because = (text: string) => ({ causes: [createCause("broken", "no-route", text)] });
const move = (removedCrossings: PathCrossing[], addedCrossings: PathCrossing[]) =>
  ({ effect: "moved", removedCrossings, addedCrossings }) as const;

const [TS1, TS2] = [createCrossing("ts1"), createCrossing("ts2")];
const OTHER_PORT = { ...TS1, from: { ...TS1.from, port: "other" } };

test("changes are ordered by effect, then by grade, and then by the number of paths", () => {
  expect(
    describeChanges(
      { effect: "gained", ...TWO_PATHS },
      { effect: "unknown", grade: "unknown", ...because("u") },
      { grade: "narrowed", ...because("a"), ...TWO_PATHS },
      { grade: "closed", ...because("a") },
      { grade: "closed", ...because("b"), ...TWO_PATHS },
    ),
  ).toEqual([
    "2 paths lost (closed): in az1, b",
    "1 path lost (closed): in az1, a",
    "2 paths narrowed: in az1, a",
    "1 path with an unknown result: in az1, u",
    "2 paths gained",
  ]);
});

test("only the summary of a loss has a grade and a cause", () => {
  const changes = [createChange({ grade: "closed", ...because("a") }), createChange({ effect: "gained" })];
  const [lost, gained] = summarizeReachabilityChanges(changes);
  expect(lost).toMatchObject({ grade: "closed", cause: { text: "a" }, pathCount: 1 });
  expect(gained).toMatchObject({ cause: null });
  expect(gained).not.toHaveProperty("grade");
});

test("a summary of other objects than changes is rejected", () => {
  // @ts-expect-error A JavaScript caller can pass any value.
  expect(() => summarizeReachabilityChanges([{}])).toThrow(/ReachabilityChange/);
});

test.each<[string, PathCrossing[], PathCrossing[], string]>([
  ["only adds a link", [], [TS2], "moved: traffic also uses ts2 between az1/gw1 and az2/gw2"],
  ["keeps both gateways", [TS1], [OTHER_PORT], "moved to other ports of the same gateways"],
  [
    "ends at a port without a known gateway",
    [TS1],
    [{ ...TS1, from: { ...TS1.from, gateway: null } }],
    "moved from az1/gw1 on ts1 to az1/ts1-az1 on ts1",
  ],
  [
    "only adds a gateway",
    [],
    [createCrossing("ts1", "gw3")],
    "moved: traffic also uses ts1 between az1/gw3 and az2/gw2",
  ],
  [
    "replaces a port and adds a gateway",
    [TS1],
    [OTHER_PORT, createCrossing("ts1", "gw3")],
    "moved: traffic also uses ts1 between az1/gw3 and az2/gw2",
  ],
  [
    "replaces a port and removes a gateway",
    [TS1, createCrossing("ts1", "gw3")],
    [OTHER_PORT],
    "moved from az1/gw3 on ts1 to az1/gw1 on ts1, az2/gw2 on ts1",
  ],
])("describes a move that %s", (_, removed, added, text) => {
  expect(describeChanges(move(removed, added))).toEqual([`1 path ${text}`]);
});

test("moves to different gateways are described separately", () => {
  expect(
    describeChanges(...["gw3", "gw4"].map((name) => move([TS1], [createCrossing("ts1", name)]))),
  ).toEqual([
    "1 path moved from az1/gw1 on ts1 to az1/gw3 on ts1",
    "1 path moved from az1/gw1 on ts1 to az1/gw4 on ts1",
  ]);
});

test("redundancy that is lost on different transit switches is described separately", () => {
  const lose = (crossing: PathCrossing) =>
    ({ effect: "redundancy-lost", removedCrossings: [crossing] }) as const;
  expect(describeChanges(lose(TS1), lose(TS2))).toEqual([
    "1 path lost redundancy: traffic no longer uses ts1 between az1/gw1 and az2/gw2",
    "1 path lost redundancy: traffic no longer uses ts2 between az1/gw1 and az2/gw2",
  ]);
});

test.each([
  ["narrowed", "narrowed since then"],
  ["removed", "lost since then (removed)"],
  [undefined, "lost since then (unknown)"],
] as const)("the grade %s is described as %j", (grade, expected) => {
  expect(describeLoss(grade, " since then")).toBe(expected);
});

test.each([
  ["no-route", "az1", "in az1, text"],
  ["no-route", null, "text"],
  ["gateway-not-working", "az1", "text"],
] as const)("the cause %s in zone %s is described as %j", (cause, zone, expected) => {
  expect(describeCause({ cause, zone, text: "text" })).toBe(expected);
});

test("an end is named by its switch, its router or only its zone", () => {
  const { sources, destinations } = parsePaths("az1 a > az2/lr2 b");
  expect(describePathSet({ sources, destinations })).toBe("az1 a to az2/lr2 b");
  const hosts = sources.map((network) => ({ ...network, switch: "ls1" }));
  expect(describePathSet({ sources: hosts, destinations })).toBe("az1/ls1 a to az2/lr2 b");
});

test("describeAllPaths lists more than three networks", () => {
  const paths = parsePaths("az1 a > az2 b, az2 c, az2 d, az2 e, az2 f");
  expect(describeAllPaths(paths)).toBe("az1 a to az2 b, c, d, e, f");
});
