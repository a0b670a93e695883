/**
 * The cached rows of one table. Invariant: after each batch of changes, every index that has been built
 * reflects exactly the table's current rows.
 */

import type { JsonObject } from "../jsonrpc/json.ts";
import type { Uuid } from "../schema/atom.ts";
import { SchemaError } from "../support/errors.ts";
import type { Index, IndexKey, KeyExtractor } from "./row-index.ts";
import { createColumnKeyExtractor, createComputedKeyExtractor, RowIndex } from "./row-index.ts";
import type { AnyRow, RowLayout } from "./row-layout.ts";

/**
 * A read-only replica table. Rows are immutable. A row is represented by the same object until the row
 * changes.
 */
export interface ReplicaTable<R extends { readonly _uuid: Uuid } = AnyRow, C extends string = string>
  extends Iterable<R> {
  readonly name: string;
  /** Whether the server has this table. If not, the table is empty. */
  readonly exists: boolean;
  readonly size: number;
  get(uuid: Uuid): R | undefined;
  /**
   * Checks whether a column is monitored. A column is monitored if the replica requested it and it exists on
   * the server.
   */
  has(column: C): boolean;
  /**
   * Returns a cached index on the given columns. A single set column is indexed by its elements, and a single
   * map column by its keys.
   * @example replica.table("Route").index(["transit_switch", "availability_zone"]).find("ts1", azUuid)
   */
  index(columns: readonly C[]): Index<R>;
  /**
   * Returns a cached index on a computed key. `name` must be unique within the table, and the `key` function
   * must be deterministic. A row is indexed under each key that the function returns. If the function returns
   * undefined, the row is not indexed. The table keeps the function, and thus the variables of its enclosing scopes.
   * @example table.indexBy("interconn-ts", (ls) => ls.other_config.get("interconn-ts"))
   */
  indexBy(name: string, key: (row: R) => IndexKey | readonly IndexKey[] | undefined): Index<R>;
  /**
   * Encodes a row in `select` result format (RFC 7047 §5.2.2), including `_uuid`, for `MemoryDatabase.load`.
   */
  encode(row: R): JsonObject;
}

/** A replica table with write methods. Only the table's owner calls these methods. */
export class TableStore implements ReplicaTable<AnyRow> {
  layout: RowLayout;
  readonly #rows: Map<Uuid, AnyRow>;
  readonly #indexes = new Map<string, RowIndex<AnyRow>>();
  /** The values of `#indexes` as an array, so that updating a row does not allocate a Map iterator. */
  #allIndexes: readonly RowIndex<AnyRow>[] = [];
  #copy: TableStore | undefined;

  constructor(layout: RowLayout, rows: ReadonlyMap<Uuid, AnyRow> = new Map()) {
    this.layout = layout;
    this.#rows = new Map(rows);
  }

  /** Returns a read-only copy that shares the rows. An unchanged table returns the same copy, with the indexes built so far. */
  copy(): TableStore {
    if (this.#copy?.layout !== this.layout) this.#copy = new TableStore(this.layout, this.#rows);
    return this.#copy;
  }

  get name(): string {
    return this.layout.table;
  }

  get exists(): boolean {
    return this.layout.exists;
  }

  get size(): number {
    return this.#rows.size;
  }

  get(uuid: Uuid): AnyRow | undefined {
    return this.#rows.get(uuid);
  }

  has(column: string): boolean {
    return this.layout.has(column);
  }

  [Symbol.iterator](): Iterator<AnyRow> {
    return this.#rows.values();
  }

  index(columns: readonly string[]): Index<AnyRow> {
    for (const name of columns) {
      const column = this.layout.column(name);
      if (column === undefined) throw new SchemaError(`table ${this.name} has no column ${name} to index`);
      if (columns.length > 1 && (column.kind === "set" || column.kind === "map")) {
        throw new SchemaError(`table ${this.name}: ${column.kind} column ${name} can only be indexed alone`);
      }
    }
    return this.#index(`columns ${columns.join(" ")}`, createColumnKeyExtractor(columns));
  }

  indexBy(name: string, key: (row: AnyRow) => IndexKey | readonly IndexKey[] | undefined): Index<AnyRow> {
    return this.#index(`computed ${name}`, createComputedKeyExtractor(key));
  }

  encode(row: AnyRow): JsonObject {
    return this.layout.encode(row);
  }

  /** Inserts or replaces a row. Passing null deletes the row. */
  set(uuid: Uuid, row: AnyRow | null): void {
    this.#copy = undefined;
    const old = this.#rows.get(uuid);
    if (row === null) this.#rows.delete(uuid);
    else this.#rows.set(uuid, row);
    for (const index of this.#allIndexes) index.replace(old, row ?? undefined);
  }

  #index(name: string, keys: KeyExtractor<AnyRow>): Index<AnyRow> {
    const known = this.#indexes.get(name);
    if (known !== undefined) return known;
    const index = new RowIndex(keys, this.#rows);
    this.#indexes.set(name, index);
    this.#allIndexes = [...this.#indexes.values()];
    return index;
  }
}
