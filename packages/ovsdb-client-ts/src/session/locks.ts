/**
 * The locks of a session (RFC 7047 §4.1.8 to §4.1.10, "Lock Operations").
 *
 * States of one lock, and what leaves each:
 * - idle: not asked for. `request` or `steal` → asked.
 * - asked: `lock` or `steal` is to be sent or was sent, and the server has not said that the lock is ours. A
 *   reply `locked: true` or the notification `locked` → held; `release` → idle.
 * - held: ours. The notification `stolen` → asked; `release` → idle. The server keeps us in line, unless we
 *   had stolen the lock ourselves: then we ask anew.
 * The end of the connection turns held into asked, and a new connection asks again.
 *
 * Invariant: `held` is true only while the server, as far as the stream has been read, says so. Replies and
 * notifications for a request that was taken back are recognized by `#generation`: it changes with each
 * `lock`, `steal` and `unlock`, and notifications count only when no `unlock` is unanswered.
 */

import { checkObjectReply } from "../jsonrpc/check-reply.ts";
import type { Connection } from "../jsonrpc/connection.ts";
import type { JsonValue } from "../jsonrpc/json.ts";
import { isJsonObject } from "../jsonrpc/json.ts";
import { asOvsdbError, ConnectionError, OvsdbError, ProtocolError } from "../support/errors.ts";
import { notifyListeners } from "../support/listeners.ts";
import type { WaitOptions } from "../support/wait.ts";
import { waitFor } from "../support/wait.ts";

/**
 * A lock of the server, by name. `Session.lock` gives the same object for the same name.
 *
 * @example
 * const lock = session.lock("ovn_ic_sb");
 * lock.onChange((held) => console.log(held ? "leader" : "standby"));
 * await lock.acquire();
 */
export interface Lock {
  readonly name: string;
  /** Whether it is ours. */
  readonly held: boolean;
  /** Whether we want it. */
  readonly requested: boolean;
  /** Asks for the lock and waits in line for it, again after every reconnect (§4.1.8). */
  request(): void;
  /**
   * Asks for the lock as `request` does, and resolves when it is ours: it stays so while nobody steals it,
   * and the connection lasts. If the wait ends early, the lock is still requested: `release` leaves the line.
   *
   * @throws ConnectionError when the session is closed; OvsdbError when the lock is released meanwhile;
   *   TimeoutError; `signal.reason`.
   * @example await client.lock("example").acquire({ timeout: 5000 });
   */
  acquire(options?: WaitOptions): Promise<void>;
  /**
   * Takes the lock from whoever holds it (§4.1.9); resolves when it is ours. Afterwards it counts as
   * requested.
   *
   * @throws ConnectionError when the session is not up or the connection ends; RequestError or ProtocolError
   *   when the server answers otherwise, which ends the connection.
   */
  steal(): Promise<void>;
  /**
   * Gives the lock back, or leaves the line (§4.1.10); resolves when the server has done so, or its
   * connection has ended, with which locks end too. Never rejects.
   */
  release(): Promise<void>;
  /** Calls the listener after each change of `held`; returns the function that ends this. */
  onChange(listener: (held: boolean) => void): () => void;
}

class SessionLock implements Lock {
  readonly name: string;
  readonly #listeners = new Set<(held: boolean) => void>();
  /** Whoever waits for it, to be told that it will not come. */
  readonly #waiting = new Set<(error: OvsdbError) => void>();
  #closeError: OvsdbError | null = null;
  #connection: Connection | null = null;
  #requested = false;
  #held = false;
  #generation = 0;
  /** Number of unanswered `unlock`s. */
  #unlocking = 0;
  /** Whether the server has a request of ours that was not taken back. */
  #queued = false;
  /** Whether that request was a `steal`. */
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
      timeoutMessage: (milliseconds) => `lock ${this.name} not acquired within ${milliseconds} ms`,
    });
  }

  async steal(): Promise<void> {
    const connection = this.#connection;
    if (connection === null) throw new ConnectionError(`cannot steal lock ${this.name}: not connected`);
    this.#requested = true;
    if (this.#held) return;
    // The server takes no second request for the same lock from the same client.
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

  /** There will be no connection any more. */
  closed(error: OvsdbError): void {
    this.#closeError = error;
    notifyListeners(this.#waiting, error);
  }

  /** The server said `locked` or `stolen`. */
  onNotification(held: boolean): void {
    if (!this.#queued || this.#unlocking > 0) return;
    if (!held && this.#stealing && this.#connection !== null) {
      // Out of the line, we can't ask again before we have left it.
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

  /** Resolves when the server has answered, or its connection has ended; never rejects. */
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
 * A server has no reason to refuse what we ask about locks; if it does, what we know of its state is wrong.
 * It drops the locks of a client whose connection ends, so after that we are of one mind again. What has
 * ended already stays so.
 */
function closeOnLockError(connection: Connection, error: unknown): void {
  connection.close(asOvsdbError(error));
}

/** All locks of a session. */
export class LockManager {
  readonly #locks = new Map<string, SessionLock>();
  #connection: Connection | null = null;
  #closeError: OvsdbError | null = null;

  /**
   * The lock of that name.
   *
   * @throws OvsdbError when the name is not an `<id>` (RFC 7047 §3.1), which servers refuse.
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

  /** The session is over. */
  closed(error: OvsdbError): void {
    this.#closeError = error;
    for (const lock of this.#locks.values()) lock.closed(error);
  }

  /** Takes `locked` and `stolen` of these locks; returns whether it was one of them. */
  notification(method: string, params: readonly JsonValue[]): boolean {
    if (method !== "locked" && method !== "stolen") return false;
    const [name] = params;
    const lock = typeof name === "string" ? this.#locks.get(name) : undefined;
    lock?.onNotification(method === "locked");
    return lock !== undefined;
  }
}
