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
import type { DatabaseName } from "../model/index.ts";
import type { PlannedOperation, Reconciler, WorkItem } from "../reconcile/index.ts";
import { isPlaceholder } from "../reconcile/index.ts";

/** Milliseconds within which reversals belong together. */
const CONFLICT_WINDOW_MS = 60_000;
/** Reversals within that time that are suffered without a pause. */
const MAX_UNDAMPED_REPEATS = 3;
/** The same for what is written by turns, of so many things. */
const MAX_UNDAMPED_ALTERNATIONS = 20;
const MAX_TRACKED_FINGERPRINTS = 8;
const TICK_MS = 1000;
const MAX_DELAY_MS = 60_000;

/** What a unit has written last, and when. After a start there is one for each route, so it is small. */
interface WriteRecord {
  readonly hash: number;
  readonly at: number;
  readonly history: WriteHistory;
}

/** What went before, lately. */
interface WriteHistory {
  /** When the same was written before, the last few times. */
  readonly times: readonly number[];
  /** Pauses so far. */
  readonly delayCount: number;
  /** Until when it must not be written again, nor what was written before it. */
  readonly until: number;
  /** What else was written before it, the last first. */
  readonly previousHashes: readonly number[];
  /** The operations, if they have been written more than once. */
  readonly repeated: readonly PlannedOperation[] | null;
  /** When something was written that is not what was written last, and had been written before. */
  readonly alternations: readonly number[];
}

/** Why something has to wait. */
export interface WriteDelay {
  readonly until: number;
  /** Whether it is contested. */
  readonly isConflict: boolean;
}

export class WriteConflictDamper {
  /** Until when nothing contested is written, since something just was. */
  #nextWriteAt = 0;
  /** Who was told a time keeps it: more may wait for one than go into a transaction. */
  readonly #assignedDeadlines = new WeakMap<WriteRecord, number>();
  #lastPrunedAt = Number.NEGATIVE_INFINITY;
  /** What was written last, by planner, database and unit, in the order of time. */
  readonly #lastWrites = new Map<Reconciler, Record<DatabaseName, Map<string, WriteRecord>>>();

  /**
   * Takes in what a unit has written.
   *
   * @param now milliseconds of any clock that never goes back
   * @returns whether it is contested
   */
  recordCommit(
    item: WorkItem,
    database: DatabaseName,
    operations: readonly PlannedOperation[],
    now: number,
  ): boolean {
    const records = this.#getRecords(item, database);
    this.#prune(now);
    const { key } = item;
    const known = records.get(key);
    const hash = fingerprint(operations);
    const last = known === undefined || isExpired(known, now) ? null : known;
    const history =
      last?.hash === hash
        ? historyAfterRepeatedWrite(last, operations, now)
        : historyAfterDifferentWrite(last, hash, now);
    if (known !== undefined) records.delete(key);
    records.set(key, { hash, at: now, history });
    if (history.delayCount > 0) this.#nextWriteAt = nextTick(now);
    return history.delayCount > 0;
  }

  /**
   * Takes in that a unit wants nothing of a database. If what it wrote there isn't so any more, its wish has
   * changed.
   */
  recordNoChange(
    item: WorkItem,
    database: DatabaseName,
    isApplied: (operation: PlannedOperation) => boolean,
  ): void {
    const records = this.#getRecords(item, database);
    const repeated = records.get(item.key)?.history.repeated;
    if (repeated && !repeated.every(isApplied)) records.delete(item.key);
  }

  /** Until when something has to wait that a unit wants to write; null if it doesn't. */
  getDelay(
    item: WorkItem,
    database: DatabaseName,
    operations: readonly PlannedOperation[],
  ): WriteDelay | null {
    const known = this.#getRecords(item, database).get(item.key);
    if (known === undefined || known.history.until === 0) return null;
    const { delayCount, previousHashes, until } = known.history;
    const hash = fingerprint(operations);
    if (delayCount === 0) return previousHashes.includes(hash) ? { until, isConflict: false } : null;
    if (known.hash !== hash) return null;
    const deadline = this.#assignedDeadlines.get(known) ?? Math.max(until, this.#nextWriteAt);
    this.#assignedDeadlines.set(known, deadline);
    return { until: deadline, isConflict: true };
  }

  /** Whether something is contested now. */
  isDamping(now: number): boolean {
    for (const records of this.#allRecords())
      for (const written of records.values())
        if (written.history.delayCount > 0 && !isExpired(written, now)) return true;
    return false;
  }

  /** Whether a unit's first pause has just begun. */
  isFirstDelay(item: WorkItem, database: DatabaseName): boolean {
    return this.#getRecords(item, database).get(item.key)?.history.delayCount === 1;
  }

  /** Whether a unit writes a few things by turns: that has its own, shorter, waits. */
  isAlternating(item: WorkItem, database: DatabaseName, now: number): boolean {
    const last = this.#getRecords(item, database).get(item.key)?.history.alternations.at(-1);
    return last !== undefined && now - last <= CONFLICT_WINDOW_MS;
  }

  /** Ends all pauses: what they were about may have changed. Returns whether there were any. */
  reset(): boolean {
    let paused = false;
    for (const records of this.#allRecords())
      for (const [key, { history }] of records) {
        if (history.delayCount === 0) continue;
        records.delete(key);
        paused = true;
      }
    return paused;
  }

  /** What all units of a unit's planner have written to a database. */
  #getRecords({ reconciler }: WorkItem, database: DatabaseName): Map<string, WriteRecord> {
    let known = this.#lastWrites.get(reconciler);
    if (known === undefined) {
      known = { nb: new Map(), sb: new Map(), icNb: new Map(), icSb: new Map() };
      this.#lastWrites.set(reconciler, known);
    }
    return known[database];
  }

  /** Not for each unit: to find the first entry of a Map takes a look at all that were deleted before it. */
  #prune(now: number): void {
    if (now - this.#lastPrunedAt < TICK_MS) return;
    this.#lastPrunedAt = now;
    for (const records of this.#allRecords()) pruneExpired(records, now);
  }

  #allRecords(): Map<string, WriteRecord>[] {
    return [...this.#lastWrites.values()].flatMap((databases) => Object.values(databases));
  }
}

const EMPTY_HISTORY: WriteHistory = {
  times: [],
  delayCount: 0,
  repeated: null,
  until: 0,
  previousHashes: [],
  alternations: [],
};

/** @param last what the unit wrote before, if that was lately */
function historyAfterDifferentWrite(last: WriteRecord | null, hash: number, now: number): WriteHistory {
  if (last === null) return EMPTY_HISTORY;
  const { history } = last;
  const previousHashes = [last.hash, ...history.previousHashes.filter((one) => one !== hash)].slice(
    0,
    MAX_TRACKED_FINGERPRINTS,
  );
  const alternations = history.previousHashes.includes(hash)
    ? [...filterRecent(history.alternations, now, MAX_UNDAMPED_ALTERNATIONS), now]
    : history.alternations;
  const until = alternations.length > MAX_UNDAMPED_ALTERNATIONS ? nextTick(now) : 0;
  return { ...EMPTY_HISTORY, until, previousHashes, alternations };
}

/** Times within the window, the last ones. */
function filterRecent(times: readonly number[], now: number, limit: number): number[] {
  return times.filter((time) => now - time <= CONFLICT_WINDOW_MS).slice(-limit);
}

function nextTick(now: number): number {
  return Math.ceil((now + 1) / TICK_MS) * TICK_MS;
}

function historyAfterRepeatedWrite(
  { at, history }: WriteRecord,
  repeated: readonly PlannedOperation[],
  now: number,
): WriteHistory {
  const times = filterRecent([...history.times, at], now, MAX_UNDAMPED_REPEATS);
  const shouldDamp = history.delayCount > 0 || times.length >= MAX_UNDAMPED_REPEATS;
  const delayCount = shouldDamp ? history.delayCount + 1 : 0;
  const pause = Math.min(TICK_MS * 2 ** (delayCount - 1), MAX_DELAY_MS);
  const until = shouldDamp ? Math.ceil((now + pause) / TICK_MS) * TICK_MS : 0;
  return { ...history, times, delayCount, until, repeated };
}

/** Whether what was written has lasted. */
function isExpired({ at, history }: WriteRecord, now: number): boolean {
  return now - Math.max(at, history.until) > CONFLICT_WINDOW_MS;
}

/** Forgets what was written long ago. Pauses may keep one longer than those after it, which then go later. */
function pruneExpired(records: Map<string, WriteRecord>, now: number): void {
  for (const [key, written] of records) {
    if (!isExpired(written, now)) return;
    records.delete(key);
  }
}

/**
 * A number that tells one wish from another. What the server or an allocator makes of the wish is left out:
 * uuids of new rows and of rows that new ones refer to, and tunnel keys.
 */
function fingerprint(operations: readonly PlannedOperation[]): number {
  let hash = 0x811c9dc5 | 0;
  for (const operation of operations) {
    if (operation.kind === "absent") continue;
    hash = mix(mix(hash, operation.kind), operation.table);
    if (operation.kind === "delete") continue;
    hash = mix(hash, operation.kind === "update" ? operation.old._uuid : (operation.parent?.uuid ?? ""));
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
