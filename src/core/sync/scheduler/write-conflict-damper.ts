/**
 * Dampens writes that another client keeps reverting. That client may be a deployment with the same zone
 * name, a script or a CMS.
 *
 * If a work item commits the same operations twice in a row, the first write must have been reverted. After
 * three such repeats within a minute, the write is in conflict, and the delay before each retry doubles, up
 * to one minute. Other operations of the same item are not delayed. The conflict ends after a minute without
 * a repeat. It also ends when the other client's value becomes the desired state, for example when a port
 * moves to another zone.
 *
 * An item that alternates between a few different writes may be in conflict, or may be following legitimate
 * CMS changes. Such an item is delayed only after 20 alternations within a minute, and by at most one second.
 *
 * Delays end on whole seconds, so that conflicting writes are batched and sent at most once per second.
 */
import type { DatumInput } from "ovsdb-client-ts";
import type { DatabaseName } from "#core/model/index";
import { getOrCreate } from "#core/util/maps";
import type { PlannedOperation, Reconciler, WorkItem } from "../plan/index.ts";
import { isPlaceholder } from "../plan/index.ts";

/** The time window in which repetitions of the same write are counted. */
const CONFLICT_WINDOW_MS = 60_000;
/**
 * Dampening starts after a work item has repeated the same write this many times within `CONFLICT_WINDOW_MS`.
 */
const MAX_UNDAMPED_REPEATS = 3;
/**
 * Dampening starts after a work item has switched back to an earlier write this many times within
 * `CONFLICT_WINDOW_MS`.
 */
const MAX_UNDAMPED_ALTERNATIONS = 20;
const MAX_TRACKED_FINGERPRINTS = 8;
const TICK_MS = 1000;
const MAX_DELAY_MS = 60_000;

/** The minimum number of work items in a transaction whose insertions are recorded only by their hashes. */
const MIN_BULK_ITEMS = 100;

/** The last write of a work item. */
interface WriteRecord {
  readonly hash: number;
  readonly at: number;
  readonly history: WriteHistory;
}

/** The recent writes of a work item. */
interface WriteHistory {
  /** The times of the last few identical writes. */
  readonly times: readonly number[];
  /** The number of delays so far. */
  readonly delayCount: number;
  /** The earliest time at which this write, or any write in `previousHashes`, may be repeated. */
  readonly until: number;
  /** Fingerprints of earlier, different writes, newest first. */
  readonly previousHashes: readonly number[];
  /** The operations of this write. They are stored only if the write was repeated. */
  readonly repeated: readonly PlannedOperation[] | null;
  /** The times at which the work item repeated one of the earlier writes in `previousHashes`. */
  readonly alternations: readonly number[];
}

/** A delay that is applied to a write. */
export interface WriteDelay {
  readonly until: number;
  /** Whether the cause is a write conflict. */
  readonly isConflict: boolean;
}

export class WriteConflictDamper {
  /** The earliest time for the next conflicting write. */
  #nextWriteAt = 0;
  /**
   * The time at which each delayed write may be retried. The time is never changed after it is assigned. If
   * it were changed, work items that do not fit in the next transaction would be delayed again.
   */
  readonly #assignedDeadlines = new WeakMap<WriteRecord, number>();
  #lastPrunedAt = Number.NEGATIVE_INFINITY;
  /**
   * The last write of each work item, indexed by reconciler, database and work key. Each inner map is ordered
   * from oldest to newest write.
   */
  readonly #lastWrites = new Map<Reconciler, Record<DatabaseName, Map<string, WriteRecord>>>();
  /**
   * The commit times of the insertions of large transactions, by hash and from oldest to newest. A cold start
   * inserts every route once, and a `WriteRecord` and work key for each would take a tenth of the heap. A
   * hash collision counts as one repeat, which causes no delay.
   */
  readonly #bulkInsertions = new Map<number, number>();

  /**
   * Records a committed write.
   *
   * @param now monotonic time in milliseconds
   * @param itemCount the number of work items in the transaction
   * @returns whether the write is in conflict
   */
  recordCommit(
    item: WorkItem,
    database: DatabaseName,
    operations: readonly PlannedOperation[],
    now: number,
    itemCount: number,
  ): boolean {
    const records = this.#getRecords(item, database);
    this.#prune(now);
    const { key } = item;
    const hash = fingerprint(operations);
    const known = records.get(key) ?? this.#takeBulkInsertion(hash);
    if (known === undefined && itemCount >= MIN_BULK_ITEMS && operations.every(isInsertion)) {
      this.#bulkInsertions.set(hash, now);
      return false;
    }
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
   * Records that a work item's plan contained no changes for a database. If the database no longer contains
   * the item's last write, the desired state must have changed, so the write conflict ends.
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

  /** Returns the delay for a planned write, or null if the write is not delayed. */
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

  /** Checks whether any write is in conflict. */
  isDamping(now: number): boolean {
    for (const records of this.#allRecords())
      for (const written of records.values())
        if (written.history.delayCount > 0 && !isExpired(written, now)) return true;
    return false;
  }

  /** Checks whether a work item is being delayed for the first time. */
  isFirstDelay(item: WorkItem, database: DatabaseName): boolean {
    return this.#getRecords(item, database).get(item.key)?.history.delayCount === 1;
  }

  /**
   * Checks whether a work item has recently alternated between different writes. Such an item has a shorter
   * delay than an item in conflict.
   */
  isAlternating(item: WorkItem, database: DatabaseName, now: number): boolean {
    const last = this.#getRecords(item, database).get(item.key)?.history.alternations.at(-1);
    return last !== undefined && now - last <= CONFLICT_WINDOW_MS;
  }

  /** Cancels all delays caused by write conflicts. Returns true if any delay was canceled. */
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

  /** Returns the recorded writes that the work item's reconciler made to the given database. */
  #getRecords({ reconciler }: WorkItem, database: DatabaseName): Map<string, WriteRecord> {
    const create = () => ({ nb: new Map(), sb: new Map(), icNb: new Map(), icSb: new Map() });
    return getOrCreate(this.#lastWrites, reconciler, create)[database];
  }

  #takeBulkInsertion(hash: number): WriteRecord | undefined {
    const at = this.#bulkInsertions.get(hash);
    if (at === undefined) return undefined;
    this.#bulkInsertions.delete(hash);
    return { hash, at, history: EMPTY_HISTORY };
  }

  /**
   * Deletes the expired records of past writes. This runs at most once per second, because finding the first
   * entry of a Map requires scanning all preceding deleted entries.
   */
  #prune(now: number): void {
    if (now - this.#lastPrunedAt < TICK_MS) return;
    this.#lastPrunedAt = now;
    for (const records of this.#allRecords()) pruneExpired(records, now);
    for (const [hash, at] of this.#bulkInsertions) {
      if (now - at <= CONFLICT_WINDOW_MS) break;
      this.#bulkInsertions.delete(hash);
    }
  }

  #allRecords(): Map<string, WriteRecord>[] {
    return [...this.#lastWrites.values()].flatMap((databases) => Object.values(databases));
  }
}

function isInsertion({ kind }: PlannedOperation): boolean {
  return kind === "insert";
}

const EMPTY_HISTORY: WriteHistory = {
  times: [],
  delayCount: 0,
  repeated: null,
  until: 0,
  previousHashes: [],
  alternations: [],
};

/** @param last the item's previous write, or null if it has expired */
function historyAfterDifferentWrite(last: WriteRecord | null, hash: number, now: number): WriteHistory {
  if (last === null) return EMPTY_HISTORY;
  const { history } = last;
  const previousHashes = [last.hash, ...history.previousHashes.filter((previous) => previous !== hash)].slice(
    0,
    MAX_TRACKED_FINGERPRINTS,
  );
  const alternations = history.previousHashes.includes(hash)
    ? [...filterRecent(history.alternations, now, MAX_UNDAMPED_ALTERNATIONS), now]
    : history.alternations;
  const until = alternations.length > MAX_UNDAMPED_ALTERNATIONS ? nextTick(now) : 0;
  return { ...EMPTY_HISTORY, until, previousHashes, alternations };
}

/** Returns the last `limit` timestamps that are within `CONFLICT_WINDOW_MS` of `now`. */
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

function isExpired({ at, history }: WriteRecord, now: number): boolean {
  return now - Math.max(at, history.until) > CONFLICT_WINDOW_MS;
}

/**
 * Deletes expired records from the start of the map, and stops at the first record that has not expired.
 * Expired records may therefore remain in the map if they come after the record of a delayed write.
 */
function pruneExpired(records: Map<string, WriteRecord>, now: number): void {
  for (const [key, written] of records) {
    if (!isExpired(written, now)) return;
    records.delete(key);
  }
}

/**
 * Computes a hash of the operations. The hash excludes placeholders and allocated tunnel keys, because these
 * values differ between attempts.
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

/** Adds a string, followed by a terminator, to an FNV-1a hash. */
function mix(hash: number, text: string): number {
  let mixed = hash;
  for (let i = 0; i < text.length; i++) mixed = Math.imul(mixed ^ text.charCodeAt(i), 0x01000193);
  return Math.imul(mixed ^ 0xffff, 0x01000193);
}

function mixValue(hash: number, value: DatumInput | object): number {
  if (typeof value === "string") return isPlaceholder(value) ? hash : mix(hash, value);
  if (typeof value !== "object" || value === null) return mix(hash, String(value));
  let mixed = hash;
  if (value instanceof Map)
    for (const [key, element] of value) mixed = mixValue(mix(mixed, String(key)), element);
  else if (value instanceof Set || Array.isArray(value))
    for (const element of value) mixed = mixValue(mixed, element);
  else for (const [key, element] of Object.entries(value)) mixed = mixValue(mix(mixed, key), element);
  return mixed;
}
