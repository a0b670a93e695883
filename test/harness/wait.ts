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

/**
 * The polling interval for files, processes and external programs, which do not send change notifications.
 */
const POLL_INTERVAL_MS = 10;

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
  const deadline = performance.now() + timeoutMs;
  while (!(await condition())) {
    if (performance.now() > deadline)
      throw new Error(`timed out after ${timeoutMs / 1000} s waiting until: ${description}`);
    await delay(POLL_INTERVAL_MS);
  }
}

/**
 * Polls until the result equals `expected`.
 *
 * @throws AssertionError on timeout. The error includes the last result.
 */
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
