/**
 * Calls each listener. An exception from a listener is rethrown asynchronously as an uncaught exception, so
 * that it affects neither the other listeners nor the connection.
 *
 * @example notifyListeners(this.#listeners, changes);
 */
export function notifyListeners<T>(listeners: Iterable<(event: T) => void>, event: T): void {
  for (const listener of [...listeners]) callListener(() => listener(event));
}

/** Calls a user callback, handling exceptions as `notifyListeners` does. */
export function callListener(call: () => void): void {
  try {
    call();
  } catch (error) {
    queueMicrotask(() => {
      throw error;
    });
  }
}
