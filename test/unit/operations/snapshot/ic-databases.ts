/** IC databases for the tests of a restore. Rows are identified by name, as in test/harness/memory. */
import type { OvsSchema } from "ovsdb-client-ts";
import type { IcDatabaseName } from "#core/model/index";
import { SCHEMAS } from "#core/model/index";
import { extendSchema, reduceSchema } from "#core/model/rbac/index";
import { loadSavedDatabase } from "#operations/snapshot/saved-database";
import { toDatabaseDump } from "#test/harness/deployment/dumps";
import type { AnyColumns } from "#test/harness/memory/fixture-database";
import { FixtureDatabase } from "#test/harness/memory/fixture-database";

export type Tables = Readonly<Record<string, readonly AnyColumns[]>>;

export const PLAIN_IC_SB: OvsSchema = reduceSchema(SCHEMAS.icSb);
export const RBAC_IC_SB: OvsSchema = extendSchema(SCHEMAS.icSb);

export function buildDump(database: IcDatabaseName, schema: OvsSchema, tables: Tables) {
  const rows = new FixtureDatabase<OvsSchema>(database, schema);
  rows.edit(Object.entries(tables).flatMap(([insert, list]) => list.map((row) => ({ insert, row }))));
  return toDatabaseDump(rows);
}

export function buildSaved(database: IcDatabaseName, schema: OvsSchema, tables: Tables) {
  return loadSavedDatabase(database, buildDump(database, schema, tables));
}

/** Returns a schema in which a table has additional columns, as in a later release of OVN. */
export function addColumns(
  schema: OvsSchema,
  table: string,
  columns: OvsSchema["tables"][string]["columns"],
): OvsSchema {
  const old = schema.tables[table] ?? { isRoot: true, columns: {} };
  return {
    ...schema,
    tables: { ...schema.tables, [table]: { ...old, columns: { ...old.columns, ...columns } } },
  };
}
