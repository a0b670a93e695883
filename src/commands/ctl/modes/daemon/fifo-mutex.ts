/** A mutex that makes a daemon's requests run one at a time, in order of arrival. */
import { onAbort } from "ovsdb-client-ts";

export class FifoMutex {
  #last: Promise<void> = Promise.resolve();

  /**
   * Acquires the mutex, and returns a function that releases it.
   *
   * @throws `signal.reason` if the signal aborts before the mutex is acquired.
   * @example const release = await mutex.acquire(signal); try { work(); } finally { release(); }
   */
  async acquire(signal: AbortSignal): Promise<() => void> {
    const before = this.#last;
    let end: () => void = () => undefined;
    this.#last = new Promise((resolve) => {
      end = resolve;
    });
    try {
      await waitUnlessAborted(before, signal);
    } catch (error) {
      // The aborted caller leaves the queue. The next caller in the queue must still wait until the previous
      // caller has released the mutex.
      void before.then(end);
      throw error;
    }
    return end;
  }
}

function waitUnlessAborted(promise: Promise<void>, signal: AbortSignal): Promise<void> {
  return new Promise((resolve, reject) => {
    if (signal.aborted) return reject(signal.reason);
    const leave = onAbort(signal, () => reject(signal.reason));
    void promise.then(() => {
      leave();
      resolve();
    });
  });
}
