import type { DatabaseName } from "#core/model/index";
import type { PlannedTransaction, Reconciler } from "../plan/index.ts";
import type { QuarantineGroup, WorkItemState } from "./work-item-state.ts";
import {
  deferUntil,
  getQuarantineGroup,
  isInFlight,
  markCompleted,
  markQuarantined,
  recordSoloFailure,
} from "./work-item-state.ts";

const INITIAL_BACKOFF_MS = 100;
const MAX_BACKOFF_MS = 30_000;

/** Returns the retry delay in milliseconds for the given number of failures. */
export function computeBackoffMs(failures: number): number {
  return Math.min(INITIAL_BACKOFF_MS * 2 ** (failures - 1), MAX_BACKOFF_MS);
}

/** A period in which a server accepts no writes. */
interface Outage {
  readonly until: number;
  /** Whether the next attempt is expected to fail too. */
  readonly persistent: boolean;
}

/**
 * Delays and quarantines failing work items. A rejected batch is bisected until the failing item is isolated.
 * That item is then planned alone until the database accepts it.
 */
export class BackoffQueue {
  readonly #delayed = new Set<WorkItemState>();
  #groups: QuarantineGroup[] = [];
  readonly #outages = new Map<DatabaseName, Outage>();

  addOutage(database: DatabaseName, outage: Outage): void {
    this.#outages.set(database, outage);
  }

  /**
   * Returns the database outage that blocks a reconciler. An outage blocks all of the reconciler's work
   * items, including up to 100,000 items that have not been sent yet. A reconciler that writes to several
   * databases is not blocked by an outage. The exception is a `runsLast` reconciler, which is blocked by any
   * outage, because it would otherwise acknowledge changes that were not written.
   */
  getOutage({ writes: [database, other], runsLast }: Reconciler): Outage | undefined {
    if (runsLast === true) return [...this.#outages.values()][0];
    return database === undefined || other !== undefined ? undefined : this.#outages.get(database);
  }

  /** Delays a work item. If `until` is `Infinity`, the delay lasts until a change affects the item. */
  add(item: WorkItemState, until: number): void {
    deferUntil(item, until);
    this.#delayed.add(item);
    this.#isolate(item);
  }

  cancelDelay(item: WorkItemState): void {
    deferUntil(item, 0);
    this.#delayed.delete(item);
  }

  /** Removes the delays and outages that have expired. */
  expire(now: number): void {
    for (const item of this.#delayed) if (item.phase.from <= now) this.cancelDelay(item);
    for (const [database, { until }] of this.#outages) if (until <= now) this.#outages.delete(database);
  }

  /** The earliest time at which a delay or an outage ends. Null if none has an end time. */
  get deadline(): number | null {
    let earliest = Number.POSITIVE_INFINITY;
    for (const item of this.#delayed) earliest = Math.min(earliest, item.phase.from);
    for (const { until } of this.#outages.values()) earliest = Math.min(earliest, until);
    return earliest === Number.POSITIVE_INFINITY ? null : earliest;
  }

  /** Records that one of an item's transactions has completed. */
  completeTransaction(item: WorkItemState, transaction: PlannedTransaction): void {
    markCompleted(item, transaction);
    this.#isolate(item);
  }

  /** Splits a rejected batch into two groups that are planned separately. */
  bisect(database: DatabaseName, items: readonly WorkItemState[]): void {
    const half = Math.ceil(items.length / 2);
    this.#quarantine(database, items.slice(0, half));
    this.#quarantine(database, items.slice(half));
  }

  /** Retries work items in a transaction of their own, no earlier than `until` if that time is given. */
  retryTogether(database: DatabaseName, items: readonly WorkItemState[], until?: number): void {
    this.#quarantine(database, items);
    if (until !== undefined) for (const item of items) this.add(item, until);
  }

  /**
   * Retries work items that failed because another zone allocated the same tunnel key first. These items are
   * retried in separate transactions and after a short delay, so that other items can proceed.
   */
  retryAfterKeyConflict(database: DatabaseName, items: readonly WorkItemState[], now: number): void {
    this.retryTogether(database, items, now + INITIAL_BACKOFF_MS);
  }

  /**
   * Applies exponential backoff to a work item after a transaction that contained only this item was
   * rejected.
   */
  backOffAfterSoloFailure(item: WorkItemState, now: number): void {
    recordSoloFailure(item);
    this.add(item, now + computeBackoffMs(item.soloFailures));
  }

  /**
   * Returns the quarantined work items that can be planned now, ordered by quarantine group. A group's items
   * are returned only if the group's databases are not busy. If a group has items that are ready for
   * planning, the group's databases are reserved.
   *
   * An item does not reserve a database if its reconciler is blocked, because the item may be waiting for a
   * write to that database. The rest of the group proceeds without that item.
   */
  takeGroups(
    isFree: (database: DatabaseName) => boolean,
    reserved: Set<DatabaseName>,
    isBlocked: (reconciler: Reconciler) => boolean,
  ): WorkItemState[] {
    const remaining: QuarantineGroup[] = [];
    const taken: WorkItemState[][] = [];
    for (const group of this.#groups) {
      // Skip the group early if its database is reserved. There may be one quarantine group per route, and
      // only one group per database can run at a time.
      if (reserved.has(group.database)) {
        remaining.push(group);
        continue;
      }
      const members = group.items.filter((item) => getQuarantineGroup(item) === group);
      const items = members.filter(({ phase, reconciler }) => phase.from === 0 && !isBlocked(reconciler));
      // Planning removes work items from their quarantine group, so the next call finds the group empty and
      // drops it.
      if (members.length > 0) remaining.push(group);
      if (items.length === 0) continue;
      const writes = new Set(items.flatMap(({ reconciler }) => reconciler.writes)).add(group.database);
      const ready =
        !items.some(isInFlight) && [...writes].every((name) => isFree(name) && !reserved.has(name));
      for (const database of writes) reserved.add(database);
      if (ready) taken.push(items);
    }
    this.#groups = remaining;
    return taken.flat();
  }

  #isolate(item: WorkItemState): void {
    if (
      item.soloFailures > 0 &&
      item.lastRejectedBy !== null &&
      getQuarantineGroup(item) === null &&
      !isInFlight(item)
    )
      this.#quarantine(item.lastRejectedBy, [item]);
  }

  #quarantine(database: DatabaseName, items: readonly WorkItemState[]): void {
    const group = { database, items };
    for (const item of items) markQuarantined(item, group);
    this.#groups.push(group);
  }
}
