/**
 * What `--json` prints is what the package's JSON Schemas say: no less, and nothing that they don't know.
 */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { Ajv2020 } from "ajv/dist/2020.js";
import { expect } from "vitest";
import { ROOT } from "./programs/ic-daemon.ts";

const SCHEMA_DIRECTORY = join(ROOT, "json-schema");

/**
 * Schemas let today's readers take what later versions add. A test is stricter: all that is printed is
 * described.
 */
function forbidAdditionalProperties(schema: unknown): unknown {
  if (Array.isArray(schema)) return schema.map(forbidAdditionalProperties);
  if (typeof schema !== "object" || schema === null) return schema;
  const members = Object.fromEntries(
    Object.entries(schema).map(([key, value]) => [key, forbidAdditionalProperties(value)]),
  );
  return "properties" in members && !("additionalProperties" in members)
    ? { ...members, additionalProperties: false }
    : members;
}

const ajv = new Ajv2020({ allErrors: true, allowUnionTypes: true });
for (const name of readdirSync(SCHEMA_DIRECTORY)) {
  const schema = forbidAdditionalProperties(JSON.parse(readFileSync(join(SCHEMA_DIRECTORY, name), "utf8")));
  if (typeof schema === "object" && schema !== null) ajv.addSchema(schema, name);
}

/**
 * Reads an output of a subcommand, and checks it.
 *
 * @example expect(parseJsonOutput((await ovnIc(sandbox, "status", "--json")).stdout)).toMatchObject({ zones: [] });
 */
export function parseJsonOutput(stdout: string): unknown {
  const output: unknown = JSON.parse(stdout);
  const command =
    typeof output === "object" && output !== null && "command" in output ? String(output.command) : "";
  const validate = ajv.getSchema(`${command.replaceAll(" ", "-")}.json`);
  expect(validate, `a schema for ${command}`).toBeDefined();
  validate?.(output);
  expect(validate?.errors ?? []).toEqual([]);
  return output;
}
