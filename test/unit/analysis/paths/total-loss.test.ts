import { expect, test } from "vitest";
import type { PathCause, PathGroup } from "#analysis/paths/paths";
import { createTotalLossTest, deliversAny, lacksRoute, mayWork } from "#analysis/paths/total-loss";
import { createCause, createCrossing, createGroup } from "./fixtures.ts";

const FORWARD = "az1/a 10.0.1.0/24 > az2/b 10.0.2.0/24";
const BROKEN = createGroup(FORWARD, "broken", createCause("broken"));
const FILTER = createCause("blocked", "no-route");
const DROP = createCause("blocked", "no-neighbor");

const back = (verdict: PathGroup["verdict"], ...causes: PathCause[]) =>
  createGroup("az2/b 10.0.2.0/24 > az1/a 10.0.1.0/24", verdict, ...causes);

test.each<[string, boolean, PathGroup]>([
  ["a working path between the same routers", false, createGroup(FORWARD, "reachable")],
  [
    "an unknown path between the same routers",
    false,
    createGroup(FORWARD, "unknown", createCause("unknown")),
  ],
  ["a blocked path between the same routers", true, createGroup(FORWARD, "blocked", DROP)],
  [
    "a working path to another router",
    true,
    createGroup("az1/a 10.0.1.0/24 > az2/c 10.0.3.0/24", "reachable"),
  ],
  ["a working path from another router", true, createGroup("az1/c 10.0.3.0/24 > az2/b 10.0.2.0/24", "peer")],
  ["a working reverse path", true, back("reachable")],
  ["a broken reverse path", true, back("broken", createCause("broken", "no-route"))],
  ["a reverse path that is not connected", false, back("not-connected", createCause("not-connected"))],
  ["a reverse path whose route is filtered", false, back("blocked", FILTER)],
  ["a reverse path that has a route, but is blocked", true, back("blocked", DROP)],
  ["a reverse path of which only a part is filtered", true, back("blocked", FILTER, DROP)],
  [
    "a filtered reverse path in a group with several routers",
    false,
    createGroup("az2/b 10.0.2.0/24 > az1/c 10.0.3.0/24, az1/a 10.0.1.0/24", "blocked", FILTER),
  ],
])("next to %s, a broken path is a total loss: %s", (_, expected, other) => {
  expect(createTotalLossTest([BROKEN, other])(BROKEN)).toBe(expected);
});

test("a blocked path is not a total loss", () => {
  const blocked = createGroup(FORWARD, "blocked", DROP);
  expect(createTotalLossTest([blocked])(blocked)).toBe(false);
});

test.each(["sources", "destinations"] as const)(
  "layer 2 %s do not count for the routers of a peer",
  (end) => {
    const routed = createGroup("az1 10.0.1.0/24 > az2 10.0.2.0/24", "broken", createCause("broken"));
    const switched = { ...routed, [end]: routed[end].map((network) => ({ ...network, switch: "ls1" })) };
    const isTotalLoss = createTotalLossTest([routed, { ...switched, verdict: "reachable" }]);
    expect([routed, switched].map(isTotalLoss)).toEqual([true, false]);
  },
);

test.each<[string, boolean, boolean, PathGroup]>([
  ["a reachable path", true, true, createGroup(FORWARD, "reachable")],
  ["a path to a peer", true, true, createGroup(FORWARD, "peer")],
  ["a partly broken path", true, true, createGroup(FORWARD, "partly-broken")],
  ["a broken path", false, false, BROKEN],
  ["a broken path with a crossing", true, true, { ...BROKEN, crossings: [createCrossing("ts1")] }],
  ["a broken path with an unknown branch", false, true, { ...BROKEN, causes: [createCause("unknown")] }],
])("%s delivers traffic: %s, and may work: %s", (_, delivers, works, group) => {
  expect([deliversAny(group), mayWork(group)]).toEqual([delivers, works]);
});

test.each([
  ["blocked", "no-route", true],
  ["broken", "no-route", false],
  ["blocked", "no-neighbor", false],
  ["blocked", "no-path", false],
] as const)("a %s cause of kind %s is a blocked route: %s", (verdict, kind, expected) => {
  expect(lacksRoute(createGroup(FORWARD, verdict, createCause(verdict, kind)), "blocked")).toBe(expected);
});
