/**
 * Regenerates src/core/schema, and the kinds of faults in the JSON Schema of `trace`.
 *
 * To add a table or column, first add a placeholder to the module in src/core/schema. Then import the release schemas
 * with test/harness/schemas/reduce.ts, and run:
 *
 *     npm run generate
 */
import { readFileSync, writeFileSync } from "node:fs";
import { FAULT_KINDS } from "#core/model/diagnostics/fault-kinds";
import { generateSchemaModules } from "./modules.ts";

for (const { path, text } of generateSchemaModules(".")) writeFileSync(path, text);

// The rest of the file is written by hand, so only the list is replaced.
const TRACE_SCHEMA = "json-schema/trace.json";
const CAUSE_ENUM_PATTERN = /("obstacle": \{.*?"cause": \{.*?"enum": \[)(\s+)[^\]]*"/s;
const kinds = Object.keys(FAULT_KINDS).map((kind) => `$2"${kind}"`);
writeFileSync(
  TRACE_SCHEMA,
  readFileSync(TRACE_SCHEMA, "utf8").replace(CAUSE_ENUM_PATTERN, `$1${kinds.join()}`),
);
