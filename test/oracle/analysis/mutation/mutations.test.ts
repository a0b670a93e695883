/** A fixed sample of the cases in `mutations.long.test.ts` and `pairs.long.test.ts`. */
import { expect, onTestFinished, test } from "vitest";
import { INSTALL_TIMEOUT_MS } from "#test/harness/programs/ovn-releases";
import { listMisses } from "./judge-mutation.ts";
import { judgePair } from "./judge-pair.ts";
import { MutationTestbed } from "./mutation-testbed.ts";
import type { MutationResult } from "./run-mutations.ts";
import { runMutations, selectSample } from "./run-mutations.ts";
import { runPairs } from "./run-pairs.ts";
import { formatResult } from "./summary.ts";

/** The seeds from here on share one small deployment. */
const FIRST_SEED = 10_041;
/** The outcome of each mutation, by setting. */
const SAMPLES = [
  {
    release: "23.03.1",
    outcomes: {
      "nb.Logical_Router.policies": "reported",
      "nb.Logical_Router_Port.enabled": "reported",
      "nb.Logical_Switch_Port.options:nat-addresses": "harmless",
    },
  },
  {
    release: "sid",
    outcomes: {
      "nb.Logical_Router.policies": "reported",
      "nb.NB_Global.options:ic-route-learn": "reported",
      "chassis.ovn-encap-csum": "harmless",
    },
  },
] as const;
const PAIRED_SETTINGS = [
  "nb.Logical_Router.static_routes",
  "nb.Logical_Router_Port.enabled",
  "nb.Logical_Switch_Port.options:router-port",
];
const PAIR_COUNT = 3;

test.for(SAMPLES)(
  "each flow that a mutation loses on OVN $release is reported, and no other path becomes broken",
  { timeout: INSTALL_TIMEOUT_MS },
  async ({ release, outcomes }) => {
    const testbed = await MutationTestbed.start(release);
    onTestFinished(() => testbed.stop());
    const cases = Object.keys(outcomes).map((setting, i) => ({
      seed: FIRST_SEED + i,
      candidates: selectSample(setting),
    }));
    const results: MutationResult[] = [];
    for await (const result of runMutations(testbed, cases)) results.push(result);
    expect(results.filter((result) => listMisses(result).length > 0).map(formatResult)).toEqual([]);
    expect(Object.fromEntries(results.map(({ setting, outcome }) => [setting, outcome]))).toEqual(outcomes);
    expect(results.filter(({ excuses }) => excuses.length > 0).map(formatResult)).toEqual([]);
  },
);

test("both faults of a pair are named, and muting either leaves the other", {
  timeout: INSTALL_TIMEOUT_MS,
}, async () => {
  const testbed = await MutationTestbed.start("23.03.1");
  onTestFinished(() => testbed.stop());
  const run = {
    firstSeed: 100,
    count: PAIR_COUNT,
    candidates: selectSample(...PAIRED_SETTINGS),
    excuses: [],
  };
  const misses: string[][] = [];
  for await (const pair of runPairs(testbed, run)) misses.push(judgePair(pair));
  expect(misses, `excuses: ${run.excuses.join()}`).toEqual(Array.from({ length: PAIR_COUNT }, () => []));
});
