/** Runs a benchmark in its own process, so that garbage from other sections cannot delay its measurements. */
import { spawnSync } from "node:child_process";
import { ROOT } from "#test/harness/programs/built-programs";
import { MISS_LABEL } from "../misses.ts";

/**
 * Returns the output of a benchmark. One that reports a miss still prints usable tables, so its exit status only
 * becomes that of this process.
 *
 * @throws Error if the benchmark fails without reporting a miss
 */
export function runBenchmark(name: string, ...options: readonly string[]): string {
  const { stdout, status } = spawnSync(
    process.execPath,
    ["scripts/run-ts.mjs", `bench/${name}.ts`, ...options],
    {
      cwd: ROOT,
      encoding: "utf8",
      stdio: ["ignore", "pipe", "inherit"],
    },
  );
  if (status !== 0) {
    if (!stdout.includes(MISS_LABEL)) throw new Error(`the benchmark ${name} did not finish`);
    process.exitCode = 1;
  }
  return stdout.trimEnd();
}

/** Runs a benchmark, and returns its tables and misses, followed by the command that repeats it. */
export function readTables(name: string, ...options: readonly string[]): string {
  const output = runBenchmark(name, ...options);
  const tables = output.match(/^\|.*(\n\|.*)*/gm) ?? [];
  const misses = output.split("\n").filter((line) => line.startsWith(MISS_LABEL));
  return [...tables, ...misses, `Command: \`${["npm run bench --", name, ...options].join(" ")}\``].join(
    "\n\n",
  );
}
