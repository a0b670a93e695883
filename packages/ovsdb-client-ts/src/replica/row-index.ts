/**
 * Secondary indexes over the rows of a replica's table, kept current by the table.
 *
 * A key path has one level for each indexed column. A bucket is a Set of uuids only if there are several,
 * which saves a Set for each row of a unique index. The first row under a plain key is the bucket itself, and
 * need not be looked up once more among 100,000. Under paths and lists of keys rows are there by uuid, so
 * that one which changes in one of 100,000 keys costs the index no more than that one.
 */
import type { Atom, Datum, Uuid } from "../schema/atom.ts";

/** A value that rows are found by. An empty optional column is found as null. */
export type IndexKey = Atom | null;

/** Finds rows by the values of some columns, or by a computed key. */
export interface Index<R> {
  /** The row with these values, or any one of several; undefined if there is none. */
  get(...values: readonly IndexKey[]): R | undefined;
  /** All rows with these values, as they are now. */
  find(...values: readonly IndexKey[]): readonly R[];
  /** How many rows have these values. */
  count(...values: readonly IndexKey[]): number;
  /** The distinct values of the first column, or the distinct computed keys. */
  keys(): Iterable<IndexKey>;
}

type HasUuid = { readonly _uuid: Uuid };
type Bucket<R> = R | Uuid | Set<Uuid>;
type IndexLevel<R> = Map<IndexKey, IndexLevel<R> | Bucket<R>>;

/**
 * What a row is found under: a key, each of several distinct keys, or not at all; of a path, the values of
 * its levels.
 */
export interface KeyExtractor<R> {
  readonly isPath: boolean;
  of(row: R): IndexKey | readonly IndexKey[] | undefined;
}

const EMPTY: readonly never[] = [];

/**
 * An index over rows of type R. The owner calls `replace` for every change.
 *
 * It is made when it is first asked for something: whoever looks at a table once hardly ever needs all of
 * its indexes.
 */
export class RowIndex<R extends HasUuid> implements Index<R> {
  readonly #keys: KeyExtractor<R>;
  readonly #rows: ReadonlyMap<Uuid, R>;
  #root: IndexLevel<R> | null = null;

  /** @param rows the rows by uuid */
  constructor(keys: KeyExtractor<R>, rows: ReadonlyMap<Uuid, R>) {
    this.#keys = keys;
    this.#rows = rows;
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

  /** A row came (no `old`), went (no `row`), or changed. */
  replace(old: R | undefined, row: R | undefined): void {
    const uuid = (row ?? old)?._uuid;
    const root = this.#root;
    if (uuid === undefined || root === null) return;
    const before = old === undefined ? undefined : this.#keys.of(old);
    const after = row === undefined ? undefined : this.#keys.of(row);
    if (this.#keys.isPath) replacePath(root, toKeyList(before), toKeyList(after), uuid);
    else if (isList(before) || isList(after)) {
      // The old row must not stay under a key that is one of several now.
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
 * One walk along both lists: of sorted keys only those are touched that came or went. In another order a key
 * may seem to do both, so that none is added before all are removed.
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
    while (next < after.length && after[next] !== key && (after[next] ?? "") < (key ?? ""))
      added.push(after[next++] ?? null);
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

/** Removes a row from below `level`, and the levels that this leaves empty. */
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

/** A row that is there already keeps its place. */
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
 * The keys of an index on columns. A set column is indexed by each of its elements and a map column by each
 * of its keys, as "the logical switch that has this port" asks for; such a column must be the only one.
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

/** The keys of an index by a computed key: none for undefined. */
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
