/** Responds to liveness challenges. `src/core/model/liveness-protocol.ts` describes the protocol. */
import type { Lock, Session } from "ovsdb-client-ts";
import type { ChallengeLocks } from "#core/model/liveness-protocol";

/** Responds to the challenges on one connection. It sends nothing while there is no challenge. */
export class ChallengeResponder {
  readonly #session: Session;
  #current: { readonly request: Lock; readonly unsubscribe: () => void } | null = null;

  constructor(session: Session) {
    this.#session = session;
  }

  /** Starts to respond on `locks` instead of the previous locks. Null stops responding. */
  setLocks(locks: ChallengeLocks | null): void {
    if (locks?.request === this.#current?.request.name) return;
    this.#current?.unsubscribe();
    void this.#current?.request.release();
    this.#current = null;
    if (locks === null) return;
    const request = this.#session.lock(locks.request);
    this.#current = { request, unsubscribe: request.onChange((held) => held && this.#respond(locks)) };
    request.request();
  }

  #respond({ responses }: ChallengeLocks): void {
    this.#session.connection?.sendBatch(() => {
      for (const name of responses) {
        const lock = this.#session.lock(name);
        // If the connection fails, the request lock is acquired again on the next one.
        lock.steal().catch(() => {});
        void lock.release();
      }
    });
  }
}
