/**
 * The lock in IC-NB that a change holds from planning to its last commit (RFC 7047 §4.1.8). Two changes can each
 * be valid alone and cause an outage together, even if they write to different databases.
 *
 * The server releases the lock when the process dies. Each member of a cluster has its own locks, so the lock is on
 * the leader's control connection. A schema conversion keeps the connection open (ovsdb-server(7) §4.1.16).
 *
 * The timeout is meant for a holder that is stuck, not for a long queue, but the server does not report that the
 * queue has advanced. Therefore, each waiting client holds one of the progress locks, and each client that reaches
 * the front of the queue steals and returns all of them. The `stolen` notification restarts the timeout.
 */

import type { Lock, Session } from "ovsdb-client-ts";
import { OvsdbError, TimeoutError } from "ovsdb-client-ts";
import type { ConnectionLimits } from "#core/connection/connection-pool";
import { ConnectionPool } from "#core/connection/connection-pool";
import type { DatabaseServers } from "#core/connection/database-servers";
import type { DatabaseEndpoint } from "#core/connection/endpoints";
import { requestAndRelease } from "#core/connection/lock-probes";
import { isLeader } from "#core/connection/server-connection";
import { ConflictError } from "#core/model/tables/database-edit";
import type { Clock } from "#core/util/clock";
import { interruptibleSleep } from "#core/util/interruptible-sleep";
import type { Hint } from "#core/util/problem";
import { ProblemError } from "#core/util/problem";

/** The name of the lock in IC-NB. */
export const WRITER_LOCK = "ovn_ic_writer";

/**
 * The locks that notify waiting clients when the queue advances. Each waiting client holds one. If all are
 * taken, a further client still waits, but is not notified.
 */
const PROGRESS_LOCKS = Array.from({ length: 64 }, (_, i) => `${WRITER_LOCK}_progress_${i}`);

/** How long to look for the leader. This covers an election, and limits the delay if only followers are listed. */
const LEADER_WAIT_MS = 10_000;
const LEADER_POLL_INTERVAL_MS = 200;
const FORCE_HINT: Hint = {
  parts: ["with ", { option: "force" }, ", the change continues without the lock after the timeout"],
};

/** Thrown if the writer lock cannot be acquired in time. */
export class LockUnavailableError extends ProblemError {
  override readonly name = "LockUnavailableError";
}

/** Thrown if the writer lock was lost. Another writer may have committed a change since then. */
export class LockLostError extends ConflictError {
  override readonly name = "LockLostError";
}

/** An acquired writer lock. */
export interface WriterLock {
  /** @throws LockLostError unless the server confirms that the lock has been held without interruption */
  confirm(): Promise<void>;
  release(): Promise<void>;
}

/** The options of `acquireWriterLock`. */
export interface WriterLockOptions extends ConnectionLimits {
  /** The time limit for waiting behind one holder, and for each confirmation, in milliseconds. */
  readonly timeout: number;
  readonly signal?: AbortSignal | undefined;
  /**
   * If true, `timeout` limits the whole wait, and does not restart when the queue advances. Otherwise, any
   * client can prolong the wait by stealing the progress locks.
   */
  readonly isUrgent?: boolean;
  /** Called if another client holds the lock. */
  readonly onWaiting: () => void;
}

/** The pools on which a change holds or awaits the lock. A concurrent change needs a connection of its own. */
const poolsInUse = new WeakSet<ConnectionPool>();

/**
 * Acquires the writer lock. The server grants it in the order of the requests.
 *
 * @throws LockUnavailableError if IC-NB has no reachable leader, or if one client holds the lock for the whole timeout
 * @throws `signal.reason`
 */
export async function acquireWriterLock(
  icNb: DatabaseEndpoint,
  options: WriterLockOptions,
): Promise<WriterLock> {
  const { timeout, signal, pool: shared } = options;
  const pool = shared === undefined || poolsInUse.has(shared) ? new ConnectionPool(options) : shared;
  poolsInUse.add(pool);
  let lock: Lock | undefined;
  const release = async () => {
    // The reply is not awaited, because the server may be frozen.
    void lock?.release();
    poolsInUse.delete(pool);
    if (pool !== shared) await pool.close();
  };
  const turn = new QueueTurn(options, (shared ?? pool).clock);
  try {
    for (;;) {
      const session = await findLeader(pool.getServers("icNb", icNb), turn.remainingMs, signal);
      lock = session.lock(WRITER_LOCK);
      lock.request();
      try {
        // The server replies in order, so the reply to the lock request precedes this one.
        await session.request("echo", [], { timeout: turn.remainingMs, signal });
        if (!lock.held) await waitInQueue(session, lock, turn, options);
        return watchLock(session, lock, timeout, release);
      } catch (error) {
        if (!(error instanceof OvsdbError)) throw error;
        if (session.connected) throw describeHolder(session, timeout);
        if (turn.isOver) throw describeMissingLeader(error.message);
        await interruptibleSleep(LEADER_POLL_INTERVAL_MS, signal);
      }
    }
  } catch (error) {
    await release();
    throw error;
  }
}

/** The time for which a client waits behind one holder. */
class QueueTurn {
  /** Whether the server has queued the request. */
  isQueued = false;
  readonly #readTime: () => number;
  readonly #timeout: number;
  #start = performance.now();
  /** How many more times the timeout may restart. This limit keeps the total wait finite. */
  #restartsLeft: number;

  constructor({ timeout, isUrgent }: WriterLockOptions, clock: Clock) {
    const listPending = () => (this.isQueued ? ["another client holds it"] : []);
    this.#readTime = clock.startWait({ name: "writer lock", timeout, listPending });
    this.#timeout = timeout;
    this.#restartsLeft = isUrgent ? 0 : PROGRESS_LOCKS.length;
  }

  /** At least 1, because a timeout of 0 is unlimited. */
  get remainingMs(): number {
    return Math.max(1, this.#start + this.#timeout - this.#readTime());
  }

  get isOver(): boolean {
    return this.remainingMs === 1;
  }

  restart(): void {
    if (this.#restartsLeft <= 0) return;
    this.#restartsLeft--;
    this.#start = this.#readTime();
  }
}

async function findLeader(servers: DatabaseServers, limit: number, signal?: AbortSignal): Promise<Session> {
  const deadline = performance.now() + Math.min(limit, servers.allowForDistance(LEADER_WAIT_MS));
  do {
    const leader = await servers.findClient(isLeader, { timeout: deadline - performance.now(), signal });
    signal?.throwIfAborted();
    if (leader !== null) return leader.session;
    await interruptibleSleep(LEADER_POLL_INTERVAL_MS, signal);
  } while (performance.now() < deadline);
  signal?.throwIfAborted();
  throw describeMissingLeader(servers.createFailure().message);
}

/** Waits for a lock that another client holds, and then notifies the clients that are still waiting. */
async function waitInQueue(
  session: Session,
  lock: Lock,
  turn: QueueTurn,
  options: WriterLockOptions,
): Promise<void> {
  const { timeout, signal, isUrgent, onWaiting } = options;
  const progress = isUrgent ? null : await acquireProgressLock(session, options);
  // Restart the timeout when the progress lock is lost. Either the queue has advanced, or a disconnect has
  // reset the queue.
  const unsubscribe = progress?.onChange((held) => held || turn.restart());
  turn.isQueued = true;
  onWaiting();
  try {
    while (!lock.held)
      await lock.acquire({ signal, timeout: turn.remainingMs }).catch((error: unknown) => {
        if (!(error instanceof TimeoutError) || turn.isOver) throw error;
      });
  } finally {
    unsubscribe?.();
    void progress?.release();
  }
  // A failure of these requests is a failure of the connection, which `confirm` reports.
  for (const name of PROGRESS_LOCKS) requestAndRelease(session, name, "steal", { timeout }).catch(() => {});
}

/** Returns null if other clients hold all progress locks, or if the connection fails. */
async function acquireProgressLock(
  session: Session,
  { timeout, signal }: WriterLockOptions,
): Promise<Lock | null> {
  for (const name of PROGRESS_LOCKS) {
    const lock = session.lock(name);
    lock.request();
    const isConnected = await ping(session, timeout, signal);
    if (lock.held) return lock;
    void lock.release();
    if (!isConnected) break;
  }
  return null;
}

function watchLock(session: Session, lock: Lock, timeout: number, release: () => Promise<void>): WriterLock {
  // Record every loss of the lock. If another client steals and then releases the lock, this client gets it
  // back, so `lock.held` alone would not show the interruption.
  let wasLost = !lock.held;
  const unsubscribe = lock.onChange((held) => {
    wasLost ||= !held;
  });
  return {
    async confirm() {
      // A process that was busy or suspended may not have read the notice of the loss yet.
      if ((await ping(session, timeout)) && !wasLost) return;
      throw new LockLostError("lost the writer lock in IC-NB", {
        hints: [
          "check that IC-NB has a stable leader; in a very large deployment, increase its inactivity probe interval",
        ],
      });
    },
    release() {
      unsubscribe();
      return release();
    },
  };
}

async function ping(session: Session, timeout: number, signal?: AbortSignal): Promise<boolean> {
  try {
    await session.request("echo", [], { timeout, signal, wait: true });
    return true;
  } catch (error) {
    if (error instanceof OvsdbError) return false;
    throw error;
  }
}

function describeMissingLeader(reason: string): LockUnavailableError {
  return new LockUnavailableError(`cannot acquire the writer lock in IC-NB: ${reason}`, {
    code: "unreachable",
    hints: ["the lock needs the leader: list all cluster members as remotes, and no relay", FORCE_HINT],
  });
}

function describeHolder(session: Session, timeout: number): LockUnavailableError {
  return new LockUnavailableError(
    `cannot acquire the writer lock in IC-NB: another command still holds it after ${timeout / 1000} s`,
    {
      code: "conflict",
      hints: [
        {
          parts: [
            "if that command plans a large change, increase ",
            { option: "timeout" },
            "; if it is suspended, resume or kill it",
          ],
        },
        {
          text: `to disconnect an unknown holder, run on the server of ${session.remote}`,
          argv: ["ovn-appctl", "-t", "/var/run/ovn/ovn_ic_nb_db.ctl", "ovsdb-server/reconnect"],
        },
        FORCE_HINT,
      ],
    },
  );
}
