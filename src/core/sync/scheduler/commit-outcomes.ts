/** Handles commit outcomes: decides which work items are retried, when, and in which batches. */
import type { DatabaseName } from "#core/model/index";
import { groupByKeys } from "#core/model/index";
import { OWNER_COLUMN } from "#core/model/rbac/index";
import { suggestCommand } from "#core/util/suggested-commands";
import type { ControllerView } from "../plan/controller-view.ts";
import type { CommitOutcome, PlannedOperation, PlannedTransaction } from "../plan/index.ts";
import { hasTunnelKeyConflict } from "../plan/index.ts";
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

/** The retry interval for a server that accepts no writes. */
const UNAVAILABLE_RETRY_MS = 1000;
/**
 * The number of consecutive "not owner" errors after which the failure is considered persistent. This error
 * occurs when a lock assertion fails on the server but the controller has not been notified that it lost the
 * lock.
 */
const PERSISTENT_LOCK_FAILURES = 3;

/** The number of consecutive permission errors after which a work item counts as stalled. */
const PERSISTENT_DENIALS = 3;

/** Totals since the scheduler was created. */
export interface SchedulerCounters {
  /** The number of work items enqueued by watches and by full reconciliation passes. */
  enqueued: number;
  /** The number of full reconciliation passes that were requested. */
  fullPasses: number;
  /**
   * The number of work items that were planned. `rowsRead` is the number of rows read while planning them.
   */
  planned: number;
  rowsRead: number;
  /** The number of committed transactions. `refused` counts refused transactions. */
  committed: number;
  refused: number;
}

export interface CommitOutcomeHandlerOptions {
  readonly view: ControllerView;
  readonly queue: WorkQueue;
  readonly backoff: BackoffQueue;
  readonly damper: WriteConflictDamper;
  readonly counters: SchedulerCounters;
  readonly problems: ProblemReporter;
}

/** Checks whether the given operations require a lock on their target server. */
function needsLock(database: DatabaseName, operations: readonly PlannedOperation[]): boolean {
  return database === "sb" || operations.some(({ leader }) => leader);
}

/** Returns a key that is equal for work items whose writes need the same RBAC permissions. */
function getPermissionKey({ operations }: TransactionPart): string {
  const keys = operations.map((operation) => [
    operation.kind,
    operation.table,
    "old" in operation ? operation.old[OWNER_COLUMN] : "",
    operation.kind === "update" ? Object.keys({ ...operation.columns, ...operation.keys }) : "",
  ]);
  return [...new Set(keys.map(String))].join(" ");
}

export class CommitOutcomeHandler {
  readonly #options: CommitOutcomeHandlerOptions;
  readonly #backoff: BackoffQueue;
  readonly #counters: SchedulerCounters;
  /** The number of consecutive "not owner" errors for each database. */
  readonly #lockFailures = new Map<DatabaseName, number>();
  /**
   * The work item that is used to report each database's outage. Using a single item avoids reporting the
   * outage once per item.
   */
  readonly #outageReporters = new Map<DatabaseName, WorkItemState>();
  /** For each database that accepts no writes, the error and the work items of the last transaction. */
  readonly #writeFailures = new Map<DatabaseName, { text: string; items: Set<WorkItemState> }>();
  /** The number of consecutive permission errors for each work item. */
  readonly #denials = new WeakMap<WorkItemState, number>();

  constructor(options: CommitOutcomeHandlerOptions) {
    this.#options = options;
    this.#backoff = options.backoff;
    this.#counters = options.counters;
  }

  /** Applies the outcome of a transaction to its work items. */
  handle(
    transaction: PlannedTransaction,
    parts: readonly TransactionPart[],
    outcome: CommitOutcome,
    now: number,
  ): void {
    const { database } = transaction;
    const { status } = outcome;
    const items = parts.map(({ item }) => item);
    this.#updateWriteFailure(database, items, outcome);
    if (status === "committed" || status === "unchanged") this.#handleCommitted(database, parts, now);
    else if (status === "notLocked") this.#handleNotLocked(database, parts, outcome, now);
    else if (status === "unavailable") this.#handleUnavailable(database, items, outcome, now);
    else if (outcome.denied === true) this.#handleDenied(database, parts, outcome, now);
    else if (status !== "unknown") this.#handleRejected(database, parts, outcome, now);
    for (const item of items) this.#backoff.completeTransaction(item, transaction);
  }

  /** Returns the error of a database that accepts no writes, as long as the failed writes are still needed. */
  getWriteFailure(database: DatabaseName): string | null {
    const failure = this.#writeFailures.get(database);
    if (failure === undefined) return null;
    for (const item of failure.items) if (this.#options.queue.has(item)) return failure.text;
    this.#writeFailures.delete(database);
    return null;
  }

  #updateWriteFailure(database: DatabaseName, items: readonly WorkItemState[], outcome: CommitOutcome): void {
    const { status, text = status } = outcome;
    if (status === "unavailable") this.#writeFailures.set(database, { text, items: new Set(items) });
    else if (status === "committed") this.#writeFailures.delete(database);
    // Any other outcome clears the failure only for this transaction's items. The server validates a
    // transaction before it writes, so a rejection does not show that the server can write again.
    else for (const item of items) this.#writeFailures.get(database)?.items.delete(item);
  }

  #handleCommitted(database: DatabaseName, parts: readonly TransactionPart[], now: number): void {
    this.#counters.committed++;
    this.#outageReporters.delete(database);
    if (parts.some(({ operations }) => needsLock(database, operations))) this.#lockFailures.delete(database);
    const { damper } = this.#options;
    const conflicting: WorkItemState[] = [];
    for (const { item, operations } of parts) {
      recordAccepted(item, database);
      if (damper.recordCommit(item, database, operations, now, parts.length)) conflicting.push(item);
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
   * Handles a failed lock assertion. Usually the controller has lost the lock and has not received the
   * notification yet. If the error persists, one server granted the lock and a different server is receiving
   * the transactions. Work items that need the lock then back off, and the other items continue.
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

  /**
   * Handles a transaction that failed because the server is not accepting writes. The failure is not caused
   * by any work item, so all items are retried at a fixed interval.
   */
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
   * Handles a permission error. The error usually applies to every row of the same kind, so bisection would
   * send one transaction per row. Instead, the work items are grouped by the permissions that they need, and a
   * group that is denied backs off as a whole.
   */
  #handleDenied(
    database: DatabaseName,
    parts: readonly TransactionPart[],
    outcome: CommitOutcome,
    now: number,
  ): void {
    this.#counters.refused++;
    const listItems = (group: readonly TransactionPart[]) => group.map(({ item }) => item);
    const items = listItems(parts);
    for (const item of items) recordRejected(item, database);
    const groups = [...groupByKeys(parts, (part) => [getPermissionKey(part)]).values()];
    if (groups.length > 1) {
      for (const group of groups) this.#backoff.retryTogether(database, listItems(group));
      return;
    }
    const times = 1 + items.reduce((most, item) => Math.max(most, this.#denials.get(item) ?? 0), 0);
    for (const item of items) {
      this.#denials.set(item, times);
      setPersistent(item, times >= PERSISTENT_DENIALS);
    }
    this.#backoff.retryTogether(database, items, now + computeBackoffMs(times));
    const lacksOwner = parts[0]?.operations.some(
      (operation) => "old" in operation && operation.old[OWNER_COLUMN] === "",
    );
    const fix = lacksOwner
      ? `the row has no owner; to assign owners, run: ${suggestCommand("rbac", "enable")}`
      : `to check the role, run: ${suggestCommand("rbac", "status")}`;
    this.#options.problems.report(items, `${database}: ${outcome.text ?? outcome.status} (${fix})`);
  }

  /**
   * Handles a rejected transaction. The first rejection is usually caused by a race, so all work items are
   * planned again. If the same batch is rejected again, it is split in half. An item that is rejected on its
   * own backs off.
   *
   * A tunnel key conflict never counts as a failure. Zones that join a transit switch at the same time can
   * choose the same key, and only one of them succeeds in each attempt.
   */
  #handleRejected(
    database: DatabaseName,
    parts: readonly TransactionPart[],
    outcome: CommitOutcome,
    now: number,
  ): void {
    this.#counters.refused++;
    const items = parts.map(({ item }) => item);
    const isRepeated = items.some((item) => item.rejectedBy.includes(database));
    for (const item of items) recordRejected(item, database);
    const [first] = items;
    if (first === undefined || !isRepeated) return;
    const losers = parts
      .filter(({ operations }) =>
        operations.some((operation) => hasTunnelKeyConflict(this.#options.view, operation)),
      )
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
