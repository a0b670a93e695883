/** Mutex that runs a daemon's requests one at a time, in arrival order. */
import { onAbort } from "ovsdb-client-ts";

export class FifoMutex {
  #last: Promise<void> = Promise.resolve();

  /**
   * Acquires the mutex, and returns a function that releases it.
   *
   * @throws `signal.reason` if the signal aborts first.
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
      // The aborted caller leaves the queue. Do not wake the caller behind it until the caller ahead of it
      // has released the mutex.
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
