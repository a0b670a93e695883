/** How long a process keeps others waiting while it works. */
import { setTimeout as delay } from "node:timers/promises";

const PROBE_INTERVAL_MS = 50;

/** Asks it something small again and again. */
export class ResponsivenessProbe {
  /** Milliseconds that it took to answer, at most. */
  #maxLatency = 0;
  #ended = false;
  readonly #done: Promise<void>;

  /** @param ask may fail: it need not listen yet */
  constructor(ask: () => Promise<unknown>) {
    this.#done = this.#repeat(ask);
  }

  /** Asks no more. @returns the milliseconds that the longest answer took */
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
        // It does not listen yet, or has ended: whoever waits for its effects finds out.
      }
    }
  }
}
