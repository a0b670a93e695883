/**
 * Controllers that start together read their routes one after the other.
 *
 * A server answers all that it was asked before it does anything else: with a dump for each zone it misses
 * heartbeats and probes. The line is a lock of that server. It is a courtesy and guards no data, so nobody
 * waits for long, whatever its holder does.
 */
import type { Lock, Session } from "ovsdb-client-ts";

export const TURN_LOCK = "ovn_ic_dump";

/** Milliseconds of patience, chosen by chance between these: who gives up is not to do so with all others. */
const LEAST = 1000;
const MOST = 5000;

export class Turns {
  readonly #lock: Lock;
  /** When patience ends, by `performance.now()`. It begins with the first turn, and never comes back. */
  #end: number | null = null;
  #takers = 0;

  constructor(session: Session) {
    this.#lock = session.lock(TURN_LOCK);
    // A backup refuses locks, which ends the connection: the next one must not ask again.
    session.onStateChange(() => {
      if (this.#takers === 0) return;
      this.#end = 0;
      void this.#lock.release();
    });
  }

  /** Does something when it is our turn. Calls that overlap share one. */
  async take(work: () => Promise<void>): Promise<void> {
    this.#end ??= performance.now() + LEAST + Math.random() * (MOST - LEAST);
    const timeout = this.#end - performance.now();
    this.#takers++;
    try {
      if (timeout > 0) await Promise.allSettled([this.#lock.acquire({ timeout })]);
      await work();
    } finally {
      if (--this.#takers === 0) void this.#lock.release();
    }
  }
}
