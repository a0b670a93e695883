/**
 * Milliseconds of a clock that only ever goes forward, from no particular beginning. `performance.now()`
 * would do, but it loads a dozen modules when it is first used, which costs each start 1.5 ms.
 */
export function now(): number {
  const [seconds, nanoseconds] = process.hrtime();
  return seconds * 1e3 + nanoseconds / 1e6;
}

/** A timer of more milliseconds, some 25 days, goes off at once. */
const LONGEST = 2 ** 31 - 1;

/** Calls a function after any number of milliseconds. Returns what keeps it from being called. */
export function after(milliseconds: number, act: () => void): () => void {
  let timer: NodeJS.Timeout;
  const wait = (left: number) => {
    timer = left > LONGEST ? setTimeout(() => wait(left - LONGEST), LONGEST) : setTimeout(act, left);
  };
  wait(milliseconds);
  return () => clearTimeout(timer);
}
