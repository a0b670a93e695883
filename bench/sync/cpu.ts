/** The CPU time of other processes. */
import koffi from "koffi";

const libc = koffi.load(null);
const getCpuClockId = libc.func("int clock_getcpuclockid(int pid, _Out_ int *clock)");
const readClock = libc.func("int clock_gettime(int clock, _Out_ long *time)");

/**
 * Milliseconds so far, of all threads. Those that have ended count too, which a sum over /proc/PID/task
 * leaves out: Bun's compilers and collectors end when they are idle.
 *
 * @throws Error if there is no such process.
 */
export function readCpuTimeMs(pid: number): number {
  const [clock, time] = [new Int32Array(1), new BigInt64Array(2)];
  if (getCpuClockId(pid, clock) !== 0 || readClock(clock[0], time) !== 0)
    throw new Error(`no process ${pid}`);
  return Number(time[0]) * 1e3 + Number(time[1]) / 1e6;
}
