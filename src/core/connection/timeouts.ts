/** The time limits that follow from a command's timeout. All durations are in milliseconds. */

import type { Session, WaitOptions } from "ovsdb-client-ts";
import { TimeoutError } from "ovsdb-client-ts";
import { ProblemError } from "../util/problem.ts";

export const DEFAULT_TIMEOUT_MS = 30_000;
/** The longest supported timeout, 24 days. A timer with a delay above 2^31 ms would fire immediately. */
export const MAX_TIMEOUT_MS = 24 * 86_400_000;

/** The shortest default time for a response. It covers a Raft election and the reconnection that follows. */
const MIN_RESPONSE_TIMEOUT_MS = 5000;
/** The longest time for a response, which applies if the command has no timeout. */
const MAX_RESPONSE_TIMEOUT_MS = 600_000;

/** Returns how long a component may take to respond, or a server to accept a connection. */
export function getResponseTimeout(timeout: number): number {
  return Math.min(
    timeout,
    Math.max(MIN_RESPONSE_TIMEOUT_MS, Math.round(timeout / 3)),
    MAX_RESPONSE_TIMEOUT_MS,
  );
}

/** The overall limit of a read that makes progress, as a multiple of the limit for silence. */
const MAX_TIMEOUTS_PER_READ = 60;
/** Silence is counted in checks instead of on the clock, so that a busy event loop is not mistaken for it. */
const CHECKS_PER_TIMEOUT = 30;

/**
 * Runs `read`, and cancels it if no part of a reply arrives for `timeout`.
 *
 * @throws TimeoutError
 */
export async function readUntilSilent<R>(
  session: Session,
  timeout: number,
  read: (limits: WaitOptions) => Promise<R>,
): Promise<R> {
  const silence = new AbortController();
  let [progress, silentChecks] = [0, 0];
  const timer = setInterval(() => {
    const current = session.connection?.progress ?? progress;
    silentChecks = current === progress ? silentChecks + 1 : 0;
    progress = current;
    if (silentChecks >= CHECKS_PER_TIMEOUT)
      silence.abort(new TimeoutError(`${session.remote}: no reply for ${timeout / 1000} s`));
  }, timeout / CHECKS_PER_TIMEOUT);
  try {
    return await read({ signal: silence.signal, timeout: MAX_TIMEOUTS_PER_READ * timeout });
  } finally {
    clearInterval(timer);
  }
}

/** @throws ProblemError if a timeout is given and a timer cannot wait for that many milliseconds */
export function requireValidTimeout(timeout: number | undefined): void {
  if (timeout !== undefined && !(Number.isInteger(timeout) && timeout > 0 && timeout <= MAX_TIMEOUT_MS))
    throw new ProblemError(`invalid timeout ${timeout}: expected 1 to ${MAX_TIMEOUT_MS} milliseconds`, {
      code: "invalid-argument",
    });
}
