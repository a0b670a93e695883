/** The sections of RESULTS.md about large zones with few attached routers. */
import { execFileSync } from "node:child_process";
import { ROOT } from "#test/harness/programs/built-programs";

/** Runs the `large-zone` benchmark, with a tiny zone in a trial, and returns the section's text. */
export function reportLargeZone(shape: string, runs: number, isTrial: boolean): string {
  const size = isTrial ? ["--size=3", "--churn-seconds=2", "--election-runs=1"] : [];
  const args = ["scripts/run-ts.mjs", "bench/large-zone.ts", `--shape=${shape}`, `--runs=${runs}`, ...size];
  return execFileSync(process.execPath, args, { cwd: ROOT, encoding: "utf8" }).trimEnd();
}
