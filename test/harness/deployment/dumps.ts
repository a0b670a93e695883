/** Converts in-memory fixtures to database dumps. */
import type { JsonObject, OvsSchema } from "ovsdb-client-ts";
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
    // The JSON round trip drops values that JSON cannot represent.
    schema: parseJson(JSON.stringify(database.serverSchemaJson)) as JsonObject,
    server: null,
    tables: Object.fromEntries(tables),
  };
}
