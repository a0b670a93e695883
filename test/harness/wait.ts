/** How long tests wait, and how. */
import { deepStrictEqual } from "node:assert/strict";
import { setTimeout as delay } from "node:timers/promises";

/**
 * Milliseconds after which something that should happen is given up: for what hangs. On a quiet machine it
 * takes a second at most.
 */
export const WAIT_TIMEOUT_MS = 60_000;

/** For tests that may be told to let a fault strike many times. */
export const HOUR_MS = 3_600_000;

/**
 * Milliseconds between two looks at what tells nobody when it changes: files, processes, programs that are
 * not ours.
 */
const POLL_INTERVAL_MS = 10;

/** Waits until a condition holds. @throws Error when it doesn't come true. */
export async function waitUntil(
  condition: () => boolean | Promise<boolean>,
  description: string,
  timeoutMs = WAIT_TIMEOUT_MS,
): Promise<void> {
  const deadline = performance.now() + timeoutMs;
  while (!(await condition())) {
    if (performance.now() > deadline) throw new Error(`in ${timeoutMs / 1000} s not true: ${description}`);
    await delay(POLL_INTERVAL_MS);
  }
}

/** Asks until the answer is as expected. @throws AssertionError with the last answer when it never is. */
export async function expectEventually<T>(poll: () => Promise<T>, expected: T): Promise<void> {
  const deadline = performance.now() + WAIT_TIMEOUT_MS;
  for (;;) {
    const actual = await poll();
    try {
      return deepStrictEqual(actual, expected);
    } catch (error) {
      if (performance.now() > deadline) throw error;
    }
    await delay(POLL_INTERVAL_MS);
  }
}
