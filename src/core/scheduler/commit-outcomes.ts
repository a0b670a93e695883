/**
 * What servers' answers mean for the units of a transaction: which are done, which are tried again, when, and
 * with whom.
 */
import type { DatabaseName, ZoneView } from "../model/index.ts";
import type { CommitOutcome, PlannedOperation, PlannedTransaction } from "../reconcile/index.ts";
import { hasTunnelKeyConflict } from "../reconcile/index.ts";
import type { BackoffQueue } from "./backoff-queue.ts";
import { computeBackoffMs } from "./backoff-queue.ts";
import type { TransactionPart } from "./planning-round.ts";
import type { ProblemReporter } from "./problem-reporter.ts";
import type { WorkItemState } from "./work-item-state.ts";
import {
  MAX_CONSECUTIVE_COMMITS,
  recordAccepted,
  recordRejected,
  recordUnavailable,
  setPersistent,
} from "./work-item-state.ts";
import type { WorkQueue } from "./work-queue.ts";
import type { WriteConflictDamper } from "./write-conflict-damper.ts";

/** Milliseconds after which a server that could write nothing is asked again. */
const UNAVAILABLE_RETRY_MS = 1000;
/** Refusals for a lock that we hold as far as we know, after which that is no passing thing. */
const PERSISTENT_LOCK_FAILURES = 3;

/** What was done since the start. */
export interface SchedulerCounters {
  /** Units named by feeds and full passes. */
  enqueued: number;
  /** Full passes asked for. */
  fullPasses: number;
  /** Units planned, and rows read for it. */
  planned: number;
  rowsRead: number;
  /** Transactions. */
  committed: number;
  refused: number;
}

export interface CommitOutcomeHandlerOptions {
  readonly view: ZoneView;
  readonly queue: WorkQueue;
  readonly backoff: BackoffQueue;
  readonly damper: WriteConflictDamper;
  readonly counters: SchedulerCounters;
  readonly problems: ProblemReporter;
}

/** Whether operations depend on a lock that their own server has granted. */
function needsLock(database: DatabaseName, operations: readonly PlannedOperation[]): boolean {
  return database === "sb" || operations.some(({ leader }) => leader);
}

export class CommitOutcomeHandler {
  readonly #options: CommitOutcomeHandlerOptions;
  readonly #backoff: BackoffQueue;
  readonly #counters: SchedulerCounters;
  /** How often a server said in a row that we don't hold its lock. */
  readonly #lockFailures = new Map<DatabaseName, number>();
  /** The unit that is named for all while a server can write nothing. */
  readonly #outageReporters = new Map<DatabaseName, WorkItemState>();

  constructor(options: CommitOutcomeHandlerOptions) {
    this.#options = options;
    this.#backoff = options.backoff;
    this.#counters = options.counters;
  }

  /** Takes in how a transaction ended, for the units that are in it. */
  handle(
    transaction: PlannedTransaction,
    parts: readonly TransactionPart[],
    outcome: CommitOutcome,
    now: number,
  ): void {
    const { database } = transaction;
    const { status } = outcome;
    const items = parts.map(({ item }) => item);
    if (status === "committed" || status === "unchanged") this.#handleCommitted(database, parts, now);
    else if (status === "notLocked") this.#handleNotLocked(database, parts, outcome, now);
    else if (status === "unavailable") this.#handleUnavailable(database, items, outcome, now);
    else if (status !== "unknown") this.#handleRejected(database, parts, outcome, now);
    for (const item of items) this.#backoff.completeTransaction(item, transaction);
  }

  #handleCommitted(database: DatabaseName, parts: readonly TransactionPart[], now: number): void {
    this.#counters.committed++;
    this.#outageReporters.delete(database);
    if (parts.some(({ operations }) => needsLock(database, operations))) this.#lockFailures.delete(database);
    const { damper } = this.#options;
    const conflicting: WorkItemState[] = [];
    for (const { item, operations } of parts) {
      recordAccepted(item, database);
      if (damper.recordCommit(item, database, operations, now)) conflicting.push(item);
      else if (item.commits > MAX_CONSECUTIVE_COMMITS && !damper.isAlternating(item, database, now)) {
        this.#backoff.add(item, now + computeBackoffMs(item.commits - MAX_CONSECUTIVE_COMMITS));
        this.#options.problems.report(
          [item],
          "not converging: transactions commit, but the desired state is not reached",
        );
      }
    }
    if (conflicting.length > 0) this.#options.problems.reportWriteConflict(conflicting, database, now);
  }

  /**
   * The server does not know that we hold a lock. As a rule that is true: the news are on their way. If it
   * stays so, the lock was granted by somebody who can't: what needs it waits longer and longer, and what
   * doesn't goes on without it.
   */
  #handleNotLocked(
    database: DatabaseName,
    parts: readonly TransactionPart[],
    outcome: CommitOutcome,
    now: number,
  ): void {
    const times = outcome.text === undefined ? 1 : (this.#lockFailures.get(database) ?? 0) + 1;
    if (outcome.text !== undefined) this.#lockFailures.set(database, times);
    const needing = parts.filter(({ operations }) => needsLock(database, operations)).map(({ item }) => item);
    const delayed = needing.length === 0 ? parts.map(({ item }) => item) : needing;
    for (const item of delayed) {
      this.#backoff.add(item, now + computeBackoffMs(times));
      setPersistent(item, times >= PERSISTENT_LOCK_FAILURES);
    }
    if (times >= PERSISTENT_LOCK_FAILURES)
      this.#options.problems.report(
        delayed,
        `${database}: ${outcome.text}, although the server granted the lock (check for a relay or a second server); writes that need the lock are delayed`,
      );
  }

  /** No unit is to blame, and all can go on as soon as the server can. */
  #handleUnavailable(
    database: DatabaseName,
    items: readonly WorkItemState[],
    outcome: CommitOutcome,
    now: number,
  ): void {
    this.#counters.refused++;
    const until = now + UNAVAILABLE_RETRY_MS;
    const { persistent = false } = outcome;
    this.#backoff.addOutage(database, { until, persistent });
    for (const item of items) {
      this.#backoff.add(item, until);
      recordUnavailable(item, database, persistent);
    }
    const before = this.#outageReporters.get(database);
    const reporter = before !== undefined && this.#options.queue.has(before) ? before : items[0];
    if (reporter === undefined) return;
    this.#outageReporters.set(database, reporter);
    this.#options.problems.report([reporter], `${database}: ${outcome.text ?? outcome.status}`);
  }

  /**
   * Once is normal: somebody was faster. Everything is planned anew then. What is refused again is split, and
   * what is refused alone has to wait.
   *
   * A lost race for a key is nobody's fault, however often: all zones that join a switch together want the
   * same one, and each time one of them gets it.
   */
  #handleRejected(
    database: DatabaseName,
    parts: readonly TransactionPart[],
    outcome: CommitOutcome,
    now: number,
  ): void {
    this.#counters.refused++;
    const items = parts.map(({ item }) => item);
    const isRepeated = items.some(({ rejectedBy }) => rejectedBy.includes(database));
    for (const item of items) recordRejected(item, database);
    const [first] = items;
    if (first === undefined || !isRepeated) return;
    const losers = parts
      .filter(({ operations }) => operations.some((one) => hasTunnelKeyConflict(this.#options.view, one)))
      .map(({ item }) => item);
    if (losers.length > 0) {
      this.#backoff.retryAfterKeyConflict(database, losers, now);
      return;
    }
    if (items.length === 1) {
      this.#backoff.backOffAfterSoloFailure(first, now);
      this.#options.problems.report([first], `${database}: ${outcome.text ?? outcome.status}`);
      return;
    }
    this.#backoff.bisect(database, items);
  }
}
