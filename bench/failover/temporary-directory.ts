/** The temporary directory of a benchmark that sends real packets. */
import { mkdtempSync, rmSync } from "node:fs";
import { constants, tmpdir } from "node:os";
import { join } from "node:path";

/**
 * Points TMPDIR at a new directory, and removes that directory on exit or on a termination signal. Child
 * processes and their namespaces need no handler, because the kernel removes them when this process exits.
 */
export function useTemporaryDirectory(): void {
  const directory = mkdtempSync(join(tmpdir(), "failover-"));
  process.env.TMPDIR = directory;
  process.once("exit", () => rmSync(directory, { recursive: true, force: true, maxRetries: 5 }));
  for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"] as const)
    process.on(signal, () => process.exit(128 + constants.signals[signal]));
}
