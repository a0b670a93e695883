// The contents of an IC database in a snapshot, including the tables and columns that this package does not declare.

import type { DatabaseSchema, MemoryDatabase, OvsColumn, OvsSchema } from "ovsdb-client-ts";
import { isJsonObject, parseConstantSchema } from "ovsdb-client-ts/internal";
import type { IcDatabaseName } from "#core/model/index";
import { SCHEMAS } from "#core/model/index";
import type { DatabaseDump } from "#deployment/state/database-dump";
import { loadDump } from "#deployment/state/database-dump";
import { requireSchema } from "../rbac/schema-file.ts";

/** An IC database in a snapshot. */
export interface SavedDatabase {
  readonly database: IcDatabaseName;
  /**
   * The tables and columns that can be restored. If this package declares a table or column that the saved
   * schema lacks, it is included and counts as empty.
   */
  readonly schema: DatabaseSchema;
  readonly rows: MemoryDatabase<OvsSchema>;
  /** The tables and `TABLE.COLUMN` names that the server had, but that the dump omits. */
  readonly omitted: readonly string[];
}

/**
 * Decodes all rows of a dump.
 *
 * @throws ProtocolError or SchemaError if the dump is invalid
 */
export function loadSavedDatabase(database: IcDatabaseName, dump: DatabaseDump): SavedDatabase {
  const complete = mergeSchemas(database, dump);
  const served = parseConstantSchema(dump.schema).tables;
  const omitted: string[] = [];
  const tables = Object.entries(complete.tables).flatMap(([name, table]) => {
    if (served.has(name) && !Object.hasOwn(dump.tables, name)) {
      omitted.push(name);
      return [];
    }
    const [row] = dump.tables[name] ?? [];
    const isOmitted = (column: string) =>
      isJsonObject(row) && served.get(name)?.columns.has(column) === true && !Object.hasOwn(row, column);
    const columns = Object.entries(table.columns);
    for (const [column] of columns) if (isOmitted(column)) omitted.push(`${name}.${column}`);
    const saved = Object.fromEntries(columns.filter(([column]) => !isOmitted(column)));
    return [[name, { ...table, columns: saved, indexes: [] }] as const];
  });
  const schema = parseConstantSchema({ ...complete, tables: Object.fromEntries(tables) });
  return { database, schema, rows: loadDump(complete, dump), omitted };
}

/**
 * Returns the union of the declared schema and a server's schema, without ephemeral columns. The server's
 * definitions take precedence.
 */
export function mergeSchemas(database: IcDatabaseName, { schema }: Pick<DatabaseDump, "schema">): OvsSchema {
  const declared: OvsSchema = SCHEMAS[database];
  const served = requireSchema(schema);
  const tables = Object.entries({ ...declared.tables, ...served.tables }).map(([name, table]) => {
    const known = declared.tables[name]?.columns ?? {};
    // A clustered server reports its ephemeral columns as persistent.
    const isPersistent = ([column, { ephemeral }]: [string, OvsColumn]) =>
      ephemeral !== true && known[column]?.ephemeral !== true;
    const columns = Object.entries({ ...known, ...table.columns }).filter(isPersistent);
    return [name, { ...table, columns: Object.fromEntries(columns) }] as const;
  });
  return { name: served.name, version: served.version, tables: Object.fromEntries(tables) };
}
