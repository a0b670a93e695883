/**
 * Controllers that start together, or connect again together, read their routes one after the other.
 *
 * A server answers all that it was asked before it does anything else: with a dump for each zone it misses
 * heartbeats and probes, its clients give up, and ask anew. The line is a lock of the server that is read
 * from; a relay has its own. It is a courtesy and guards no data, so nobody depends on its holder.
 */
import type { Connection, JsonValue, Session } from "ovsdb-client-ts";
import { isJsonObject } from "ovsdb-client-ts";

export const TURN_LOCK = "ovn_ic_dump";

/**
 * Patience is counted in rounds. One lasts so many milliseconds, or until the server has answered an echo:
 * while it is busy with those ahead, to give up would only make that worse.
 */
const ROUND = 100;

/** How many, is chosen by chance between these: who gives up is not to do so with all others. */
const LEAST = 10;
const MOST = 50;

/** Milliseconds that a turn lasts at most: rows that a relay is to send may wait for its source. */
const LONGEST = MOST * ROUND;

interface Turn {
  readonly connection: Connection;
  readonly come: Promise<void>;
  takers: number;
}

export class Turns {
  readonly #session: Session;
  #turn: Turn | null = null;
  #takers = 0;

  constructor(session: Session) {
    this.#session = session;
  }

  /** Whether something waits for its turn, or is not done yet. */
  get busy(): boolean {
    return this.#takers > 0;
  }

  /** Does something when it is our turn; at once without a connection. Calls that overlap share one. */
  async take(work: () => Promise<void> | void): Promise<void> {
    const turn = this.#join();
    this.#takers++;
    await turn?.come;
    const done = (async () => work())().finally(() => this.#takers--);
    await within(done, LONGEST);
    if (turn !== null && --turn.takers === 0) turn.connection.request("unlock", [TURN_LOCK]).catch(() => {});
    await done;
  }

  #join(): Turn | null {
    const { connection } = this.#session;
    if (connection === null) return null;
    if (this.#turn?.connection !== connection || this.#turn.takers === 0)
      this.#turn = { connection, come: this.#standInLine(connection), takers: 0 };
    this.#turn.takers++;
    return this.#turn;
  }

  /** Not by a `Lock`, which ends the connection when it is refused: backups and read-only remotes do that. */
  #standInLine(connection: Connection): Promise<void> {
    return new Promise((resolve) => {
      let rounds = LEAST + Math.random() * (MOST - LEAST);
      let timer: NodeJS.Timeout;
      const end = () => {
        rounds = 0;
        clearTimeout(timer);
        detach();
        resolve();
      };
      const detach = this.#session.attach({
        up: () => {},
        down: end,
        notification: (method, [name]) => method === "locked" && name === TURN_LOCK && end(),
      });
      const round = (answer: Promise<unknown>) => {
        const answered = answer.catch(end);
        timer = setTimeout(async () => {
          await answered;
          if (--rounds > 0) round(connection.request("echo", []));
          else end();
        }, ROUND);
      };
      round(connection.request("lock", [TURN_LOCK]).then((reply) => isInLine(reply) || end()));
    });
  }
}

/** Resolves when something has ended, however it did, or after so many milliseconds. */
function within(done: Promise<void>, milliseconds: number): Promise<void> {
  return new Promise((resolve) => {
    const end = () => {
      clearTimeout(timer);
      resolve();
    };
    const timer = setTimeout(end, milliseconds).unref();
    done.then(end, end);
  });
}

function isInLine(reply: JsonValue): boolean {
  return isJsonObject(reply) && reply["locked"] === false;
}
