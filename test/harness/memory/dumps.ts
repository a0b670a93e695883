/** What would be read of databases of plain rows, if servers had them. */
import type { JsonObject, OvsSchema } from "ovsdb-client-ts";
import { parseJson } from "ovsdb-client-ts";
import { encodeDatum } from "#client/src/wire/datum";
import type { DatabaseDump } from "#core/state/database-dump";
import { FleetState as Insight } from "#core/state/fleet-state";
import type { FixtureDatabase } from "./fixture-database.ts";
import type { MemoryZone } from "./memory-zone.ts";

/** All zones as somebody sees them who has these databases only: one zone's own, and the global ones. */
export function toFleetState({ databases: { nb, sb, icNb, icSb } }: Pick<MemoryZone, "databases">): Insight {
  const zone = { name: null, nb: toDatabaseDump(nb), sb: toDatabaseDump(sb) };
  return new Insight({ icNb: toDatabaseDump(icNb), icSb: toDatabaseDump(icSb), zones: [zone] });
}

/** What a server with these rows would have answered. */
export function toDatabaseDump<S extends OvsSchema>(database: FixtureDatabase<S>): DatabaseDump {
  const tables = [...database.serverSchema.tables.values()].map((table) => {
    const columns = [...table.columns.values()];
    const rows = [...database.store(table.name)].map((row): JsonObject => {
      const cells = columns.map((column) => [column.name, encodeDatum(row[column.name] ?? null, column)]);
      return { _uuid: ["uuid", row._uuid], ...Object.fromEntries(cells) };
    });
    return [table.name, rows];
  });
  return {
    database: database.name,
    remote: "",
    timestamp: "",
    // Without what JSON doesn't have.
    schema: parseJson(JSON.stringify(database.serverSchemaJson)) as JsonObject,
    server: null,
    tables: Object.fromEntries(tables),
  };
}
