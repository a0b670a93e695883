/** The section of RESULTS.md about a large zone with few attached routers. */
import { execFileSync } from "node:child_process";
import { ROOT } from "#test/harness/programs/built-programs";

/** Runs the `large-zone` benchmark, with a tiny zone in a trial, and returns the section's text. */
export function reportLargeZone(runs: number, isTrial: boolean): string {
  const size = isTrial ? ["--tenants=3", "--election-runs=1"] : [];
  const args = ["scripts/run-ts.mjs", "bench/large-zone.ts", `--runs=${runs}`, ...size];
  return execFileSync(process.execPath, args, { cwd: ROOT, encoding: "utf8" }).trimEnd();
}
