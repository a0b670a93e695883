/** Responds to liveness challenges. `src/core/model/liveness-protocol.ts` describes the protocol. */
import type { Lock, Session } from "ovsdb-client-ts";
import type { ChallengeLocks } from "#core/model/liveness-protocol";

/** Responds to the challenges on one connection. It sends nothing while there is no challenge. */
export class ChallengeResponder {
  readonly #session: Session;
  readonly #prepare: () => Promise<void> | void;
  #current: {
    readonly request: Lock;
    readonly responses: readonly string[];
    readonly unsubscribe: () => void;
  } | null = null;
  #isPreparing = false;

  /**
   * @param prepare awaited before each response; must not reject. Challenges that arrive meanwhile share the
   * response, and `setLocks(null)` cancels it.
   */
  constructor(session: Session, prepare: () => Promise<void> | void) {
    this.#session = session;
    this.#prepare = prepare;
  }

  /** Starts to respond on `locks` instead of the previous locks. Null stops responding. */
  setLocks(locks: ChallengeLocks | null): void {
    if (locks?.request === this.#current?.request.name) return;
    this.#current?.unsubscribe();
    void this.#current?.request.release();
    this.#current = null;
    if (locks === null) return;
    const request = this.#session.lock(locks.request);
    const unsubscribe = request.onChange((held) => held && void this.#respond());
    this.#current = { request, responses: locks.responses, unsubscribe };
    request.request();
  }

  async #respond(): Promise<void> {
    if (this.#isPreparing) return;
    this.#isPreparing = true;
    await this.#prepare();
    this.#isPreparing = false;
    this.#session.connection?.sendBatch(() => {
      for (const name of this.#current?.responses ?? []) {
        const lock = this.#session.lock(name);
        // If the connection fails, the request lock is acquired again on the next one.
        lock.steal().catch(() => {});
        void lock.release();
      }
    });
  }
}
