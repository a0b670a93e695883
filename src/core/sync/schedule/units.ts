/** The units of all planners that are not clean. */
import type { View } from "../../model/index.ts";
import type { Planner } from "../../planning/index.ts";
import type { UnitState } from "./unit.ts";
import { isGivenUp, newUnit } from "./unit.ts";

export class Units {
  readonly #units: ReadonlyMap<Planner, Map<string, UnitState>>;
  /** Those of them that are urgent. */
  readonly #urgent: ReadonlyMap<Planner, Set<UnitState>>;

  /** @param planners in the order in which they are planned */
  constructor(planners: readonly Planner[]) {
    this.#units = new Map(planners.map((planner) => [planner, new Map<string, UnitState>()]));
    this.#urgent = new Map(planners.map((planner) => [planner, new Set<UnitState>()]));
  }

  get planners(): Iterable<Planner> {
    return this.#units.keys();
  }

  /**
   * The urgent ones and the oldest ones by turns, so that neither kind waits for the end of the other. The
   * former may come twice.
   */
  *of(planner: Planner): Generator<UnitState, void, void> {
    const oldest = this.#units.get(planner)?.values();
    for (const unit of this.#urgent.get(planner) ?? []) {
      yield unit;
      const next = oldest?.next().value;
      if (next !== undefined) yield next;
    }
    yield* oldest ?? [];
  }

  /** Makes a unit urgent, until it is clean. */
  expedite(unit: UnitState): void {
    this.#urgent.get(unit.planner)?.add(unit);
  }

  some(planner: Planner, condition: (unit: UnitState) => boolean): boolean {
    for (const unit of this.of(planner)) if (condition(unit)) return true;
    return false;
  }

  /** A unit, which is due if it was clean. */
  find(planner: Planner, key: string): UnitState {
    const units = this.#units.get(planner);
    const known = units?.get(key);
    if (known !== undefined) return known;
    const unit = newUnit({ planner, key });
    units?.set(key, unit);
    return unit;
  }

  has(unit: UnitState): boolean {
    return this.#units.get(unit.planner)?.get(unit.key) === unit;
  }

  /** A unit is clean. */
  remove(unit: UnitState): void {
    this.#units.get(unit.planner)?.delete(unit.key);
    this.#urgent.get(unit.planner)?.delete(unit);
  }

  get size(): number {
    return [...this.#units.values()].reduce((sum, units) => sum + units.size, 0);
  }

  /**
   * Whether all units but those of the last planners are clean or given up.
   *
   * What is refused again and again, and nothing has changed since that might help, does not hold up the last
   * ones, with which a zone says that all is in place: "all" is what can be. What is wrong with one row,
   * perhaps since months, and is reported here, would otherwise let everybody wait for ever who asks all
   * zones of a fleet about anything. That is no different from what is skipped with a warning. Whoever asks
   * makes it be tried once more, and so does a change that feeds it: then that comes first.
   */
  get areDone(): boolean {
    for (const [planner, units] of this.#units) {
      if (planner.last === true) continue;
      for (const unit of units.values()) if (!isGivenUp(unit)) return false;
    }
    return true;
  }

  /**
   * Whether something is left, and all of that is given up.
   *
   * @param isInVain whether all units of a planner count so, tried or not
   */
  areStuck(isInVain: (planner: Planner) => boolean): boolean {
    for (const unit of this) if (!isGivenUp(unit) && !isInVain(unit.planner)) return false;
    return this.size > 0;
  }

  *[Symbol.iterator](): Generator<UnitState, void, void> {
    for (const units of this.#units.values()) yield* units.values();
  }
}

/** Units of one planner that a change may concern, and be a small one. */
const FEW = 50;

type Visit = (planner: Planner, key: string, isUrgent: boolean) => void;

/**
 * Units that are to be planned, but have not been named yet: all of a planner (a full pass), or those that
 * changes concern. A few are named at a time, for there may be 100,000 of them.
 */
export class Passes {
  readonly #view: View;
  readonly #visit: Visit;
  readonly #full = new Map<Planner, Iterator<string>>();
  readonly #leftovers = new Map<Planner, Iterator<string | null>>();
  readonly #fed = new Map<Planner, Iterator<string>>();

  constructor(view: View, visit: Visit) {
    this.#view = view;
    this.#visit = visit;
  }

  /** Begins a full pass, anew if one is under way. What changes meanwhile is named by its feeds. */
  begin(planner: Planner): void {
    this.#full.set(planner, planner.units(this.#view)[Symbol.iterator]());
    if (planner.leftovers !== undefined) this.#leftovers.set(planner, planner.leftovers(this.#view));
  }

  /**
   * Adds what a batch of changes concerns, and names so many at most. If some of an earlier batch have not
   * been named yet, all are: nothing is planned before, and who changes much without end must not keep it so.
   *
   * What a small change concerns is urgent: a withdrawal must not wait for 60,000 new routes of another zone.
   */
  add(fed: readonly (readonly [Planner, Iterable<string>])[], most: number): void {
    const now = this.#fed.size > 0 ? Number.POSITIVE_INFINITY : most;
    this.#take(this.#fed, now);
    for (const [planner, keys] of fed) {
      const rest = keys[Symbol.iterator]();
      const first = firstOf(rest, FEW + 1);
      const isSmall = first.length <= FEW;
      for (const key of first) this.#visit(planner, key, isSmall);
      if (!isSmall) this.#fed.set(planner, rest);
    }
    this.#take(this.#fed, now);
  }

  /** Whether some have not been named that can be. */
  get pending(): boolean {
    return this.#full.size + this.#fed.size > 0 || this.#areLeftoversDue;
  }

  get #areLeftoversDue(): boolean {
    const tables = [...this.#leftovers.keys()].flatMap(({ partial = [] }) => partial);
    return this.#leftovers.size > 0 && !tables.some((table) => this.#view.incomplete.has(table));
  }

  /** Names so many at most. */
  take(most: number): void {
    const left = this.#take(this.#full, this.#take(this.#fed, most));
    if (this.#areLeftoversDue) this.#take(this.#leftovers, left);
  }

  /** Gives how many more might have been. */
  #take(passes: Map<Planner, Iterator<string | null>>, most: number): number {
    let left = most;
    for (const [planner, keys] of passes) {
      for (; left > 0; left--) {
        const next = keys.next();
        if (next.done === true) {
          passes.delete(planner);
          break;
        }
        if (next.value !== null) this.#visit(planner, next.value, false);
      }
    }
    return left;
  }
}

/** Takes so many at most, and leaves the iterator open. */
function firstOf(keys: Iterator<string>, most: number): string[] {
  const first: string[] = [];
  while (first.length < most) {
    const next = keys.next();
    if (next.done === true) break;
    first.push(next.value);
  }
  return first;
}
