/**
 * Table wrappers that count the rows read by the reconcilers. Tests use the counts to measure the cost of a
 * change. A wrapper can also hide rows.
 */
import type {
  ColumnName,
  DatabaseSchema,
  Index,
  IndexKey,
  OvsSchema,
  ReplicaTable,
  Row,
  TableName,
  Uuid,
} from "ovsdb-client-ts";
import { getOrCreate } from "../../util/maps.ts";

/** The source of one database's rows, such as a `Replica`. */
export interface RowSource<S extends OvsSchema> {
  table<T extends TableName<S>>(name: T): ReplicaTable<Row<S, T>, ColumnName<S, T>>;
  /** The server's schema; null if it is not known yet. */
  readonly serverSchema: DatabaseSchema | null;
}

/** The tables of one database, by name. */
export type CountedTables<S extends OvsSchema> = {
  readonly [T in TableName<S>]: CountedTable<Row<S, T>, ColumnName<S, T>>;
};

export interface ReadCounter {
  rows: number;
}

/** A rule that hides rows from every lookup. The rule is evaluated on each read, so it may use other tables. */
export interface RowFilter<R> {
  /** Whether any row can be hidden. If not, lookups that return many rows skip the filter. */
  readonly isActive: () => boolean;
  readonly hides: (row: R) => boolean;
}

/** The row filters of one database, by table name. */
export type RowFilters<S extends OvsSchema> = { readonly [T in TableName<S>]?: RowFilter<Row<S, T>> };

const NO_FILTER: RowFilter<unknown> = { isActive: () => false, hides: () => false };

/** Wraps each table of a database so that reads increment `reads`. */
export function createCountedTables<S extends OvsSchema>(
  schema: S,
  source: RowSource<S>,
  reads: ReadCounter,
  filters: RowFilters<S> = {},
): CountedTables<S> {
  const tables: Record<string, unknown> = {};
  for (const name of Object.keys(schema.tables) as TableName<S>[])
    tables[name] = new CountedTable(source.table(name), reads, filters[name] ?? NO_FILTER);
  return tables as CountedTables<S>; // The cast is safe because the loop above adds an entry for each table of the schema.
}

export class CountedTable<R extends { readonly _uuid: Uuid }, C extends string> implements Iterable<R> {
  readonly #table: ReplicaTable<R, C>;
  readonly #reads: ReadCounter;
  readonly #filter: RowFilter<R>;
  readonly #columnIndexes = new Map<C, CountedIndex<R>>();
  readonly #computedIndexes = new Map<string, CountedIndex<R>>();

  constructor(table: ReplicaTable<R, C>, reads: ReadCounter, filter: RowFilter<R>) {
    this.#table = table;
    this.#reads = reads;
    this.#filter = filter;
  }

  /** Whether the server has this table. */
  get exists(): boolean {
    return this.#table.exists;
  }

  /** The number of rows, including hidden rows. */
  get size(): number {
    return this.#table.size;
  }

  /** Whether the server has this column. */
  has(column: C): boolean {
    return this.#table.has(column);
  }

  /** Returns a row, or undefined if it does not exist or `uuid` is missing. For a reference column, use `follow`. */
  get(uuid: Uuid | null | undefined): R | undefined {
    if (uuid == null) return undefined;
    this.#reads.rows++;
    const row = this.#table.get(uuid);
    return row !== undefined && this.#filter.hides(row) ? undefined : row;
  }

  /**
   * Follows a column that refers to this table. The schema's `refTable` types the column, so a column that refers
   * to another table is rejected. A set yields the rows that exist, in the column's order.
   *
   * Invariant: every call reads the table. `monitor` and `watch-completeness.test.ts` record reads to find
   * the rows on which a result depends, and a cached result would hide a read from them.
   *
   * @example const rules = nb.NAT.follow(router.nat);
   * @example const chassis = sb.Chassis.follow(binding.chassis);
   */
  follow(reference: R["_uuid"] | null | undefined): R | undefined;
  follow(references: readonly R["_uuid"][]): R[];
  follow(column: Uuid | readonly Uuid[] | null | undefined): R | R[] | undefined {
    if (column == null || typeof column === "string") return this.get(column);
    return column.map((uuid) => this.get(uuid)).filter((row) => row !== undefined);
  }

  /** Returns the row of a single-row table. */
  first(): R | undefined {
    this.#reads.rows++;
    for (const row of this.#table) return row;
    return undefined;
  }

  *[Symbol.iterator](): Generator<R, void, void> {
    for (const row of this.#table) {
      this.#reads.rows++;
      if (!this.#filter.hides(row)) yield row;
    }
  }

  index(column: C): CountedIndex<R> {
    return getOrCreate(this.#columnIndexes, column, () => this.#wrap(this.#table.index([column])));
  }

  /**
   * Returns an index of the rows by a computed key.
   *
   * Invariant: no two modules use the same `name`. The table caches the index by name, so the second module
   * would get the index of the first. `index-names.test.ts` checks this.
   */
  indexBy(name: string, key: (row: R) => IndexKey | readonly IndexKey[] | undefined): CountedIndex<R> {
    return getOrCreate(this.#computedIndexes, name, () => this.#wrap(this.#table.indexBy(name, key)));
  }

  #wrap(index: Index<R>): CountedIndex<R> {
    return new CountedIndex(index, this.#reads, this.#filter);
  }
}

/**
 * An index with one key per lookup. Use `joinKey` to index several columns. In `get`, `find` and `has`, a null or
 * undefined key matches no row, not even a row whose optional column is empty.
 */
export class CountedIndex<R> {
  readonly #index: Index<R>;
  readonly #reads: ReadCounter;
  readonly #filter: RowFilter<R>;

  constructor(index: Index<R>, reads: ReadCounter, filter: RowFilter<R>) {
    this.#index = index;
    this.#reads = reads;
    this.#filter = filter;
  }

  get(key: IndexKey | undefined): R | undefined {
    if (key == null) return undefined;
    this.#reads.rows++;
    return this.#getVisible(key);
  }

  find(key: IndexKey | undefined): readonly R[] {
    if (key == null) return [];
    const found = this.#findVisible(key);
    this.#reads.rows += found.length;
    return found;
  }

  /** Yields the same rows as `find`, but counts only the rows that the caller consumes. */
  *iterate(key: IndexKey): Generator<R, void, void> {
    for (const row of this.#index.find(key)) {
      this.#reads.rows++;
      if (!this.#filter.hides(row)) yield row;
    }
  }

  /** Checks whether any row has the key. The call does not increment the counter of rows read. */
  has(key: IndexKey | undefined): boolean {
    return key != null && this.#getVisible(key) !== undefined;
  }

  /**
   * Counts the rows that have the key, including hidden rows. The call does not increment the counter of rows
   * read.
   */
  count(key: IndexKey): number {
    return this.#index.count(key);
  }

  keys(): Iterable<IndexKey> {
    const keys = this.#index.keys();
    return this.#filter.isActive() ? [...keys].filter((key) => this.has(key)) : keys;
  }

  #getVisible(key: IndexKey): R | undefined {
    const row = this.#index.get(key);
    return row !== undefined && this.#filter.hides(row) ? this.#findVisible(key)[0] : row;
  }

  #findVisible(key: IndexKey): readonly R[] {
    const found = this.#index.find(key);
    const { isActive, hides } = this.#filter;
    return found.length > 0 && isActive() && found.some(hides) ? found.filter((row) => !hides(row)) : found;
  }
}
