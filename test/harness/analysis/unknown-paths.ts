/** Limits the paths of a realistic deployment for which `reachability` has no verdict. */
import { expect } from "vitest";

/** The part of the output of `reachability --json` that counts the paths by verdict. */
export interface PathCountReport {
  readonly counts: Readonly<Record<string, number>> & { readonly unknown: number };
}

/** Asserts that at most `limit` paths are unknown. Prints their share if OVSDB_TEST_REPORT=1 is set. */
export function checkUnknownPaths({ counts }: PathCountReport, limit = 0): void {
  const total = Object.values(counts).reduce((sum, count) => sum + count, 0);
  const summary = `unknown paths: ${counts.unknown} of ${total}`;
  if (process.env.OVSDB_TEST_REPORT === "1")
    process.stdout.write(`${summary} in ${expect.getState().currentTestName}\n`);
  expect.soft(counts.unknown, summary).toBeLessThanOrEqual(limit);
}
