/** What units wait for: a time, the turn of their group, or something that no feed tells of. */
import type { DatabaseName } from "../model/index.ts";
import type { PlannedTransaction, Reconciler } from "../reconcile/index.ts";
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

/** Milliseconds to wait after so many failures. */
export function computeBackoffMs(failures: number): number {
  return Math.min(INITIAL_BACKOFF_MS * 2 ** (failures - 1), MAX_BACKOFF_MS);
}

/** A server could write nothing, and is asked again at some time. */
interface Outage {
  readonly until: number;
  /** Whether it is expected to say the same then. */
  readonly persistent: boolean;
}

/**
 * Backoff, and quarantine. A group of units that was refused is halved, until the offender is alone. Whoever
 * was refused alone is planned alone until that database has accepted it.
 */
export class BackoffQueue {
  /** Whose time has not come. */
  readonly #delayed = new Set<WorkItemState>();
  #groups: QuarantineGroup[] = [];
  readonly #outages = new Map<DatabaseName, Outage>();

  addOutage(database: DatabaseName, outage: Outage): void {
    this.#outages.set(database, outage);
  }

  /**
   * What all units of a planner wait for, also those that were not sent: there may be 100,000. One that has
   * other databases to write to goes on. The last one waits for any: it would say that all is in place.
   */
  getOutage({ writes: [database, other], runsLast }: Reconciler): Outage | undefined {
    if (runsLast === true) return [...this.#outages.values()][0];
    return database === undefined || other !== undefined ? undefined : this.#outages.get(database);
  }

  /** Lets a unit wait; for ever is until something that feeds it changes. */
  add(item: WorkItemState, until: number): void {
    deferUntil(item, until);
    this.#delayed.add(item);
    this.#isolate(item);
  }

  /** Ends the wait of a unit for its time. */
  cancelDelay(item: WorkItemState): void {
    deferUntil(item, 0);
    this.#delayed.delete(item);
  }

  /** Ends the waits that are over. */
  expire(now: number): void {
    for (const item of this.#delayed) if (item.phase.from <= now) this.cancelDelay(item);
    for (const [database, { until }] of this.#outages) if (until <= now) this.#outages.delete(database);
  }

  /** When the first wait is over; null if none ends by itself. */
  get deadline(): number | null {
    let earliest = Number.POSITIVE_INFINITY;
    for (const item of this.#delayed) earliest = Math.min(earliest, item.phase.from);
    for (const { until } of this.#outages.values()) earliest = Math.min(earliest, until);
    return earliest === Number.POSITIVE_INFINITY ? null : earliest;
  }

  /** A transaction that a unit is in was answered. */
  completeTransaction(item: WorkItemState, transaction: PlannedTransaction): void {
    markCompleted(item, transaction);
    this.#isolate(item);
  }

  /** Units were refused together: each half of them is planned by itself. */
  bisect(database: DatabaseName, items: readonly WorkItemState[]): void {
    const half = Math.ceil(items.length / 2);
    this.#quarantine(database, items.slice(0, half));
    this.#quarantine(database, items.slice(half));
  }

  /** Units have lost races: they go on by themselves after a moment, in which all others have their turn. */
  retryAfterKeyConflict(database: DatabaseName, items: readonly WorkItemState[], now: number): void {
    this.#quarantine(database, items);
    for (const item of items) this.add(item, now + INITIAL_BACKOFF_MS);
  }

  /** A unit was refused with nobody else around: it waits, longer each time. */
  backOffAfterSoloFailure(item: WorkItemState, now: number): void {
    recordSoloFailure(item);
    this.add(item, now + computeBackoffMs(item.soloFailures));
  }

  /**
   * The units of the groups whose turn it is: those whose time has come and who may be planned, once their
   * databases are free. Until then they reserve these. Who is held reserves nothing, for what it waits for
   * may be a unit that writes there, and the rest of its group goes without it.
   */
  takeGroups(
    isFree: (database: DatabaseName) => boolean,
    reserved: Set<DatabaseName>,
    isBlocked: (reconciler: Reconciler) => boolean,
  ): WorkItemState[] {
    const remaining: QuarantineGroup[] = [];
    const taken: WorkItemState[][] = [];
    for (const group of this.#groups) {
      // There may be a group for each route, and only one has its turn.
      if (reserved.has(group.database)) {
        remaining.push(group);
        continue;
      }
      const members = group.items.filter((item) => getQuarantineGroup(item) === group);
      const items = members.filter(({ phase, reconciler }) => phase.from === 0 && !isBlocked(reconciler));
      // One that has had its turn is found empty the next time.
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
