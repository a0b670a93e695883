/**
 * Whether tests run all of their combinations of cases, releases and rounds. Otherwise, a case whose expected
 * result is the same on all releases runs on only one. `npm run test:long` sets this, and runs each test file that
 * contains the name of this constant.
 */
export const RUNS_ALL_COMBINATIONS = process.env.OVSDB_TEST_ALL_COMBINATIONS === "1";

/**
 * Returns one in `interval` cases, or all of them in `npm run test:long`. Use it for a table that is too slow for
 * CI, above all if another test already runs its cases. `OVSDB_TEST_SEED` selects another sample.
 */
export function sampleCases<T>(cases: readonly T[], interval = 4): T[] {
  const seed = Number(process.env.OVSDB_TEST_SEED ?? 1);
  return cases.filter((_, index) => RUNS_ALL_COMBINATIONS || (index + seed) % interval === 0);
}
