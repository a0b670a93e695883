// Identifies processes by pid and start time, because pids are reused.

import { readFileSync } from "node:fs";

/**
 * A process's pid and start time. The start time is in clock ticks since boot (proc(5), /proc/PID/stat, field
 * 22).
 */
export interface ProcessIdentity {
  readonly pid: number;
  readonly startTime: string;
}

/** Fields of /proc/PID/stat. */
export interface ProcessStatus extends ProcessIdentity {
  readonly program: string;
  /** Pid of the session leader. */
  readonly session: number;
  /** Controlling terminal; 0 means no terminal. */
  readonly terminal: number;
}

/**
 * Returns the status of a process, or undefined if it does not exist or is a zombie.
 * @example readProcessStatus(process.pid)?.program; // "node"
 */
export function readProcessStatus(pid: number): ProcessStatus | undefined {
  let stat: string;
  try {
    stat = readFileSync(`/proc/${pid}/stat`, "latin1");
  } catch {
    return undefined;
  }
  // The second field (the program name in parentheses) may itself contain spaces and parentheses.
  const end = stat.lastIndexOf(")");
  const [state, ...fields] = stat.slice(end + 2).split(" ");
  const startTime = fields[18];
  if (state === "Z" || state === "X" || startTime === undefined) return undefined;
  const program = stat.slice(stat.indexOf("(") + 1, end);
  return { pid, startTime, program, session: Number(fields[2]), terminal: Number(fields[3]) };
}

/**
 * Returns the identity of a process, or undefined if it does not exist or is a zombie.
 *
 * @example const self = identifyProcess(process.pid);
 */
export function identifyProcess(pid: number): ProcessIdentity | undefined {
  const status = readProcessStatus(pid);
  return status && { pid, startTime: status.startTime };
}

/** Returns whether the process with this pid and start time is still running. */
export function isProcessAlive(identity: ProcessIdentity): boolean {
  return readProcessStatus(identity.pid)?.startTime === identity.startTime;
}
