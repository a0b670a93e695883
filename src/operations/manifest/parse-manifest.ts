/** Validates a manifest against its JSON schema. Load this module with `import()`, because the compilation is slow. */
import type { ErrorObject } from "ajv/dist/2020.js";
import { Ajv2020 } from "ajv/dist/2020.js";
import schema from "ovn-ic-tools/json-schema/interconnection.json" with { type: "json" };
import { findClosestMatch } from "#core/util/nearest";
import { ProblemError } from "#core/util/problem";
import type { Manifest } from "./manifest.ts";

// The tests validate the schema itself, which would take longer than compiling it.
const validate = new Ajv2020({
  allErrors: true,
  allowUnionTypes: true,
  verbose: true,
  validateSchema: false,
}).compile<Manifest>(schema);

/**
 * @param locate returns the source of the entry to which some keys lead
 * @throws ProblemError with the code `invalid-argument`, and a line for each error
 */
export function parseManifest(content: unknown, locate: (path: readonly string[]) => string): Manifest {
  if (validate(content)) return content;
  // Drop errors for the JSON Schema keyword "if", because they only repeat the error from the "then" or
  // "else" branch.
  const errors = (validate.errors ?? []).filter(({ keyword }) => keyword !== "if");
  const messages = errors.map((error) => {
    const { instancePath, params } = error;
    const path = instancePath
      .split("/")
      .slice(1)
      .map((part) => part.replaceAll("~1", "/").replaceAll("~0", "~"));
    const unknown = "additionalProperty" in params ? String(params["additionalProperty"]) : null;
    const reason = unknown === null ? describeSchemaError(error) : describeUnknownKey(unknown, error);
    const location = locate(unknown === null ? path : [...path, unknown]);
    return path.length === 0 ? `${location}: ${reason}` : `${location}: ${path.join(".")}: ${reason}`;
  });
  throw new ProblemError([...new Set(messages)].join("\n"), { code: "invalid-argument" });
}

function describeUnknownKey(key: string, { parentSchema }: ErrorObject): string {
  const closest = findClosestMatch(key, Object.keys(parentSchema?.["properties"] ?? {}));
  return `unknown key "${key}"${closest === undefined ? "" : `; did you mean "${closest}"?`}`;
}

function describeSchemaError(error: ErrorObject): string {
  const { keyword, message = "", params, parentSchema } = error;
  if (keyword === "const") return `must be ${JSON.stringify(params["allowedValue"])}`;
  if (keyword === "enum") return `must be one of ${params["allowedValues"].join(", ")}`;
  if (keyword === "pattern" && typeof parentSchema?.["description"] === "string")
    return `must be ${parentSchema["description"]}`;
  if (keyword === "type") return describeTypeError(error) ?? message;
  if (keyword === "minItems") return "must not be an empty list; use null to unset the key";
  return message;
}

function describeTypeError({ data, instancePath, params, parentSchema }: ErrorObject): string | undefined {
  const type = [params["type"]]
    .flat()
    .filter((name) => name !== "null")
    .join();
  if (type === "array") return 'must be a list; start each entry with "- "';
  if (type === "string" && (typeof data === "number" || typeof data === "boolean"))
    return "must be a string; put the value in quotes";
  if (type !== "object") return undefined;
  // An export may have no example of the entries that have required keys, such as waivers.
  const required: readonly string[] | undefined =
    instancePath === "" ? undefined : parentSchema?.["required"];
  return required === undefined
    ? "must be a mapping (see `ovn-icctl export` for an example)"
    : `must be a mapping with the keys ${required.join(", ")}`;
}
