/** Tests the comparison of the results that one request has in two states. */
import { expect, test } from "vitest";
import type { PathCause, PathCrossing } from "#analysis/paths/paths";
import { findNewCause } from "#analysis/reachability/failover";
import { findNarrowResults, findPartialLoss, mayRemain } from "#analysis/reachability/losses/extent";
import { encodeService } from "#analysis/reachability/packets/encoding";
import { PacketSpace } from "#analysis/reachability/packets/packet-space";
import {
  compareProbe,
  cutsOffMoreHosts,
  mayDropMore,
  omitKnownCauses,
} from "#analysis/reachability/probes/compare-probes";
import { getCrossingKey } from "#analysis/reachability/probes/crossings";
import type { ProbeResult } from "#analysis/reachability/probes/probes";
import { createFailure, getResultKey } from "#analysis/reachability/probes/probes";
import { listNewFaults } from "#analysis/reachability/reachability";
import { createCause, createCrossing } from "../paths/fixtures.ts";

const [TS1, TS2, STANDBY] = [createCrossing("ts1"), createCrossing("ts2"), createCrossing("ts1", "gw3")];
const FAULT = createCause("broken", "no-route");
const OTHER_FAULT = createCause("broken", "no-neighbor");
const DOUBT = createCause("unknown", "unsupported");

function works(crossings: PathCrossing[], ...causes: PathCause[]): ProbeResult {
  const entries = crossings.map((crossing) => [getCrossingKey(crossing), crossing] as const);
  return { works: true, causes, crossings: new Map(entries) };
}

const cutsOff = (crossings: PathCrossing[], ...causes: PathCause[]): ProbeResult => ({
  ...works(crossings, ...causes),
  cutsOffHosts: true,
});

const [WORKING, PARTIAL] = [works([TS1]), works([TS1], FAULT)];
const [BROKEN, UNKNOWN] = [createFailure(FAULT), createFailure(DOUBT)];

test.each<[string, string | null, ProbeResult, ProbeResult]>([
  ["keeps working", null, WORKING, WORKING],
  ["keeps a failing branch", null, PARTIAL, PARTIAL],
  ["fails for another reason", null, BROKEN, createFailure(OTHER_FAULT)],
  ["stops working", "lost", WORKING, BROKEN],
  ["gets a failing branch", "lost", WORKING, PARTIAL],
  ["loses another branch", "lost", works([TS1, TS2], FAULT), PARTIAL],
  ["may lose another branch", "unknown", works([TS1, TS2], FAULT), works([TS1], FAULT, DOUBT)],
  ["starts to cut off hosts", "lost", PARTIAL, cutsOff([TS1], FAULT)],
  ["becomes unknown", "unknown", WORKING, UNKNOWN],
  ["was unknown", "unknown", UNKNOWN, WORKING],
  ["starts to work", "gained", BROKEN, WORKING],
  ["starts to work on some branches", "gained", BROKEN, PARTIAL],
  ["loses its failing branch", "gained", PARTIAL, WORKING],
  ["gets a working branch next to a failing one", "gained", PARTIAL, works([TS1, TS2], FAULT)],
  ["gets a second working branch", "moved", WORKING, works([TS1, TS2])],
  ["changes its gateway", "moved", WORKING, works([STANDBY])],
  ["changes its gateway next to a failing branch", "moved", PARTIAL, works([STANDBY], FAULT)],
  ["loses one of two working branches", "redundancy-lost", works([TS1, TS2]), WORKING],
  ["has other routes", "unknown", { ...PARTIAL, routes: "a" }, { ...PARTIAL, routes: "b" }],
  ["has the same routes", null, { ...PARTIAL, routes: "a" }, { ...PARTIAL, routes: "a" }],
  ["had no key for its routes", null, PARTIAL, { ...PARTIAL, routes: "a" }],
  ["has no key for its routes", null, { ...PARTIAL, routes: "a" }, PARTIAL],
])("a request that %s has the effect %s", (_, expected, old, now) => {
  expect(compareProbe(old, now)).toBe(expected);
});

test.each<[string, boolean, ProbeResult]>([
  ["a new cause and a lost branch", true, cutsOff([TS1], FAULT, OTHER_FAULT)],
  ["only a new cause", false, cutsOff([TS1, TS2], FAULT, OTHER_FAULT)],
  ["only a lost branch", false, cutsOff([TS1], FAULT)],
  ["a spare branch for all hosts", false, works([TS1], FAULT, OTHER_FAULT)],
])("if some hosts were cut off, a result with %s cuts off more: %s", (_, expected, now) => {
  expect(cutsOffMoreHosts(cutsOff([TS1, TS2], FAULT), now)).toBe(expected);
});

test.each<[string, boolean, ProbeResult]>([
  ["worked", true, WORKING],
  ["was broken", false, BROKEN],
  ["had one possible drop", true, { ...UNKNOWN, possibleDrops: 1 }],
  ["had two possible drops", false, { ...UNKNOWN, possibleDrops: 2 }],
])("with two possible drops, a request that %s may drop more: %s", (_, expected, old) => {
  expect(mayDropMore(old, { ...UNKNOWN, possibleDrops: 2 })).toBe(expected);
});

test("a known cause is omitted only next to a new cause that is certain", () => {
  expect(omitKnownCauses(PARTIAL, createFailure(FAULT, OTHER_FAULT)).causes).toEqual([OTHER_FAULT]);
  expect(omitKnownCauses(PARTIAL, createFailure(FAULT, DOUBT)).causes).toEqual([FAULT, DOUBT]);
});

test.each<[string, number, ProbeResult]>([
  ["worked", 1, WORKING],
  ["was blocked", 1, createFailure(createCause("blocked"))],
  ["had another fault", 0, BROKEN],
  ["had another fault that prevented a trace", 1, createFailure({ ...FAULT, trace: null })],
  ["had another fault on only one branch", 1, PARTIAL],
])("a broken request that %s has %i new faults", (_, count, old) => {
  const now = createFailure(OTHER_FAULT, createCause("blocked", "discard-route"));
  expect(listNewFaults(old, now)).toEqual(Array(count).fill(OTHER_FAULT));
});

test.each<[string, (ProbeResult | null)[], (ProbeResult | null)[], PathCause | undefined]>([
  ["a new fault before a new doubt", [WORKING, WORKING], [UNKNOWN, BROKEN], FAULT],
  ["a new doubt", [WORKING], [UNKNOWN], DOUBT],
  ["no earlier doubt", [UNKNOWN], [UNKNOWN], undefined],
  ["no earlier fault", [BROKEN], [BROKEN], undefined],
  ["no cause of a path that one state lacks", [null, WORKING], [BROKEN, null], undefined],
])("a failover reports %s", (_, before, after, expected) => {
  expect(findNewCause(before, after)).toBe(expected);
});

test.each<[string, boolean, ProbeResult | null, ProbeResult | null]>([
  ["keeps working", true, WORKING, WORKING],
  ["becomes unknown", true, WORKING, UNKNOWN],
  ["breaks", false, WORKING, BROKEN],
  ["cuts off hosts", false, WORKING, cutsOff([TS1], FAULT)],
  ["loses its path", false, WORKING, null],
  ["did not work", false, BROKEN, WORKING],
  ["had no path", false, null, WORKING],
])("a request that %s may remain: %s", (_, expected, before, after) => {
  expect(mayRemain([before, after])).toBe(expected);
});

const space = new PacketSpace(4);

function createClass(port: number, ...result: ProbeResult[]) {
  const value = encodeService({ protocol: "tcp", port });
  return { result, probes: [], packets: space.fromIntervals("service", [{ first: value, last: value }]) };
}

const KEPT = createClass(9, WORKING, WORKING);
const LOST = createClass(22, WORKING, BROKEN);
const GAINED = createClass(23, BROKEN, PARTIAL);

test("a loss is partial only if some of the earlier traffic remains, and some does not", () => {
  const loss = findPartialLoss(space, [KEPT, LOST, GAINED]);
  expect(loss?.arrived).toBe(space.unite(KEPT.packets, LOST.packets));
  expect(loss?.remaining).toBe(KEPT.packets);
  expect(findPartialLoss(space, [KEPT, GAINED])).toBeUndefined();
  expect(findPartialLoss(space, [LOST, GAINED])).toBeUndefined();
});

test("the later results of the classes for named ports are narrow", () => {
  expect([...findNarrowResults(space, [KEPT, LOST])]).toEqual([BROKEN]);
});

test.each<Partial<ProbeResult>>([
  { works: false },
  { delivery: "delivered" },
  { routes: "a" },
  { cutsOffHosts: true },
  { nexthops: "a" },
  { possibleDrops: 1 },
  { traced: BROKEN },
])("a result with %j has another key", (difference) => {
  expect(getResultKey({ ...WORKING, ...difference })).not.toBe(getResultKey(WORKING));
});

test("the key of a result ignores the order of its causes and crossings", () => {
  expect(getResultKey(works([TS1, TS2], FAULT, DOUBT))).toBe(getResultKey(works([TS2, TS1], DOUBT, FAULT)));
});
