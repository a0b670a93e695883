/**
 * Calls each listener. If a listener throws, the error is rethrown asynchronously as an uncaught exception.
 * The error therefore does not affect the other listeners or the connection.
 *
 * @example notifyListeners(this.#listeners, changes);
 */
export function notifyListeners<T>(listeners: Iterable<(event: T) => void>, event: T): void {
  for (const listener of [...listeners]) callListener(() => listener(event));
}

/** Calls a user callback. Exceptions are handled in the same way as in `notifyListeners`. */
export function callListener(call: () => void): void {
  try {
    call();
  } catch (error) {
    queueMicrotask(() => {
      throw error;
    });
  }
}
