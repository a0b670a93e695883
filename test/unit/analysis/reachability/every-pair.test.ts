// Compares the analysis with a full trace of every pair. OVSDB_TEST_RULE_SETS sets the number of random hubs of each kind.
import { describe, expect, test } from "vitest";
import { analyzeReachability } from "#analysis/reachability/index";
import { expectPathsOfEveryPair, expectPredictionOfEveryPair } from "#test/harness/analysis/every-pair";
import type { Separation } from "./random-hubs.ts";
import { generateHubStates, SEPARATIONS } from "./random-hubs.ts";

const COUNT = Number(process.env.OVSDB_TEST_RULE_SETS ?? 1);
// The cast is safe because the object has no other keys.
const KINDS = Object.keys(SEPARATIONS) as Separation[];

describe.each(KINDS)("a hub with %s", (separation) => {
  const seeds = Array.from({ length: COUNT }, (_, i) => KINDS.length * i + KINDS.indexOf(separation));

  test.each(seeds)("and random rules %i has the results of tracing every pair", async (seed) => {
    const [before, after] = await generateHubStates(separation, seed);
    expect(analyzeReachability(before).groups).not.toEqual([]);
    expectPathsOfEveryPair(before);
    expectPathsOfEveryPair(after);
    expectPredictionOfEveryPair(before, after);
  });
});
