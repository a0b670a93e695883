import { onAbort } from "./abort.ts";
import { is } from "./arguments.ts";
import { formatDuration, monotonicNow, startTimer } from "./clock.ts";
import { TimeoutError } from "./errors.ts";

/** Timeout and cancellation options. */
export interface WaitOptions {
  readonly signal?: AbortSignal;
  /** Timeout in milliseconds. 0 or undefined waits indefinitely. */
  readonly timeout?: number;
}

export const WAIT_OPTIONS = is.object<WaitOptions>({ signal: is.signal, timeout: is.number });

/**
 * Returns the options with the elapsed time subtracted from `timeout`. The resulting timeout is at least 1
 * ms.
 *
 * @param startedAt a `monotonicNow()` timestamp
 * @example await secondStep(withRemainingTimeout(options, startedAt));
 */
export function withRemainingTimeout<O extends WaitOptions>(options: O, startedAt: number): O {
  const { timeout } = options;
  return timeout ? { ...options, timeout: Math.max(1, timeout - (monotonicNow() - startedAt)) } : options;
}

/** Builds the message for a TimeoutError from the formatted timeout, such as "30 s". */
export type TimeoutMessage = (duration: string) => string;

/**
 * Calls `onCancel` with a TimeoutError when the timeout expires, or with `signal.reason` when the signal is
 * aborted. The signal must not already be aborted. Returns a function that stops the timer and removes the
 * abort listener.
 *
 * @example const dispose = onTimeoutOrAbort(options, (reason) => cancel(id, reason));
 */
export function onTimeoutOrAbort(
  { signal, timeout }: WaitOptions,
  onCancel: (reason: unknown) => void,
  timeoutMessage: TimeoutMessage = (duration) => `timed out after ${duration}`,
): () => void {
  const onTimeout = () => onCancel(new TimeoutError(timeoutMessage(formatDuration(timeout ?? 0))));
  const cancel = timeout ? startTimer(timeout, onTimeout) : undefined;
  const removeAbortListener = onAbort(signal, () => onCancel(signal?.reason));
  return () => {
    cancel?.();
    removeAbortListener();
  };
}

/** An event source for `waitFor`. */
export interface WaitSource<T> {
  /**
   * Subscribes to the event and returns a cleanup function. The cleanup function is called once, when the
   * wait ends. `resolve` and `reject` may be called synchronously or repeatedly, but only the first call has
   * an effect.
   */
  listen(resolve: (value: T) => void, reject: (error: unknown) => void): () => void;
  readonly timeoutMessage?: TimeoutMessage;
}

/**
 * Waits for an event, with timeout and cancellation. Does not subscribe if the signal is already aborted.
 *
 * @throws the error passed to `reject`; TimeoutError; `signal.reason`.
 * @example
 * await waitFor<void>(options, {
 *   listen: (resolve) => lock.onChange((held) => held && resolve()),
 *   timeoutMessage: (duration) => `lock not acquired within ${duration}`,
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
    // `listen` may have settled the promise synchronously.
    if (settled) stop();
    else cleanups.push(stop);
  });
}
