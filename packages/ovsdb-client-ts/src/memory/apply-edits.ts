/**
 * Emulates a server's commit processing (RFC 7047 §3.2): garbage-collects unreferenced rows of non-root
 * tables, removes dangling weak references, and enforces referential integrity and unique indexes.
 *
 * Only rows that the transaction touched are checked, because a replica may omit rows and columns.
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

/** The new contents of a row. If `row` is null, the row is deleted. */
export interface RowEdit {
  readonly table: string;
  readonly uuid: Uuid;
  readonly row: AnyRow | null;
}

/** Tables and schemas of an in-memory database. */
export interface MemoryState {
  readonly tables: ReadonlyMap<string, WritableTable>;
  readonly clientSchema: DatabaseSchema;
  readonly server: DatabaseSchema;
  readonly references: ReferenceColumns;
}

/**
 * Applies edits atomically, including garbage collection and weak reference removal.
 *
 * @throws TransactionError if a server would reject the edits. The tables are then unchanged.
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
  /** The original contents of the edited rows. */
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

  /** Recursively deletes rows that are no longer the target of any strong reference. */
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
    for (let candidate = candidates.pop(); candidate !== undefined; candidate = candidates.pop()) {
      const [table, uuid] = [candidate[0], String(candidate[1])];
      const row = this.#currentRow(table, uuid);
      if (row === null || this.#isStronglyReferenced(table, uuid)) continue;
      this.put(table, uuid, null);
      addCandidates(table, row, null);
    }
  }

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
   * Checks that no row has a strong reference to a deleted row. The check includes references from rows that
   * are about to be garbage-collected.
   *
   * @throws TransactionError if such a reference exists.
   */
  checkDeletedRowsUnreferenced(): void {
    for (const [uuid, { table }] of this.#before)
      if (this.#currentRow(table, uuid) === null) this.#checkUnreferenced(table, uuid);
  }

  /** @throws TransactionError if an edited row violates a database constraint. */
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

  /** Returns the newly added references whose target does not exist. */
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
        `table ${table} would have ${store.size} rows, exceeding the limit of ${maxRows}`,
      );
    for (const columns of indexes) {
      if (!columns.every((column) => store.has(column))) continue;
      const values = columns.map((column) => row[column] as IndexKey);
      if (store.index(columns).count(...values) > 1)
        throw transactionError(
          "constraint violation",
          `table ${table} already has a row with ${columns.map((column, i) => `${column}=${values[i]}`).join(", ")}`,
        );
    }
  }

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

/**
 * Compares a reference column in two rows, and returns the references that are in `first` but not in
 * `second`.
 */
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
  const details = `table ${table}, row ${row._uuid}: column ${column.name} references nonexistent ${to} row ${uuid}`;
  return transactionError("referential integrity violation", details);
}

function transactionError(error: string, details: string): TransactionError {
  return new TransactionError({ error, details }, null);
}
