/**
 * Decodes `update`, `update2` and `update3` notifications and monitor replies into changes with full old and
 * new rows. In a large message, new rows are decoded as they arrive, because their JSON is several times
 * larger than the decoded rows. The changes in a message are unordered.
 *
 * Invariant: decoding changes no table, so an invalid message causes an error before any of its changes
 * are applied.
 */

import type { JsonObject } from "../jsonrpc/json.ts";
import { isJsonObject } from "../jsonrpc/json.ts";
import type { Uuid } from "../schema/atom.ts";
import { toUuid } from "../schema/atom.ts";
import { ProtocolError } from "../support/errors.ts";
import { AnyChange } from "./changes.ts";
import type { AnyRow, RowLayout } from "./row-layout.ts";
import type { TableStore } from "./table.ts";

/** RFC 7047 §4.1.6 `<table-updates>`, or the `<table-updates2>` of ovsdb-server(7) §4.1.14. */
export type UpdateFormat = "update" | "update2";

/**
 * The rows that were decoded early from a partially received message. Each key is the JSON object that
 * represents a table in the message.
 */
const predecodedRows = new WeakMap<JsonObject, { readonly layout: RowLayout; readonly rows: AnyRow[] }>();

/**
 * Decodes a batch of `<row-update2>` objects from a partially received message. If any object is not a valid
 * full row, returns false and leaves the batch in the message. Any errors are then reported when the complete
 * message is decoded.
 *
 * @param container the JSON object that represents the table in the message. Decoded rows are not added to
 * this object.
 */
export function predecodeRows(layout: RowLayout, container: JsonObject, updates: JsonObject): boolean {
  const rows: AnyRow[] = [];
  try {
    for (const key of Object.keys(updates)) {
      const uuid = toUuid(key);
      const update = updates[key];
      const whole = isJsonObject(update) ? (update.initial ?? update.insert) : undefined;
      if (uuid === undefined || !isJsonObject(whole)) return false;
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
 * Decodes incremental updates into row changes, using the cached rows as the old values.
 *
 * @param loading the tables that still lack rows. Their updated rows are recorded, and may be unknown.
 * @throws ProtocolError if an update is malformed or modifies an unknown row.
 */
export function decodeUpdates(
  json: unknown,
  format: UpdateFormat,
  tables: ReadonlyMap<string, TableStore>,
  loading?: ReadonlyMap<string, { readonly updatedRows: Set<Uuid> }>,
): AnyChange[] {
  const changes: AnyChange[] = [];
  const decodeUpdate = format === "update" ? decodeRowUpdate : decodeRowUpdate2;
  const decodeRow: DecodeRow = (layout, uuid, old, update) => {
    const loader = loading?.get(layout.table);
    loader?.updatedRows.add(uuid);
    return loader && old === null && update.modify ? null : decodeUpdate(layout, uuid, old, update);
  };
  forEachRow(json, tables, decodeRow, (store, uuid, old, row) => {
    if (row !== old) changes.push(new AnyChange(store.name, uuid, old, row));
  });
  return changes;
}

/**
 * Decodes a full dump and returns the differences between the dump and the cache. Cached rows that are
 * missing from the dump are reported as deleted. Unchanged rows keep their object identity.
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

/**
 * Applies an update to the row `old` and returns the new row. Returns `old` itself if the row is unchanged,
 * or null if the row is deleted.
 */
type DecodeRow = (layout: RowLayout, uuid: Uuid, old: AnyRow | null, update: JsonObject) => AnyRow | null;

function forEachRow(
  json: unknown,
  tables: ReadonlyMap<string, TableStore>,
  decode: DecodeRow,
  visit: (store: TableStore, uuid: Uuid, old: AnyRow | null, row: AnyRow | null) => void,
): void {
  if (!isJsonObject(json)) throw new ProtocolError("a table update must be a JSON object");
  for (const [table, rows] of Object.entries(json)) {
    const store = tables.get(table);
    if (store === undefined)
      throw new ProtocolError(`received an update for table ${table}, which is not monitored`);
    if (!isJsonObject(rows)) throw new ProtocolError(`table ${table}: the update must be a JSON object`);
    const predecoded = predecodedRows.get(rows);
    if (predecoded !== undefined && predecoded.layout !== store.layout)
      throw new ProtocolError(`table ${table}: the partially decoded update belongs to another monitor`);
    for (const row of predecoded?.rows ?? []) {
      const old = store.get(row._uuid) ?? null;
      visit(store, row._uuid, old, reuseIfEqual(store.layout, old, row));
    }
    // Object.entries would double the memory needed for the dump of a large table.
    for (const key of Object.keys(rows)) {
      const uuid = toUuid(key);
      if (uuid === undefined) throw new ProtocolError(`table ${table}: "${key}" is not a valid row UUID`);
      const update = rows[key];
      if (!isJsonObject(update))
        throw new ProtocolError(`table ${table}, row ${uuid}: the update must be a JSON object`);
      const old = store.get(uuid) ?? null;
      const row = decode(store.layout, uuid, old, update);
      // Prefer the row's own UUID string to the equal string from the message, so that only one of the two
      // stays in memory.
      visit(store, row?._uuid ?? uuid, old, row);
    }
  }
}

/**
 * Decodes a `<row-update>` (RFC 7047 §4.1.6). Its "new" member holds all monitored columns, and is missing if
 * the row was deleted.
 */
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
 * Decodes a `<row-update2>` (ovsdb-server(7) §4.1.14). When monitor conditions change, the server may delete
 * an uncached row or insert a row that is already cached. Both cases are harmless. Modifying an uncached row
 * is an error.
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
      throw new ProtocolError(`table ${layout.table}: received a modification of unknown row ${uuid}`);
    return layout.patch(old, requireRowObject(update.modify, layout.table, uuid));
  }
  if ("delete" in update) return null;
  throw new ProtocolError(
    `table ${layout.table}, row ${uuid}: the update has no insert, modify or delete member`,
  );
}

function decodeFullRow(layout: RowLayout, uuid: Uuid, old: AnyRow | null, json: unknown): AnyRow {
  return reuseIfEqual(layout, old, layout.decode(uuid, requireRowObject(json, layout.table, uuid)));
}

function reuseIfEqual(layout: RowLayout, old: AnyRow | null, row: AnyRow): AnyRow {
  return old !== null && layout.equals(old, row) ? old : row;
}

function requireRowObject(json: unknown, table: string, uuid: Uuid): JsonObject {
  if (isJsonObject(json)) return json;
  throw new ProtocolError(`table ${table}, row ${uuid}: a row must be a JSON object`);
}
