/**
 * OVSDB schemas in JSON form (RFC 7047 §3.2) and in parsed form.
 *
 * A parsed schema is valid and has all defaults filled in. If a schema violates the RFC, the parser throws a
 * SchemaError that identifies the database, table and column.
 */

import type { JsonObject, JsonValue } from "../jsonrpc/json.ts";
import { isJsonObject, stringifyJson } from "../jsonrpc/json.ts";
import { is, requireArguments } from "../support/arguments.ts";
import { SchemaError } from "../support/errors.ts";
import type { Atom } from "./atom.ts";

/** The five atomic types of RFC 7047 §3.2. */
export type AtomicType = "integer" | "real" | "boolean" | "string" | "uuid";

/** `<base-type>` in JSON (RFC 7047 §3.2): an atomic type, alone or with constraints. */
export type OvsBaseType =
  | AtomicType
  | {
      readonly type: AtomicType;
      readonly enum?: readonly ["set", readonly (string | number)[]] | string | number;
      readonly minInteger?: number;
      readonly maxInteger?: number;
      readonly minReal?: number;
      readonly maxReal?: number;
      readonly minLength?: number;
      readonly maxLength?: number;
      readonly refTable?: string;
      readonly refType?: "strong" | "weak";
    };

/** `<type>` in JSON (RFC 7047 §3.2): a scalar, an optional value, a set or a map. */
export type OvsType =
  | AtomicType
  | {
      readonly key: OvsBaseType;
      readonly value?: OvsBaseType;
      readonly min?: number;
      readonly max?: number | "unlimited";
    };

/** `<column-schema>` in JSON. */
export interface OvsColumn {
  readonly type: OvsType;
  readonly ephemeral?: boolean;
  readonly mutable?: boolean;
}

/** `<table-schema>` in JSON. */
export interface OvsTable {
  readonly columns: { readonly [column: string]: OvsColumn };
  readonly maxRows?: number;
  readonly isRoot?: boolean;
  readonly indexes?: readonly (readonly string[])[];
}

/**
 * `<database-schema>` in JSON: the contents of an `.ovsschema` file. Declare a constant `{…} as const
 * satisfies OvsSchema` to infer row types from it; see `Row`.
 */
export interface OvsSchema {
  readonly name: string;
  readonly version: string;
  readonly cksum?: string;
  readonly tables: { readonly [table: string]: OvsTable };
}

/** A parsed `<base-type>`: the type and constraints of a column's elements. */
export interface BaseType {
  readonly type: AtomicType;
  /** Allowed values in schema order, or null if unrestricted. */
  readonly enum: readonly Atom[] | null;
  /** The bounds on a numeric value or on a string's length, or null if there are no bounds. */
  readonly min: number | bigint | null;
  readonly max: number | bigint | null;
  readonly refTable: string | null;
  readonly refType: "strong" | "weak" | null;
}

/**
 * JavaScript representation of a column: an atom (`scalar`), an atom or null (`optional`), a sorted array
 * (`set`), or a Map in key order (`map`).
 */
export type ColumnKind = "scalar" | "optional" | "set" | "map";

/**
 * A parsed column. `min` and `max` limit the number of elements. `max` is Infinity if the schema specifies
 * "unlimited".
 */
export interface ColumnSchema {
  readonly name: string;
  readonly kind: ColumnKind;
  readonly key: BaseType;
  readonly value: BaseType | null;
  readonly min: 0 | 1;
  readonly max: number;
  readonly ephemeral: boolean;
  readonly mutable: boolean;
}

/** A parsed table. */
export interface TableSchema {
  readonly name: string;
  readonly columns: ReadonlyMap<string, ColumnSchema>;
  readonly indexes: readonly (readonly string[])[];
  readonly isRoot: boolean;
  readonly maxRows: number;
  /** @internal Selects the server's further columns that rows include; see `includeUndeclaredColumns`. */
  readonly includesUndeclared?: (column: string) => boolean;
}

/** A parsed database schema. */
export interface DatabaseSchema {
  readonly name: string;
  readonly version: string;
  readonly tables: ReadonlyMap<string, TableSchema>;
}

const ATOMIC_TYPES: ReadonlySet<unknown> = new Set(["integer", "real", "boolean", "string", "uuid"]);

function isAtomicType(value: unknown): value is AtomicType {
  return ATOMIC_TYPES.has(value);
}

export interface ParseSchemaOptions {
  /** Rejects references to tables that the schema does not define. Default false. */
  readonly checkReferences?: boolean;
}

const PARSE_SCHEMA_OPTIONS = is.object<ParseSchemaOptions>({ checkReferences: is.boolean });

/** RFC 7047 §3.1 `<id>`. */
const ID_PATTERN = /^[a-zA-Z_][a-zA-Z0-9_]*$/;
const VERSION_PATTERN = /^[0-9]+\.[0-9]+\.[0-9]+$/;

/**
 * Parses and validates a full or partial database schema (RFC 7047 §3.2), such as a `get_schema` reply or an
 * `.ovsschema` file. References to undefined tables are allowed unless `checkReferences` is set.
 *
 * @throws SchemaError with the location of the problem.
 * @example
 *   const schema = parseSchema(JSON.parse(await readFile("ovn-ic-nb.ovsschema", "utf8")));
 *   schema.tables.get("Transit_Switch")?.columns.get("name")?.kind; // "scalar"
 */
export function parseSchema(json: unknown, options: ParseSchemaOptions = {}): DatabaseSchema {
  requireArguments([options], { options: PARSE_SCHEMA_OPTIONS });
  if (!isJsonObject(json)) throw new SchemaError("a database schema must be a JSON object");
  const { name, version = "0.0.0" } = json;
  if (typeof name !== "string" || !ID_PATTERN.test(name))
    throw new SchemaError(
      `database schema: "name" must consist of letters, digits and "_", not ${quoteValue(name)}`,
    );
  if (typeof version !== "string" || !VERSION_PATTERN.test(version))
    throw new SchemaError(
      `schema of database ${name}: "version" must have the form 1.2.3, not ${quoteValue(version)}`,
    );
  const tables = new Map<string, TableSchema>();
  for (const [tableName, table] of requireEntries(json.tables, `schema of database ${name}: "tables"`)) {
    const where = `database ${name}, table ${tableName}`;
    checkName(tableName, where);
    tables.set(tableName, parseTable(tableName, table, where));
  }
  if (options.checkReferences === true) checkReferences(name, tables);
  return { name, version, tables };
}

const constantSchemaCache = new WeakMap<object, DatabaseSchema>();

type ColumnFilter = (table: string, column: string) => boolean;
const undeclaredColumnFilters = new WeakMap<object, ColumnFilter>();

/**
 * Returns a copy of a client schema whose rows also include the server's columns that the schema does not declare and
 * that `filter` selects. A row has such a property only if its value is not the default. A request that lists its
 * columns does not read them.
 */
export function includeUndeclaredColumns<S extends OvsSchema>(schema: S, filter: ColumnFilter): S {
  const copy = { ...schema };
  undeclaredColumnFilters.set(copy, filter);
  return copy;
}

function parseClientSchema(json: object): DatabaseSchema {
  const schema = parseSchema(json);
  const filter = undeclaredColumnFilters.get(json);
  if (filter === undefined) return schema;
  const tables = [...schema.tables].map(
    ([name, table]) =>
      [name, { ...table, includesUndeclared: (column: string) => filter(name, column) }] as const,
  );
  return { ...schema, tables: new Map(tables) };
}

/**
 * Parses a schema like `parseSchema`, caching the result by object identity. The object must not change.
 *
 * @throws SchemaError
 * @example parseConstantSchema(icNb).tables.get("Transit_Switch");
 */
export function parseConstantSchema(json: object): DatabaseSchema {
  const schema = constantSchemaCache.get(json) ?? parseClientSchema(json);
  constantSchemaCache.set(json, schema);
  return schema;
}

function checkName(name: string, where: string): void {
  if (!ID_PATTERN.test(name) || name.startsWith("_"))
    throw new SchemaError(
      `${where}: a name must consist of letters, digits and "_", and must not begin with "_"`,
    );
}

function checkReferences(database: string, tables: ReadonlyMap<string, TableSchema>): void {
  for (const table of tables.values()) {
    for (const { name, key, value } of table.columns.values()) {
      const unknown = [key.refTable, value?.refTable ?? null].find(
        (refTable) => refTable !== null && !tables.has(refTable),
      );
      const where = `database ${database}, table ${table.name}, column ${name}`;
      if (unknown !== undefined) throw new SchemaError(`${where} references undefined table ${unknown}`);
    }
  }
}

function parseTable(name: string, json: unknown, where: string): TableSchema {
  if (!isJsonObject(json)) throw new SchemaError(`${where}: a table schema must be a JSON object`);
  const columns = new Map<string, ColumnSchema>();
  for (const [columnName, column] of requireEntries(json.columns, `${where}: "columns"`)) {
    const place = `${where}, column ${columnName}`;
    checkName(columnName, place);
    columns.set(columnName, parseColumn(columnName, column, place));
  }
  if (columns.size === 0) throw new SchemaError(`${where}: a table must have at least one column`);
  const { indexes = [], maxRows = Number.POSITIVE_INFINITY } = json;
  if (!Array.isArray(indexes)) throw new SchemaError(`${where}: "indexes" must be an array`);
  if (typeof maxRows !== "number" || maxRows < 1)
    throw new SchemaError(`${where}: "maxRows" must be at least 1, not ${quoteValue(maxRows)}`);
  return {
    name,
    columns,
    indexes: indexes.map((index) => parseIndex(index, columns, where)),
    isRoot: json.isRoot === true,
    maxRows,
  };
}

function parseIndex(json: unknown, columns: ReadonlyMap<string, ColumnSchema>, where: string): string[] {
  if (!Array.isArray(json) || json.length === 0)
    throw new SchemaError(`${where}: an index must be a non-empty array of column names`);
  return json.map((name: unknown) => {
    const column = typeof name === "string" ? columns.get(name) : undefined;
    if (column === undefined)
      throw new SchemaError(`${where}: an index references unknown column ${quoteValue(name)}`);
    if (column.ephemeral)
      throw new SchemaError(`${where}: an index cannot include ephemeral column ${column.name}`);
    return column.name;
  });
}

function parseColumn(name: string, json: unknown, where: string): ColumnSchema {
  if (!isJsonObject(json)) throw new SchemaError(`${where}: a column schema must be a JSON object`);
  // An atomic type is shorthand for `{ key: type }` (RFC 7047 §3.2).
  const type = isAtomicType(json.type) ? { key: json.type } : json.type;
  if (!isJsonObject(type)) throw new SchemaError(`${where}: ${quoteValue(type)} is not a column type`);
  const key = parseBaseType(type.key, where);
  const value = type.value === undefined ? null : parseBaseType(type.value, where);
  const min = type.min ?? 1;
  const max = type.max === "unlimited" ? Number.POSITIVE_INFINITY : (type.max ?? 1);
  if ((min !== 0 && min !== 1) || typeof max !== "number" || !(max >= 1 && max >= min)) {
    throw new SchemaError(`${where}: "min" must be 0 or 1, and "max" at least 1 or "unlimited"`);
  }
  const kind = getColumnKind(value, min, max);
  const [ephemeral, mutable] = [json.ephemeral === true, json.mutable !== false];
  // The result is built as a single object literal, because object spread is ten times slower and a schema
  // has hundreds of columns.
  return { name, kind, key, value, min, max, ephemeral, mutable };
}

function getColumnKind(value: BaseType | null, min: number, max: number): ColumnKind {
  if (value !== null) return "map";
  if (max > 1) return "set";
  return min === 0 ? "optional" : "scalar";
}

function parseBaseType(json: unknown, where: string): BaseType {
  if (isAtomicType(json)) {
    return { type: json, enum: null, min: null, max: null, refTable: null, refType: null };
  }
  if (!isJsonObject(json) || !isAtomicType(json.type)) {
    throw new SchemaError(`${where}: ${quoteValue(json)} is not a base type`);
  }
  const { min, max } = parseLimits(json, where);
  const { refTable, refType } = parseReference(json, where);
  return { type: json.type, enum: parseEnum(json.enum, where), min, max, refTable, refType };
}

function parseLimits(json: JsonObject, where: string): Pick<BaseType, "min" | "max"> {
  const min = parseLimit(json.minInteger ?? json.minReal ?? json.minLength, where);
  const max = parseLimit(json.maxInteger ?? json.maxReal ?? json.maxLength, where);
  if (min !== null && max !== null && min > max)
    throw new SchemaError(`${where}: minimum ${min} is greater than maximum ${max}`);
  const lengths = [json.minLength, json.maxLength];
  if (lengths.some((length) => typeof length === "number" && length < 0))
    throw new SchemaError(`${where}: a length cannot be negative`);
  return { min, max };
}

function parseLimit(value: unknown, where: string): number | bigint | null {
  if (value === undefined) return null;
  if (typeof value === "number" || typeof value === "bigint") return value;
  throw new SchemaError(`${where}: a limit must be a number, not ${quoteValue(value)}`);
}

function parseReference(json: JsonObject, where: string): Pick<BaseType, "refTable" | "refType"> {
  const { refTable, refType = "strong" } = json;
  if (refTable === undefined) return { refTable: null, refType: null };
  if (typeof refTable !== "string" || !ID_PATTERN.test(refTable) || json.type !== "uuid")
    throw new SchemaError(`${where}: "refTable" must be a table name and requires type uuid`);
  if (refType !== "strong" && refType !== "weak")
    throw new SchemaError(`${where}: "refType" must be "strong" or "weak", not ${quoteValue(refType)}`);
  return { refTable, refType };
}

function parseEnum(json: unknown, where: string): readonly Atom[] | null {
  if (json === undefined) return null;
  const values: unknown[] =
    Array.isArray(json) && json[0] === "set" && Array.isArray(json[1]) ? json[1] : [json];
  return values.map((value) => {
    if (
      typeof value === "string" ||
      typeof value === "number" ||
      typeof value === "bigint" ||
      typeof value === "boolean"
    ) {
      return value;
    }
    if (Array.isArray(value) && value[0] === "uuid" && typeof value[1] === "string") return value[1];
    throw new SchemaError(`${where}: ${quoteValue(value)} is not a valid enum value`);
  });
}

/** Formats any schema value for an error message. Unlike JSON.stringify, this function accepts bigints. */
function quoteValue(value: unknown): string {
  return value === undefined ? "undefined" : stringifyJson(value as JsonValue);
}

function requireEntries(json: unknown, where: string): [string, unknown][] {
  if (!isJsonObject(json)) throw new SchemaError(`${where} must be a JSON object`);
  return Object.entries(json);
}
