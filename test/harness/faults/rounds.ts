/** Determines how many times a fault test injects its fault, and reports the recovery times. */
import { RUNS_ALL_COMBINATIONS } from "../combinations.ts";
import { CONTROLLER_LABEL } from "./controller-under-test.ts";

/**
 * The value of OVSDB_TEST_FULL, which scales the number of times that each fault is injected. 1 selects the
 * full count, 0.2 selects a fifth of the full count, and 0 selects the quick run.
 */
const FULL_RUN_FRACTION = Number(process.env.OVSDB_TEST_FULL ?? 0);

/** Whether the full run, or a fraction of it, was requested. */
export const IS_FULL_RUN = FULL_RUN_FRACTION > 0;

/** The factor by which `npm run test:long` multiplies the rounds of the quick run. */
const LONG_RUN_FACTOR = 3;

/** Returns how many times to inject a fault in this run. */
export function scaleRounds(quickRounds: number, fullRounds: number): number {
  if (IS_FULL_RUN) return Math.ceil(fullRounds * FULL_RUN_FRACTION);
  return RUNS_ALL_COMBINATIONS ? LONG_RUN_FACTOR * quickRounds : quickRounds;
}

/**
 * Prints the median and the longest recovery time. Prints only in a full run or if OVSDB_TEST_REPORT=1 is
 * set.
 * @param durations the recovery time after each injected fault, in milliseconds
 * @param failures the failures of OVN's ovn-ic, which are counted but do not fail the test
 */
export function reportRecoveryTimes(
  name: string,
  durations: readonly number[],
  failures: readonly string[] = [],
): void {
  const sorted = [...durations].sort((left, right) => left - right);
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
