/**
 * Who keeps changing back what we write: another deployment with this zone's name, a script, a CMS that
 * tidies up.
 *
 * A unit that writes the very same to a database again has been reversed: what it wrote is no longer there,
 * and what it wants hasn't changed. (Had its wish changed meanwhile, it would have written something else in
 * between.) After three reversals within a minute that write is *contested*: the next one waits, twice as
 * long each time, up to a minute; whatever else the unit wants is written at once. The war is over when a
 * minute has passed without a reversal, or when the unit leaves it at what others have made of it: a port
 * that moves to another zone is that zone's to write.
 *
 * Who changes back one thing after the other has the unit write a few things by turns. So does a CMS that
 * changes its mind, which is its right: that waits only after twenty turns within a minute, and never for
 * more than a second.
 *
 * All waits end with a second of the clock, so that contested writes, however many, are made together, once a
 * second at most.
 */
import type { DatumInput } from "ovsdb-client-ts";
import type { DatabaseName } from "../../model/index.ts";
import type { Operation, Planner, Unit } from "../../planning/index.ts";
import { isPlaceholder } from "../../planning/index.ts";

/** Milliseconds within which reversals belong together. */
const WINDOW = 60_000;
/** Reversals within that time that are suffered without a pause. */
const PATIENCE = 3;
/** The same for what is written by turns, of so many things. */
const GREAT_PATIENCE = 20;
const THINGS = 8;
const TICK = 1000;
const MAX_PAUSE = 60_000;

/** What a unit has written last, and when. After a start there is one for each route, so it is small. */
interface Written {
  readonly what: number;
  readonly at: number;
  readonly history: History;
}

/** What went before, lately. */
interface History {
  /** When the same was written before, the last few times. */
  readonly times: readonly number[];
  /** Pauses so far. */
  readonly pauses: number;
  /** Until when it must not be written again, nor what was written before it. */
  readonly until: number;
  /** What else was written before it, the last first. */
  readonly before: readonly number[];
  /** The operations, if they have been written more than once. */
  readonly repeated: readonly Operation[] | null;
  /** When something was written that is not what was written last, and had been written before. */
  readonly turns: readonly number[];
}

/** Why something has to wait. */
export interface Pause {
  readonly until: number;
  /** Whether it is contested. */
  readonly isContested: boolean;
}

export class Reversals {
  /** Until when nothing contested is written, since something just was. */
  #gate = 0;
  /** Who was told a time keeps it: more may wait for one than go into a transaction. */
  readonly #promised = new WeakMap<Written, number>();
  #forgotten = Number.NEGATIVE_INFINITY;
  /** What was written last, by planner, database and unit, in the order of time. */
  readonly #written = new Map<Planner, Record<DatabaseName, Map<string, Written>>>();

  /**
   * Takes in what a unit has written.
   *
   * @param now milliseconds of any clock that never goes back
   * @returns whether it is contested
   */
  committed(unit: Unit, database: DatabaseName, operations: readonly Operation[], now: number): boolean {
    const units = this.#writtenBy(unit, database);
    this.#forget(now);
    const { key } = unit;
    const known = units.get(key);
    const what = fingerprint(operations);
    const last = known === undefined || isOver(known, now) ? null : known;
    const history = last?.what === what ? again(last, operations, now) : other(last, what, now);
    if (known !== undefined) units.delete(key);
    units.set(key, { what, at: now, history });
    if (history.pauses > 0) this.#gate = tickAfter(now);
    return history.pauses > 0;
  }

  /**
   * Takes in that a unit wants nothing of a database. If what it wrote there isn't so any more, its wish has
   * changed.
   */
  contented(unit: Unit, database: DatabaseName, isInPlace: (operation: Operation) => boolean): void {
    const units = this.#writtenBy(unit, database);
    const repeated = units.get(unit.key)?.history.repeated;
    if (repeated && !repeated.every(isInPlace)) units.delete(unit.key);
  }

  /** Until when something has to wait that a unit wants to write; null if it doesn't. */
  pauseOf(unit: Unit, database: DatabaseName, operations: readonly Operation[]): Pause | null {
    const known = this.#writtenBy(unit, database).get(unit.key);
    if (known === undefined || known.history.until === 0) return null;
    const { pauses, before, until } = known.history;
    const what = fingerprint(operations);
    if (pauses === 0) return before.includes(what) ? { until, isContested: false } : null;
    if (known.what !== what) return null;
    const turn = this.#promised.get(known) ?? Math.max(until, this.#gate);
    this.#promised.set(known, turn);
    return { until: turn, isContested: true };
  }

  /** Whether something is contested now. */
  isAtWar(now: number): boolean {
    for (const units of this.#all())
      for (const written of units.values())
        if (written.history.pauses > 0 && !isOver(written, now)) return true;
    return false;
  }

  /** Whether a unit's first pause has just begun. */
  isNew(unit: Unit, database: DatabaseName): boolean {
    return this.#writtenBy(unit, database).get(unit.key)?.history.pauses === 1;
  }

  /** Whether a unit writes a few things by turns: that has its own, shorter, waits. */
  takesTurns(unit: Unit, database: DatabaseName, now: number): boolean {
    const last = this.#writtenBy(unit, database).get(unit.key)?.history.turns.at(-1);
    return last !== undefined && now - last <= WINDOW;
  }

  /** Ends all pauses: what they were about may have changed. Returns whether there were any. */
  end(): boolean {
    let paused = false;
    for (const units of this.#all())
      for (const [key, { history }] of units) {
        if (history.pauses === 0) continue;
        units.delete(key);
        paused = true;
      }
    return paused;
  }

  /** What all units of a unit's planner have written to a database. */
  #writtenBy({ planner }: Unit, database: DatabaseName): Map<string, Written> {
    let known = this.#written.get(planner);
    if (known === undefined) {
      known = { nb: new Map(), sb: new Map(), icNb: new Map(), icSb: new Map() };
      this.#written.set(planner, known);
    }
    return known[database];
  }

  /** Not for each unit: to find the first entry of a Map takes a look at all that were deleted before it. */
  #forget(now: number): void {
    if (now - this.#forgotten < TICK) return;
    this.#forgotten = now;
    for (const units of this.#all()) forget(units, now);
  }

  #all(): Map<string, Written>[] {
    return [...this.#written.values()].flatMap((databases) => Object.values(databases));
  }
}

const NONE: History = { times: [], pauses: 0, repeated: null, until: 0, before: [], turns: [] };

/** @param last what the unit wrote before, if that was lately */
function other(last: Written | null, what: number, now: number): History {
  if (last === null) return NONE;
  const { history } = last;
  const before = [last.what, ...history.before.filter((one) => one !== what)].slice(0, THINGS);
  const turns = history.before.includes(what)
    ? [...recent(history.turns, now, GREAT_PATIENCE), now]
    : history.turns;
  const until = turns.length > GREAT_PATIENCE ? tickAfter(now) : 0;
  return { ...NONE, until, before, turns };
}

/** Times within the window, the last ones. */
function recent(times: readonly number[], now: number, most: number): number[] {
  return times.filter((time) => now - time <= WINDOW).slice(-most);
}

function tickAfter(now: number): number {
  return Math.ceil((now + 1) / TICK) * TICK;
}

function again({ at, history }: Written, repeated: readonly Operation[], now: number): History {
  const times = recent([...history.times, at], now, PATIENCE);
  const isWar = history.pauses > 0 || times.length >= PATIENCE;
  const pauses = isWar ? history.pauses + 1 : 0;
  const pause = Math.min(TICK * 2 ** (pauses - 1), MAX_PAUSE);
  const until = isWar ? Math.ceil((now + pause) / TICK) * TICK : 0;
  return { ...history, times, pauses, until, repeated };
}

/** Whether what was written has lasted. */
function isOver({ at, history }: Written, now: number): boolean {
  return now - Math.max(at, history.until) > WINDOW;
}

/** Forgets what was written long ago. Pauses may keep one longer than those after it, which then go later. */
function forget(units: Map<string, Written>, now: number): void {
  for (const [key, written] of units) {
    if (!isOver(written, now)) return;
    units.delete(key);
  }
}

/**
 * A number that tells one wish from another. What the server or an allocator makes of the wish is left out:
 * uuids of new rows and of rows that new ones refer to, and tunnel keys.
 */
function fingerprint(operations: readonly Operation[]): number {
  let hash = 0x811c9dc5 | 0;
  for (const operation of operations) {
    if (operation.kind === "absent") continue;
    hash = mix(mix(hash, operation.kind), operation.table);
    if (operation.kind === "delete") continue;
    hash = mix(hash, operation.kind === "update" ? operation.old._uuid : (operation.holder?.uuid ?? ""));
    for (const column in operation.columns) {
      if (operation.kind === "insert" && column === "tunnel_key") continue;
      hash = mixValue(mix(hash, column), operation.columns[column] ?? null);
    }
    if (operation.kind === "update") hash = mixValue(hash, operation.keys);
  }
  return hash;
}

/** FNV-1a, with an end of the text. */
function mix(hash: number, text: string): number {
  let mixed = hash;
  for (let i = 0; i < text.length; i++) mixed = Math.imul(mixed ^ text.charCodeAt(i), 0x01000193);
  return Math.imul(mixed ^ 0xffff, 0x01000193);
}

function mixValue(hash: number, value: DatumInput | object): number {
  if (typeof value === "string") return isPlaceholder(value) ? hash : mix(hash, value);
  if (typeof value !== "object" || value === null) return mix(hash, String(value));
  let mixed = hash;
  if (value instanceof Map) for (const [key, one] of value) mixed = mixValue(mix(mixed, String(key)), one);
  else if (value instanceof Set || Array.isArray(value))
    for (const one of value) mixed = mixValue(mixed, one);
  else for (const [key, one] of Object.entries(value)) mixed = mixValue(mix(mixed, key), one);
  return mixed;
}
