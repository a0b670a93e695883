/** Applies the schemas and transaction records of a database file (ovsdb(5), "Standalone Format"). */
import type { JsonObject, JsonValue } from "../jsonrpc/json.ts";
import { isJsonObject } from "../jsonrpc/json.ts";
import { applyRowEdits } from "../memory/apply-edits.ts";
import { getReferenceColumns } from "../memory/reference-columns.ts";
import type { AnyRow } from "../replica/row-layout.ts";
import { RowLayout } from "../replica/row-layout.ts";
import { TableStore } from "../replica/table.ts";
import type { Datum } from "../schema/atom.ts";
import type { DatabaseSchema, TableSchema } from "../schema/schema.ts";
import { parseSchema } from "../schema/schema.ts";
import { ProtocolError } from "../support/errors.ts";

/** A `_date` below this value counts seconds instead of milliseconds. */
const MIN_DATE_MS = 2 ** 32;

/** The rows of a database under one schema. The methods throw an OvsdbError for an invalid record. */
export class Contents {
  readonly schemaJson: JsonObject;
  readonly schema: DatabaseSchema;
  lastRecordTime: Date | null = null;
  /** The kept tables. */
  readonly #stores = new Map<string, TableStore>();

  constructor(schemaJson: JsonValue, keepTable: (table: string, database: string) => boolean) {
    this.schemaJson = requireObject(schemaJson, "the schema");
    this.schema = parseSchema(schemaJson);
    for (const [name, table] of this.schema.tables) {
      if (keepTable(name, this.schema.name))
        this.#stores.set(name, new TableStore(new RowLayout(table, table)));
    }
  }

  /** Applies a transaction record. The record includes the effects of garbage collection. */
  apply(transaction: JsonValue): void {
    const { _date, _is_diff, _comment, ...changes } = requireObject(transaction, "the transaction");
    for (const [name, rows] of Object.entries(changes)) {
      if (!this.schema.tables.has(name)) throw new ProtocolError(`the schema has no table ${name}`);
      const store = this.#stores.get(name);
      if (store === undefined) continue;
      for (const [uuid, change] of Object.entries(requireObject(rows, `table ${name}`)))
        store.set(uuid, changeRow(store, uuid, change, _is_diff === true));
    }
    if (typeof _date === "number") this.lastRecordTime = new Date(_date < MIN_DATE_MS ? _date * 1000 : _date);
  }

  /**
   * Inserts the rows from before a schema conversion. As on a server, this is a transaction, so it drops the
   * rows that have no strong reference under the new schema.
   */
  convertFrom(old: Contents): void {
    this.lastRecordTime = old.lastRecordTime;
    const edits = [...this.#stores].flatMap(([table, { layout }]) => {
      const rows = old.#stores.get(table);
      if (rows === undefined) return [];
      return Array.from(rows, (row) => ({
        table,
        uuid: row._uuid,
        row: layout.decode(row._uuid, rows.encode(row)),
      }));
    });
    const clientSchema = this.#describeKeptTables();
    const references = getReferenceColumns(clientSchema);
    applyRowEdits({ tables: this.#stores, clientSchema, server: this.schema, references }, edits);
  }

  /** Returns the schema of the kept tables. A table counts as root if a skipped table may keep its rows alive. */
  #describeKeptTables(): DatabaseSchema {
    const { byTarget } = getReferenceColumns(this.schema);
    // A schema without a root table has no garbage collection (RFC 7047 §3.2).
    const hasRoot = [...this.schema.tables.values()].some((table) => table.isRoot);
    const tables = new Map<string, TableSchema>();
    for (const [name, table] of this.schema.tables) {
      if (!this.#stores.has(name)) continue;
      const hasSkippedReferrer = byTarget
        .get(name)
        ?.some((column) => column.strong && !this.#stores.has(column.table));
      tables.set(name, { ...table, isRoot: table.isRoot || hasSkippedReferrer || !hasRoot });
    }
    return { ...this.schema, tables };
  }

  /** Returns the rows of each kept table in wire format. */
  encodeTables(): Record<string, JsonObject[]> {
    const tables: Record<string, JsonObject[]> = {};
    for (const [name, store] of this.#stores)
      tables[name] = Array.from(store, (row) => encodeRow(store, row));
    return tables;
  }
}

/** With `isDiff`, the values for an existing row are differences, as in `update2` (ovsdb-server(7) §4.1.14). */
function changeRow(store: TableStore, uuid: string, change: JsonValue, isDiff: boolean): AnyRow | null {
  const old = store.get(uuid);
  if (change === null && old === undefined) throw new ProtocolError(`deleted row ${uuid} does not exist`);
  if (change === null) return null;
  const values = requireObject(change, `row ${uuid}`);
  if (old === undefined) return store.layout.decode(uuid, values);
  return isDiff ? store.layout.patch(old, values) : store.layout.replace(old, values);
}

/** Encodes a row like a server, which sends a set of one element as that element. */
function encodeRow(store: TableStore, row: AnyRow): JsonObject {
  const unwrap = (datum: Datum) => (Array.isArray(datum) && datum.length === 1 ? datum[0] : datum);
  const columns = Object.entries(row).map(([name, datum]) => [name, unwrap(datum)]);
  return store.encode(Object.fromEntries(columns));
}

function requireObject(json: JsonValue, subject: string): JsonObject {
  if (!isJsonObject(json)) throw new ProtocolError(`${subject} is not a JSON object`);
  return json;
}
