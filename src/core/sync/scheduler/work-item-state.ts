/**
 * The state machine of a work item. Only the functions in this file modify an item, and invalid transitions
 * throw. An item that is up to date has no state.
 *
 * - queued: the item is planned once the time `from` has passed. If the plan is empty, the item is removed.
 *   If the plan has operations, the item goes in flight (`markSent`). If the write must be delayed, the item
 *   stays queued.
 * - in flight: the item is waiting for its transactions. After the last reply (`markCompleted`), the item is
 *   quarantined or queued. It is queued even on success, because only an empty plan proves that the item is
 *   up to date. `insertion-tracker.ts` defines the exception.
 * - quarantined: the item was part of a batch that was rejected twice. Its group is planned separately from
 *   other items (`backoff-queue.ts`), and planning returns the item to the queued phase (`markPlanning`).
 *
 * In any phase, a row change that affects the item cancels its delay (`deferUntil` with 0).
 */
import type { DatabaseName } from "#core/model/index";
import type { PlannedTransaction, WorkItem, WorkItemProblem } from "../plan/index.ts";

/**
 * A group of work items that get their own transaction, so that the item that causes a rejection can be
 * isolated.
 */
export interface QuarantineGroup {
  readonly database: DatabaseName;
  /**
   * The work items that were in the group when the group was created. An item may have left the group since
   * then. Use `getQuarantineGroup` to get an item's current group.
   */
  readonly items: readonly WorkItemState[];
}

/** The phase of a work item. `from` is the earliest planning time in monotonic milliseconds; 0 means now. */
export type WorkItemPhase =
  | { readonly name: "queued"; readonly from: number }
  | {
      readonly name: "in flight";
      readonly from: number;
      readonly transactions: readonly PlannedTransaction[];
      readonly group: QuarantineGroup | null;
    }
  | { readonly name: "quarantined"; readonly from: number; readonly group: QuarantineGroup };

/** The recent commit outcomes of a work item. */
interface CommitHistory {
  /**
   * The databases that have rejected the item since its last success. `soloFailures` counts the rejected
   * transactions that contained only this item.
   */
  readonly rejectedBy: readonly DatabaseName[];
  readonly soloFailures: number;
  readonly lastRejectedBy: DatabaseName | null;
  /** The number of times this work item has been committed since its plan was last empty. */
  readonly commits: number;
  readonly problem: WorkItemProblem | null;
  /**
   * Whether the problem persists despite retries. This is true for write conflicts, denied locks and
   * read-only servers.
   */
  readonly persistent: boolean;
}

export type WorkItemState = WorkItem & { readonly phase: WorkItemPhase } & CommitHistory;

const DUE_NOW: WorkItemPhase = { name: "queued", from: 0 };
const NO_DATABASES: readonly DatabaseName[] = [];

/**
 * The maximum number of consecutive commits for a work item. If the item still needs changes after this many
 * commits, it backs off.
 */
export const MAX_CONSECUTIVE_COMMITS = 10;
/**
 * A work item is considered stalled after this many rejected transactions. Only transactions that contained
 * no other work item are counted.
 */
const PERSISTENT_FAILURE_COUNT = 3;

/** Creates the state of a work item that can be planned immediately. */
export function createItemState({ reconciler, key }: WorkItem): WorkItemState {
  return {
    reconciler,
    key,
    phase: DUE_NOW,
    rejectedBy: NO_DATABASES,
    soloFailures: 0,
    lastRejectedBy: null,
    commits: 0,
    problem: null,
    persistent: false,
  };
}

/** Checks whether an item is queued and its delay has passed. */
export function isDue({ phase }: WorkItemState, now: number): boolean {
  return phase.name === "queued" && phase.from <= now;
}

export function isInFlight({ phase }: WorkItemState): boolean {
  return phase.name === "in flight";
}

/**
 * Returns the quarantine group of a work item, or null. For an item in flight, returns the group that the
 * item will join when its transactions complete.
 */
export function getQuarantineGroup({ phase }: WorkItemState): QuarantineGroup | null {
  return phase.name === "queued" ? null : phase.group;
}

/** Records that planning starts. Throws if the item is in flight. */
export function markPlanning(item: WorkItemState): void {
  if (item.phase.name === "in flight") throw createTransitionError(item, "planned");
  if (item.phase !== DUE_NOW) asMutable(item).phase = DUE_NOW;
}

/** Records that the item's operations were added to a transaction. */
export function markSent(item: WorkItemState, transaction: PlannedTransaction): void {
  const { phase } = item;
  if (phase.name === "quarantined") throw createTransitionError(item, "sent");
  const next: WorkItemPhase = {
    name: "in flight",
    from: 0,
    transactions: phase.name === "queued" ? [transaction] : [...phase.transactions, transaction],
    group: null,
  };
  asMutable(item).phase = next;
}

/**
 * Records that one of a work item's transactions has completed. After its last transaction completes, the
 * item is queued or quarantined.
 */
export function markCompleted(item: WorkItemState, transaction: PlannedTransaction): void {
  const { phase } = item;
  if (phase.name !== "in flight" || !phase.transactions.includes(transaction))
    throw createTransitionError(item, "completed");
  const { from, group, transactions } = phase;
  if (transactions.length > 1)
    asMutable(item).phase = { ...phase, transactions: transactions.filter((other) => other !== transaction) };
  else if (group !== null) asMutable(item).phase = { name: "quarantined", from, group };
  else asMutable(item).phase = from === 0 ? DUE_NOW : { name: "queued", from };
}

/** Sets the earliest time at which the item is planned. */
export function deferUntil(item: WorkItemState, from: number): void {
  if (item.phase.from !== from) asMutable(item).phase = { ...item.phase, from };
}

/** Assigns the item to a quarantine group. */
export function markQuarantined(item: WorkItemState, group: QuarantineGroup): void {
  const { phase } = item;
  if (phase.name === "in flight") asMutable(item).phase = { ...phase, group };
  else asMutable(item).phase = { name: "quarantined", from: phase.from, group };
}

/** Records that a database committed the item's operations. */
export function recordAccepted(item: WorkItemState, database: DatabaseName): void {
  const record = asMutable(item);
  record.commits++;
  record.persistent = false;
  // Do not clear the item's failure history if the last rejection came from a different database.
  if (item.lastRejectedBy !== null && item.lastRejectedBy !== database) return;
  record.rejectedBy = NO_DATABASES;
  record.soloFailures = 0;
  record.lastRejectedBy = null;
  record.problem = null;
}

/** Records that a database rejected a transaction that included the item. */
export function recordRejected(item: WorkItemState, database: DatabaseName): void {
  if (!item.rejectedBy.includes(database)) asMutable(item).rejectedBy = [...item.rejectedBy, database];
  asMutable(item).lastRejectedBy = database;
}

/** Records a database outage. An outage does not count as a rejection of the work item. */
export function recordUnavailable(item: WorkItemState, database: DatabaseName, persistent: boolean): void {
  asMutable(item).lastRejectedBy ??= database;
  asMutable(item).persistent = persistent;
}

/** Records a repeated rejection of a transaction that contained only this item. */
export function recordSoloFailure(item: WorkItemState): void {
  asMutable(item).soloFailures++;
}

export function setProblem(item: WorkItemState, problem: WorkItemProblem): void {
  asMutable(item).problem = problem;
}

export function setPersistent(item: WorkItemState, persistent: boolean): void {
  asMutable(item).persistent = persistent;
}

/** Checks whether an item is delayed by a problem that retries alone will not fix. */
export function isStalled({ phase, problem, persistent, soloFailures, commits }: WorkItemState): boolean {
  if (phase.name === "in flight" || phase.from === 0) return false;
  // Check `persistent` before `problem`, because an outage stalls many work items but sets `problem` on only
  // one of them.
  if (persistent) return true;
  if (problem === null) return false;
  return (
    soloFailures >= PERSISTENT_FAILURE_COUNT ||
    commits >= MAX_CONSECUTIVE_COMMITS + PERSISTENT_FAILURE_COUNT ||
    phase.from === Number.POSITIVE_INFINITY
  );
}

function asMutable(item: WorkItemState): {
  -readonly [F in keyof CommitHistory | "phase"]: WorkItemState[F];
} {
  return item;
}

function createTransitionError({ reconciler, key, phase }: WorkItemState, transition: string): Error {
  return new Error(`work item ${reconciler.name} ${key} cannot be ${transition} while it is ${phase.name}`);
}
