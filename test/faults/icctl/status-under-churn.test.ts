// The short form of status-under-churn.long.test.ts.
import { expect, test } from "vitest";
import { runStatusUnderChurn } from "#test/harness/icctl/liveness/status-under-churn";

test("20 runs of status during route churn and a leader change give no false alarm", async () => {
  // The runs share one event loop. On a busy machine, their analyses block it for most of the default response time.
  // The long form keeps the default timeout.
  const result = await runStatusUnderChurn({
    runs: 20,
    clustered: ["ic.sb"],
    runsPerLeaderChange: 11,
    timeoutSeconds: 120,
  });
  expect(result).toMatchObject({ falseAlarms: [], unknown: [], lostLocks: 0, leaderChanges: 1 });
}, 300_000);
