/**
 * Tracks which rows were created or adopted by a manifest and which map keys were changed by it. This information is
 * stored in the database. When a key is removed from the manifest, the key's earlier value is restored.
 * Applying the previous manifest therefore rolls back a change.
 */

import type { OvsSchema, Transaction, Uuid } from "ovsdb-client-ts";
import { groupByKeys, isDrained } from "#core/model/index";
import { holdsSecret } from "#core/model/secrets/map-values";
import { ConflictError } from "#core/model/tables/database-edit";
import { getMap } from "#core/model/tables/map-column";
import {
  isOwnershipKey,
  OWNERSHIP_RECORD_PREFIX,
  parseOwnershipRecord,
  parseRecordKey,
} from "#core/model/tables/ownership-keys";
import { ASSERTIONS_KEY_PREFIX } from "#core/model/transit/assertions";
import {
  ADVERTISE_OPTION,
  CREATOR_KEY,
  DEFAULT_MANIFEST_NAME,
  DRAINED_OPTION,
  INCUS_MANAGED_KEY,
  VENDOR_KEY,
} from "#core/schema/keys/index";
import { getOrCreate } from "#core/util/maps";
import { REDACTED } from "#core/util/secrets";
import type { ManifestLocation } from "./location.ts";
import { ManifestError } from "./location.ts";
import type { KeyValue, KeyValues } from "./manifest.ts";

/** A transaction without table types, so that the same code can edit several tables. */
export type AnyTransaction = Transaction<OvsSchema>;

/** Erases a transaction's schema type, because ownership applies to tables that are selected at run time. */
export function toAnyTransaction<S extends OvsSchema>(txn: Transaction<S>): AnyTransaction {
  return txn as unknown as AnyTransaction;
}

/** The keys that a manifest declares for one row, grouped by column. */
export type DeclaredKeys = Readonly<Record<string, KeyValues | undefined>>;

/** The keys that the manifest named `owner` declares for one row. */
export interface KeyDeclaration {
  readonly owner: string;
  readonly keys: DeclaredKeys;
  /** The keys that lead to the row's entry in the manifest. */
  readonly path?: readonly string[];
}

/** An object that a manifest can own. */
export interface ManifestObject {
  readonly kind: "switches" | "routers" | "groups" | "ports";
  readonly name: string;
  /** The manifest that owns the object. */
  readonly owner: string | undefined;
}

/** A row, and its zone or database for error messages. */
export interface LocatedRow {
  readonly table: string;
  readonly uuid: Uuid;
  readonly location: string;
}

/** The declarations of all manifests that are applied together, by row. */
export class KeyDeclarations {
  readonly #byRow = new Map<Uuid, KeyDeclaration[]>();

  add(row: Uuid, [owner, ...path]: ManifestLocation, keys: DeclaredKeys): void {
    getOrCreate(this.#byRow, row, () => []).push({ owner, path, keys });
  }

  list(row: Uuid): readonly KeyDeclaration[] {
    return this.#byRow.get(row) ?? [];
  }
}

/** Checks whether any manifest owns a key of the `options` column. */
export function isOwnedOption(externalIds: ReadonlyMap<string, string>, option: string): boolean {
  return externalIds.has(formatRecordKey("options", option));
}

/** Returns the column that stores a table's ownership records. Transit_Router_Port has no external_ids. */
export function getRecordColumn(table: string): string {
  return table === "Transit_Router_Port" ? "other_config" : "external_ids";
}

/** Returns the name of the manifest that created or adopted a row, or undefined if no manifest did. */
export function getCreator(table: string, row: Readonly<Record<string, unknown>>): string | undefined {
  return getMap(row, getRecordColumn(table)).get(CREATOR_KEY.name);
}

/** Returns the names of the manifests that own a row or any of its keys. */
export function listOwners(table: string, row: Readonly<Record<string, unknown>>): string[] {
  return [...getMap(row, getRecordColumn(table))].flatMap(([key, record]) => {
    if (key.startsWith(ASSERTIONS_KEY_PREFIX))
      return parseAssertionOwner(key.slice(ASSERTIONS_KEY_PREFIX.length)).name;
    return isOwnershipKey(key) ? parseOwnershipRecord(record).owner : [];
  });
}

/**
 * Returns the name under which a manifest's assertions are stored. This is usually the manifest's name. Each
 * zone can have its own manifest without a name, so the zone is appended in that case, as in `default@az1`.
 */
export function formatAssertionOwner(name: string, zone: string | undefined): string {
  return name === DEFAULT_MANIFEST_NAME && zone !== undefined ? `${name}@${zone}` : name;
}

/** Reverses `formatAssertionOwner`. */
export function parseAssertionOwner(owner: string): { readonly name: string; readonly zone?: string } {
  const prefix = formatAssertionOwner(DEFAULT_MANIFEST_NAME, "");
  return owner.startsWith(prefix)
    ? { name: DEFAULT_MANIFEST_NAME, zone: owner.slice(prefix.length) }
    : { name: owner };
}

/** Returns the name of the platform that has marked a row as its own, or undefined if none has. */
export function findPlatform(row: Readonly<Record<string, unknown>>): string | undefined {
  const ids = getMap(row, "external_ids");
  if (INCUS_MANAGED_KEY.getText({ external_ids: ids }) === "true") return "Incus";
  if (VENDOR_KEY.get({ external_ids: ids }) === "kube-ovn") return "kube-ovn";
  return [...ids.keys()].some((key) => key.startsWith("neutron:")) ? "Neutron" : undefined;
}

/** Returns the options that a zone would have after `az undrain`. */
export function getUndrainedOptions(options: ReadonlyMap<string, string>): Map<string, string> {
  const result = new Map(options);
  result.delete(DRAINED_OPTION.name);
  if (!isDrained({ options })) return result;
  const saved = DRAINED_OPTION.get({ options }) ?? "";
  if (saved === "") result.delete(ADVERTISE_OPTION.name);
  else result.set(ADVERTISE_OPTION.name, saved);
  return result;
}

/**
 * Writes the declared keys of a row, and restores the keys that a manifest owns but no longer declares. A key
 * that already has the declared value is not written, so the manifest does not become its owner.
 *
 * A secret is not restored, because an exported manifest omits it. It keeps its owner while that manifest lists the row.
 *
 * @param isReleasing checks whether a manifest gives up the keys of this row that it does not declare
 * @throws PreconditionError if a key would change but belongs to another manifest, or if two declarations differ
 */
export function applyKeys(
  txn: AnyTransaction,
  { table, uuid, location }: LocatedRow,
  declarations: readonly KeyDeclaration[],
  isReleasing: (owner: string) => boolean,
): void {
  const row = txn.get(table, uuid);
  if (row === undefined) return;
  const recordColumn = getRecordColumn(table);
  const records = new Map(getMap(row, recordColumn));
  const isZoneOptions = (column: string) => table === "NB_Global" && column === "options";
  const write = (column: string, key: string, value: string | undefined): void => {
    const current = getMap(row, column);
    // A concurrent drain or another manifest must not change the row between the check and the commit.
    txn.verify(table, uuid, [column, recordColumn]);
    if (isZoneOptions(column) && key === ADVERTISE_OPTION.name && current.has(DRAINED_OPTION.name)) {
      txn.setKey(table, uuid, column, DRAINED_OPTION.name, value ?? "");
      if (isDrained({ options: current })) return;
    }
    if (value === undefined) txn.removeKey(table, uuid, column, key);
    else txn.setKey(table, uuid, column, key, value);
  };

  for (const [recordKey, entries] of groupByKeys(declarations.flatMap(listEntries), (entry) => [
    entry.recordKey,
  ])) {
    const record = records.get(recordKey);
    records.delete(recordKey);
    const holder = record === undefined ? undefined : parseOwnershipRecord(record);
    const entry = entries.find(({ owner }) => owner === holder?.owner) ?? entries[0];
    if (entry === undefined) continue;
    const { owner, source, column, key, value } = entry;
    const subject = `${`${column}:${key} of ${table} ${row["name"] ?? ""}`.trimEnd()} in ${location}`;
    if (isOwnershipKey(key) || key === DRAINED_OPTION.name)
      throw new ManifestError(source, `cannot set ${subject}: the key is reserved`, {
        code: "invalid-argument",
      });
    if (value?.includes(REDACTED))
      throw new ManifestError(source, `cannot set ${subject}: the value is redacted`, {
        code: "invalid-argument",
        hints: ["write the real value, or remove the key from the manifest"],
      });
    const conflict = entries.find((other) => other.value !== value);
    if (conflict !== undefined)
      throw new ManifestError(
        source,
        `cannot set ${subject}: manifests "${owner}" and "${conflict.owner}" have different values`,
        { code: "invalid-argument" },
      );
    const current = isZoneOptions(column) ? getUndrainedOptions(getMap(row, column)) : getMap(row, column);
    const oldValue = current.get(key);
    if (holder !== undefined && holder.owner !== owner) {
      if (isReleasing(holder.owner)) write(recordColumn, recordKey, formatRecord(owner, holder.earlierValue));
      else if (value !== oldValue) throw createForeignKeyError(source, subject, holder.owner);
    }
    if (value === oldValue) continue;
    // A deleted or replaced secret must not remain in the record.
    const earlierValue = holdsSecret(key, oldValue ?? "") ? undefined : oldValue;
    if (holder === undefined) write(recordColumn, recordKey, formatRecord(owner, earlierValue));
    write(column, key, value);
  }

  for (const [recordKey, record] of records) {
    const { column, key } = parseRecordKey(recordKey) ?? {};
    if (column === undefined || key === undefined) continue;
    const { owner: holder, earlierValue } = parseOwnershipRecord(record);
    if (!isReleasing(holder) || !(row[column] instanceof Map)) continue;
    const value = getMap(row, column).get(key);
    if (value === undefined || !holdsSecret(key, value)) write(column, key, earlierValue);
    else if (declarations.some(({ owner }) => owner === holder)) continue;
    write(recordColumn, recordKey, undefined);
  }
}

/** Builds the error for a change of a key or a column that belongs to the manifest named `holder`. */
export function createForeignKeyError(
  source: ManifestLocation,
  subject: string,
  holder: string,
): ManifestError {
  return new ManifestError(source, `cannot change ${subject}: the key belongs to manifest "${holder}"`, {
    code: "failed-precondition",
    hints: [
      `remove the key from manifest "${holder}" and apply that manifest, or remove it from "${source[0]}"`,
    ],
  });
}

/**
 * Makes a manifest the owner of a row.
 *
 * @throws ConflictError if another manifest has become the owner
 */
export function adoptRow(txn: AnyTransaction, { table, uuid, location }: LocatedRow, owner: string): void {
  const row = txn.get(table, uuid);
  if (row === undefined) return;
  const creator = getCreator(table, row) ?? owner;
  if (creator !== owner)
    throw new ConflictError(`manifest "${creator}" has just adopted ${table} ${row["name"]} in ${location}`);
  txn.verify(table, uuid, [getRecordColumn(table)]);
  txn.setKey(table, uuid, getRecordColumn(table), CREATOR_KEY.name, owner);
}

/**
 * Makes a manifest the owner of its declared keys that have no owner. Such a key has no earlier value, so it is
 * deleted when it is removed from the manifest.
 *
 * @param takesOver whether the keys of other manifests are adopted too, with their earlier values
 */
export function adoptKeys(
  txn: AnyTransaction,
  { table, uuid }: Pick<LocatedRow, "table" | "uuid">,
  declaration: KeyDeclaration,
  takesOver = false,
): void {
  const row = txn.get(table, uuid);
  if (row === undefined) return;
  const recordColumn = getRecordColumn(table);
  for (const { owner, recordKey, value } of listEntries(declaration)) {
    const record = getMap(row, recordColumn).get(recordKey);
    const holder = record === undefined ? undefined : parseOwnershipRecord(record);
    if (holder === undefined ? value === undefined : !takesOver || holder.owner === owner) continue;
    txn.verify(table, uuid, [recordColumn]);
    txn.setKey(table, uuid, recordColumn, recordKey, formatRecord(owner, holder?.earlierValue));
  }
}

function listEntries({ owner, path = [], keys }: KeyDeclaration) {
  return Object.entries(keys).flatMap(([column, values = {}]) =>
    Object.entries(values).map(([key, value]) => ({
      owner,
      source: [owner, ...path, column, key] as const,
      column,
      key,
      value: formatKeyValue(value),
      recordKey: formatRecordKey(column, key),
    })),
  );
}

/** Returns the key under which the owner of a map key is recorded. */
export function formatRecordKey(column: string, key: string): string {
  return `${OWNERSHIP_RECORD_PREFIX}${column}:${key}`;
}

/** Formats the value of an ownership record. */
export function formatRecord(owner: string, earlierValue: string | undefined): string {
  return earlierValue === undefined ? owner : `${owner}=${earlierValue}`;
}

/** Converts a manifest value to its database form. A list is joined with commas; null means "not set". */
function formatKeyValue(value: KeyValue): string | undefined {
  return value === null ? undefined : [value].flat().join(",");
}
