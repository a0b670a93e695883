// Names the sample in each failure of a file that runs a sampled table, because the next commit runs other cases.
import { beforeEach } from "vitest";
import { runsSample } from "../../test/harness/combinations.ts";

beforeEach(({ onTestFailed }) => {
  onTestFailed(({ task }) => {
    if (!runsSample()) return;
    for (const error of task.result.errors)
      error.message = `[OVSDB_TEST_SAMPLE=${process.env.OVSDB_TEST_SAMPLE}] ${error.message}`;
  });
});
