/**
 * Table wrappers that count the rows read by the reconcilers. Tests use the counts to measure the cost of a
 * change.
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

/** Wraps each table of a database so that reads increment `reads`. */
export function createCountedTables<S extends OvsSchema>(
  schema: S,
  source: RowSource<S>,
  reads: ReadCounter,
): CountedTables<S> {
  const tables: Record<string, unknown> = {};
  for (const name of Object.keys(schema.tables))
    tables[name] = new CountedTable(source.table(name as TableName<S>), reads);
  return tables as CountedTables<S>; // The cast is safe because the loop above adds an entry for each table of the schema.
}

export class CountedTable<R extends { readonly _uuid: Uuid }, C extends string> implements Iterable<R> {
  readonly #table: ReplicaTable<R, C>;
  readonly #reads: ReadCounter;

  constructor(table: ReplicaTable<R, C>, reads: ReadCounter) {
    this.#table = table;
    this.#reads = reads;
  }

  /** Whether the server has this table. */
  get exists(): boolean {
    return this.#table.exists;
  }

  get size(): number {
    return this.#table.size;
  }

  /** Whether the server has this column. */
  has(column: C): boolean {
    return this.#table.has(column);
  }

  get(uuid: Uuid): R | undefined {
    this.#reads.rows++;
    return this.#table.get(uuid);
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
      yield row;
    }
  }

  index(...columns: readonly C[]): CountedIndex<R> {
    return new CountedIndex(this.#table.index(columns), this.#reads);
  }

  indexBy(name: string, key: (row: R) => IndexKey | readonly IndexKey[] | undefined): CountedIndex<R> {
    return new CountedIndex(this.#table.indexBy(name, key), this.#reads);
  }
}

export class CountedIndex<R> {
  readonly #index: Index<R>;
  readonly #reads: ReadCounter;

  constructor(index: Index<R>, reads: ReadCounter) {
    this.#index = index;
    this.#reads = reads;
  }

  get(...values: readonly IndexKey[]): R | undefined {
    this.#reads.rows++;
    return this.#index.get(...values);
  }

  find(...values: readonly IndexKey[]): readonly R[] {
    const found = this.#index.find(...values);
    this.#reads.rows += found.length;
    return found;
  }

  /** Yields the same rows as `find`, but counts only the rows that the caller consumes. */
  *iterate(...values: readonly IndexKey[]): Generator<R, void, void> {
    for (const row of this.#index.find(...values)) {
      this.#reads.rows++;
      yield row;
    }
  }

  /**
   * Checks whether any row has the given values in the indexed columns. The call does not increment the
   * counter of rows read.
   */
  has(...values: readonly IndexKey[]): boolean {
    return this.#index.get(...values) !== undefined;
  }

  /**
   * Counts the rows that have the given values in the indexed columns. The call does not increment the
   * counter of rows read.
   */
  count(...values: readonly IndexKey[]): number {
    return this.#index.count(...values);
  }

  keys(): Iterable<IndexKey> {
    return this.#index.keys();
  }
}
