/**
 * Controllers that start together, or connect again together, read their routes one after the other.
 *
 * A server answers all that it was asked before it does anything else: with a dump for each zone it misses
 * heartbeats and probes, its clients give up, and ask anew. The line is a lock of the server that is read
 * from; a relay has its own. It is a courtesy and guards no data, so nobody depends on its holder.
 */
import type { Connection, JsonValue, Session } from "ovsdb-client-ts";
import { isJsonObject } from "ovsdb-client-ts";

export const INITIAL_SYNC_LOCK = "ovn_ic_dump";

/**
 * Patience is counted in rounds. One lasts so many milliseconds, or until the server has answered an echo:
 * while it is busy with those ahead, to give up would only make that worse.
 */
const POLL_INTERVAL_MS = 100;

/** How many, is chosen by chance between these: who gives up is not to do so with all others. */
const MIN_WAIT_POLLS = 10;
const MAX_WAIT_POLLS = 50;

/** Milliseconds that a turn lasts at most: rows that a relay is to send may wait for its source. */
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

  /** Whether something waits for its turn, or is not done yet. */
  get busy(): boolean {
    return this.#users > 0;
  }

  /** Does something when it is our turn; at once without a connection. Calls that overlap share one. */
  async runExclusive(work: () => Promise<void> | void): Promise<void> {
    const hold = this.#join();
    this.#users++;
    await hold?.acquired;
    const done = (async () => work())().finally(() => this.#users--);
    await waitAtMost(done, MAX_HOLD_MS);
    if (hold !== null && --hold.users === 0)
      hold.connection.request("unlock", [INITIAL_SYNC_LOCK]).catch(() => {});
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

  /** Not by a `Lock`, which ends the connection when it is refused: backups and read-only remotes do that. */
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
        notification: (method, [name]) => method === "locked" && name === INITIAL_SYNC_LOCK && end(),
      });
      const poll = (response: Promise<unknown>) => {
        const answered = response.catch(end);
        timer = setTimeout(async () => {
          await answered;
          if (--pollsLeft > 0) poll(connection.request("echo", []));
          else end();
        }, POLL_INTERVAL_MS);
      };
      poll(connection.request("lock", [INITIAL_SYNC_LOCK]).then((reply) => isQueued(reply) || end()));
    });
  }
}

/** Resolves when something has ended, however it did, or after so many milliseconds. */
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
