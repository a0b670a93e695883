// Reads and writes the `.ovsschema` files that keep RBAC enabled when ovn-ctl starts a server.

import type { OvsSchema } from "ovsdb-client-ts";
import { parseSchema, SchemaError } from "ovsdb-client-ts";
import { isJsonObject } from "ovsdb-client-ts/internal";
import { extendSchema, RBAC_POLICIES } from "#core/model/rbac/index";
import { compareNatural } from "#core/util/natural-order";
import { ProblemError } from "#core/util/problem";

/** @throws SchemaError if `json` is not a valid schema */
export function requireSchema(json: unknown): OvsSchema {
  parseSchema(json);
  return json as OvsSchema;
}

/** Formats an `.ovsschema` file. Keys are sorted, because the server sends them in no particular order. */
export function formatSchemaFile(schema: OvsSchema): string {
  const sortKeys = (_key: string, value: unknown) =>
    isJsonObject(value)
      ? Object.fromEntries(Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1)))
      : value;
  return `${JSON.stringify(schema, sortKeys, 2)}\n`;
}

/** Returns the schema in a file if it is a later version of `current`. Returns null for any other contents. */
export function findNewerSchema(text: string, current: OvsSchema): OvsSchema | null {
  try {
    const stored = requireSchema(JSON.parse(text));
    const isNewer = compareNatural(stored.version ?? "", current.version ?? "") > 0;
    return stored.name === current.name && isNewer ? stored : null;
  } catch (error) {
    if (error instanceof SyntaxError || error instanceof SchemaError) return null;
    throw error;
  }
}

/**
 * Adds the RBAC tables to the text of an IC-NB or IC-SB schema, like `ovn-icctl rbac schema`.
 *
 * @param file the name of the schema in messages
 * @throws ProblemError if the text is not the schema of an IC database
 * @example const extended = extendSchemaFile(await readFile(file, "utf8"), file);
 */
export function extendSchemaFile(text: string, file: string): string {
  let schema: OvsSchema;
  try {
    schema = requireSchema(JSON.parse(text));
  } catch (error) {
    if (!(error instanceof SyntaxError || error instanceof SchemaError)) throw error;
    throw new ProblemError(`${file} is not a valid OVSDB schema: ${error.message}`, {
      code: "invalid-argument",
      cause: error,
    });
  }
  if (!Object.hasOwn(RBAC_POLICIES, schema.name))
    throw new ProblemError(
      `${file} is the schema of ${schema.name}; expected ${Object.keys(RBAC_POLICIES).join(" or ")}`,
      { code: "invalid-argument" },
    );
  return formatSchemaFile(extendSchema(schema));
}
