/** Validates `--json` output against the package's JSON Schemas. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { Ajv2020 } from "ajv/dist/2020.js";
import { expect } from "vitest";
import { ROOT } from "./programs/ic-daemon.ts";

const SCHEMA_DIRECTORY = join(ROOT, "json-schema");

/**
 * Returns a schema that rejects additional properties, so that tests detect undocumented output. The
 * published schemas allow additional properties for forward compatibility.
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
 * Parses and validates the JSON output of a subcommand.
 * @example expect(parseJsonOutput((await ovnIc(sandbox, "status", "--json")).stdout)).toMatchObject({ zones: [] });
 */
export function parseJsonOutput(stdout: string): unknown {
  const output: unknown = JSON.parse(stdout);
  const command =
    typeof output === "object" && output !== null && "command" in output ? String(output.command) : "";
  return validateOutput(`${command.replaceAll(" ", "-")}.json`, output);
}

/** Parses and validates the JSON output of a subcommand that has failed without a result. */
export function parseJsonError(stdout: string): unknown {
  return validateOutput("error.json", JSON.parse(stdout));
}

/** Validates a value against a definition, such as `doctor.json#/$defs/finding`, as `--json` would print it. */
export function expectJsonDefinition(definition: string, value: unknown): void {
  validateOutput(definition, JSON.parse(JSON.stringify(value)));
}

function validateOutput(schema: string, output: unknown): unknown {
  const validate = ajv.getSchema(schema);
  expect(validate, `a schema for ${schema}`).toBeDefined();
  validate?.(output);
  expect(validate?.errors ?? []).toEqual([]);
  return output;
}
