/** Helpers for inspecting row changes in watches. */
import type { Atom, Datum } from "ovsdb-client-ts";
import { datumEquals } from "ovsdb-client-ts";
import { compareAtoms } from "ovsdb-client-ts/internal";
import type { ColumnKey } from "../../schema/keys/index.ts";
import type { DatabaseName, RowOf, TableOf } from "./databases.ts";

export interface RowChange<R> {
  readonly old: R | null;
  readonly new: R | null;
}

/** The batch that contains a row change. */
export interface ChangeBatchContext {
  /** The number of changes in the batch. */
  readonly size: number;
  /**
   * Returns a changed row as it was before the batch of changes, or undefined if the row did not exist then.
   */
  getOldRow<D extends DatabaseName, T extends TableOf<D>>(
    database: D,
    table: T,
    uuid: string,
  ): RowOf<D, T> | undefined;
  /** Returns the updated and deleted rows of a table, as they were before the batch of changes. */
  listOldRows<D extends DatabaseName, T extends TableOf<D>>(database: D, table: T): RowOf<D, T>[];
}

/** Returns the old and new versions of a changed row. A version that does not exist is omitted. */
export function oldAndNewRows<R>({ old, new: now }: RowChange<R>): readonly R[] {
  if (old === null) return now === null ? [] : [now];
  return now === null ? [old] : [old, now];
}

/**
 * Returns the old and new versions of an updated row. Returns an empty list for an insertion or deletion. Use
 * this function for non-root tables. Inserting or deleting a non-root row also changes the parent row, so the
 * watch on the parent table handles those changes.
 */
export function oldAndNewRowsIfUpdated<R>({ old, new: now }: RowChange<R>): readonly R[] {
  return old === null || now === null ? [] : [old, now];
}

/** Returns the elements that are in exactly one of two sets. */
export function symmetricDifference<A extends Atom>(
  old: readonly A[] | undefined,
  now: readonly A[] | undefined,
): A[] {
  if (old === now) return [];
  const changed: A[] = [];
  const before = old ?? [];
  const after = now ?? [];
  // OVSDB sets are sorted, and unchanged elements are usually identical, so a single merge pass is fast.
  for (let i = 0, j = 0; i < before.length || j < after.length; ) {
    const a = before[i];
    const b = after[j];
    const order = a === b ? 0 : a === undefined ? 1 : b === undefined ? -1 : compareAtoms(a, b);
    if (order <= 0) i++;
    if (order >= 0) j++;
    if (order < 0 && a !== undefined) changed.push(a);
    if (order > 0 && b !== undefined) changed.push(b);
  }
  return changed;
}

/** Checks whether a column changed. An insertion or deletion changes every column. */
export function isColumnChanged<R, C extends keyof R>(change: RowChange<R>, column: C): boolean {
  const { old, new: now } = change;
  return !old || !now || !datumEquals(old[column] as Datum, now[column] as Datum);
}

/** Checks whether the stored value of a key changed. */
export function isOptionChanged<R>({ old, new: now }: RowChange<R>, key: ColumnKey<NoInfer<R>>): boolean {
  return key.getText(old) !== key.getText(now);
}
