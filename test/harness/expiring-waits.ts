/** Passes a test clock to commands and to library functions. `createTestClock` describes the patterns. */
import { AsyncLocalStorage } from "node:async_hooks";
import { onTestFinished } from "vitest";
import { ConnectionPool } from "#core/connection/connection-pool";
import { createTestClock } from "./test-clock.ts";
import { WAIT_TIMEOUT_MS } from "./wait.ts";

/** A pattern, or a promise of a pattern that applies from the moment it resolves. */
export type WaitPattern = RegExp | Promise<RegExp>;

const expiringWaits = new AsyncLocalStorage<readonly WaitPattern[]>();
let activeCalls = 0;

/** Expires the matching waits of each `ovn-icctl` command that `run` starts through `runProgram`. */
export async function expireWaits<R>(
  patterns: WaitPattern | readonly WaitPattern[],
  run: () => Promise<R>,
): Promise<R> {
  activeCalls++;
  try {
    return await expiringWaits.run([...listExpiringWaits(), patterns].flat(), run);
  } finally {
    activeCalls--;
    // An enabled AsyncLocalStorage would slow down every promise of the later tests in this worker.
    if (activeCalls === 0) expiringWaits.disable();
  }
}

/** Returns the patterns of the enclosing calls of `expireWaits`. */
export function listExpiringWaits(): readonly WaitPattern[] {
  return expiringWaits.getStore() ?? [];
}

/** Returns the limits for a session or a probe whose matching waits expire. The pool closes when the test ends. */
export function createExpiringLimits(...patterns: RegExp[]): { pool: ConnectionPool; timeout: number } {
  const pool = new ConnectionPool({ timeout: WAIT_TIMEOUT_MS, clock: createTestClock(patterns) });
  onTestFinished(() => pool.close());
  return { pool, timeout: WAIT_TIMEOUT_MS };
}
