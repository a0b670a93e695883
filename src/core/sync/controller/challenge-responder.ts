/** Responds to liveness challenges. `src/core/model/liveness/liveness-protocol.ts` describes the protocol. */
import type { Lock, Session } from "ovsdb-client-ts";
import type { Connection } from "ovsdb-client-ts/internal";
import type { ChallengeLocks } from "#core/model/liveness/liveness-protocol";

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
   * The connection on which the server granted the request lock in the normal way, without a steal. On that
   * connection, the responder automatically regains the lock after each challenge.
   */
  #grantedOn: Connection | null = null;
  #overtaking: "idle" | "checking" | "stealing" = "idle";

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
    this.#grantedOn = null;
    if (locks === null) return;
    const request = this.#session.lock(locks.request);
    const unsubscribe = request.onChange((held) => {
      if (!held) return;
      if (this.#overtaking !== "stealing") this.#grantedOn = this.#session.connection;
      void this.#respond();
    });
    this.#current = { request, responses: locks.responses, unsubscribe };
    request.request();
  }

  /**
   * Steals the request lock if this responder is queued behind another client, such as a former controller
   * whose host has died. Never rejects.
   *
   * Call this method periodically, because the server returns the lock to the other client after each
   * challenge. Two live responders do not keep stealing from each other, because the first in the queue never
   * steals.
   */
  async overtakeHolder(): Promise<void> {
    const { connection } = this.#session;
    const isQueued = () => this.#current?.request.held === false && this.#grantedOn !== connection;
    if (connection === null || this.#overtaking !== "idle" || !isQueued()) return;
    try {
      // The reply to the lock request may still be in transit.
      this.#overtaking = "checking";
      await connection.request("echo", []);
      this.#overtaking = "stealing";
      if (isQueued()) await this.#current?.request.steal();
    } catch {
      // The lock is requested again on the next connection.
    }
    this.#overtaking = "idle";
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
