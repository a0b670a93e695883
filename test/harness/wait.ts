import { deepStrictEqual } from "node:assert/strict";
import { clearTimeout, setTimeout } from "node:timers";
import { setTimeout as delay } from "node:timers/promises";
import { inspect } from "node:util";

/**
 * The timeout for waits in tests. It is meant only to detect hangs: on an idle machine, a wait takes at most
 * a second.
 */
export const WAIT_TIMEOUT_MS = 60_000;

/** The unit of the timeouts in the files `*.long.test.ts`. */
export const HOUR_MS = 3_600_000;

/** The longest timeout that a test may have in this run. scripts/vitest/limit-timeouts.mjs enforces the limit. */
export const MAX_TEST_TIMEOUT_MS = process.env.OVSDB_TEST_LONG_TIMEOUTS === "1" ? 4 * HOUR_MS : 600_000;

/** The timeout of a test that has more rounds in a long run. */
export const SLOW_TEST_TIMEOUT_MS = Math.min(HOUR_MS, MAX_TEST_TIMEOUT_MS);

/** The polling intervals for files, processes and external programs, which do not send change notifications. */
const [MIN_POLL_INTERVAL_MS, MAX_POLL_INTERVAL_MS] = [10, 100];

/**
 * Pauses between two polls. The pause grows with the length of the wait, because a poll often starts a process.
 *
 * @param startedAt the start of the wait, from `performance.now()`
 */
export function pauseBetweenPolls(startedAt: number): Promise<void> {
  const interval = (performance.now() - startedAt) / 5;
  return delay(Math.min(Math.max(interval, MIN_POLL_INTERVAL_MS), MAX_POLL_INTERVAL_MS));
}

/** The event that a wait expects, such as "the daemon has exited". A function is called only on timeout. */
type WaitDescription = string | (() => string);

function createTimeoutError(description: WaitDescription, timeoutMs: number): Error {
  const text = typeof description === "string" ? description : description();
  return new Error(`timed out after ${timeoutMs / 1000} s waiting until: ${text}`);
}

/**
 * Waits for a promise. The work behind the promise continues after a timeout.
 *
 * @throws Error on timeout.
 */
export function withDeadline<T>(
  promise: T | Promise<T>,
  description: WaitDescription,
  timeoutMs = WAIT_TIMEOUT_MS,
): Promise<T> {
  return new Promise((resolve, reject) => {
    const timer = setTimeout(() => reject(createTimeoutError(description, timeoutMs)), timeoutMs).unref();
    void Promise.resolve(promise)
      .then(resolve, reject)
      .finally(() => clearTimeout(timer));
  });
}

/**
 * Waits until a condition is true.
 *
 * @throws Error on timeout.
 */
export async function waitUntil(
  condition: () => boolean | Promise<boolean>,
  description: WaitDescription,
  timeoutMs = WAIT_TIMEOUT_MS,
): Promise<void> {
  const startedAt = performance.now();
  // A poll gets extra time, so that a timeout within the poll can report its more specific reason.
  while (!(await withDeadline(condition(), description, timeoutMs + WAIT_TIMEOUT_MS))) {
    if (performance.now() - startedAt > timeoutMs) throw createTimeoutError(description, timeoutMs);
    await pauseBetweenPolls(startedAt);
  }
}

/**
 * Polls until the result equals `expected`.
 *
 * @throws AssertionError on timeout. The error includes the last result.
 */
export async function expectEventually<T>(poll: () => Promise<T>, expected: T): Promise<void> {
  const startedAt = performance.now();
  for (;;) {
    const actual = await withDeadline(
      poll(),
      () => `a poll returns ${inspect(expected)}`,
      2 * WAIT_TIMEOUT_MS,
    );
    try {
      return deepStrictEqual(actual, expected);
    } catch (error) {
      if (performance.now() - startedAt > WAIT_TIMEOUT_MS) throw error;
    }
    await pauseBetweenPolls(startedAt);
  }
}
