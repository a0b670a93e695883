/**
 * Compares desired and existing rows, and plans the operations that remove the differences.
 *
 * Each row has a list of match keys, ordered from most specific to least specific. Desired and existing rows
 * are first paired by their first key. The rows that remain are paired by their second key, and so on. If
 * several rows have the same key, the first of those rows is used.
 */
import type { Datum, DatumInput, Insert } from "ovsdb-client-ts";
import { datumEquals } from "ovsdb-client-ts";
import { makeMap, makeSet } from "ovsdb-client-ts/internal";
import type { DatabaseName, RowOf, Schemas, TableOf, ZoneView } from "#core/model/index";
import { groupByKeys } from "#core/model/index";
import type {
  ColumnValues,
  InsertOperation,
  MapKeyChanges,
  ParentRef,
  UpdateOperation,
} from "./operations.ts";
import { isPlaceholder } from "./operations.ts";
import type { Plan } from "./plan.ts";

/** The desired state of a row. */
export interface DesiredRow<D extends DatabaseName, T extends TableOf<D>> {
  /** The keys used to match this row to an existing row, in the same order as in `matchKeys`. */
  readonly keys: readonly string[];
  /** The columns whose entire value is managed by the work item. */
  readonly columns: Insert<Schemas[D], T>;
  /** The individual map keys that are managed by the work item. */
  readonly mapKeys?: MapKeyChanges;
  /** The columns that are set only when the row is inserted. */
  readonly initial?: () => Insert<Schemas[D], T>;
  readonly why: string;
}

export interface RowReconciliation<D extends DatabaseName, T extends TableOf<D>> {
  readonly database: D;
  readonly table: T;
  readonly desired: readonly DesiredRow<D, T>[];
  /** All rows that the work item owns. */
  readonly existing: Iterable<RowOf<D, T>>;
  /**
   * Returns the keys used to match an existing row to a desired row, with the most specific key first.
   * Omitting the less specific keys prevents matches on those keys. If the list is empty, the row is deleted.
   */
  readonly matchKeys: (row: RowOf<D, T>) => readonly string[];
  /** Explains why a row is deleted. */
  readonly deletionReason: (row: RowOf<D, T>) => string;
  /** See `OperationMetadata.mayBeHeld`. */
  readonly mayBeHeld?: (row: RowOf<D, T>) => boolean;
  readonly leader?: boolean;
  /** The columns that must be unchanged for a deletion to succeed. */
  readonly verify?: readonly string[];
  /**
   * Returns the parent of an existing row. If the argument is null, returns the parent to use for a new row.
   * Applies only to non-root tables.
   */
  readonly parent?: (row: RowOf<D, T> | null) => ParentRef | null;
}

/** Plans the insertions, updates and deletions that turn the existing rows into the desired rows. */
export function reconcileRows<D extends DatabaseName, T extends TableOf<D>>(
  view: ZoneView,
  plan: Plan,
  task: RowReconciliation<D, T>,
): void {
  const { pairs, missing, unmatched } = matchRows(task);
  const { database, table, leader = false, parent = () => null, verify = [] } = task;
  for (const row of unmatched)
    plan.delete(database, table, row, {
      why: task.deletionReason(row),
      leader,
      parent: parent(row),
      verify,
      mayBeHeld: () => task.mayBeHeld?.(row) === true,
    });
  for (const [row, desiredRow] of pairs) updateMatchedRow(view, plan, task, row, desiredRow);
  for (const desiredRow of missing) {
    const columns = omitUnknownColumns(
      view,
      database,
      table,
      Object.assign(mergeMapKeys(desiredRow), desiredRow.initial?.()),
    );
    plan.insert(database, table, columns, { why: desiredRow.why, leader, parent: parent(null) });
  }
}

/**
 * Plans an update for the values that differ from the desired values. Columns that are missing from the
 * server's schema are skipped.
 */
export function updateRow<D extends DatabaseName, T extends TableOf<D>>(
  view: ZoneView,
  plan: Plan,
  database: D,
  table: T,
  row: RowOf<D, T>,
  desiredRow: Pick<DesiredRow<D, T>, "columns" | "mapKeys" | "why"> & { leader?: boolean },
): void {
  const columns = diffColumns(row, omitUnknownColumns(view, database, table, desiredRow.columns));
  const keys = diffMapKeys(row, omitUnknownColumns(view, database, table, desiredRow.mapKeys ?? {}));
  if (columns === null && keys === null) return;
  const metadata = { why: desiredRow.why, leader: desiredRow.leader ?? false };
  plan.update(database, table, row, (columns ?? {}) as Insert<Schemas[D], T>, keys ?? {}, metadata);
}

/**
 * Checks whether a row already contains the new values from an update operation. Columns that contain UUID
 * placeholders are ignored.
 */
export function isUpdateApplied(
  row: object,
  { columns, keys }: Pick<UpdateOperation, "columns" | "keys">,
): boolean {
  const known = Object.entries(columns).filter(
    ([, value]) => !(Array.isArray(value) ? value.some(isPlaceholder) : isPlaceholder(value)),
  );
  return diffColumns(row, Object.fromEntries(known)) === null && diffMapKeys(row, keys) === null;
}

/** Checks whether a row has the values of an insertion. Returns false if a value is a UUID placeholder. */
export function isInsertionApplied(row: object, { columns }: InsertOperation): boolean {
  return diffColumns(row, columns) === null;
}

function updateMatchedRow<D extends DatabaseName, T extends TableOf<D>>(
  view: ZoneView,
  plan: Plan,
  task: RowReconciliation<D, T>,
  row: RowOf<D, T>,
  desiredRow: DesiredRow<D, T>,
): void {
  updateRow(view, plan, task.database, task.table, row, { ...desiredRow, leader: task.leader ?? false });
}

interface RowMatches<D extends DatabaseName, T extends TableOf<D>> {
  readonly pairs: readonly (readonly [RowOf<D, T>, DesiredRow<D, T>])[];
  readonly missing: Iterable<DesiredRow<D, T>>;
  readonly unmatched: readonly RowOf<D, T>[];
}

function matchRows<D extends DatabaseName, T extends TableOf<D>>(
  task: RowReconciliation<D, T>,
): RowMatches<D, T> {
  let unmatched = [...task.existing];
  const [row] = unmatched;
  // Fast paths for the common cases of zero or one row.
  if (row === undefined) return { pairs: [], missing: task.desired, unmatched };
  const [only] = task.desired;
  if (only === undefined) return { pairs: [], missing: [], unmatched };
  if (unmatched.length === 1 && task.desired.length === 1 && only.keys[0] === task.matchKeys(row)[0])
    return { pairs: [[row, only]], missing: [], unmatched: [] };
  const missing = new Set(task.desired);
  const pairs: [RowOf<D, T>, DesiredRow<D, T>][] = [];
  for (let level = 0; level < only.keys.length && unmatched.length > 0 && missing.size > 0; level++) {
    const open = groupByKeys(missing, ({ keys }) => [keys[level] ?? ""]);
    unmatched = unmatched.filter((row) => {
      const desiredRow = open.get(task.matchKeys(row)[level] ?? "")?.shift();
      if (desiredRow === undefined) return true;
      missing.delete(desiredRow);
      pairs.push([row, desiredRow]);
      return false;
    });
  }
  return { pairs, missing, unmatched };
}

/** Removes the columns that are missing from the server's schema. */
function omitUnknownColumns<D extends DatabaseName, T extends TableOf<D>, V extends object>(
  view: ZoneView,
  database: D,
  table: T,
  columns: V,
): V {
  let unknownColumns: Set<string> | null = null;
  for (const column in columns) {
    if (view.has(database, table, column)) continue;
    unknownColumns ??= new Set();
    unknownColumns.add(column);
  }
  if (unknownColumns === null) return columns;
  const left = Object.entries(columns).filter(([column]) => unknownColumns?.has(column) !== true);
  return Object.fromEntries(left) as V;
}

function mergeMapKeys<D extends DatabaseName, T extends TableOf<D>>(
  desiredRow: DesiredRow<D, T>,
): ColumnValues {
  const columns: Record<string, DatumInput> = { ...(desiredRow.columns as ColumnValues) };
  const { mapKeys = {} } = desiredRow;
  for (const column in mapKeys) {
    const keys = mapKeys[column] ?? {};
    const map = new Map<string, string>();
    for (const key in keys) {
      const value = keys[key] ?? null;
      if (value !== null) map.set(key, value);
    }
    if (map.size > 0) columns[column] = map;
  }
  return columns;
}

function diffColumns(row: object, columns: object): ColumnValues | null {
  const current = row as { readonly [column: string]: Datum };
  const desiredRow = columns as ColumnValues;
  let changed: Record<string, DatumInput> | null = null;
  for (const column in desiredRow) {
    const value = desiredRow[column] ?? null;
    if (datumEquals(current[column] ?? null, toDatum(value, current[column]))) continue;
    changed ??= {};
    changed[column] = value;
  }
  return changed;
}

function diffMapKeys(row: object, desiredRow: MapKeyChanges): MapKeyChanges | null {
  let changes: Record<string, Record<string, string | null>> | null = null;
  for (const column in desiredRow) {
    const current = (row as { readonly [column: string]: unknown })[column];
    if (!(current instanceof Map)) continue;
    const keys = desiredRow[column] ?? {};
    for (const key in keys) {
      const value = keys[key] ?? null;
      if ((current.get(key) ?? null) === value) continue;
      changes ??= {};
      changes[column] = { ...changes[column], [key]: value };
    }
  }
  return changes;
}

/** Converts a reconciler's value to the representation used in rows. */
function toDatum(value: DatumInput, like: Datum | undefined): Datum {
  if (typeof value !== "object" || value === null) return value;
  if (Array.isArray(value) || value instanceof Set) return makeSet(value);
  if (value instanceof Map) return makeMap(value);
  if (like instanceof Map) return makeMap(Object.entries(value));
  return null;
}
