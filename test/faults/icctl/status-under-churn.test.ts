// The short form of status-under-churn.long.test.ts.
import { expect, test } from "vitest";
import { runStatusUnderChurn } from "#test/harness/icctl/liveness/status-under-churn";

test("20 runs of status during route churn and a leader change give no false alarm", async () => {
  const result = await runStatusUnderChurn({ runs: 20, clustered: ["ic.sb"], runsPerLeaderChange: 11 });
  expect(result).toMatchObject({ falseAlarms: [], unknown: [], lostLocks: 0, leaderChanges: 1 });
}, 120_000);
