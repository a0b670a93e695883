/**
 * Whether tests run all of their combinations of cases, releases and rounds. Otherwise, a case whose expected
 * result is the same on all releases runs on only one. `npm run test:long` sets this, and runs each test file that
 * contains the name of this constant.
 */
export const RUNS_ALL_COMBINATIONS = process.env.OVSDB_TEST_ALL_COMBINATIONS === "1";
