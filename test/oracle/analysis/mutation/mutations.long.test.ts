/**
 * Mutation testing against real packets. OVSDB_TEST_MUTATIONS sets the number of mutations per release, and
 * OVSDB_TEST_FIRST_MUTATION sets the first seed. To repeat a printed seed, set the number to 1.
 */
import { expect, onTestFinished, test } from "vitest";
import { SEED } from "#test/harness/random";
import { HOUR_MS } from "#test/harness/wait";
import { MutationTestbed } from "./mutation-testbed.ts";
import type { MutationResult } from "./run-mutations.ts";
import { formatResult, formatSummary, getUnknownShare, isMiss, runMutations } from "./run-mutations.ts";

const COUNT = Number(process.env.OVSDB_TEST_MUTATIONS ?? 500);
const FIRST_SEED = Number(process.env.OVSDB_TEST_FIRST_MUTATION ?? SEED * 10_000);
const MAX_UNKNOWN_SHARE = 0.03;

test.for(["23.03.1", "sid"] as const)(
  "each flow that a mutation loses on OVN %s is reported, and no other path becomes broken",
  { timeout: 3 * HOUR_MS },
  async (release) => {
    const testbed = await MutationTestbed.start(release);
    onTestFinished(() => testbed.stop());
    const seeds = Array.from({ length: COUNT }, (_, i) => FIRST_SEED + i);
    const results: MutationResult[] = [];
    for await (const result of runMutations(testbed, seeds)) {
      results.push(result);
      if (result.detail !== "" || isMiss(result)) console.log(`OVN ${release}, ${formatResult(result)}`);
    }
    console.log(`OVN ${release}: ${formatSummary(results)}`);
    expect
      .soft(
        results.filter(isMiss).map(({ seed }) => seed),
        "seeds with a miss",
      )
      .toEqual([]);
    expect.soft(getUnknownShare(results), "unknown").toBeLessThanOrEqual(MAX_UNKNOWN_SHARE);
  },
);
