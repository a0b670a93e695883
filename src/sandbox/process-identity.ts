// Which process a process id means: ids are given out again, the pair of id and start time is not.

import { readFileSync } from "node:fs";

/**
 * A process, beyond doubt: its id, and its start in clock ticks after boot (proc(5), /proc/PID/stat, field
 * 22).
 */
export interface ProcessIdentity {
  readonly pid: number;
  readonly startTime: string;
}

/** What the system says of a process. */
export interface ProcessStatus extends ProcessIdentity {
  readonly program: string;
  /** The process that leads its session. */
  readonly session: number;
  /** 0: it has none. */
  readonly terminal: number;
}

/**
 * The living process `pid`; undefined if there is none, or if it has ended and only waits to be reaped.
 *
 * @example readProcessStatus(process.pid)?.program; // "node"
 */
export function readProcessStatus(pid: number): ProcessStatus | undefined {
  let stat: string;
  try {
    stat = readFileSync(`/proc/${pid}/stat`, "latin1");
  } catch {
    return undefined;
  }
  // The second field, the program's name in parentheses, may hold spaces and parentheses of its own.
  const end = stat.lastIndexOf(")");
  const [state, ...fields] = stat.slice(end + 2).split(" ");
  const startTime = fields[18];
  if (state === "Z" || state === "X" || startTime === undefined) return undefined;
  const program = stat.slice(stat.indexOf("(") + 1, end);
  return { pid, startTime, program, session: Number(fields[2]), terminal: Number(fields[3]) };
}

/**
 * The identity of the living process `pid`; undefined as with `readProcessStatus`.
 *
 * @example const me = identify(process.pid);
 */
export function identifyProcess(pid: number): ProcessIdentity | undefined {
  const status = readProcessStatus(pid);
  return status && { pid, startTime: status.startTime };
}

/** Whether exactly this process still lives. */
export function isProcessAlive(identity: ProcessIdentity): boolean {
  return readProcessStatus(identity.pid)?.startTime === identity.startTime;
}
