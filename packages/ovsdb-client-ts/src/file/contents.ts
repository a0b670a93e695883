/** Applies the schemas and transaction records of a database file (ovsdb(5), "Standalone Format"). */
import type { JsonObject, JsonValue } from "../jsonrpc/json.ts";
import { isJsonObject } from "../jsonrpc/json.ts";
import type { Datum } from "../schema/atom.ts";
import type { ColumnSchema, DatabaseSchema, TableSchema } from "../schema/schema.ts";
import { parseSchema } from "../schema/schema.ts";
import { ProtocolError } from "../support/errors.ts";
import { applyDiff, decodeDatum, defaultDatum, encodeDatum } from "../wire/datum.ts";

/** A `_date` below this value counts seconds instead of milliseconds. */
const MIN_DATE_MS = 2 ** 32;

/** A table's rows by UUID. A row has only the columns that a record has set. */
interface StoredTable {
  readonly schema: TableSchema;
  readonly rows: Map<string, Map<string, Datum>>;
}

/** The rows of a database under one schema. The methods throw an OvsdbError for an invalid record. */
export class Contents {
  readonly schemaJson: JsonObject;
  readonly schema: DatabaseSchema;
  lastRecordTime: Date | null = null;
  readonly #tables = new Map<string, StoredTable>();

  constructor(schemaJson: JsonValue, keepTable: (table: string, database: string) => boolean) {
    this.schemaJson = requireObject(schemaJson, "the schema");
    this.schema = parseSchema(schemaJson);
    for (const [name, schema] of this.schema.tables) {
      if (keepTable(name, this.schema.name)) this.#tables.set(name, { schema, rows: new Map() });
    }
  }

  /** Applies a transaction record. */
  apply(transaction: JsonValue): void {
    const { _date, _is_diff, _comment, ...changes } = requireObject(transaction, "the transaction");
    for (const [name, rows] of Object.entries(changes)) {
      if (!this.schema.tables.has(name)) throw new ProtocolError(`the schema has no table ${name}`);
      const table = this.#tables.get(name);
      if (table === undefined) continue;
      for (const [uuid, change] of Object.entries(requireObject(rows, `table ${name}`))) {
        if (change !== null) writeRow(table, uuid, requireObject(change, `row ${uuid}`), _is_diff === true);
        else if (!table.rows.delete(uuid)) throw new ProtocolError(`deleted row ${uuid} does not exist`);
      }
    }
    if (typeof _date === "number") this.lastRecordTime = new Date(_date < MIN_DATE_MS ? _date * 1000 : _date);
  }

  /** Copies the rows from before a schema conversion, without the tables and columns that it removed. */
  convertFrom(old: Contents): void {
    this.lastRecordTime = old.lastRecordTime;
    for (const [name, { schema, rows }] of old.#tables) {
      const table = this.#tables.get(name);
      if (table === undefined) continue;
      const columns = [...schema.columns.values()].filter((column) => table.schema.columns.has(column.name));
      for (const [uuid, row] of rows) writeRow(table, uuid, encodeRow(row, columns), false);
    }
  }

  /** Returns the rows of each kept table in wire format. */
  encodeTables(): Record<string, JsonObject[]> {
    const tables: Record<string, JsonObject[]> = {};
    for (const [name, { schema, rows }] of this.#tables) {
      const columns = [...schema.columns.values()];
      tables[name] = Array.from(rows, ([uuid, row]) => ({
        _uuid: ["uuid", uuid],
        ...encodeRow(row, columns),
      }));
    }
    return tables;
  }
}

/** With `isDiff`, the values for an existing row are differences, as in `update2` (ovsdb-server(7) §4.1.14). */
function writeRow({ schema, rows }: StoredTable, uuid: string, values: JsonObject, isDiff: boolean): void {
  const old = rows.get(uuid);
  const row = old ?? new Map<string, Datum>();
  for (const [name, json] of Object.entries(values)) {
    const column = schema.columns.get(name);
    if (column === undefined) throw new ProtocolError(`table ${schema.name} has no column ${name}`);
    const datum = decodeDatum(json, column);
    row.set(name, isDiff && old ? applyDiff(column, old.get(name) ?? defaultDatum(column), datum) : datum);
  }
  rows.set(uuid, row);
}

function encodeRow(row: ReadonlyMap<string, Datum>, columns: readonly ColumnSchema[]): JsonObject {
  const entries = columns.map((column) => {
    const datum = row.get(column.name) ?? defaultDatum(column);
    // A server sends a set of one element as that element.
    return [column.name, encodeDatum(Array.isArray(datum) && datum.length === 1 ? datum[0] : datum, column)];
  });
  return Object.fromEntries(entries);
}

function requireObject(json: JsonValue, subject: string): JsonObject {
  if (!isJsonObject(json)) throw new ProtocolError(`${subject} is not a JSON object`);
  return json;
}
