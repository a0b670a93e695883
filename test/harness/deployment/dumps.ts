/** Converts in-memory fixtures to database dumps. */
import type { AnyRow, DatabaseSchema, JsonObject, OvsSchema, TableSchema } from "ovsdb-client-ts";
import { parseJson } from "ovsdb-client-ts";
import { encodeDatum } from "#client/src/wire/datum";
import type { DatabaseDump } from "#deployment/state/database-dump";
import { DeploymentState as Insight } from "#deployment/state/deployment-state";
import type { FixtureDatabase } from "../memory/fixture-database.ts";
import type { MemoryZone } from "../memory/memory-zone.ts";

/** Builds the deployment state from the IC databases and one zone's databases. */
export function toDeploymentState({
  databases: { nb, sb, icNb, icSb },
}: Pick<MemoryZone, "databases">): Insight {
  const zone = { name: null, nb: toDatabaseDump(nb), sb: toDatabaseDump(sb) };
  return new Insight({ icNb: toDatabaseDump(icNb), icSb: toDatabaseDump(icSb), zones: [zone] });
}

/** Returns the dump that a server would produce if it contained the fixture's rows. */
export function toDatabaseDump<S extends OvsSchema>(database: FixtureDatabase<S>): DatabaseDump {
  return {
    database: database.name,
    remote: "",
    timestamp: "",
    // The JSON round trip drops values that JSON cannot represent.
    schema: parseJson(JSON.stringify(database.serverSchemaJson)) as JsonObject,
    server: null,
    tables: encodeTables(database.serverSchema, (name) => database.store(name)),
  };
}

/** Encodes the columns of a row in wire format. */
export function encodeColumns(row: AnyRow, { columns }: TableSchema): JsonObject {
  return Object.fromEntries(
    Array.from(columns.values(), (column) => [column.name, encodeDatum(row[column.name] ?? null, column)]),
  );
}

/** Encodes all tables of a schema for a dump. */
export function encodeTables(
  schema: DatabaseSchema | null,
  getRows: (table: string) => Iterable<AnyRow>,
): DatabaseDump["tables"] {
  return Object.fromEntries(
    Array.from(schema?.tables.values() ?? [], (table) => [
      table.name,
      Array.from(getRows(table.name), (row) => ({
        _uuid: ["uuid", row._uuid],
        ...encodeColumns(row, table),
      })),
    ]),
  );
}
