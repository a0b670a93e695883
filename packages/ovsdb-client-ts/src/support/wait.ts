/** Waiting for what others bring about, until the time is up or a signal says to stop. */

import { onAbort } from "./abort.ts";
import { monotonicNow, startTimer } from "./clock.ts";
import { TimeoutError } from "./errors.ts";

/** How long to wait, and what ends the wait early. */
export interface WaitOptions {
  readonly signal?: AbortSignal;
  /** Milliseconds; 0 or absent: for ever. */
  readonly timeout?: number;
}

/**
 * The options for the rest of a wait that is made of several: the time that is left of `timeout`, at least 1
 * ms.
 *
 * @param startedAt when the wait began, by `monotonicNow()`
 * @example await second(rest(options, began));
 */
export function withRemainingTimeout<O extends WaitOptions>(options: O, startedAt: number): O {
  const { timeout } = options;
  return timeout ? { ...options, timeout: Math.max(1, timeout - (monotonicNow() - startedAt)) } : options;
}

/** What a TimeoutError says, after that many milliseconds. */
export type TimeoutMessage = (milliseconds: number) => string;

/**
 * Calls `onCancel` with the reason, a TimeoutError or `signal.reason`, when a wait has to end early. Returns
 * what ends that. The signal must not be aborted yet.
 *
 * @example const dispose = limit(options, (reason) => cancel(id, reason), (milliseconds) => `no reply within ${milliseconds} ms`);
 */
export function onTimeoutOrAbort(
  { signal, timeout }: WaitOptions,
  onCancel: (reason: unknown) => void,
  timeoutMessage: TimeoutMessage = (milliseconds) => `timed out after ${milliseconds} ms`,
): () => void {
  const onTimeout = () => onCancel(new TimeoutError(timeoutMessage(Math.ceil(timeout ?? 0))));
  const cancel = timeout ? startTimer(timeout, onTimeout) : undefined;
  const removeAbortListener = onAbort(signal, () => onCancel(signal?.reason));
  return () => {
    cancel?.();
    removeAbortListener();
  };
}

/** What is waited for. */
export interface WaitSource<T> {
  /**
   * Begins to listen for what settles the wait, and returns what ends that, which is called once, before the
   * promise settles. Either function may be called at once, and again: only the first call counts.
   */
  listen(resolve: (value: T) => void, reject: (error: unknown) => void): () => void;
  readonly timeoutMessage?: TimeoutMessage;
}

/**
 * Waits. Nothing is begun if the signal is aborted already.
 *
 * @throws what `reject` was called with; TimeoutError; `signal.reason`.
 * @example
 * await waitFor<void>(options, {
 *   listen: (resolve) => lock.onChange((held) => held && resolve()),
 *   late: (milliseconds) => `the lock is not ours within ${milliseconds} ms`,
 * });
 */
export function waitFor<T>(options: WaitOptions, source: WaitSource<T>): Promise<T> {
  const { signal } = options;
  if (signal?.aborted) return Promise.reject(signal.reason);
  return new Promise((resolve, reject) => {
    const cleanups: (() => void)[] = [];
    let settled = false;
    const settle = (outcome: () => void) => {
      if (settled) return;
      settled = true;
      for (const end of cleanups) end();
      outcome();
    };
    const fail = (error: unknown) => settle(() => reject(error));
    cleanups.push(onTimeoutOrAbort(options, fail, source.timeoutMessage));
    const stop = source.listen((value) => settle(() => resolve(value)), fail);
    // It may have been told at once, before there was anything to end.
    if (settled) stop();
    else cleanups.push(stop);
  });
}
