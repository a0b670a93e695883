import { isDeepStrictEqual } from "node:util";
import { TestRunner } from "vitest";
import { isNamedFile, selectSample } from "../samples.ts";

/**
 * Whether tests run all of their combinations of cases, releases and rounds. Otherwise, a case whose expected
 * result is the same on all releases runs on only one. `npm run test:long` sets this, and runs each test file that
 * contains the name of this constant.
 */
export const RUNS_ALL_COMBINATIONS = process.env.OVSDB_TEST_ALL_COMBINATIONS === "1";

declare module "vitest" {
  interface TaskMeta {
    /** The sample that a test file runs. The reports of its failures name it. */
    sample?: string;
  }
}

/**
 * Returns one in `interval` cases, which the commit selects. Returns all cases in `npm run test:long`, and if the
 * command line names the test file. Use it for a table that is too slow for CI, above all if another test already
 * runs its cases. No test may depend on which other cases run.
 *
 * @param offset gives calls with the same interval different samples
 */
export function sampleCases<T>(cases: readonly T[], interval = 4, offset = 0): T[] {
  const { file } = TestRunner.getCurrentSuite();
  const filters: string[] = JSON.parse(process.env.OVSDB_TEST_WHOLE_TABLES ?? "[]");
  if (RUNS_ALL_COMBINATIONS || isNamedFile(file.name, filters)) return [...cases];
  file.meta.sample = process.env.OVSDB_TEST_SAMPLE ?? "0";
  return selectSample(cases, file.meta.sample, interval, offset);
}

/** Returns the `required` cases, and a sample of one from the other cases. */
export function sampleOneMore<T>(cases: readonly T[], required: readonly T[]): T[] {
  const others = cases.filter((item) => !required.some((known) => isDeepStrictEqual(known, item)));
  return [...required, ...sampleCases(others, others.length)];
}
