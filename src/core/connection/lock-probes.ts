/** Probes that use only OVSDB locks, and therefore write nothing. */
import type { Session } from "ovsdb-client-ts";
import { ConnectionError, ProtocolError, RequestError } from "ovsdb-client-ts";
import { isJsonObject } from "ovsdb-client-ts/internal";
import type { ChallengeLocks } from "#core/model/liveness/liveness-protocol";
import type { ProbeLimits } from "./database-servers.ts";
import { LeaderError } from "./leader-error.ts";

/**
 * Checks whether another client holds a lock. OVSDB cannot query a lock, so the function requests and releases it
 * (RFC 7047 §4.1.8). Concurrent calls share one round trip.
 *
 * @throws OvsdbError if a request fails; LeaderError if the server accepts no lock requests
 */
export async function isLockHeld(session: Session, name: string, limits: ProbeLimits): Promise<boolean> {
  // A refused request may only mean that another probe holds the lock for a moment. The server takes turns
  // between its clients, so it handles the other probe's release before this probe's release. This probe then
  // receives a `locked` notification, and treats the lock as free.
  let wasGranted = false;
  const detach = session.attach({
    up: () => {},
    down: () => {},
    notification: (method, [lock]) => {
      wasGranted ||= method === "locked" && lock === name;
    },
  });
  try {
    return !(await requestAndRelease(session, name, "lock", limits)) && !wasGranted;
  } finally {
    detach();
  }
}

/**
 * Requests and releases a lock, and returns whether the request was granted. Both messages are sent in one
 * write, so that the lock's owner is not delayed even if this process is suspended or its host fails.
 */
export async function requestAndRelease(
  session: Session,
  name: string,
  method: "lock" | "steal",
  limits: ProbeLimits,
): Promise<boolean> {
  const connection = await session.whenUp(limits);
  try {
    const [reply] = await connection.sendBatch(() =>
      Promise.all([method, "unlock"].map((request) => connection.request(request, [name], limits))),
    );
    if (isJsonObject(reply) && typeof reply.locked === "boolean") return reply.locked;
    throw new ProtocolError(`the reply to ${method} has no valid "locked" member`);
  } catch (error) {
    if (!(error instanceof RequestError)) throw error;
    const hint = "connect to the active server through a listener that is not read-only";
    throw new LeaderError(`${session.remote} is read-only and rejects lock requests`, false, hint);
  }
}

/** `blocked` means that the challenge could not be sent, because other challengers hold all response locks. */
export type ChallengeState = "answered" | "waiting" | "blocked";

/** One challenge to a responder. `src/core/model/liveness/liveness-protocol.ts` describes the protocol. */
export class Challenge {
  readonly #locks: ChallengeLocks;
  #sentOn: Session | null = null;
  isAnswered = false;
  #releaseResponseLock = () => {};

  constructor(locks: ChallengeLocks) {
    this.#locks = locks;
  }

  /**
   * Sends the challenge unless it was already sent on `session`, and returns its state. Call `isLockHeld` first: a
   * server that accepts no lock requests would make the session close.
   *
   * @throws OvsdbError if a request fails
   */
  async poll(session: Session, limits: ProbeLimits): Promise<ChallengeState> {
    if (!this.isAnswered && this.#sentOn !== session) {
      if (!(await this.#send(session, limits))) return "blocked";
      this.#sentOn = session;
    }
    if (this.isAnswered) return "answered";
    if (!session.connected) throw session.lastError ?? new ConnectionError("the connection was lost");
    return "waiting";
  }

  /** Releases the response lock, because the connection outlives the challenge. */
  end(): void {
    this.#releaseResponseLock();
    this.#releaseResponseLock = () => {};
  }

  /** Returns false if no response lock is free. */
  async #send(session: Session, limits: ProbeLimits): Promise<boolean> {
    const { request, responses } = this.#locks;
    // Each occupied lock costs a round trip, so challengers start at different ones.
    const first = Math.floor(Math.random() * responses.length);
    for (const name of [...responses.slice(first), ...responses.slice(0, first)]) {
      this.end();
      const lock = session.lock(name);
      if (lock.requested) continue;
      const unsubscribe = lock.onChange((held) => {
        // A disconnect also takes the lock away.
        this.isAnswered ||= !held && session.connection?.closed === false;
      });
      this.#releaseResponseLock = () => {
        unsubscribe();
        void lock.release();
      };
      lock.request();
      // The server replies in order, so the echo shows whether the lock was granted before the challenge.
      let wasHeld = false;
      const onResult = () => {
        wasHeld = lock.held;
      };
      await Promise.all([
        session.request("echo", [], { ...limits, onResult }),
        requestAndRelease(session, request, "steal", limits),
      ]);
      if (wasHeld || this.isAnswered) return true;
    }
    this.end();
    return false;
  }
}
