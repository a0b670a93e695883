// Finds daemons that the user started in a sandbox, for example with `in_az1 ovn-ic --detach`. These daemons
// are not listed in processes.jsonl, but must be stopped together with their databases.

import { readdirSync, readFileSync } from "node:fs";
import type { RecordedProcess, SandboxLayout } from "./directory.ts";
import { readProcessStatus } from "./process-identity.ts";

/** Returns this user's processes that have no terminal and use one of the sandbox's run directories. */
export function findSandboxDaemons({ azs }: SandboxLayout): RecordedProcess[] {
  const directories = new Set(azs.map(({ dir }) => dir));
  const isWithin = (pid: number) => directories.has(readRunDirectory(pid) ?? "");
  return readdirSync("/proc").flatMap((name): RecordedProcess[] => {
    const pid = Number(name);
    const status = Number.isInteger(pid) && isWithin(pid) ? readProcessStatus(pid) : undefined;
    if (status === undefined) return [];
    const { startTime, program, session, terminal } = status;
    // A process without a terminal is not necessarily a daemon. It could also be a command that was started
    // by a script. Such a command belongs to the script's session, so check the session too.
    const isDaemon = terminal === 0 && (session === pid || isWithin(session));
    return isDaemon ? [{ pid, startTime, name: program, role: "client" }] : [];
  });
}

/**
 * Returns the value of OVN_RUNDIR in a process's environment, or null if the variable is unset or cannot be
 * read.
 */
function readRunDirectory(pid: number): string | null {
  const variable = "OVN_RUNDIR=";
  try {
    const environment = readFileSync(`/proc/${pid}/environ`, "utf8").split("\0");
    return environment.find((entry) => entry.startsWith(variable))?.slice(variable.length) ?? null;
  } catch {
    return null;
  }
}
