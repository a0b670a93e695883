/**
 * Session locks (RFC 7047 §4.1.8 to §4.1.10, "Lock Operations").
 *
 * States of a lock:
 * - idle: `request` or `steal` → requested.
 * - requested: a `locked: true` reply or a `locked` notification → held; `release` → idle.
 * - held: a `stolen` notification → requested; `release` → idle.
 *
 * After a `stolen` notification, the server puts the client back in the queue for the lock. However, if the
 * client obtained the lock with `steal`, the client must send a new request. A disconnect changes the state
 * from "held" to "requested", and the request is sent again on the next connection.
 *
 * Invariant: `held` reflects the latest server message that has been read. `#generation` changes with each
 * `lock`, `steal` and `unlock` request, so that stale replies are ignored. Notifications are ignored while an
 * `unlock` request is pending.
 */

import { checkObjectReply } from "../jsonrpc/check-reply.ts";
import type { Connection } from "../jsonrpc/connection.ts";
import type { JsonValue } from "../jsonrpc/json.ts";
import { isJsonObject } from "../jsonrpc/json.ts";
import { requireArguments } from "../support/arguments.ts";
import { asOvsdbError, ConnectionError, OvsdbError, ProtocolError } from "../support/errors.ts";
import { notifyListeners } from "../support/listeners.ts";
import type { WaitOptions } from "../support/wait.ts";
import { WAIT_OPTIONS, waitFor } from "../support/wait.ts";

/**
 * A named server lock. `Session.lock` returns the same object for the same name.
 * @example
 *   const lock = session.lock("ovn_ic_sb");
 *   lock.onChange((held) => console.log(held ? "leader" : "standby"));
 *   await lock.acquire();
 */
export interface Lock {
  readonly name: string;
  /** Whether this session holds the lock. */
  readonly held: boolean;
  /** Whether this session holds or is waiting for the lock. */
  readonly requested: boolean;
  /**
   * Requests the lock, joining the server's queue if necessary (§4.1.8). The request is repeated after every
   * reconnect.
   */
  request(): void;
  /**
   * Requests the lock and waits until it is held. The lock is lost if another client steals it or the
   * connection drops. After a timeout or abort, the request stays queued until `release` is called.
   *
   * @throws ConnectionError if the session is closed; OvsdbError if `release` is called first; TimeoutError;
   *   `signal.reason`.
   * @example await client.lock("example").acquire({ timeout: 5000 });
   */
  acquire(options?: WaitOptions): Promise<void>;
  /**
   * Takes the lock from its current owner (§4.1.9) and marks the lock as requested. Resolves when this
   * session holds the lock.
   *
   * @throws ConnectionError if the session is not up or the connection closes; RequestError or ProtocolError
   * for an unexpected reply. An unexpected reply also closes the connection.
   */
  steal(): Promise<void>;
  /**
   * Releases the lock or cancels the lock request (§4.1.10). Resolves when the server replies or the
   * connection closes. Closing the connection also releases the lock. The promise never rejects.
   */
  release(): Promise<void>;
  /** Calls a listener when `held` changes. Returns a function that unsubscribes. */
  onChange(listener: (held: boolean) => void): () => void;
}

class SessionLock implements Lock {
  readonly name: string;
  readonly #listeners = new Set<(held: boolean) => void>();
  /** The `reject` functions of the pending `acquire` calls. */
  readonly #waiting = new Set<(error: OvsdbError) => void>();
  #closeError: OvsdbError | null = null;
  #connection: Connection | null = null;
  #requested = false;
  #held = false;
  #generation = 0;
  /** Number of `unlock` requests in flight. */
  #unlocking = 0;
  /** Whether the server has an active request from this session for the lock. */
  #queued = false;
  /** Whether this session's active request for the lock was a `steal` rather than a `lock`. */
  #stealing = false;

  constructor(name: string) {
    this.name = name;
  }

  get held(): boolean {
    return this.#held;
  }

  get requested(): boolean {
    return this.#requested;
  }

  request(): void {
    if (this.#requested) return;
    this.#requested = true;
    if (this.#connection !== null) this.#sendLockRequest(this.#connection);
  }

  acquire(options: WaitOptions = {}): Promise<void> {
    requireArguments(arguments, { options: WAIT_OPTIONS });
    return waitFor<void>(options, {
      listen: (resolve, reject) => {
        this.request();
        if (this.#held) resolve();
        else if (this.#closeError !== null) reject(this.#closeError);
        const stop = this.onChange((held) => held && resolve());
        this.#waiting.add(reject);
        return () => {
          stop();
          this.#waiting.delete(reject);
        };
      },
      timeoutMessage: (duration) => `lock ${this.name} not acquired within ${duration}`,
    });
  }

  async steal(): Promise<void> {
    const connection = this.#connection;
    if (connection === null) throw new ConnectionError(`cannot steal lock ${this.name}: not connected`);
    this.#requested = true;
    if (this.#held) return;
    // The server returns an error if a client requests the same lock twice.
    if (this.#queued) void this.#unlock(connection);
    try {
      await this.#send("steal", connection);
    } catch (error) {
      closeOnLockError(connection, error);
      throw error;
    }
  }

  async release(): Promise<void> {
    if (!this.#requested) return;
    this.#requested = false;
    notifyListeners(
      this.#waiting,
      new OvsdbError("lock", `lock ${this.name} was released before it was acquired`),
    );
    const connection = this.#connection;
    const unlocked = connection !== null && this.#queued ? this.#unlock(connection) : null;
    this.#setHeld(false);
    await unlocked;
  }

  onChange(listener: (held: boolean) => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  connected(connection: Connection): void {
    if (connection === this.#connection) return;
    this.#connection = connection;
    if (this.#requested) this.#sendLockRequest(connection);
  }

  disconnected(): void {
    this.#connection = null;
    this.#generation++;
    this.#unlocking = 0;
    this.#queued = false;
    this.#setHeld(false);
  }

  /** Rejects current and future `acquire` calls after the session has closed. */
  closed(error: OvsdbError): void {
    this.#closeError = error;
    notifyListeners(this.#waiting, error);
  }

  /** Handles a `locked` or `stolen` notification. */
  onNotification(held: boolean): void {
    if (!this.#queued || this.#unlocking > 0) return;
    if (!held && this.#stealing && this.#connection !== null) {
      // If a client obtained the lock with `steal` and then loses it, the server does not put that client
      // back in the queue. The client must send `unlock` before it can request the lock again.
      void this.#unlock(this.#connection);
      this.#sendLockRequest(this.#connection);
    }
    this.#setHeld(held);
  }

  #sendLockRequest(connection: Connection): void {
    this.#send("lock", connection).catch((error: unknown) => closeOnLockError(connection, error));
  }

  async #send(method: "lock" | "steal", connection: Connection): Promise<void> {
    const generation = ++this.#generation;
    this.#queued = true;
    this.#stealing = method === "steal";
    await connection.request(method, [this.name], {
      onResult: (result) => {
        const locked = isJsonObject(result) ? result["locked"] : undefined;
        if (locked !== true && (locked !== false || method === "steal"))
          throw new ProtocolError(`the reply to ${method} has no valid "locked" member`);
        if (generation === this.#generation && locked) this.#setHeld(true);
      },
    });
  }

  /** Sends `unlock`. Resolves on the reply or a disconnect; never rejects. */
  async #unlock(connection: Connection): Promise<void> {
    this.#generation++;
    this.#queued = false;
    this.#unlocking++;
    const onResult = (result: JsonValue) => {
      checkObjectReply("unlock", result);
      if (this.#connection === connection) this.#unlocking--;
    };
    await connection
      .request("unlock", [this.name], { onResult })
      .catch((error: unknown) => closeOnLockError(connection, error));
  }

  #setHeld(held: boolean): void {
    if (this.#held === held) return;
    this.#held = held;
    notifyListeners(this.#listeners, held);
  }
}

/**
 * Closes the connection after a lock request has failed. Such a failure means that the client and the server
 * disagree on the state of the lock. Disconnecting releases all locks, so both sides start again from a known
 * state.
 */
function closeOnLockError(connection: Connection, error: unknown): void {
  connection.close(asOvsdbError(error));
}

/** The locks of a session. */
export class LockManager {
  readonly #locks = new Map<string, SessionLock>();
  #connection: Connection | null = null;
  #closeError: OvsdbError | null = null;

  /**
   * Returns the lock with the given name, creating the lock on first use.
   *
   * @throws OvsdbError if the name is not a valid `<id>` (RFC 7047 §3.1).
   */
  get(name: string): Lock {
    const known = this.#locks.get(name);
    if (known !== undefined) return known;
    if (!/^[a-zA-Z_][a-zA-Z0-9_]*$/.test(name)) {
      throw new OvsdbError("lock", `invalid lock name "${name}": expected letters, digits and "_"`);
    }
    const lock = new SessionLock(name);
    this.#locks.set(name, lock);
    if (this.#connection !== null) lock.connected(this.#connection);
    if (this.#closeError !== null) lock.closed(this.#closeError);
    return lock;
  }

  connected(connection: Connection): void {
    this.#connection = connection;
    for (const lock of this.#locks.values()) lock.connected(connection);
  }

  disconnected(): void {
    this.#connection = null;
    for (const lock of this.#locks.values()) lock.disconnected();
  }

  closed(error: OvsdbError): void {
    this.#closeError = error;
    for (const lock of this.#locks.values()) lock.closed(error);
  }

  /** Handles `locked` and `stolen` notifications. Returns whether the notification was for a known lock. */
  notification(method: string, params: readonly JsonValue[]): boolean {
    if (method !== "locked" && method !== "stolen") return false;
    const [name] = params;
    const lock = typeof name === "string" ? this.#locks.get(name) : undefined;
    lock?.onNotification(method === "locked");
    return lock !== undefined;
  }
}
