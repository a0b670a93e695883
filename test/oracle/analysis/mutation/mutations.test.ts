/** A fixed sample of the cases in `mutations.long.test.ts` and `pairs.long.test.ts`. */
import { expect, onTestFinished, test } from "vitest";
import { INSTALL_TIMEOUT_MS } from "#test/harness/programs/ovn-releases";
import { judgePair } from "./judge-pair.ts";
import { MutationTestbed } from "./mutation-testbed.ts";
import type { MutationResult } from "./run-mutations.ts";
import { formatResult, isMiss, runMutations } from "./run-mutations.ts";
import { runPairs } from "./run-pairs.ts";

/** The seeds of each release share one small deployment. */
const SAMPLES = [
  { release: "23.03.1", seeds: [10_041, 10_043, 10_055] },
  { release: "sid", seeds: [10_043, 10_045, 10_054] },
] as const;

test.for(SAMPLES)(
  "each flow that a mutation loses on OVN $release is reported, and no other path becomes broken",
  { timeout: INSTALL_TIMEOUT_MS },
  async ({ release, seeds }) => {
    const testbed = await MutationTestbed.start(release);
    onTestFinished(() => testbed.stop());
    const results: MutationResult[] = [];
    for await (const result of runMutations(testbed, seeds)) results.push(result);
    expect(results.filter(isMiss).map(formatResult)).toEqual([]);
    expect(results.some(({ assertions }) => assertions.decided > 0)).toBe(true);
    // A change to the catalog changes the mutations of the seeds. The sample must still lose flows.
    expect(results.map(({ outcome }) => outcome)).toContain("reported");
    expect(results.filter(({ isFound }) => isFound === false).map(formatResult)).toEqual([]);
  },
);

test("both faults of a pair are named, and muting either leaves the other", {
  timeout: INSTALL_TIMEOUT_MS,
}, async () => {
  const testbed = await MutationTestbed.start("23.03.1");
  onTestFinished(() => testbed.stop());
  for await (const pair of runPairs(testbed, 100, 3)) expect(judgePair(pair)).toEqual([]);
});
