// Names the sample in each failed test of a file that runs one, because the next commit can run other cases.
// outcome-reporter.mjs names it for the failures outside of tests.
import { beforeEach } from "vitest";

beforeEach(({ onTestFailed }) => {
  onTestFailed(({ task }) => {
    const { sample } = task.file.meta;
    if (sample === undefined) return;
    for (const error of task.result.errors) error.message = `[OVSDB_TEST_SAMPLE=${sample}] ${error.message}`;
  });
});
