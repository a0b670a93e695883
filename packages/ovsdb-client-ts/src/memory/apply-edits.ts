/**
 * What a server does at the end of a transaction (RFC 7047 §3.2): rows of non-root tables that nothing holds
 * any more go, weak references to rows that are gone vanish; strong ones have to lead somewhere, and what has
 * to be unique must be.
 *
 * Only what the transaction has touched is looked at: a copy may lack rows and columns that nobody asked for.
 */

import { AnyChange } from "../replica/changes.ts";
import type { IndexKey } from "../replica/row-index.ts";
import type { AnyRow } from "../replica/row-layout.ts";
import type { Atom, Uuid } from "../schema/atom.ts";
import { datumEquals } from "../schema/atom.ts";
import type { DatabaseSchema, TableSchema } from "../schema/schema.ts";
import { TransactionError } from "../support/errors.ts";
import type { WritableTable } from "./copy-on-write-table.ts";
import type { ReferenceColumn, ReferenceColumns } from "./reference-columns.ts";
import { getReferencedUuids, getReferrerIndex, withoutReferences } from "./reference-columns.ts";

/** What a row is to be; null: it is to be deleted. */
export interface RowEdit {
  readonly table: string;
  readonly uuid: Uuid;
  readonly row: AnyRow | null;
}

/** What a database in memory is made of. */
export interface MemoryState {
  readonly tables: ReadonlyMap<string, WritableTable>;
  readonly clientSchema: DatabaseSchema;
  readonly server: DatabaseSchema;
  readonly references: ReferenceColumns;
}

/**
 * Makes some changes at once, and what follows from them.
 *
 * @throws TransactionError for what a server would refuse; then nothing has changed.
 */
export function applyRowEdits(rows: MemoryState, edits: Iterable<RowEdit>): AnyChange[] {
  const change = new EditBatch(rows);
  try {
    for (const { table, uuid, row } of edits) change.put(table, uuid, row);
    change.checkDeletedRowsUnreferenced();
    change.collectGarbage();
    change.removeDanglingWeakReferences();
    change.checkConstraints();
  } catch (error) {
    change.rollBack();
    throw error;
  }
  return change.changes;
}

class EditBatch {
  readonly #state: MemoryState;
  /** Rows that were written to, as they were. */
  readonly #before = new Map<Uuid, { readonly table: string; readonly old: AnyRow | null }>();

  constructor(rows: MemoryState) {
    this.#state = rows;
  }

  put(table: string, uuid: Uuid, row: AnyRow | null): void {
    const store = this.#table(table);
    if (!this.#before.has(uuid)) this.#before.set(uuid, { table, old: store.get(uuid) ?? null });
    store.set(uuid, row);
  }

  rollBack(): void {
    for (const [uuid, { table, old }] of this.#before) this.#table(table).set(uuid, old);
  }

  get changes(): AnyChange[] {
    const changes = [...this.#before].map(
      ([uuid, { table, old }]) => new AnyChange(table, uuid, old, this.#currentRow(table, uuid)),
    );
    return changes.filter(({ old, new: now }) => !isSameRow(old, now));
  }

  /** Deletes what nothing holds any more, and what only that has held. */
  collectGarbage(): void {
    const candidates: [string, Atom][] = [];
    const addCandidates = (table: string, old: AnyRow | null, now: AnyRow | null) => {
      for (const reference of this.#state.references.byTable.get(table) ?? []) {
        if (!reference.strong || !this.#isGarbageCollected(reference.to)) continue;
        for (const uuid of findRemovedReferences(reference, old, now)) candidates.push([reference.to, uuid]);
      }
    };
    for (const [uuid, { table, old }] of this.#before) {
      addCandidates(table, old, this.#currentRow(table, uuid));
      if (old === null && this.#isGarbageCollected(table)) candidates.push([table, uuid]);
    }
    for (let one = candidates.pop(); one !== undefined; one = candidates.pop()) {
      const [table, uuid] = [one[0], String(one[1])];
      const row = this.#currentRow(table, uuid);
      if (row === null || this.#isStronglyReferenced(table, uuid)) continue;
      this.put(table, uuid, null);
      addCandidates(table, row, null);
    }
  }

  /** Takes weak references to rows that are gone out of the rows that have them. */
  removeDanglingWeakReferences(): void {
    for (const [uuid, { table, old }] of [...this.#before]) {
      const now = this.#currentRow(table, uuid);
      const { references } = this.#state;
      if (now === null) {
        for (const reference of references.byTarget.get(table) ?? []) {
          if (reference.strong) continue;
          const found = getReferrerIndex(this.#table(reference.table), reference).find(uuid);
          for (const row of found) this.#removeReferences(reference, row, new Set([uuid]));
        }
        continue;
      }
      for (const reference of references.byTable.get(table) ?? []) {
        const dangling = reference.strong ? [] : this.#findDangling(reference, old, now);
        const row = this.#currentRow(table, uuid);
        if (dangling.length > 0 && row !== null) this.#removeReferences(reference, row, new Set(dangling));
      }
    }
  }

  /**
   * Rows that are deleted may not be held, not even by one that is about to go because nothing holds it.
   *
   * @throws TransactionError
   */
  checkDeletedRowsUnreferenced(): void {
    for (const [uuid, { table }] of this.#before)
      if (this.#currentRow(table, uuid) === null) this.#checkUnreferenced(table, uuid);
  }

  /** @throws TransactionError */
  checkConstraints(): void {
    for (const [uuid, { table, old }] of this.#before) {
      const now = this.#currentRow(table, uuid);
      if (now !== null) this.#checkReferences(table, old, now);
    }
    for (const [uuid, { table }] of this.#before) {
      const now = this.#currentRow(table, uuid);
      if (now !== null) this.#checkUnique(table, now);
    }
  }

  #checkReferences(table: string, old: AnyRow | null, now: AnyRow): void {
    for (const reference of this.#state.references.byTable.get(table) ?? []) {
      const [dangling] = reference.strong ? this.#findDangling(reference, old, now) : [];
      if (dangling !== undefined) throw referentialIntegrityError(reference, now, dangling);
    }
  }

  #removeReferences(reference: ReferenceColumn, row: AnyRow, gone: ReadonlySet<Atom>): void {
    const left = withoutReferences(row, reference, gone);
    if (left === null) throw referentialIntegrityError(reference, row, [...gone][0] ?? "");
    this.put(reference.table, row._uuid, left);
  }

  /** References that a row has got, and that lead to nothing. */
  #findDangling(reference: ReferenceColumn, old: AnyRow | null, now: AnyRow): Atom[] {
    return findRemovedReferences(reference, now, old).filter(
      (uuid) => this.#currentRow(reference.to, String(uuid)) === null,
    );
  }

  #checkUnreferenced(table: string, uuid: Uuid): void {
    for (const reference of this.#state.references.byTarget.get(table) ?? []) {
      const referrer = reference.strong
        ? getReferrerIndex(this.#table(reference.table), reference).get(uuid)
        : undefined;
      if (referrer !== undefined) throw referentialIntegrityError(reference, referrer, uuid);
    }
  }

  #checkUnique(table: string, row: AnyRow): void {
    const { indexes, maxRows } = this.#state.server.tables.get(table) ?? NO_LIMITS;
    const store = this.#table(table);
    if (store.size > maxRows)
      throw transactionError(
        "constraint violation",
        `table ${table} can have ${maxRows} rows, not ${store.size}`,
      );
    for (const columns of indexes) {
      if (!columns.every((column) => store.has(column))) continue;
      const values = columns.map((column) => row[column] as IndexKey);
      if (store.index(columns).count(...values) > 1)
        throw transactionError(
          "constraint violation",
          `table ${table} has another row with ${columns.map((column, i) => `${column}=${values[i]}`).join(", ")}`,
        );
    }
  }

  /** Whether rows of a table are there only as long as others hold them. */
  #isGarbageCollected(table: string): boolean {
    return this.#state.clientSchema.tables.get(table)?.isRoot === false;
  }

  #isStronglyReferenced(table: string, uuid: Uuid): boolean {
    return (this.#state.references.byTarget.get(table) ?? []).some(
      (reference) =>
        reference.strong && getReferrerIndex(this.#table(reference.table), reference).count(uuid) > 0,
    );
  }

  #currentRow(table: string, uuid: Uuid): AnyRow | null {
    return this.#table(table).get(uuid) ?? null;
  }

  #table(name: string): WritableTable {
    const table = this.#state.tables.get(name);
    if (table === undefined) throw transactionError("unknown table", name);
    return table;
  }
}

const NO_LIMITS: Pick<TableSchema, "indexes" | "maxRows"> = {
  indexes: [],
  maxRows: Number.POSITIVE_INFINITY,
};

/** What the first row refers to in a column, and the second doesn't. */
function findRemovedReferences(
  reference: ReferenceColumn,
  first: AnyRow | null,
  second: AnyRow | null,
): Atom[] {
  const { name } = reference.column;
  if (first === null || first[name] === second?.[name]) return [];
  const left = new Set(getReferencedUuids(second, reference));
  return getReferencedUuids(first, reference).filter((uuid) => !left.has(uuid));
}

function isSameRow(a: AnyRow | null, b: AnyRow | null): boolean {
  if (a === null || b === null) return a === b;
  return Object.keys(a).every((column) => datumEquals(a[column] ?? null, b[column] ?? null));
}

function referentialIntegrityError(
  { table, column, to }: ReferenceColumn,
  row: AnyRow,
  uuid: Atom,
): TransactionError {
  const details = `table ${table}, row ${row._uuid}: column ${column.name} refers to ${to} ${uuid}, which is not there`;
  return transactionError("referential integrity violation", details);
}

function transactionError(error: string, details: string): TransactionError {
  return new TransactionError({ error, details }, null);
}
