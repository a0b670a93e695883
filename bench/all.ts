/**
 * All that is compared with the C programs, in full, and written to bench/RESULTS.md: takes about an hour, on
 * a machine that does nothing else.
 *
 *     npm run bench
 *
 * Beside the system's C programs those of Debian sid are measured, if they have been installed
 * (scripts/install-ovn.sh), and our own as one executable, if that was built (npm run build:native).
 */
import { spawnSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { directoriesOfC } from "./foreign.ts";
import type { FullRun } from "./results/report.ts";
import { formatReport, renderLatencyPlot } from "./results/report.ts";

// The bundle that runs this lies in dist/run.
const root = join(import.meta.dirname, "../..");

/**
 * What a benchmark prints with --json; what it is at, it says on stderr. It exits with 1 where the programs
 * did different things: that is a result too. Each is kept as it comes, lest a later one lose an hour's work.
 */
function runBenchmark(part: string, name: string, ...options: readonly string[]): unknown {
  const script = [join(root, "scripts/run-ts.mjs"), join(root, `bench/${name}.ts`)];
  const { stdout, status } = spawnSync(process.execPath, [...script, "--json", ...options], {
    encoding: "utf8",
    stdio: ["ignore", "pipe", "inherit"],
    maxBuffer: 2 ** 28,
  });
  if (stdout === "") throw new Error(`the benchmark ${name} ended with status ${status}, without a result`);
  writeFileSync(join(root, `dist/bench-${part}.json`), stdout);
  return JSON.parse(stdout);
}

const saved = process.argv[2];
const against = directoriesOfC();
const measured: unknown =
  saved === undefined
    ? {
        date: new Date().toISOString().slice(0, 10),
        sync: runBenchmark(
          "sync",
          "sync",
          "--full",
          ...against.map((directory) => `--against=${join(directory, "ovn-ic")}`),
        ),
        ctl: against.map((directory, i) => runBenchmark(`ctl-${i + 1}`, "ctl", `--against=${directory}`)),
      }
    : JSON.parse(readFileSync(saved, "utf8"));
writeFileSync(join(root, "dist/bench.json"), JSON.stringify(measured));
// What the two benchmarks have just printed, or did in an earlier run.
const full = measured as FullRun;
writeFileSync(join(root, "bench/RESULTS.md"), formatReport(full));
writeFileSync(join(root, "bench/latency.svg"), renderLatencyPlot(full));
