/** Determines how many rounds a fault test runs, and reports the recovery times. */
import { CONTROLLER_LABEL } from "./controller-under-test.ts";

/**
 * The fraction of the full number of rounds to run, from OVSDB_TEST_FULL: 1 runs all rounds, 0.2 runs a
 * fifth, and 0 selects the quick run.
 */
const FULL_RUN_FRACTION = Number(process.env.OVSDB_TEST_FULL ?? 0);

/** Whether the full run, or a fraction of it, was requested. */
export const IS_FULL_RUN = FULL_RUN_FRACTION > 0;

/** Returns how many times to inject a fault in this run. */
export function scaleRounds(quickRounds: number, fullRounds: number): number {
  return IS_FULL_RUN ? Math.ceil(fullRounds * FULL_RUN_FRACTION) : quickRounds;
}

/**
 * Prints the median and the longest recovery time, in the full run or with OVSDB_TEST_REPORT=1.
 *
 * @param durations the recovery time of each round, in milliseconds
 * @param failures the failures of OVN's ovn-ic, which are counted instead of failing the test
 */
export function reportRecoveryTimes(
  name: string,
  durations: readonly number[],
  failures: readonly string[] = [],
): void {
  const sorted = [...durations].sort((a, b) => a - b);
  const [median = 0, worst = 0] = [sorted[Math.floor((sorted.length - 1) / 2)], sorted.at(-1)];
  if (!IS_FULL_RUN && process.env.OVSDB_TEST_REPORT !== "1") return;
  const kinds = new Map<string, number>();
  for (const failure of failures) {
    const kind = /^(?:round \d+: )?(.*?):/.exec(failure)?.[1] ?? failure;
    kinds.set(kind, (kinds.get(kind) ?? 0) + 1);
  }
  const failureSummary =
    failures.length === 0 ? "none" : [...kinds].map(([kind, count]) => `${kind} ${count}`).join(", ");
  const line = `${name} | ${durations.length} | ${median.toFixed(0)} ms | ${worst.toFixed(0)} ms | failures: ${failureSummary}`;
  console.log(
    [`FAULT | ${CONTROLLER_LABEL} | ${line}`, ...failures.map((failure) => failure.slice(0, 500))].join("\n"),
  );
}
