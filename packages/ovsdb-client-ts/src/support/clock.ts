/**
 * Returns monotonic time in milliseconds from an arbitrary origin. Avoids `performance.now()`, whose first
 * call loads a dozen modules and adds 1.5 ms to startup.
 */
export function monotonicNow(): number {
  const [seconds, nanoseconds] = process.hrtime();
  return seconds * 1e3 + nanoseconds / 1e6;
}

/** Maximum `setTimeout` delay (about 25 days). A timer with a longer delay fires immediately. */
const MAX_TIMER_MS = 2 ** 31 - 1;

/**
 * Starts a timer and returns a function that cancels the timer. Unlike `setTimeout`, the timer supports a
 * delay of any length.
 */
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

/**
 * Formats a duration for a message, in seconds unless it is shorter than a second.
 *
 * @example formatDuration(30_000); // "30 s"
 */
export function formatDuration(milliseconds: number): string {
  const whole = Math.ceil(milliseconds);
  return whole < 1000 ? `${whole} ms` : `${Number((whole / 1000).toFixed(1))} s`;
}
