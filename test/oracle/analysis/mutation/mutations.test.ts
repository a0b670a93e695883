/** A fixed sample of the cases in `mutations.long.test.ts` and `pairs.long.test.ts`. */

import { beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { RUNS_ALL_COMBINATIONS } from "#test/harness/combinations";
import { INSTALL_TIMEOUT_MS } from "#test/harness/programs/ovn-releases";
import { testIf } from "#test/harness/test-if";
import { loadJudges, NO_ZONE_FAILS } from "./defects.ts";
import { listMisses } from "./judge-mutation.ts";
import { judgePair } from "./judge-pair.ts";
import type { LimitName } from "./limits.ts";
import { MutationTestbed } from "./mutation-testbed.ts";
import type { MutationResult, RecordedCase } from "./run-mutations.ts";
import { judgeCase, selectSample } from "./run-mutations.ts";
import { runPairs } from "./run-pairs.ts";
import { QUICK_SAMPLE, recordSample, SHORT_SAMPLE } from "./samples.ts";
import { checkStateTables, formatStateTables, listWorseCells, readStateTables } from "./state-tables.ts";
import { formatResult } from "./summary.ts";

/** The only excuse of the short sample: an assertion that names a deleted or renamed router is not decided. */
const EXCUSES: Readonly<Record<string, LimitName>> = {
  "nb.Logical_Router": "assertion-undecided",
  "nb.Logical_Router.name": "assertion-undecided",
};
const PAIRED_SETTINGS = [
  "nb.Logical_Router.static_routes",
  "nb.Logical_Router_Port.enabled",
  "nb.Logical_Switch_Port.options:router-port",
];
const PAIR_COUNT = 3;
const SAMPLE = RUNS_ALL_COMBINATIONS ? SHORT_SAMPLE : QUICK_SAMPLE;

describe(`the ${SAMPLE.name} sample`, () => {
  let recorded: RecordedCase[];
  let results: MutationResult[];

  beforeAll(async () => {
    recorded = await recordSample(SAMPLE);
    results = recorded.map(judgeCase);
  }, INSTALL_TIMEOUT_MS);

  test("each lost flow is reported, and no other path becomes broken", () => {
    expect(results.filter((result) => listMisses(result).length > 0).map(formatResult)).toEqual([]);
    const excused = results.filter(
      ({ setting, outcome, isOutage, excuses }) =>
        outcome !== (isOutage ? "reported" : "harmless") ||
        excuses.some((excuse) => excuse !== EXCUSES[setting]),
    );
    expect(excused.map(formatResult)).toEqual([]);
  });

  test("the suggested undo commands restore the lost flows", () => {
    // This incident also deletes routes, and no command recreates a deleted row.
    const undone = recorded.filter(
      ({ setting, recording }) =>
        setting !== "incident.ipv4-only-zone" && recording.failedAfterSuggestion !== undefined,
    );
    expect(undone.map(({ setting }) => setting)).toEqual([
      ...(SAMPLE === SHORT_SAMPLE ? ["nb.Logical_Router.policies", "nb.Logical_Router_Port.enabled"] : []),
      "nb.Logical_Router.policies",
      "nb.NB_Global.options:ic-route-learn",
      "nb.NB_Global.options:default_acl_drop",
    ]);
    for (const { description, recording } of undone)
      expect.soft(recording.failedAfterSuggestion, description).toEqual([]);
  });

  test("no cell is worse than in the committed tables", () => {
    expect(checkStateTables(SAMPLE, results)).toEqual([]);
  });

  testIf(SAMPLE === SHORT_SAMPLE)(
    "a status in which no zone ever fails has a miss, and a worse cell in both tables",
    async () => {
      const replay = await loadJudges(NO_ZONE_FAILS);
      // A replay is expensive, and the cases that fail in both tables are sufficient.
      const judgements = results.map((result, i) =>
        result.states.withoutBaseline === "failed" && recorded[i] ? replay(recorded[i].recording) : result,
      );
      expect(judgements.flatMap(listMisses)).toContain(NO_ZONE_FAILS.caughtBy);
      expect(listWorseCells(readStateTables(SAMPLE), formatStateTables(judgements))).toEqual([
        expect.stringMatching(/^outage without a baseline: \d+ degraded/),
        expect.stringMatching(/^outage with a baseline: \d+ degraded/),
      ]);
    },
  );
});

testIf(RUNS_ALL_COMBINATIONS)(
  "both faults of a pair are named, and muting either leaves the other",
  {
    timeout: INSTALL_TIMEOUT_MS,
  },
  async () => {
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
  },
);

testIf(RUNS_ALL_COMBINATIONS)(
  "a new deployment has no option of NB_Global that a mutation has set",
  {
    timeout: INSTALL_TIMEOUT_MS,
  },
  async () => {
    const testbed = await MutationTestbed.start("23.03.1");
    onTestFinished(() => testbed.stop());
    await testbed.deploy(1);
    const commands = ["az1.nb set NB_Global . options:use_common_zone=true"];
    await testbed.apply({ kind: "deliberate", description: "a global option", commands });
    await testbed.redeploy();
    const row = testbed.rows.find(({ database, table }) => database === "az1.nb" && table === "NB_Global");
    expect(row?.map("options").has("use_common_zone")).toBe(false);
  },
);
