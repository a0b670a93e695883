/**
 * Mutation testing against real packets.
 *
 * - OVSDB_TEST_MUTATIONS is the number of seeds per release.
 * - OVSDB_TEST_FIRST_MUTATION is the first seed. To repeat a printed seed, set the number to 1.
 * - OVSDB_TEST_MUTATED_SETTINGS has comma-separated settings of the catalog, or prefixes that end with `*`. Their
 *   mutations take turns, and a seed is skipped if its mutation does not apply to the deployment.
 */
import { expect, onTestFinished, test } from "vitest";
import { SEED } from "#test/harness/random";
import { HOUR_MS } from "#test/harness/wait";
import { MUTATIONS } from "./catalog.ts";
import { listMisses } from "./judge-mutation.ts";
import { listViolations } from "./limits.ts";
import { MutationTestbed } from "./mutation-testbed.ts";
import type { MutationResult } from "./run-mutations.ts";
import { judgeCase, recordCases, selectMutations } from "./run-mutations.ts";
import { evaluateRun, formatResult, formatSummary } from "./summary.ts";

const COUNT = Number(process.env.OVSDB_TEST_MUTATIONS ?? 500);
const FIRST_SEED = Number(process.env.OVSDB_TEST_FIRST_MUTATION ?? SEED * 10_000);
const SELECTED = process.env.OVSDB_TEST_MUTATED_SETTINGS?.split(",").flatMap(selectMutations);
/** The limits are shares of the whole catalog. A selection or a single seed only has to be judged. */
const IS_SAMPLE_OF_CATALOG = SELECTED === undefined && COUNT > 1;

const isMiss = (result: MutationResult) => listMisses(result).length > 0;

const CASES = Array.from({ length: COUNT }, (_, i) => FIRST_SEED + i).map((seed) => ({
  seed,
  candidates: SELECTED?.filter((_, i) => i === seed % SELECTED.length) ?? MUTATIONS,
}));

test.for(["23.03.1", "sid"] as const)(
  "each flow that a mutation loses on OVN %s is reported, and no other path becomes broken",
  { timeout: 3 * HOUR_MS },
  async (release) => {
    const testbed = await MutationTestbed.start(release);
    onTestFinished(() => testbed.stop());
    const results: MutationResult[] = [];
    for await (const recorded of recordCases(testbed, CASES)) {
      const result = judgeCase(recorded);
      results.push(result);
      const isExcused = result.excuses.length > 0 || (result.status?.accepted.length ?? 0) > 0;
      const isPlain = ["harmless", "reported"].includes(result.outcome) && !isExcused;
      if (!isPlain || isMiss(result) || !IS_SAMPLE_OF_CATALOG)
        console.log(`OVN ${release}, ${formatResult(result)}`);
    }
    console.log(`OVN ${release}: ${formatSummary(results)}`);
    expect
      .soft(
        results.filter(isMiss).map(({ seed }) => seed),
        "seeds with a miss",
      )
      .toEqual([]);
    if (SELECTED === undefined) expect.soft(results.length, "seeds with a mutation").toBe(COUNT);
    const limits = evaluateRun(results).filter(({ name }) => IS_SAMPLE_OF_CATALOG || name === "judged");
    expect.soft(listViolations(limits), "limits").toEqual([]);
  },
);
