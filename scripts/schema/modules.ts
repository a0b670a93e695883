/**
 * Generates the modules in src/core/schema. The input is the newest set of schemas that
 * test/harness/schemas/reduce.ts has imported. Each regenerated module includes only the tables and columns
 * that were declared in the previous version of the module. IC-SB also has the owner columns that RBAC adds.
 */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { JsonValue, OvsSchema } from "ovsdb-client-ts";
import { generateSchemaModule } from "#client/src/generate/schema-module";
import { extendSchema } from "#core/model/rbac/index";
import type { DatabaseName } from "#core/model/tables/databases";
import { DATABASE_NAMES, SCHEMAS } from "#core/model/tables/databases";

const NEWEST_SCHEMA_PATH = "test/harness/schemas/26.09.90.json";
const MODULE_FILES = { nb: "nb.ts", sb: "sb.ts", icNb: "ic-nb.ts", icSb: "ic-sb.ts" } as const;

/** Returns the text of each module, with its path relative to `root`. */
export function generateSchemaModules(root: string): { path: string; text: string }[] {
  const schemas: Record<DatabaseName, OvsSchema> = JSON.parse(
    readFileSync(join(root, NEWEST_SCHEMA_PATH), "utf8"),
  );
  return DATABASE_NAMES.map((name) => {
    const tables = Object.entries(SCHEMAS[name].tables).map(
      ([table, { columns }]) => [table, Object.keys(columns)] as const,
    );
    const schema: JsonValue = JSON.parse(
      JSON.stringify(name === "icSb" ? extendSchema(schemas[name]) : schemas[name]),
    );
    const text = generateSchemaModule(schema, { name, tables: new Map(tables) });
    return { path: `src/core/schema/${MODULE_FILES[name]}`, text };
  });
}
