// Daemons that somebody has started in a sandbox's zones, by `in_az1 ovn-ic --detach` for one: nothing notes
// them down, and they would stay, with their databases gone.

import { readdirSync, readFileSync } from "node:fs";
import type { RecordedProcess, SandboxLayout } from "./directory.ts";
import { readProcessStatus } from "./process-identity.ts";

/** Those of this user that have no terminal and whose run directory is one of the sandbox's. */
export function findSandboxDaemons({ azs }: SandboxLayout): RecordedProcess[] {
  const directories = new Set(azs.map(({ dir }) => dir));
  const isWithin = (pid: number) => directories.has(readRunDirectory(pid) ?? "");
  return readdirSync("/proc").flatMap((name): RecordedProcess[] => {
    const pid = Number(name);
    const status = Number.isInteger(pid) && isWithin(pid) ? readProcessStatus(pid) : undefined;
    if (status === undefined) return [];
    const { startTime, program, session, terminal } = status;
    // A command of somebody's script has no terminal either, but is in the session of that script.
    const isDaemon = terminal === 0 && (session === pid || isWithin(session));
    return isDaemon ? [{ pid, startTime, name: program, role: "client" }] : [];
  });
}

/** @returns null if the process has none, has ended, or is another user's */
function readRunDirectory(pid: number): string | null {
  const variable = "OVN_RUNDIR=";
  try {
    const environment = readFileSync(`/proc/${pid}/environ`, "utf8").split("\0");
    return environment.find((entry) => entry.startsWith(variable))?.slice(variable.length) ?? null;
  } catch {
    return null;
  }
}
