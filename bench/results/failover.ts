/** The section of RESULTS.md about gateway failover. */
import { spawnSync } from "node:child_process";
import { ROOT } from "#test/harness/programs/built-programs";
import { runOnce } from "../sync/controller-process.ts";

const SELECTION = [
  "--case=power",
  "--case=controller-dies",
  "--controller=ovn-ic-tools",
  "--controller=ovn-26.03",
];

/**
 * Runs two cases of the failover benchmark, and returns the section's text. The benchmark has its own process,
 * so that garbage from the other sections cannot delay its measurements.
 */
export function reportFailover(runs: number): string {
  const args = ["scripts/run-ts.mjs", "bench/failover.ts", `--runs=${runs}`, ...SELECTION];
  const { stdout, status } = spawnSync(process.execPath, args, {
    cwd: ROOT,
    encoding: "utf8",
    stdio: ["ignore", "pipe", "inherit"],
  });
  const table = stdout.split("\n").filter((line) => line.startsWith("|"));
  if (table.length === 0) throw new Error(`the failover benchmark exited with status ${status}`);
  // After an invalid run, the table is still usable: it shows the number of valid runs.
  if (status !== 0) process.exitCode = 1;
  return `Two zones exchange real UDP packets while one of a zone's two gateways fails. BFD is tuned to 100 ms × 3, and all chassis run
${runOnce("ovn-controller", "--version")}. Only the IC controller differs between the columns; ovn-ic-tools runs on Node.js.
The values are the longest outage in either direction, in seconds, from ${runs} runs.

${table.join("\n")}

In the second case, a standby controller takes over. The result depends on the timing of the server's inactivity probe, so the runs spread the
fault over one probe interval.`;
}
