/**
 * Applies the rule of map keys to whole columns: the first change saves the earlier value in an ownership record, and
 * the value returns when the manifest no longer lists the column.
 */

import { getMap } from "#core/model/tables/map-column";
import { OWNERSHIP_RECORD_PREFIX, parseOwnershipRecord } from "#core/model/tables/ownership-keys";
import type { ManifestLocation } from "./location.ts";
import type { AnyTransaction, LocatedRow } from "./ownership.ts";
import { createForeignKeyError, formatRecord, getRecordColumn } from "./ownership.ts";

/** The manifest that has changed a column, and the column's earlier value. An empty value means that it had none. */
export interface ColumnRecord {
  readonly owner: string;
  readonly earlierValue: string;
}

/** A column that manifests list. */
export interface ListedColumn {
  readonly column: string;
  /** The entries that list the column. All of them have the same value. */
  readonly sources: readonly ManifestLocation[];
  /** The value before the change, as the record stores it. */
  readonly current: string;
  readonly isChanged: boolean;
}

/** Returns the record of a column, or undefined if no manifest has changed the column. */
export function findColumnRecord(
  table: string,
  row: Readonly<Record<string, unknown>> | undefined,
  column: string,
): ColumnRecord | undefined {
  const text = getMap(row, getRecordColumn(table)).get(OWNERSHIP_RECORD_PREFIX + column);
  if (text === undefined) return undefined;
  const { owner, earlierValue = "" } = parseOwnershipRecord(text);
  return { owner, earlierValue };
}

/**
 * Updates the record of a listed column. The caller writes the value. A column that already has the listed value gets
 * no record.
 *
 * @param isReleasing checks whether a manifest gives up its record if it does not list the column
 * @throws ManifestError if the value changes but belongs to another manifest
 */
export function claimColumn(
  txn: AnyTransaction,
  target: LocatedRow,
  { column, sources, current, isChanged }: ListedColumn,
  isReleasing: (owner: string) => boolean,
): void {
  const { table, uuid, location } = target;
  const row = txn.get(table, uuid);
  const record = findColumnRecord(table, row, column);
  const [source] = sources;
  if (source === undefined || sources.some(([name]) => name === record?.owner)) return;
  if (record === undefined ? isChanged : isReleasing(record.owner))
    writeRecord(txn, target, column, { owner: source[0], earlierValue: record?.earlierValue ?? current });
  else if (record !== undefined && isChanged)
    throw createForeignKeyError(
      source,
      `${column} of ${table} ${row?.["name"]} in ${location}`,
      record.owner,
    );
}

/** Removes the record of a column. The caller restores the earlier value. */
export function releaseColumn(txn: AnyTransaction, target: LocatedRow, column: string): void {
  writeRecord(txn, target, column, undefined);
}

function writeRecord(
  txn: AnyTransaction,
  { table, uuid }: LocatedRow,
  column: string,
  record: ColumnRecord | undefined,
): void {
  const [recordColumn, key] = [getRecordColumn(table), OWNERSHIP_RECORD_PREFIX + column];
  txn.verify(table, uuid, [column, recordColumn]);
  if (record === undefined) txn.removeKey(table, uuid, recordColumn, key);
  else
    txn.setKey(table, uuid, recordColumn, key, formatRecord(record.owner, record.earlierValue || undefined));
}
