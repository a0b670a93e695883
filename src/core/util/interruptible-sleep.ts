import { onAbort } from "ovsdb-client-ts/internal";

/** Resolves on timeout, on abort, or when the callback passed to `registerWake` is called. */
export function interruptibleSleep(
  milliseconds: number,
  signal: AbortSignal | undefined,
  registerWake: (end: () => void) => void = () => {},
): Promise<void> {
  return new Promise((resolve) => {
    if (signal?.aborted) return resolve();
    const end = () => {
      clearTimeout(timer);
      leave();
      resolve();
    };
    const timer = setTimeout(end, Math.max(0, milliseconds));
    const leave = onAbort(signal, end);
    registerWake(end);
  });
}

/** Waits until `work` ends, the timeout expires or `signal` is aborted. `work` must not reject. */
export function waitAtMost(work: Promise<void>, milliseconds: number, signal?: AbortSignal): Promise<void> {
  return interruptibleSleep(milliseconds, signal, (wake) => void work.then(wake));
}
