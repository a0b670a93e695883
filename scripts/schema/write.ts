/**
 * Writes src/core/schema anew. To describe another table or column, write it there as you like, bring the
 * schemas of the releases (test/harness/schemas/reduce.ts), and run this:
 *
 *     node scripts/run-ts.mjs scripts/schema/write.ts && npm run format
 */
import { writeFileSync } from "node:fs";
import { generateSchemaModules } from "./modules.ts";

for (const { path, text } of generateSchemaModules(".")) writeFileSync(path, text);
