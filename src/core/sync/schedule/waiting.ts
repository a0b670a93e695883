/** What units wait for: a time, the turn of their group, or something that no feed tells of. */
import type { ChangeSet, OvsSchema } from "ovsdb-client-ts";
import type { DatabaseName } from "../../model/index.ts";
import type { PlannedTransaction, Planner, Unit } from "../../planning/index.ts";
import type { Group, UnitState } from "./unit.ts";
import { deferred, groupOf, isInFlight, landed, quarantined, refusedAlone } from "./unit.ts";

const FIRST_DELAY = 100;
const MAX_DELAY = 30_000;

/** Milliseconds to wait after so many failures. */
export function delayAfter(failures: number): number {
  return Math.min(FIRST_DELAY * 2 ** (failures - 1), MAX_DELAY);
}

/** A server could write nothing, and is asked again at some time. */
interface Outage {
  readonly until: number;
  /** Whether it is expected to say the same then. */
  readonly lasting: boolean;
}

/**
 * Backoff, and quarantine. A group of units that was refused is halved, until the offender is alone. Whoever
 * was refused alone is planned alone until that database has accepted it.
 */
export class Waiting {
  /** Whose time has not come. */
  readonly #timed = new Set<UnitState>();
  #groups: Group[] = [];
  readonly #outages = new Map<DatabaseName, Outage>();

  addOutage(database: DatabaseName, outage: Outage): void {
    this.#outages.set(database, outage);
  }

  /**
   * What all units of a planner wait for, also those that were not sent: there may be 100,000. One that has
   * other databases to write to goes on. The last one waits for any: it would say that all is in place.
   */
  outageOf({ writes: [database, other], last }: Planner): Outage | undefined {
    if (last === true) return [...this.#outages.values()][0];
    return database === undefined || other !== undefined ? undefined : this.#outages.get(database);
  }

  /** Lets a unit wait; for ever is until something that feeds it changes. */
  add(unit: UnitState, until: number): void {
    deferred(unit, until);
    this.#timed.add(unit);
    this.#isolate(unit);
  }

  /** Ends the wait of a unit for its time. */
  end(unit: UnitState): void {
    deferred(unit, 0);
    this.#timed.delete(unit);
  }

  /** Ends the waits that are over. */
  expire(now: number): void {
    for (const unit of this.#timed) if (unit.phase.from <= now) this.end(unit);
    for (const [database, { until }] of this.#outages) if (until <= now) this.#outages.delete(database);
  }

  /** When the first wait is over; null if none ends by itself. */
  get deadline(): number | null {
    let earliest = Number.POSITIVE_INFINITY;
    for (const unit of this.#timed) earliest = Math.min(earliest, unit.phase.from);
    for (const { until } of this.#outages.values()) earliest = Math.min(earliest, until);
    return earliest === Number.POSITIVE_INFINITY ? null : earliest;
  }

  /** A transaction that a unit is in was answered. */
  land(unit: UnitState, transaction: PlannedTransaction): void {
    landed(unit, transaction);
    this.#isolate(unit);
  }

  /** Units were refused together: each half of them is planned by itself. */
  split(database: DatabaseName, units: readonly UnitState[]): void {
    const half = Math.ceil(units.length / 2);
    this.#quarantine(database, units.slice(0, half));
    this.#quarantine(database, units.slice(half));
  }

  /** Units have lost races: they go on by themselves after a moment, in which all others have their turn. */
  overtaken(database: DatabaseName, units: readonly UnitState[], now: number): void {
    this.#quarantine(database, units);
    for (const unit of units) this.add(unit, now + FIRST_DELAY);
  }

  /** A unit was refused with nobody else around: it waits, longer each time. */
  refusedAlone(unit: UnitState, now: number): void {
    refusedAlone(unit);
    this.add(unit, now + delayAfter(unit.alone));
  }

  /**
   * The units of the groups whose turn it is: those whose time has come and who may be planned, once their
   * databases are free. Until then they reserve these. Who is held reserves nothing, for what it waits for
   * may be a unit that writes there, and the rest of its group goes without it.
   */
  takeGroups(
    isFree: (database: DatabaseName) => boolean,
    reserved: Set<DatabaseName>,
    isHeld: (planner: Planner) => boolean,
  ): UnitState[] {
    const waiting: Group[] = [];
    const taken: UnitState[][] = [];
    for (const group of this.#groups) {
      // There may be a group for each route, and only one has its turn.
      if (reserved.has(group.database)) {
        waiting.push(group);
        continue;
      }
      const members = group.units.filter((unit) => groupOf(unit) === group);
      const units = members.filter(({ phase, planner }) => phase.from === 0 && !isHeld(planner));
      // One that has had its turn is found empty the next time.
      if (members.length > 0) waiting.push(group);
      if (units.length === 0) continue;
      const writes = new Set(units.flatMap(({ planner }) => planner.writes)).add(group.database);
      const ready =
        !units.some(isInFlight) && [...writes].every((name) => isFree(name) && !reserved.has(name));
      for (const database of writes) reserved.add(database);
      if (ready) taken.push(units);
    }
    this.#groups = waiting;
    return taken.flat();
  }

  #isolate(unit: UnitState): void {
    if (unit.alone > 0 && unit.refusedBy !== null && groupOf(unit) === null && !isInFlight(unit))
      this.#quarantine(unit.refusedBy, [unit]);
  }

  #quarantine(database: DatabaseName, units: readonly UnitState[]): void {
    const group = { database, units };
    for (const unit of units) quarantined(unit, group);
    this.#groups.push(group);
  }
}

/** Units by planner and key, put aside until something happens that their feeds don't tell of. */
export class PutAside {
  readonly #keys = new Map<Planner, Set<string>>();

  get isEmpty(): boolean {
    return this.#keys.size === 0;
  }

  add({ planner, key }: Unit): void {
    const keys = this.#keys.get(planner) ?? new Set();
    this.#keys.set(planner, keys.add(key));
  }

  remove({ planner, key }: Unit): void {
    this.#keys.get(planner)?.delete(key);
  }

  /** Takes out the units of some planners. */
  take(isDue: (planner: Planner) => boolean): [Planner, Set<string>][] {
    const due = [...this.#keys].filter(([planner]) => isDue(planner));
    for (const [planner] of due) this.#keys.delete(planner);
    return due;
  }
}

const TABLES_WITH_KEYS = new Set(["Datapath_Binding", "Port_Binding"]);

/**
 * Whether changes may have given a tunnel key back: the row that did so feeds none of the units that found no
 * free one.
 */
export function freesTunnelKeys<S extends OvsSchema>(database: DatabaseName, changes: ChangeSet<S>): boolean {
  return database === "icSb" && changes.some(({ table, old }) => old !== null && TABLES_WITH_KEYS.has(table));
}
