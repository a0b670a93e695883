/**
 * The border between JSON and rows: every form in which a server reports contents (`update`, `update2`,
 * `update3`, and the replies of the three monitor methods) becomes a list of changes with whole old and new
 * rows here. Of a large message new rows are decoded while it arrives, so that their JSON, which is
 * several times as large, is never there all at once.
 *
 * The changes of one message are in no particular order, as the members of a JSON object are.
 *
 * Invariant: decoding changes nothing. A batch that can't be decoded throws before any of it is applied.
 */

import type { Uuid } from "../schema/atom.ts";
import { toUuid } from "../schema/atom.ts";
import { ProtocolError } from "../support/errors.ts";
import { AnyChange } from "./changes.ts";
import type { AnyRow, RowLayout } from "./row-layout.ts";
import type { TableStore } from "./table.ts";

type JsonObject = Readonly<Record<string, unknown>>;

/** RFC 7047 §4.1.6 `<table-updates>`, or the `<table-updates2>` of ovsdb-server(7) §4.1.14. */
export type UpdateFormat = "update" | "update2";

/** Rows that were taken out of messages, by the object of their table in there. */
const predecodedRows = new WeakMap<JsonObject, { readonly layout: RowLayout; readonly rows: AnyRow[] }>();

/**
 * Decodes some of a table's `<row-update2>`s, if all of these are whole rows; false: they are left to be
 * decoded with the message, and what is wrong with them is said then.
 *
 * @param container the table's object in the message, from which they are left out
 */
export function predecodeRows(layout: RowLayout, container: JsonObject, updates: JsonObject): boolean {
  const rows: AnyRow[] = [];
  try {
    for (const key of Object.keys(updates)) {
      const uuid = toUuid(key);
      const update = updates[key];
      const whole = isObject(update) ? (update.initial ?? update.insert) : undefined;
      if (uuid === undefined || !isObject(whole)) return false;
      rows.push(layout.decode(uuid, whole));
    }
  } catch {
    return false;
  }
  const known = predecodedRows.get(container);
  if (known === undefined) predecodedRows.set(container, { layout, rows });
  else for (const row of rows) known.rows.push(row);
  return true;
}

/**
 * Decodes updates to what is there.
 *
 * @throws ProtocolError when they are malformed, or change a row that is not there.
 */
export function decodeUpdates(
  json: unknown,
  format: UpdateFormat,
  tables: ReadonlyMap<string, TableStore>,
): AnyChange[] {
  const changes: AnyChange[] = [];
  const decodeRow = format === "update" ? decodeRowUpdate : decodeRowUpdate2;
  forEachRow(json, tables, decodeRow, (store, uuid, old, row) => {
    if (row !== old) changes.push(new AnyChange(store.name, uuid, old, row));
  });
  return changes;
}

/**
 * Decodes a complete dump, as the difference to what is there: rows that the dump lacks go, rows that are the
 * same stay as they are.
 */
export function decodeDump(
  json: unknown,
  format: UpdateFormat,
  tables: ReadonlyMap<string, TableStore>,
): AnyChange[] {
  const changes: AnyChange[] = [];
  const member = format === "update" ? "new" : "initial";
  const seen = new Map([...tables.keys()].map((table) => [table, new Set<Uuid>()]));
  const decodeRow: DecodeRow = (layout, uuid, old, update) =>
    decodeFullRow(layout, uuid, old, update[member] ?? update.insert);
  forEachRow(json, tables, decodeRow, (store, uuid, old, row) => {
    if (old !== null) seen.get(store.name)?.add(uuid);
    if (row !== old) changes.push(new AnyChange(store.name, uuid, old, row));
  });
  for (const store of tables.values()) {
    const uuids = seen.get(store.name);
    if (uuids?.size === store.size) continue;
    for (const old of store) {
      if (uuids?.has(old._uuid) !== true) changes.push(new AnyChange(store.name, old._uuid, old, null));
    }
  }
  return changes;
}

/** What an update makes of a row: `old` itself if it stays as it is, null if it goes. */
type DecodeRow = (layout: RowLayout, uuid: Uuid, old: AnyRow | null, update: JsonObject) => AnyRow | null;

function forEachRow(
  json: unknown,
  tables: ReadonlyMap<string, TableStore>,
  decode: DecodeRow,
  visit: (store: TableStore, uuid: Uuid, old: AnyRow | null, row: AnyRow | null) => void,
): void {
  if (!isObject(json)) throw new ProtocolError("a table update must be a JSON object");
  for (const [table, rows] of Object.entries(json)) {
    const store = tables.get(table);
    if (store === undefined) throw new ProtocolError(`update of table ${table}, which is not monitored`);
    if (!isObject(rows)) throw new ProtocolError(`table ${table}: the update must be a JSON object`);
    const predecoded = predecodedRows.get(rows);
    if (predecoded !== undefined && predecoded.layout !== store.layout)
      throw new ProtocolError(`table ${table}: the update began as one for another monitor`);
    for (const row of predecoded?.rows ?? []) {
      const old = store.get(row._uuid) ?? null;
      visit(store, row._uuid, old, reuseIfEqual(store.layout, old, row));
    }
    // Not Object.entries: the list of pairs would double the memory that a dump of a large table takes.
    for (const key of Object.keys(rows)) {
      const uuid = toUuid(key);
      if (uuid === undefined) throw new ProtocolError(`table ${table}: "${key}" is not a row's uuid`);
      const update = rows[key];
      if (!isObject(update))
        throw new ProtocolError(`table ${table}, row ${uuid}: the update must be a JSON object`);
      const old = store.get(uuid) ?? null;
      visit(store, uuid, old, decode(store.layout, uuid, old, update));
    }
  }
}

/** RFC 7047 §4.1.6: "new" holds all monitored columns, and is missing when the row was deleted. */
function decodeRowUpdate(
  layout: RowLayout,
  uuid: Uuid,
  old: AnyRow | null,
  update: JsonObject,
): AnyRow | null {
  if (update.new === undefined) return null;
  const json = requireRowObject(update.new, layout.table, uuid);
  if (old === null) return layout.decode(uuid, json);
  return reuseIfEqual(layout, old, layout.replace(old, json));
}

/**
 * ovsdb-server(7) §4.1.14. A row to be deleted that is not there, or one inserted that is, leaves the copy
 * right all the same (both happen around a change of conditions); a difference to an unknown row does not.
 */
function decodeRowUpdate2(
  layout: RowLayout,
  uuid: Uuid,
  old: AnyRow | null,
  update: JsonObject,
): AnyRow | null {
  const whole = update.initial ?? update.insert;
  if (whole !== undefined) return decodeFullRow(layout, uuid, old, whole);
  if (update.modify !== undefined) {
    if (old === null)
      throw new ProtocolError(`table ${layout.table}: row ${uuid} was modified but is not known`);
    return layout.patch(old, requireRowObject(update.modify, layout.table, uuid));
  }
  if ("delete" in update) return null;
  throw new ProtocolError(
    `table ${layout.table}, row ${uuid}: the update says neither insert, modify nor delete`,
  );
}

function decodeFullRow(layout: RowLayout, uuid: Uuid, old: AnyRow | null, json: unknown): AnyRow {
  return reuseIfEqual(layout, old, layout.decode(uuid, requireRowObject(json, layout.table, uuid)));
}

function reuseIfEqual(layout: RowLayout, old: AnyRow | null, row: AnyRow): AnyRow {
  return old !== null && layout.equals(old, row) ? old : row;
}

function requireRowObject(json: unknown, table: string, uuid: Uuid): JsonObject {
  if (isObject(json)) return json;
  throw new ProtocolError(`table ${table}, row ${uuid}: a row must be a JSON object`);
}

function isObject(value: unknown): value is JsonObject {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}
