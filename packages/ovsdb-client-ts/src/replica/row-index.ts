/**
 * Secondary indexes over a replica table.
 *
 * An index maps each key to a bucket of rows, with one level of maps per indexed column. A bucket has one of
 * three forms:
 * - A Set of UUIDs, used only when several rows share the key. A unique index therefore allocates no Sets.
 * - The row object, if the row has a single key that no other row shares. This form saves a lookup by UUID.
 * - The row's UUID, if the index has several columns or the row has a list of keys. A change to one of a
 * row's 100,000 keys then updates only one bucket.
 */
import type { Atom, Datum, Uuid } from "../schema/atom.ts";

/** An index key. Null matches an empty optional column. */
export type IndexKey = Atom | null;

/** Finds rows by column values or by a computed key. */
export interface Index<R> {
  /** Returns a matching row (an arbitrary one if several match), or undefined. */
  get(...values: readonly IndexKey[]): R | undefined;
  /** Returns all rows that currently match. */
  find(...values: readonly IndexKey[]): readonly R[];
  /** Returns the number of matching rows. */
  count(...values: readonly IndexKey[]): number;
  /** Returns the distinct values of the first column, or the distinct computed keys. */
  keys(): Iterable<IndexKey>;
}

type HasUuid = { readonly _uuid: Uuid };
type Bucket<R> = R | Uuid | Set<Uuid>;
type IndexLevel<R> = Map<IndexKey, IndexLevel<R> | Bucket<R>>;

/**
 * Extracts a row's index keys. The result is one key, a list of distinct keys, or undefined if the row is not
 * indexed. If `isPath` is set, the index has several columns and the list contains one key per column.
 */
export interface KeyExtractor<R> {
  readonly isPath: boolean;
  of(row: R): IndexKey | readonly IndexKey[] | undefined;
}

const EMPTY: readonly never[] = [];

/**
 * An index over rows of type R. The table that owns the index must call `replace` for every row change. The
 * index is built on first use, because short-lived programs rarely need all indexes.
 */
export class RowIndex<R extends HasUuid> implements Index<R> {
  readonly #keys: KeyExtractor<R>;
  readonly #rows: ReadonlyMap<Uuid, R>;
  #root: IndexLevel<R> | null = null;

  constructor(keys: KeyExtractor<R>, rows: ReadonlyMap<Uuid, R>) {
    this.#keys = keys;
    this.#rows = rows;
  }

  get isTableEmpty(): boolean {
    return this.#rows.size === 0;
  }

  get(...values: readonly IndexKey[]): R | undefined {
    const bucket = this.#bucket(values);
    if (bucket === undefined) return undefined;
    if (typeof bucket === "string") return this.#rows.get(bucket);
    if (!(bucket instanceof Set)) return bucket;
    for (const uuid of bucket) return this.#rows.get(uuid);
    return undefined;
  }

  find(...values: readonly IndexKey[]): readonly R[] {
    const bucket = this.#bucket(values);
    if (bucket === undefined) return EMPTY;
    if (typeof bucket === "string") {
      const row = this.#rows.get(bucket);
      return row === undefined ? EMPTY : [row];
    }
    if (!(bucket instanceof Set)) return [bucket];
    const rows: R[] = [];
    for (const uuid of bucket) {
      const row = this.#rows.get(uuid);
      if (row !== undefined) rows.push(row);
    }
    return rows;
  }

  count(...values: readonly IndexKey[]): number {
    const bucket = this.#bucket(values);
    if (bucket === undefined) return 0;
    return bucket instanceof Set ? bucket.size : 1;
  }

  keys(): Iterable<IndexKey> {
    return this.#ensureBuilt().keys();
  }

  #ensureBuilt(): IndexLevel<R> {
    if (this.#root === null) {
      this.#root = new Map();
      for (const row of this.#rows.values()) this.replace(undefined, row);
    }
    return this.#root;
  }

  /** Records a row change. `old` is undefined for an insert, and `row` is undefined for a delete. */
  replace(old: R | undefined, row: R | undefined): void {
    const uuid = (row ?? old)?._uuid;
    const root = this.#root;
    if (uuid === undefined || root === null) return;
    const before = old === undefined ? undefined : this.#keys.of(old);
    const after = row === undefined ? undefined : this.#keys.of(row);
    if (this.#keys.isPath) replacePath(root, toKeyList(before), toKeyList(after), uuid);
    else if (isList(before) || isList(after)) {
      // The row previously had a single key, so the index may store the old row object under that key.
      // Replace the object with the row's UUID, because the index stores a UUID for any row that has a list
      // of keys.
      if (before !== undefined && !isList(before)) addKey(root, before, uuid);
      if (before !== after) replaceList(root, toKeyList(before), toKeyList(after), uuid);
    } else {
      if (before !== undefined && before !== after) removeKey(root, before, uuid);
      if (after !== undefined) addKey(root, after, uuid, row);
    }
  }

  #bucket(values: readonly IndexKey[]): Bucket<R> | undefined {
    let level: IndexLevel<R> | Bucket<R> | undefined = this.#ensureBuilt();
    for (const value of values) {
      if (!(level instanceof Map)) return undefined;
      level = level.get(value);
    }
    return level instanceof Map ? undefined : level;
  }
}

function replacePath<R extends HasUuid>(
  root: IndexLevel<R>,
  before: readonly IndexKey[],
  after: readonly IndexKey[],
  uuid: Uuid,
): void {
  if (before.length === after.length && before.every((key, i) => key === after[i])) return;
  if (before.length > 0) removePath(root, before, 0, uuid);
  if (after.length > 0) addPath(root, after, uuid);
}

/**
 * Updates the index in one pass over a row's old and new lists of keys. If the lists are sorted, only the
 * added and removed keys are touched. If the lists are unsorted, the same key can appear as both removed and
 * added, so all removals are done first.
 */
function replaceList<R extends HasUuid>(
  root: IndexLevel<R>,
  before: readonly IndexKey[],
  after: readonly IndexKey[],
  uuid: Uuid,
): void {
  const added: IndexKey[] = [];
  let next = 0;
  for (const key of before) {
    while (next < after.length && after[next] !== key && (after[next] ?? "") < (key ?? "")) {
      added.push(after[next] ?? null);
      next++;
    }
    if (after[next] === key) next++;
    else removeKey(root, key, uuid);
  }
  for (const key of added.concat(after.slice(next))) addKey(root, key, uuid);
}

function addPath<R extends HasUuid>(root: IndexLevel<R>, path: readonly IndexKey[], uuid: Uuid): void {
  let level = root;
  for (const key of path.slice(0, -1)) {
    const next = level.get(key);
    if (next instanceof Map) {
      level = next;
    } else {
      const made: IndexLevel<R> = new Map();
      level.set(key, made);
      level = made;
    }
  }
  addKey(level, path.at(-1) ?? null, uuid);
}

/**
 * Removes a row from the nested maps of a multi-column index, starting at `level`, and deletes any map that
 * becomes empty.
 */
function removePath<R extends HasUuid>(
  level: IndexLevel<R>,
  path: readonly IndexKey[],
  depth: number,
  uuid: Uuid,
): void {
  const key = path[depth] ?? null;
  const next = level.get(key);
  if (next instanceof Map) {
    removePath(next, path, depth + 1, uuid);
    if (next.size === 0) level.delete(key);
  } else {
    removeKey(level, key, uuid);
  }
}

/**
 * Adds a row to the index under a key. If the row is already stored under that key, its position is
 * unchanged.
 */
function addKey<R extends HasUuid>(level: IndexLevel<R>, key: IndexKey, uuid: Uuid, row?: R): void {
  const bucket = level.get(key);
  if (bucket instanceof Set) bucket.add(uuid);
  else {
    const there = getSingleUuid(bucket) ?? uuid;
    level.set(key, there === uuid ? (row ?? uuid) : new Set([there, uuid]));
  }
}

function getSingleUuid<R extends HasUuid>(bucket: IndexLevel<R> | R | Uuid | undefined): Uuid | undefined {
  if (typeof bucket !== "object") return bucket;
  return bucket instanceof Map ? undefined : bucket._uuid;
}

function removeKey<R extends HasUuid>(level: IndexLevel<R>, key: IndexKey, uuid: Uuid): void {
  const bucket = level.get(key);
  if (bucket instanceof Set) {
    bucket.delete(uuid);
    if (bucket.size === 0) level.delete(key);
  } else if (getSingleUuid(bucket) === uuid) {
    level.delete(key);
  }
}

/**
 * Creates the key extractor for a column index. A set is indexed by its elements, and a map is indexed by its
 * keys. For example, such an index can find the logical switch that contains a port. A set or map must be the
 * index's only column.
 */
export function createColumnKeyExtractor<R extends { readonly [column: string]: Datum }>(
  columns: readonly string[],
): KeyExtractor<R> {
  const [first] = columns;
  if (columns.length !== 1 || first === undefined) {
    const keyOf = (value: Datum | undefined): IndexKey =>
      typeof value === "object" || value === undefined ? null : value;
    return { isPath: true, of: (row) => columns.map((column) => keyOf(row[column])) };
  }
  return {
    isPath: false,
    of(row) {
      const value = row[first] ?? null;
      if (typeof value !== "object" || value === null) return value;
      return value instanceof Map ? [...value.keys()] : (value as readonly Atom[]);
    },
  };
}

/** Creates the key extractor for a computed index. Rows whose key is undefined are not indexed. */
export function createComputedKeyExtractor<R>(
  key: (row: R) => IndexKey | readonly IndexKey[] | undefined,
): KeyExtractor<R> {
  return {
    isPath: false,
    of(row) {
      const value = key(row);
      return isList(value) ? [...new Set(value)] : value;
    },
  };
}

type Keys = IndexKey | readonly IndexKey[] | undefined;

function isList(keys: Keys): keys is readonly IndexKey[] {
  return Array.isArray(keys);
}

function toKeyList(keys: Keys): readonly IndexKey[] {
  if (keys === undefined) return EMPTY;
  return isList(keys) ? keys : [keys];
}
