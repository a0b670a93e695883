/**
 * Pairs of mutations that break different paths. OVSDB_TEST_PAIRS sets the number of pairs per release, and
 * OVSDB_TEST_SEED selects the deployments.
 */
import { expect, onTestFinished, test } from "vitest";
import { SEED } from "#test/harness/random";
import { HOUR_MS } from "#test/harness/wait";
import { MUTATIONS } from "./catalog.ts";
import { judgePair, listPairExcuses } from "./judge-pair.ts";
import type { LimitName } from "./limits.ts";
import { evaluateLimits, listViolations } from "./limits.ts";
import { MutationTestbed } from "./mutation-testbed.ts";
import { runPairs } from "./run-pairs.ts";

const COUNT = Number(process.env.OVSDB_TEST_PAIRS ?? 50);

test.for([
  { release: "23.03.1", firstSeed: SEED * 100 },
  { release: "sid", firstSeed: SEED * 100 + 51 },
] as const)(
  "both faults of a pair on OVN $release are named, and muting either leaves the other",
  { timeout: HOUR_MS },
  async ({ release, firstSeed }) => {
    const testbed = await MutationTestbed.start(release);
    onTestFinished(() => testbed.stop());
    const excuses: LimitName[] = [];
    let judged = 0;
    for await (const pair of runPairs(testbed, { firstSeed, count: COUNT, candidates: MUTATIONS, excuses })) {
      expect.soft(judgePair(pair)).toEqual([]);
      excuses.push(...listPairExcuses(pair));
      judged++;
    }
    const limits = evaluateLimits(excuses, { pairs: COUNT });
    console.log([`OVN ${release}: ${judged} pairs`, ...limits.map(({ text }) => text)].join("\n"));
    expect.soft(listViolations(limits), "limits").toEqual([]);
    expect(judged, "judged pairs").toBe(Math.max(1, COUNT));
  },
);
