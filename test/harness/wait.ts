import { deepStrictEqual } from "node:assert/strict";
import { setTimeout as delay } from "node:timers/promises";

/**
 * The timeout for waits in tests. It is meant only to detect hangs: on an idle machine, a wait takes at most
 * a second.
 */
export const WAIT_TIMEOUT_MS = 60_000;

/**
 * The timeout for fault tests. It is long because these tests can be configured to inject each fault many
 * times.
 */
export const HOUR_MS = 3_600_000;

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

/**
 * Waits until a condition is true.
 *
 * @throws Error on timeout.
 */
export async function waitUntil(
  condition: () => boolean | Promise<boolean>,
  description: string,
  timeoutMs = WAIT_TIMEOUT_MS,
): Promise<void> {
  const startedAt = performance.now();
  while (!(await condition())) {
    if (performance.now() - startedAt > timeoutMs)
      throw new Error(`timed out after ${timeoutMs / 1000} s waiting until: ${description}`);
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
    const actual = await poll();
    try {
      return deepStrictEqual(actual, expected);
    } catch (error) {
      if (performance.now() - startedAt > WAIT_TIMEOUT_MS) throw error;
    }
    await pauseBetweenPolls(startedAt);
  }
}
