import type { JsonObject, JsonValue, OvsSchema } from "ovsdb-client-ts";
import { MemoryDatabase } from "ovsdb-client-ts";
import { isJsonObject, parseConstantSchema } from "ovsdb-client-ts/internal";
import { DATABASE_NAMES, SCHEMAS } from "#core/model/index";

/**
 * Moves the rows of a snapshot into in-memory databases while it is still being parsed. A row's JSON is
 * larger than the decoded row, and garbage-collecting the JSON is cheap only if it is released immediately.
 */
export class IncrementalLoader {
  /** The databases that have received rows, keyed by the `schema` object of their dump. */
  readonly databases = new Map<JsonObject, MemoryDatabase>();
  #hasFailed = false;

  /** Loads the complete rows of a partly parsed dump, and removes those rows from the dump. */
  readonly takeRows = (dump: JsonObject): void => {
    const name = DATABASE_NAMES.find((known) => known === dump.database);
    const { schema, tables } = dump;
    // Only the last member of the dump can be incomplete.
    if (this.#hasFailed || Object.keys(dump).at(-1) !== "tables") return;
    if (name === undefined || !isJsonObject(schema) || !isJsonObject(tables)) return;
    try {
      const database =
        this.databases.get(schema) ??
        new MemoryDatabase<OvsSchema>(SCHEMAS[name], parseConstantSchema(schema));
      this.databases.set(schema, database);
      for (const [table, rows] of Object.entries(tables)) {
        if (Object.hasOwn(SCHEMAS[name].tables, table) && Array.isArray(rows))
          moveCompleteRows(rows, database, table);
      }
    } catch {
      // The invalid data stays in the dump, so `loadDump` reports the error after the checksum is verified.
      this.#hasFailed = true;
    }
  };
}

/** Moves all rows except the last row, which the parser may not have finished. */
function moveCompleteRows(rows: JsonValue[], database: MemoryDatabase, table: string): void {
  if (rows.length < 2) return;
  database.load(table, rows.slice(0, -1));
  rows.splice(0, rows.length - 1);
}
