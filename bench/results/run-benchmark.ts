/** Runs a benchmark in its own process, so that garbage from other sections cannot delay its measurements. */
import { spawnSync } from "node:child_process";
import { ROOT } from "#test/harness/programs/built-programs";

/**
 * Returns the output of a benchmark. One that misses its target or has an invalid run still prints a usable table,
 * so its exit status only becomes that of this process.
 *
 * @throws Error if the benchmark prints no table.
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
  if (!/^\|/m.test(stdout)) throw new Error(`the benchmark ${name} exited with status ${status}`);
  if (status === 0) return stdout.trimEnd();
  process.exitCode = 1;
  return `${stdout.trimEnd()}\n| **The benchmark exited with status ${status}.** |`;
}

/** Runs a benchmark, and returns its tables, followed by the command that repeats it. */
export function readTables(name: string, ...options: readonly string[]): string {
  const tables = runBenchmark(name, ...options).match(/^\|.*(\n\|.*)*/gm) ?? [];
  return [...tables, `Command: \`${["npm run bench --", name, ...options].join(" ")}\``].join("\n\n");
}
