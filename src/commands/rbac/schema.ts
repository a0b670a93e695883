import type { OvsSchema } from "ovsdb-client-ts";
import { SchemaError } from "ovsdb-client-ts";
import { extendSchema, RBAC_POLICIES } from "#core/model/rbac/index";
import { readInputFile } from "../shared/files.ts";
import { CommandError, writeEscaped } from "../shared/index.ts";
import { EXIT_STATUS } from "../shared/output.ts";
import { requireSchema } from "./database.ts";

/** Formats an `.ovsschema` file. Keys are sorted, because the server sends them in no particular order. */
export function formatSchemaFile(schema: OvsSchema): string {
  const sortKeys = (_key: string, value: unknown) =>
    typeof value === "object" && value !== null && !Array.isArray(value)
      ? Object.fromEntries(Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1)))
      : value;
  return `${JSON.stringify(schema, sortKeys, 2)}\n`;
}

/** Prints a schema file with the RBAC tables added. @throws CommandError if it is not an IC schema */
export async function printExtendedSchema(file: string): Promise<number> {
  let schema: OvsSchema;
  try {
    schema = requireSchema(JSON.parse(readInputFile(file).toString()));
  } catch (error) {
    if (!(error instanceof SyntaxError || error instanceof SchemaError)) throw error;
    throw new CommandError(`${file} is not a valid OVSDB schema: ${error.message}`);
  }
  if (!Object.hasOwn(RBAC_POLICIES, schema.name))
    throw new CommandError(
      `${file} is the schema of ${schema.name}; expected ${Object.keys(RBAC_POLICIES).join(" or ")}`,
    );
  writeEscaped(1, formatSchemaFile(extendSchema(schema)));
  return EXIT_STATUS.ok;
}
