/**
 * One unit's life. Nothing but the functions here assigns a field of a unit; one that doesn't fit the phase
 * throws.
 *
 * Phases, and what leaves each. A unit that is not known is clean: nothing is to be done, and nothing kept.
 * - queued: to be planned from some time on. An empty plan → clean; operations → in flight (`markSent`);
 *   nothing that may be written now → queued later.
 * - in flight: its operations are in transactions without an answer. What comes after them is noted
 *   meanwhile: from when it is due, and in what group it is quarantined. All answered (`markCompleted`) →
 *   quarantined or queued: after a success too, since only an empty plan proves that it is done.
 * - quarantined: it was in a transaction that the server refused twice. It waits for the turn of its group,
 *   which is planned apart from all others (`backoff-queue.ts`). Its turn has come (`markPlanning`) → queued.
 *
 * A changed row that feeds it makes it due at once, from any phase (`deferUntil` until 0).
 */
import type { DatabaseName } from "../model/index.ts";
import type { PlannedTransaction, WorkItem, WorkItemProblem } from "../reconcile/index.ts";

/**
 * Units to be planned together, and apart from all others, since one of them spoils their transaction with a
 * database.
 */
export interface QuarantineGroup {
  readonly database: DatabaseName;
  /** Those that were in it at the beginning: `getQuarantineGroup` tells who still is. */
  readonly items: readonly WorkItemState[];
}

/** `from`: in milliseconds of the clock that the engine is told; 0 is at once. */
export type WorkItemPhase =
  | { readonly name: "queued"; readonly from: number }
  | {
      readonly name: "in flight";
      readonly from: number;
      readonly transactions: readonly PlannedTransaction[];
      readonly group: QuarantineGroup | null;
    }
  | { readonly name: "quarantined"; readonly from: number; readonly group: QuarantineGroup };

/** What servers have said of a unit lately. */
interface CommitHistory {
  /** Since the last success: who has refused it, how often it was alone then, and who was the last. */
  readonly rejectedBy: readonly DatabaseName[];
  readonly soloFailures: number;
  readonly lastRejectedBy: DatabaseName | null;
  /** Commits since the last empty plan. */
  readonly commits: number;
  readonly problem: WorkItemProblem | null;
  /**
   * Whether the problem is one that more attempts don't solve: somebody keeps changing back what it writes,
   * or the server denies a lock, or is read-only.
   */
  readonly persistent: boolean;
}

export type WorkItemState = WorkItem & { readonly phase: WorkItemPhase } & CommitHistory;

const DUE_NOW: WorkItemPhase = { name: "queued", from: 0 };
const NO_DATABASES: readonly DatabaseName[] = [];

/** Commits of a unit in a row, without an empty plan between them, after which it is slowed down. */
export const MAX_CONSECUTIVE_COMMITS = 10;
/** Refusals of a unit alone, after which it is not expected to be accepted by and by. */
const PERSISTENT_FAILURE_COUNT = 3;

/** A unit that is due. */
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

/** Whether it may be planned, as far as its own life is concerned. */
export function isDue({ phase }: WorkItemState, now: number): boolean {
  return phase.name === "queued" && phase.from <= now;
}

export function isInFlight({ phase }: WorkItemState): boolean {
  return phase.name === "in flight";
}

/** The group that it is in, or will be when it is answered. */
export function getQuarantineGroup({ phase }: WorkItemState): QuarantineGroup | null {
  return phase.name === "queued" ? null : phase.group;
}

/** It is about to be planned. */
export function markPlanning(item: WorkItemState): void {
  if (item.phase.name === "in flight") throw createTransitionError(item, "planned");
  if (item.phase !== DUE_NOW) asMutable(item).phase = DUE_NOW;
}

/** Operations of its plan are in a transaction. */
export function markSent(item: WorkItemState, transaction: PlannedTransaction): void {
  const { phase } = item;
  if (phase.name === "quarantined") throw createTransitionError(item, "sent");
  const before = phase.name === "queued" ? [] : phase.transactions;
  const next: WorkItemPhase = {
    name: "in flight",
    from: 0,
    transactions: [...before, transaction],
    group: null,
  };
  asMutable(item).phase = next;
}

/** A transaction was answered. Where no other one is left, what comes next begins. */
export function markCompleted(item: WorkItemState, transaction: PlannedTransaction): void {
  const { phase } = item;
  if (phase.name !== "in flight" || !phase.transactions.includes(transaction))
    throw createTransitionError(item, "completed");
  const transactions = phase.transactions.filter((one) => one !== transaction);
  const { from, group } = phase;
  if (transactions.length > 0) asMutable(item).phase = { ...phase, transactions };
  else if (group !== null) asMutable(item).phase = { name: "quarantined", from, group };
  else asMutable(item).phase = from === 0 ? DUE_NOW : { name: "queued", from };
}

/** It must not be planned before some time. */
export function deferUntil(item: WorkItemState, from: number): void {
  if (item.phase.from !== from) asMutable(item).phase = { ...item.phase, from };
}

/** It is to be planned with a group, and with nobody else. */
export function markQuarantined(item: WorkItemState, group: QuarantineGroup): void {
  const { phase } = item;
  if (phase.name === "in flight") asMutable(item).phase = { ...phase, group };
  else asMutable(item).phase = { name: "quarantined", from: phase.from, group };
}

/** A database has taken what it wrote. */
export function recordAccepted(item: WorkItemState, database: DatabaseName): void {
  const record = asMutable(item);
  record.commits++;
  record.persistent = false;
  // What another one has refused is refused still.
  if (item.lastRejectedBy !== null && item.lastRejectedBy !== database) return;
  record.rejectedBy = NO_DATABASES;
  record.soloFailures = 0;
  record.lastRejectedBy = null;
  record.problem = null;
}

/** A database has refused a transaction in which it was, alone or with others. */
export function recordRejected(item: WorkItemState, database: DatabaseName): void {
  if (!item.rejectedBy.includes(database)) asMutable(item).rejectedBy = [...item.rejectedBy, database];
  asMutable(item).lastRejectedBy = database;
}

/** A database could write nothing, whoever asked: that doesn't count against it. */
export function recordUnavailable(item: WorkItemState, database: DatabaseName, persistent: boolean): void {
  asMutable(item).lastRejectedBy ??= database;
  asMutable(item).persistent = persistent;
}

/** It was the only one there, and not for the first time. */
export function recordSoloFailure(item: WorkItemState): void {
  asMutable(item).soloFailures++;
}

/** Something is wrong with it. */
export function setProblem(item: WorkItemState, problem: WorkItemProblem): void {
  asMutable(item).problem = problem;
}

/** Whether more attempts would solve nothing, as long as nothing changes. */
export function setPersistent(item: WorkItemState, persistent: boolean): void {
  asMutable(item).persistent = persistent;
}

/** Whether it waits with a problem that more attempts don't solve, unless something changes. */
export function isStalled({ phase, problem, persistent, soloFailures, commits }: WorkItemState): boolean {
  if (phase.name === "in flight" || phase.from === 0) return false;
  // What a server has against all units is the problem of one of them only.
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
