/**
 * Controllers that start together read their routes one after the other.
 *
 * A server answers all that it was asked before it does anything else: with a dump for each zone it misses
 * heartbeats and probes. The line is a lock of that server. It is a courtesy and guards no data, so nobody
 * waits for long, whatever its holder does.
 */
import type { Lock } from "ovsdb-client-ts";

export const TURN_LOCK = "ovn_ic_dump";

/** Milliseconds of patience, chosen by chance between these: who gives up is not to do so with all others. */
const LEAST = 1000;
const MOST = 5000;

export class Turns {
  readonly #lock: Lock;
  #end: number | null = null;

  constructor(lock: Lock) {
    this.#lock = lock;
  }

  /** Does something when it is our turn. Patience begins with the first call, and never comes back. */
  async take(work: () => Promise<void>): Promise<void> {
    this.#end ??= performance.now() + LEAST + Math.random() * (MOST - LEAST);
    const timeout = this.#end - performance.now();
    if (timeout > 0) await Promise.allSettled([this.#lock.acquire({ timeout })]);
    try {
      await work();
    } finally {
      void this.#lock.release();
    }
  }
}
