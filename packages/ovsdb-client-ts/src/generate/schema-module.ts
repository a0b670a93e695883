/** A database's schema as a TypeScript module, from which the types of its rows follow. */

import type { JsonValue } from "../jsonrpc/json.ts";
import type { OvsSchema } from "../schema/schema.ts";
import { parseSchema } from "../schema/schema.ts";
import { SchemaError } from "../support/errors.ts";
import type { Literal } from "./print-literal.ts";
import { printComment, printLiteral } from "./print-literal.ts";
import type { SchemaDocumentation } from "./xml-documentation.ts";

/** The wanted tables, each with the wanted columns; null for all. */
export type SchemaSelection = ReadonlyMap<string, readonly string[] | null>;

export interface SchemaModuleOptions {
  /** What the constant is called; default: by the database, as `ovnNorthbound`. */
  readonly name?: string;
  /** Default: everything. */
  readonly tables?: SchemaSelection;
  readonly documentation?: SchemaDocumentation;
}

/**
 * Writes the module. It exports the schema `as const satisfies OvsSchema`, and a row type for each table.
 *
 * @param json a schema as `get_schema` returns it or an `.ovsschema` file holds it
 * @throws SchemaError for a schema that is none, and for a table or column that it lacks.
 * @example writeFileSync("ovn-nb.ts", generateSchemaModule(JSON.parse(text), { name: "nb", tables: new Map([["NAT", null]]) }));
 */
export function generateSchemaModule(json: JsonValue, options: SchemaModuleOptions = {}): string {
  const { name: database, version } = parseSchema(json);
  // It was just looked through.
  const schema = filterSchema(json as unknown as OvsSchema, options.tables);
  const name = options.name ?? toConstantName(database);
  const texts = options.documentation?.texts;
  const commentAt = (path: string) => {
    const [, table, columns, column, more] = path.split(".");
    if (table === undefined || more !== undefined) return undefined;
    return columns === undefined ? texts?.get(table) : texts?.get(`${table}.${column}`);
  };
  const start = `export const ${name} = `;
  const types = Object.keys(schema.tables).map((table) => {
    const text = texts?.get(table);
    const above = text === undefined ? "" : printComment(text, "");
    return `${above}export type ${table.replaceAll("_", "")} = Row<typeof ${name}, "${table}">;\n`;
  });
  return [
    `// ${database} ${version}, written by \`ovsdb-client-ts generate\`: what is changed here by hand is lost.\n`,
    `import type { OvsSchema, Row } from "ovsdb-client-ts";\n\n`,
    `${start}${printLiteral(schema, commentAt, start.length)} as const satisfies OvsSchema;\n\n`,
    ...types,
  ].join("");
}

/** Whether two modules say the same, however they are formatted. */
export function isSameModule(a: string, b: string): boolean {
  return stripFormatting(a) === stripFormatting(b);
}

function stripFormatting(text: string): string {
  return text
    .replaceAll("'", '"')
    .replace(/\s+|;/g, "")
    .replace(/,(?=[\]}])/g, "");
}

function toConstantName(database: string): string {
  const words = database.split("_").filter((word) => word !== "");
  return words
    .map((word, i) =>
      i === 0 ? word.toLowerCase() : `${word[0]?.toUpperCase()}${word.slice(1).toLowerCase()}`,
    )
    .join("");
}

type FilteredSchema = {
  readonly name: string;
  readonly version: string;
  readonly tables: { [table: string]: Literal };
};

/** What is selected, without what describes the file (`cksum`) and what only says the default. */
function filterSchema(schema: OvsSchema, selection: SchemaSelection | undefined): FilteredSchema {
  for (const table of selection?.keys() ?? []) {
    if (!Object.hasOwn(schema.tables, table))
      throw new SchemaError(`database ${schema.name} (version ${schema.version}) has no table ${table}`);
  }
  const tables = Object.entries(schema.tables).flatMap(([name, table]): [string, Literal][] => {
    const wanted = selection === undefined ? null : selection.get(name);
    if (wanted === undefined) return [];
    const missing = wanted?.find((column) => !Object.hasOwn(table.columns, column));
    if (missing !== undefined)
      throw new SchemaError(`database ${schema.name}, table ${name} has no column ${missing}`);
    const isWanted = (column: string) => wanted?.includes(column) ?? true;
    const columns = Object.entries(table.columns)
      .filter(([column]) => isWanted(column))
      .map(([column, { type, ephemeral, mutable }]): [string, Literal] => [
        column,
        {
          type: toLiteral(type),
          ...(ephemeral === true ? { ephemeral } : {}),
          ...(mutable === false ? { mutable } : {}),
        },
      ]);
    const indexes = (table.indexes ?? []).filter((index) => index.every(isWanted));
    const filtered = {
      columns: Object.fromEntries(columns),
      ...(table.maxRows === undefined ? {} : { maxRows: table.maxRows }),
      ...(table.isRoot === true ? { isRoot: true } : {}),
      ...(indexes.length === 0 ? {} : { indexes }),
    };
    return [[name, filtered]];
  });
  return { name: schema.name, version: schema.version, tables: Object.fromEntries(tables) };
}

/** A part of a schema. Limits that no number holds are those of the type itself, and left out. */
function toLiteral(value: unknown): Literal {
  if (Array.isArray(value)) return value.map(toLiteral);
  if (typeof value !== "object" || value === null) return value as string | number | boolean;
  const members = Object.entries(value).filter(([, member]) => typeof member !== "bigint");
  return Object.fromEntries(members.map(([key, member]) => [key, toLiteral(member)]));
}
