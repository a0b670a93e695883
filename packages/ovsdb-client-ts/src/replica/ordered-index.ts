/**
 * A sorted index over a replica table. Rows are sorted on first use, and the order is then maintained
 * incrementally. If many rows change between two queries, the index is rebuilt from scratch.
 */
import type { Uuid } from "../schema/atom.ts";
import { compareAtoms } from "../schema/atom.ts";
import type { IndexKey } from "./row-index.ts";
import type { AnyRow } from "./row-layout.ts";

/** An inclusive range of index keys. */
export interface IndexRange {
  /**
   * Lower bound: values for all of the index's columns, or for its first few columns. Default: the first row.
   */
  readonly from?: readonly IndexKey[];
  /**
   * Upper bound: values for all of the index's columns, or for its first few columns. Default: the last row.
   */
  readonly to?: readonly IndexKey[];
}

/**
 * An index that sorts rows by column values. Numbers are sorted by value and strings by code point. Empty
 * optional values come first.
 */
export interface OrderedIndex<R> extends Iterable<R> {
  /**
   * Returns the rows in a range, in order.
   * @example replica.table("Route").ordered(["transit_switch", "ip_prefix"]).range({ from: ["ts1"], to: ["ts1"] })
   */
  range(range: IndexRange): readonly R[];
}

interface Entry {
  readonly keys: readonly IndexKey[];
  readonly uuid: Uuid;
}

/** The index is rebuilt if more than this many changes occur between two queries. */
const MAX_INCREMENTAL_CHANGES = 1000;

interface RowSource extends Iterable<AnyRow> {
  get(uuid: Uuid): AnyRow | undefined;
}

export class OrderedRowIndex implements OrderedIndex<AnyRow> {
  readonly #rows: RowSource;
  readonly #columns: readonly string[];
  #entries: Entry[] | null = null;
  #changes = 0;

  /** @param columns scalar or optional columns */
  constructor(rows: RowSource, columns: readonly string[]) {
    this.#rows = rows;
    this.#columns = columns;
  }

  [Symbol.iterator](): Iterator<AnyRow> {
    return this.range({})[Symbol.iterator]();
  }

  range({ from = [], to = [] }: IndexRange): readonly AnyRow[] {
    const entries = this.#sorted();
    const first = partitionPoint(entries, (entry) => compareKeys(entry.keys, from) >= 0);
    const end = partitionPoint(entries, (entry) => compareKeys(entry.keys, to) > 0);
    return entries.slice(first, end).flatMap(({ uuid }) => this.#rows.get(uuid) ?? []);
  }

  /** Records a row change. `old` is undefined for an insert, and `row` is undefined for a delete. */
  replace(old: AnyRow | undefined, row: AnyRow | undefined): void {
    const entries = this.#entries;
    if (entries === null) return;
    const before = old && this.#entry(old);
    const after = row && this.#entry(row);
    if (before !== undefined && after !== undefined && compareKeys(before.keys, after.keys) === 0) return;
    this.#changes++;
    if (this.#changes > MAX_INCREMENTAL_CHANGES) {
      this.#entries = null;
      return;
    }
    if (before !== undefined) entries.splice(findEntryPosition(entries, before), 1);
    if (after !== undefined) entries.splice(findEntryPosition(entries, after), 0, after);
  }

  #sorted(): Entry[] {
    this.#changes = 0;
    this.#entries ??= Array.from(this.#rows, (row) => this.#entry(row)).sort(compareEntries);
    return this.#entries;
  }

  #entry(row: AnyRow): Entry {
    const keys = this.#columns.map((column): IndexKey => {
      const value = row[column] ?? null;
      return typeof value === "object" ? null : value;
    });
    return { keys, uuid: row._uuid };
  }
}

function findEntryPosition(entries: readonly Entry[], entry: Entry): number {
  return partitionPoint(entries, (other) => compareEntries(other, entry) >= 0);
}

/**
 * Finds the first index at which `predicate` is true, by binary search. All false entries must come first.
 */
function partitionPoint(entries: readonly Entry[], predicate: (entry: Entry) => boolean): number {
  let low = 0;
  let high = entries.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    const entry = entries[middle];
    if (entry === undefined || predicate(entry)) high = middle;
    else low = middle + 1;
  }
  return low;
}

function compareEntries(a: Entry, b: Entry): number {
  return compareKeys(a.keys, b.keys) || compareAtoms(a.uuid, b.uuid);
}

/** Compares two lists of keys element by element, up to the length of the shorter list. */
function compareKeys(a: readonly IndexKey[], b: readonly IndexKey[]): number {
  const length = Math.min(a.length, b.length);
  for (let i = 0; i < length; i++) {
    const [x, y] = [a[i] ?? null, b[i] ?? null];
    if (x === y) continue;
    if (x === null || y === null) return x === null ? -1 : 1;
    return compareAtoms(x, y);
  }
  return 0;
}
