/**
 * A single-column index over the rows that a transaction has written. Before each search, the rows written
 * since the previous search are added to the index. A sequence of alternating writes and searches therefore
 * takes linear time.
 */
import type { IndexKey } from "../replica/row-index.ts";
import type { Uuid } from "../schema/atom.ts";
import { PendingRow } from "./pending-row.ts";

const EMPTY: readonly never[] = [];

export class PendingIndex {
  readonly #table: string;
  readonly #column: string;
  /** A key with only one row maps directly to that row instead of to a Set, as in a replica's index. */
  readonly #byKey = new Map<IndexKey, PendingRow | Set<PendingRow>>();
  readonly #keys = new Map<Uuid, IndexKey>();
  /** The number of entries in the transaction's list of written rows that have already been indexed. */
  #indexedCount = 0;

  constructor(table: string, column: string) {
    this.#table = table;
    this.#column = column;
  }

  /**
   * Returns the rows with the given value.
   *
   * @param touched all written rows in order, possibly with duplicates
   */
  find(key: IndexKey, touched: readonly PendingRow[]): Iterable<PendingRow> {
    for (; this.#indexedCount < touched.length; this.#indexedCount++) {
      const row = touched[this.#indexedCount];
      if (row !== undefined && row.table.name === this.#table) this.#reindex(row);
    }
    const rows = this.#byKey.get(key) ?? EMPTY;
    return rows instanceof PendingRow ? [rows] : rows;
  }

  #reindex(row: PendingRow): void {
    const old = this.#keys.get(row.uuid);
    if (old !== undefined) {
      this.#remove(old, row);
      this.#keys.delete(row.uuid);
    }
    const key = row.getResultColumn(this.#column);
    if (key === undefined || (typeof key === "object" && key !== null)) return;
    this.#keys.set(row.uuid, key);
    const rows = this.#byKey.get(key);
    if (rows === undefined) this.#byKey.set(key, row);
    else if (rows instanceof PendingRow) this.#byKey.set(key, new Set([rows, row]));
    else rows.add(row);
  }

  #remove(key: IndexKey, row: PendingRow): void {
    const rows = this.#byKey.get(key);
    if (rows instanceof Set) rows.delete(row);
    else if (rows === row) this.#byKey.delete(key);
  }
}
