/**
 * The callbacks registered for each AbortSignal. All callbacks for a signal share one event listener, because
 * Node.js prints a leak warning if a signal has more than ten listeners. A program may pass the same signal
 * to hundreds of calls.
 */

const listenersBySignal = new WeakMap<AbortSignal, Set<() => void>>();

/**
 * Calls `listener` when the signal is aborted. The signal must not already be aborted. Returns a function
 * that removes the listener.
 *
 * @example const removeListener = onAbort(signal, () => reject(signal.reason));
 */
export function onAbort(signal: AbortSignal | undefined, listener: () => void): () => void {
  if (signal === undefined) return () => {};
  const listeners = listenersBySignal.get(signal) ?? registerSignal(signal);
  listeners.add(listener);
  return () => listeners.delete(listener);
}

function registerSignal(signal: AbortSignal): Set<() => void> {
  const listeners = new Set<() => void>();
  listenersBySignal.set(signal, listeners);
  const aborted = () => {
    for (const listener of [...listeners]) listener();
  };
  signal.addEventListener("abort", aborted, { once: true });
  return listeners;
}
