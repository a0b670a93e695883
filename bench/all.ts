/**
 * Runs the sync and ctl benchmarks in full and writes bench/RESULTS.md. Takes about 45 minutes on an idle machine.
 *
 *     npm run bench
 *
 * Also measures OVN from Debian sid if it is installed (scripts/install-ovn.sh), and the single executable if
 * it has been built (npm run build:native).
 */
import { spawnSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { FullRun } from "./results/report.ts";
import { formatReport, renderLatencyPlot } from "./results/report.ts";
import { findUpstreamDirectories } from "./upstream.ts";

// The path is relative to dist/run, because the benchmark is bundled into that directory before it runs.
const root = join(import.meta.dirname, "../..");

/**
 * Runs a benchmark and returns its `--json` output. Exit status 1 means that some runs failed. This status is
 * not treated as an error, because the output lists the failed runs. A copy of the output is saved in the
 * dist directory in case a later benchmark crashes.
 */
function runBenchmark(name: string, ...options: readonly string[]): unknown {
  const script = [join(root, "scripts/run-ts.mjs"), join(root, `bench/${name}.ts`)];
  const { stdout, status } = spawnSync(process.execPath, [...script, "--json", ...options], {
    encoding: "utf8",
    stdio: ["ignore", "pipe", "inherit"],
    maxBuffer: 2 ** 28,
  });
  if (stdout === "") throw new Error(`benchmark ${name} exited with status ${status} and no output`);
  writeFileSync(join(root, `dist/bench-${name}.json`), stdout);
  return JSON.parse(stdout);
}

const saved = process.argv[2];
const against = findUpstreamDirectories();
const measured: unknown =
  saved === undefined
    ? {
        date: new Date().toISOString().slice(0, 10),
        sync: runBenchmark(
          "sync",
          "--full",
          ...against.map((directory) => `--against=${join(directory, "ovn-ic")}`),
        ),
        // The ctl programs of all OVN releases are about equally fast, so only the newest is measured.
        ctl: runBenchmark("ctl", ...against.slice(-1).map((directory) => `--against=${directory}`)),
      }
    : JSON.parse(readFileSync(saved, "utf8"));
writeFileSync(join(root, "dist/bench.json"), JSON.stringify(measured));
const full = measured as FullRun;
writeFileSync(join(root, "bench/RESULTS.md"), formatReport(full));
writeFileSync(join(root, "bench/latency.svg"), renderLatencyPlot(full));
