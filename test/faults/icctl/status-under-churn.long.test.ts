// Tests that `status` raises no false alarm, and that its probes do not disturb the controllers.
import { expect, test } from "vitest";
import { runStatusUnderChurn } from "#test/harness/icctl/liveness/status-under-churn";
import { HOUR_MS } from "#test/harness/wait";

const RUNS = Number(process.env.OVSDB_TEST_STATUS_RUNS ?? 500);

test(
  `${RUNS} runs of status during route churn and leader changes give no false alarm`,
  async () => {
    const clustered = ["ic.sb", "az1.sb", "ic.nb", "az1.nb"] as const;
    const result = await runStatusUnderChurn({ runs: RUNS, clustered, runsPerLeaderChange: 20 });
    const { falseAlarms, unknown, ...counts } = result;
    console.log({ runs: RUNS, falseAlarms: falseAlarms.length, unknown: unknown.length, ...counts });
    expect(result).toMatchObject({ falseAlarms: [], unknown: [], lostLocks: 0 });
  },
  HOUR_MS,
);
