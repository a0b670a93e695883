import { readFileSync } from "node:fs";
import koffi from "koffi";

const libc = koffi.load(null);
const getCpuClockId = libc.func("int clock_getcpuclockid(int pid, _Out_ int *clock)");
const readClock = libc.func("int clock_gettime(int clock, _Out_ long *time)");

/**
 * Returns a process's CPU time in milliseconds. Unlike a sum over /proc/PID/task, the result includes threads
 * that have exited. For example, Bun's compiler and garbage collector threads exit when they are idle.
 *
 * @throws Error if the process does not exist.
 */
export function readCpuTimeMs(pid: number): number {
  const [clock, time] = [new Int32Array(1), new BigInt64Array(2)];
  if (getCpuClockId(pid, clock) !== 0 || readClock(clock[0], time) !== 0)
    throw new Error(`no process ${pid}`);
  return Number(time[0]) * 1e3 + Number(time[1]) / 1e6;
}

/** Checks whether a process's main thread is running, or waiting for a CPU or the disk. */
export function isRunnable(pid: number): boolean {
  return /^State:\s+[RD]/m.test(readFileSync(`/proc/${pid}/status`, "latin1"));
}
