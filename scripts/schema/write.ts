/**
 * Regenerates src/core/schema. To add a table or column, first add a placeholder to the module in
 * src/core/schema. Then import the release schemas with test/harness/schemas/reduce.ts, and run:
 *
 *     npm run generate
 */
import { writeFileSync } from "node:fs";
import { generateSchemaModules } from "./modules.ts";

for (const { path, text } of generateSchemaModules(".")) writeFileSync(path, text);
