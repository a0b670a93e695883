/** Records a few mutations once, and judges the recordings with each defect in the analysis. */
import { beforeAll, expect, test } from "vitest";
import { INSTALL_TIMEOUT_MS } from "#test/harness/programs/ovn-releases";
import type { Defect } from "./defects.ts";
import { DEFECTS, loadJudges } from "./defects.ts";
import { listMisses } from "./judge-mutation.ts";
import { MutationTestbed } from "./mutation-testbed.ts";
import type { MutationRecording } from "./record-mutation.ts";
import { recordCases, selectMutations, selectSample } from "./run-mutations.ts";
import { evaluateRun } from "./summary.ts";

/** The seeds share one small deployment. */
const CASES = [
  { seed: 10_041, candidates: selectSample("nb.Logical_Router.policies") },
  { seed: 10_042, candidates: selectSample("nb.Logical_Router_Port.enabled") },
  { seed: 10_043, candidates: selectSample("nb.Logical_Switch_Port.options:nat-addresses") },
  // The second mutation changes the port of a next hop. It is deliberate, but it does not write a filter.
  { seed: 10_044, candidates: selectMutations("nb.Logical_Switch_Port.port_security").slice(1, 2) },
];

const recordings: MutationRecording[] = [];

beforeAll(async () => {
  const testbed = await MutationTestbed.start("23.03.1");
  try {
    for await (const { recording } of recordCases(testbed, CASES)) {
      // A defect can omit any lost flow, and must get the same excuse for it as in a run with real packets.
      recordings.push({ ...recording, unreliable: await testbed.findUnreliable(recording.lost) });
    }
  } finally {
    await testbed.stop();
  }
}, INSTALL_TIMEOUT_MS);

/** Lists the misses, and the limits that are not met. */
async function listFailures(defect: Defect | null): Promise<string[]> {
  const judgements = recordings.map(await loadJudges(defect));
  const violated = evaluateRun(judgements).filter(({ isMet }) => !isMet);
  return [...new Set(judgements.flatMap(listMisses)), ...violated.map(({ name }) => name)];
}

test("the recordings pass without a defect", async () => {
  expect(await listFailures(null)).toEqual([]);
});

test.for(DEFECTS)("$title fails as $caughtBy", async (defect) => {
  expect(await listFailures(defect)).toContain(defect.caughtBy);
});
