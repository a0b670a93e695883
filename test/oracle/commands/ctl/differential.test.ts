// Runs each case with both OVN's program and this project's program, starting from the same database
// contents. The output, errors, exit status and resulting database must be equal.

import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { RUNS_ALL_COMBINATIONS } from "#test/harness/combinations";
import { splitCommandLine } from "#test/harness/command-line";
import { INSTALL_TIMEOUT_MS, isAtLeast } from "#test/harness/programs/ovn-releases";
import { selectReleases } from "#test/harness/select-releases";
import { callerCases } from "./cases-callers.ts";
import { databaseCases } from "./cases-database.ts";
import { formatCases } from "./cases-format.ts";
import { grammarCases } from "./cases-grammar.ts";
import { icCommandCases } from "./cases-ic-commands.ts";
import { newerCases } from "./cases-newer.ts";
import { ComparisonPool } from "./comparison-pool.ts";
import { createSamplingRunner } from "./hosted-runner.ts";
import { normalizeRowOrder } from "./row-order.ts";

const CASE_GROUPS = {
  grammar: grammarCases,
  nouns: icCommandCases,
  "database commands": databaseCases,
  formats: formatCases,
  callers: callerCases,
  "newer commands": newerCases,
};

/** OVN 23.03 runs the cases in which it differs from later releases, and one in this many of the others. */
const SAMPLE_INTERVAL = 5;

const identity = (contents: readonly string[]) => contents;

describe.each(selectReleases("23.03.1", "sid"))("OVN %s", (release) => {
  let pool: ComparisonPool | undefined;

  beforeAll(async () => {
    pool = await ComparisonPool.start(release, createSamplingRunner(release === "23.03.1" ? 50 : 25), 3);
  }, INSTALL_TIMEOUT_MS);

  afterAll(() => pool?.stop());

  const runsAll = RUNS_ALL_COMBINATIONS || release !== "23.03.1";
  const relevant = Object.entries(CASE_GROUPS)
    .map(([name, all]) => ({
      name,
      cases: all
        .filter(({ since }) => since === undefined || isAtLeast(release, since))
        .filter(({ newer }, index) => runsAll || newer !== undefined || index % SAMPLE_INTERVAL === 0),
    }))
    .filter(({ cases }) => cases.length > 0);
  describe.concurrent.each(relevant)("$name", ({ cases }) => {
    for (const { program, line, args, environment, newer, toolkit, unordered } of cases) {
      test.concurrent(`${program} ${line}`, async () => {
        if (pool === undefined) throw new Error("the servers did not start");
        const { expected, actual } = await pool.answers(program, args ?? splitCommandLine(line), environment);
        const form = unordered === true ? normalizeRowOrder : (text: string) => text;
        const wanted = { ...expected, stdout: form(expected.stdout) };
        const otherwise = [...(release === "23.03.1" ? [newer] : []), toolkit];
        for (const { contents = identity, ...rest } of otherwise.filter(
          (deviation) => deviation !== undefined,
        )) {
          Object.assign(wanted, rest, { contents: contents(wanted.contents) });
        }
        expect({ ...actual, stdout: form(actual.stdout) }).toEqual(wanted);
      });
    }
  });
});
