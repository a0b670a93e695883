/**
 * Confirms that the controller still holds the zone lock before the controller writes to a database other
 * than SB. The lock is on the SB server, so only SB transactions can assert it.
 *
 * A process that was suspended or has a half-open SB connection may not have detected that it lost the lock.
 * The server revokes a lock only after the connection has been idle for two probe intervals. Each interval is
 * at least one second (ovn-sb(5), Connection:inactivity_probe). Therefore, if the server answers an echo
 * request, the lock is valid for one second from the time the request was sent.
 *
 * The check and the write are not atomic. A process that is suspended between them still sends that
 * transaction when it continues. The active controller then reconciles the result like any other change.
 */
import type { Lock, Session } from "ovsdb-client-ts";

const LEASE_DURATION_MS = 1000;
/**
 * The age at which a write renews the lease in the background. During a large change, SB is busy with the
 * transactions of ovn-northd, and the writes to NB would otherwise wait for it once a second.
 */
const RENEWAL_AGE_MS = 250;
/**
 * The number of consecutive late echo replies after which one write is allowed without a lease. A reply is
 * late if the lease that it grants has already expired.
 *
 * One late reply may mean that this process was suspended. A second one shows that the connection is still
 * open, and that a round trip to SB takes longer than the lease.
 */
const MAX_LATE_REPLIES = 2;

export class ZoneLockLease {
  readonly #session: Session;
  readonly #lock: Lock;
  #expiresAt = Number.NEGATIVE_INFINITY;
  #renewal: Promise<boolean> | null = null;

  constructor(session: Session, lock: Lock) {
    this.#session = session;
    this.#lock = lock;
    lock.onChange(() => {
      this.#expiresAt = Number.NEGATIVE_INFINITY;
    });
  }

  /** Checks whether the lock is held. Waits for an echo only if the lease has expired. */
  async isHeld(): Promise<boolean> {
    for (let replies = 0; this.#lock.held; replies++) {
      const remainingMs = this.#expiresAt - performance.now();
      if (remainingMs < LEASE_DURATION_MS - RENEWAL_AGE_MS) this.#renewal ??= this.#renew();
      if (remainingMs > 0 || replies === MAX_LATE_REPLIES) return true;
      if (!(await this.#renewal)) return false;
    }
    return false;
  }

  /**
   * Renews the lease. Messages are ordered, so a notification of a lost lock arrives before the echo reply.
   */
  async #renew(): Promise<boolean> {
    const sentAt = performance.now();
    try {
      await this.#session.request("echo", []);
      if (this.#lock.held) this.#expiresAt = sentAt + LEASE_DURATION_MS;
      return this.#lock.held;
    } catch {
      return false;
    } finally {
      this.#renewal = null;
    }
  }
}
