import { setTimeout as delay } from "node:timers/promises";

const PROBE_INTERVAL_MS = 50;

/** Repeatedly sends small requests to a busy process, and measures how long the process takes to reply. */
export class ResponsivenessProbe {
  /** The longest reply time in milliseconds. */
  #maxLatency = 0;
  #ended = false;
  readonly #done: Promise<void>;

  /**
   * @param ask a function that sends one request. The request may fail if the process is not listening yet.
   */
  constructor(ask: () => Promise<unknown>) {
    this.#done = this.#repeat(ask);
  }

  /** Stops probing and returns the longest reply time in milliseconds. */
  async end(): Promise<number> {
    this.#ended = true;
    await this.#done;
    return this.#maxLatency;
  }

  async #repeat(ask: () => Promise<unknown>): Promise<void> {
    while (!this.#ended) {
      await delay(PROBE_INTERVAL_MS);
      const began = performance.now();
      try {
        await ask();
        this.#maxLatency = Math.max(this.#maxLatency, performance.now() - began);
      } catch {
        // Ignore the error, which means that the process is not listening yet or has exited. If the process
        // has exited, the current benchmark step will detect that.
      }
    }
  }
}
