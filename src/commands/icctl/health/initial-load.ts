// Decides for how long the monitor's first analysis waits for the databases.

import { interruptibleSleep } from "#core/util/interruptible-sleep";
import type { ReplicatedDatabase } from "#deployment/reader/index";

const POLL_INTERVAL_MS = 200;

/** Three seconds. Silence is counted in polls instead of on the clock, so that a busy event loop is not mistaken for it. */
const MAX_SILENT_POLLS = 15;

/** The first contents of the monitor's databases. */
export class InitialLoad {
  readonly #deadline: number;
  #awaited: readonly ReplicatedDatabase[];

  /** @param timeout for how many milliseconds a database that has sent nothing can be merely slow */
  constructor(databases: readonly ReplicatedDatabase[], timeout: number) {
    this.#awaited = databases.filter(({ isConfigured }) => isConfigured);
    this.#deadline = performance.now() + timeout;
  }

  /** Whether a database has still not sent its contents, although it may be merely slow. */
  get isRunning(): boolean {
    return performance.now() < this.#deadline && this.#awaited.some(({ isLoaded }) => !isLoaded);
  }

  /**
   * Waits while data arrives, because all domains are evaluated again for each database that follows the first analysis.
   *
   * @returns the databases that have neither sent their contents nor failed
   */
  async waitUntilSilent(signal: AbortSignal): Promise<readonly ReplicatedDatabase[]> {
    let [last, silentPolls] = ["", 0];
    while (this.isRunning && !signal.aborted && silentPolls < MAX_SILENT_POLLS) {
      await interruptibleSleep(POLL_INTERVAL_MS, signal);
      this.#awaited = this.#awaited.filter(({ isLoaded, lastError }) => !isLoaded && lastError === null);
      const current = this.#awaited.map(({ progress }) => progress).join();
      silentPolls = current === last ? silentPolls + 1 : 0;
      last = current;
    }
    return this.#awaited.filter(({ isLoaded }) => !isLoaded);
  }
}
