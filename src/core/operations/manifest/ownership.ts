/**
 * Tracks which rows were created by a manifest and which map keys were changed by it. This information is
 * stored in the database. When a key is removed from the manifest, the key's earlier value is restored.
 * Applying the previous manifest therefore rolls back a change.
 */
import type { OvsSchema, Transaction, Uuid } from "ovsdb-client-ts";
import { PreconditionError } from "#core/model/database-edit";
import { DRAINED_OPTION, isDrained } from "#core/model/index";
import type { KeyValue, KeyValues } from "./manifest.ts";

/** The key that marks a row as created from a manifest. Its value is the manifest's name. */
export const CREATOR_KEY = "ovn-ic-apply";

/**
 * The prefix of an ownership record: `ovn-ic-apply:COLUMN:KEY=MANIFEST`, followed by `=VALUE` if the key had a
 * value before the manifest changed it.
 */
const RECORD_PREFIX = `${CREATOR_KEY}:`;

/** The option that is overridden while a zone is drained. */
export const ADVERTISE_OPTION = "ic-route-adv";

/** A transaction without table types, so that the same code can edit several tables. */
export type AnyTransaction = Transaction<OvsSchema>;

/** The keys that a manifest declares for one row, grouped by column. */
export type DeclaredKeys = Readonly<Record<string, KeyValues | undefined>>;

/**
 * Checks whether a key is an ownership record. Such a record identifies the manifest that created a row or
 * changed a map key.
 */
export function isOwnershipKey(key: string): boolean {
  return key === CREATOR_KEY || key.startsWith(RECORD_PREFIX);
}

/** Checks whether any manifest owns a key of the `options` column. */
export function isOwnedOption(externalIds: ReadonlyMap<string, string>, option: string): boolean {
  return externalIds.has(`${RECORD_PREFIX}options:${option}`);
}

/** Returns the column that stores a table's ownership records. Transit_Router_Port has no external_ids. */
export function getRecordColumn(table: string): string {
  return table === "Transit_Router_Port" ? "other_config" : "external_ids";
}

/** Returns the name of the manifest that created a row, or undefined if no manifest did. */
export function getCreator(table: string, row: Readonly<Record<string, unknown>>): string | undefined {
  return toMap(row[getRecordColumn(table)]).get(CREATOR_KEY);
}

/** Returns the options that a zone would have after `az undrain`. */
export function getUndrainedOptions(options: ReadonlyMap<string, string>): Map<string, string> {
  const result = new Map(options);
  result.delete(DRAINED_OPTION);
  if (!isDrained(options)) return result;
  const saved = options.get(DRAINED_OPTION) ?? "";
  if (saved === "") result.delete(ADVERTISE_OPTION);
  else result.set(ADVERTISE_OPTION, saved);
  return result;
}

/**
 * Writes the declared keys of a row, and restores the keys that the manifest owns but no longer declares. A key
 * that already has the declared value is not written, so the manifest does not become its owner.
 *
 * @param owner the manifest's name
 * @param location the zone or database, for error messages
 * @throws PreconditionError if a key would change but belongs to another manifest
 */
export function applyKeys(
  txn: AnyTransaction,
  { table, uuid, location }: { readonly table: string; readonly uuid: Uuid; readonly location: string },
  owner: string,
  declared: DeclaredKeys,
): void {
  const row = txn.get(table, uuid);
  if (row === undefined) return;
  const recordColumn = getRecordColumn(table);
  const records = new Map(toMap(row[recordColumn]));
  const isZoneOptions = (column: string) => table === "NB_Global" && column === "options";
  const write = (column: string, key: string, value: string | undefined): void => {
    const current = toMap(row[column]);
    // A concurrent drain or another manifest must not change the row between the check and the commit.
    txn.verify(table, uuid, [column, recordColumn]);
    if (isZoneOptions(column) && key === ADVERTISE_OPTION && current.has(DRAINED_OPTION)) {
      txn.setKey(table, uuid, column, DRAINED_OPTION, value ?? "");
      if (isDrained(current)) return;
    }
    if (value === undefined) txn.removeKey(table, uuid, column, key);
    else txn.setKey(table, uuid, column, key, value);
  };

  for (const [column, keys] of Object.entries(declared)) {
    const current = isZoneOptions(column) ? getUndrainedOptions(toMap(row[column])) : toMap(row[column]);
    for (const [key, declaredValue] of Object.entries(keys ?? {})) {
      const subject = `${column}:${key} of ${table} ${row["name"] ?? ""}`.trimEnd();
      if (isOwnershipKey(key) || key === DRAINED_OPTION)
        throw new PreconditionError(`cannot set ${subject} in ${location}: the key is reserved`);
      const recordKey = `${RECORD_PREFIX}${column}:${key}`;
      const record = records.get(recordKey);
      records.delete(recordKey);
      const [oldValue, value] = [current.get(key), formatKeyValue(declaredValue)];
      if (value === oldValue) continue;
      const holder = record === undefined ? owner : parseRecord(record).owner;
      if (holder !== owner)
        throw new PreconditionError(
          `cannot change ${subject} in ${location}: the key belongs to manifest "${holder}"`,
          {
            hints: [
              `remove the key from manifest "${holder}" and apply that manifest, or remove it from "${owner}"`,
            ],
          },
        );
      if (record === undefined)
        write(recordColumn, recordKey, oldValue === undefined ? owner : `${owner}=${oldValue}`);
      write(column, key, value);
    }
  }

  for (const [recordKey, record] of records) {
    if (!recordKey.startsWith(RECORD_PREFIX)) continue;
    const [column = "", ...keyParts] = recordKey.slice(RECORD_PREFIX.length).split(":");
    const { owner: holder, earlierValue } = parseRecord(record);
    if (holder !== owner || !(row[column] instanceof Map)) continue;
    write(column, keyParts.join(":"), earlierValue);
    write(recordColumn, recordKey, undefined);
  }
}

function parseRecord(record: string): { owner: string; earlierValue: string | undefined } {
  const [owner = "", ...valueParts] = record.split("=");
  return { owner, earlierValue: valueParts.length === 0 ? undefined : valueParts.join("=") };
}

/** Converts a manifest value to its database form. A list is joined with commas; null means "not set". */
function formatKeyValue(value: KeyValue): string | undefined {
  return value === null ? undefined : [value].flat().join(",");
}

function toMap(value: unknown): ReadonlyMap<string, string> {
  return value instanceof Map ? value : new Map();
}
