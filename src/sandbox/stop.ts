import { setTimeout as delay } from "node:timers/promises";
import type { RecordedProcess } from "./directory.ts";
import { readProcesses, readSandboxLayout, removeSandboxDirectory } from "./directory.ts";
import { SandboxError } from "./error.ts";
import { findSandboxDaemons } from "./find-daemons.ts";
import { isProcessAlive } from "./process-identity.ts";
import { STOP_TIMEOUT_MS } from "./processes.ts";

/**
 * Stops the sandbox in `dir`, including daemons started in its zones, and removes its files. A process is
 * signalled only if its pid and start time match the recorded values. A foreground `ovn-icctl sandbox`
 * process is stopped first, so that it can clean up.
 *
 * @returns the processes that were stopped.
 * @throws SandboxError if there is no sandbox, or a process cannot be stopped.
 * @example await stopSandbox("/tmp/lab");
 */
export async function stopSandbox(dir: string): Promise<RecordedProcess[]> {
  const layout = readSandboxLayout(dir);
  const recorded = readProcesses(layout.dir).filter(isProcessAlive);
  const known = new Set(recorded.map(({ pid }) => pid));
  const daemons = findSandboxDaemons(layout).filter(({ pid }) => !known.has(pid));
  const alive = [...recorded, ...daemons];

  for (const role of ["owner", "client", "server"] as const) {
    await Promise.all(alive.filter((process) => process.role === role).map(terminateProcess));
  }
  removeSandboxDirectory(layout);
  return alive;
}

async function terminateProcess(target: RecordedProcess): Promise<void> {
  // Allow more time for a foreground `ovn-icctl sandbox` process. That process first stops the database
  // clients and then stops the servers. Each of these two steps may take the full timeout.
  const timeoutMs = target.role === "owner" ? 3 * STOP_TIMEOUT_MS : STOP_TIMEOUT_MS;
  for (const signal of ["SIGTERM", "SIGKILL"] as const) {
    if (!isProcessAlive(target)) return;
    sendSignal(target, signal);
    if (signal === "SIGTERM") sendSignal(target, "SIGCONT");
    const deadline = performance.now() + timeoutMs;
    while (isProcessAlive(target) && performance.now() < deadline) await delay(5);
  }
  if (isProcessAlive(target))
    throw new SandboxError(`${target.name} (process ${target.pid}) is still running after SIGKILL`);
}

function sendSignal(target: RecordedProcess, signal: NodeJS.Signals): void {
  try {
    process.kill(target.pid, signal);
  } catch (error) {
    if (!isProcessAlive(target)) return;
    const why = error instanceof Error ? error.message : String(error);
    throw new SandboxError(`${target.name} (process ${target.pid}) cannot be stopped: ${why}`, {
      cause: error,
    });
  }
}
