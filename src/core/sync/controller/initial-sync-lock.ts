/**
 * Serializes the route dumps of controllers that start or reconnect at the same time.
 *
 * The server handles all pending requests before other work. If every zone requests a dump at once, the
 * server misses heartbeats and probes, so clients disconnect and request their dumps again.
 *
 * The lock is taken on the server or relay that sends the dump. It is advisory and protects no data, so a
 * waiting controller proceeds without it after a timeout.
 */
import type { JsonValue, Session } from "ovsdb-client-ts";
import type { Connection } from "ovsdb-client-ts/internal";
import { isJsonObject } from "ovsdb-client-ts/internal";

export const INITIAL_SYNC_LOCK = "ovn_ic_dump";

/**
 * The minimum duration of one poll for the initial sync lock. The lock timeout is measured in polls. A poll
 * does not end until the server has answered an echo request. The timeout is therefore longer on a busy
 * server, where another dump would increase the load.
 */
const POLL_INTERVAL_MS = 100;

/**
 * The range for the number of polls that a controller makes while waiting for the lock. Each controller picks
 * a random number in this range, so that the controllers do not all time out together.
 */
const MIN_WAIT_POLLS = 10;
const MAX_WAIT_POLLS = 50;

/**
 * The maximum time to hold the lock. The limit is needed because a dump can stall while a relay waits for its
 * upstream server.
 */
const MAX_HOLD_MS = MAX_WAIT_POLLS * POLL_INTERVAL_MS;

interface LockHold {
  readonly connection: Connection;
  readonly acquired: Promise<void>;
  users: number;
}

export class InitialSyncLock {
  readonly #session: Session;
  #hold: LockHold | null = null;
  #users = 0;

  constructor(session: Session) {
    this.#session = session;
  }

  /** Whether any call to `runExclusive` is waiting or running. */
  get busy(): boolean {
    return this.#users > 0;
  }

  /** Runs `work` under the lock, or immediately if disconnected. Overlapping calls share the lock. */
  async runExclusive(work: () => Promise<void> | void): Promise<void> {
    const hold = this.#join();
    this.#users++;
    await hold?.acquired;
    const done = (async () => work())().finally(() => this.#users--);
    await waitAtMost(done, MAX_HOLD_MS);
    if (hold !== null) {
      hold.users--;
      if (hold.users === 0) hold.connection.request("unlock", [INITIAL_SYNC_LOCK]).catch(() => {});
    }
    await done;
  }

  #join(): LockHold | null {
    const { connection } = this.#session;
    if (connection === null) return null;
    if (this.#hold?.connection !== connection || this.#hold.users === 0)
      this.#hold = { connection, acquired: this.#acquire(connection), users: 0 };
    this.#hold.users++;
    return this.#hold;
  }

  /**
   * Requests the lock without using the `Lock` class. That class disconnects if the server rejects a lock
   * request. Backup servers and read-only remotes always reject lock requests.
   */
  #acquire(connection: Connection): Promise<void> {
    return new Promise((resolve) => {
      let pollsLeft = MIN_WAIT_POLLS + Math.random() * (MAX_WAIT_POLLS - MIN_WAIT_POLLS);
      let timer: NodeJS.Timeout;
      const end = () => {
        pollsLeft = 0;
        clearTimeout(timer);
        detach();
        resolve();
      };
      const detach = this.#session.attach({
        up: () => {},
        down: end,
        notification: (method, [name]) => {
          if (method === "locked" && name === INITIAL_SYNC_LOCK) end();
        },
      });
      const poll = (response: Promise<unknown>) => {
        const answered = response.catch(end);
        timer = setTimeout(async () => {
          await answered;
          pollsLeft--;
          if (pollsLeft > 0) poll(connection.request("echo", []));
          else end();
        }, POLL_INTERVAL_MS);
      };
      const lockResponse = connection.request("lock", [INITIAL_SYNC_LOCK]).then((reply) => {
        if (!isQueued(reply)) end();
      });
      poll(lockResponse);
    });
  }
}

/** Resolves when `done` settles or the timeout expires. */
function waitAtMost(done: Promise<void>, milliseconds: number): Promise<void> {
  return new Promise((resolve) => {
    const end = () => {
      clearTimeout(timer);
      resolve();
    };
    const timer = setTimeout(end, milliseconds).unref();
    done.then(end, end);
  });
}

function isQueued(reply: JsonValue): boolean {
  return isJsonObject(reply) && reply["locked"] === false;
}
