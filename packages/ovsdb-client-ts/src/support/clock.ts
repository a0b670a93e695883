/**
 * Milliseconds of a clock that only ever goes forward, from no particular beginning.
 * `performance.now()` would do, but it loads a dozen modules when it is first used, which costs each
 * start 1.5 ms.
 */
export function monotonicNow(): number {
  const [seconds, nanoseconds] = process.hrtime();
  return seconds * 1e3 + nanoseconds / 1e6;
}

/** A timer of more milliseconds, some 25 days, goes off at once. */
const MAX_TIMER_MS = 2 ** 31 - 1;

/** Calls a function after any number of milliseconds. Returns what keeps it from being called. */
export function startTimer(milliseconds: number, callback: () => void): () => void {
  let timer: NodeJS.Timeout;
  const wait = (remaining: number) => {
    timer =
      remaining > MAX_TIMER_MS
        ? setTimeout(() => wait(remaining - MAX_TIMER_MS), MAX_TIMER_MS)
        : setTimeout(callback, remaining);
  };
  wait(milliseconds);
  return () => clearTimeout(timer);
}
