// Fails each test whose timeout exceeds the limit of this run, so that a hanging test cannot block the run for long.
import { beforeEach } from "vitest";
import { MAX_TEST_TIMEOUT_MS } from "../../test/harness/wait.ts";

beforeEach(({ task: { timeout } }) => {
  // A timeout of 0 disables vitest's timer.
  if (timeout > 0 && timeout <= MAX_TEST_TIMEOUT_MS) return;
  throw new Error(
    `invalid test timeout ${timeout} ms: expected 1 to ${MAX_TEST_TIMEOUT_MS} ms; use SLOW_TEST_TIMEOUT_MS, or move the test to a file *.long.test.ts`,
  );
});
