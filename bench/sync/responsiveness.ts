import { setTimeout as delay } from "node:timers/promises";

const PROBE_INTERVAL_MS = 50;

/** Measures how long a busy process takes to reply, by sending small requests repeatedly. */
export class ResponsivenessProbe {
  /** The longest reply time in milliseconds. */
  #maxLatency = 0;
  #ended = false;
  readonly #done: Promise<void>;

  /** @param ask sends one request. It may fail if the process is not listening yet. */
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
        // Ignore the error: the process is not listening yet or has exited. The current benchmark step
        // detects an exit.
      }
    }
  }
}
