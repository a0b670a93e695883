/** Reports what a benchmark has missed: a target, or a valid measurement. */

/** Starts the paragraph of a miss, in a benchmark's output and in RESULTS.md. */
export const MISS_LABEL = "**Missed:**";

/** Sets the exit status to 1, and prints `text` after the benchmark's tables. */
export function reportMiss(text: string): void {
  process.exitCode = 1;
  process.once("beforeExit", () => console.log(`\n${MISS_LABEL} ${text}.`));
}
