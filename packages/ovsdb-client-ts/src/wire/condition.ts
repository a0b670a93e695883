/** Encodes and evaluates row conditions (RFC 7047 §5.1 `<condition>`). */

import type { JsonValue } from "../jsonrpc/json.ts";
import type { Atom, Datum } from "../schema/atom.ts";
import { compareAtoms, datumEquals, makeSet, toElementMap } from "../schema/atom.ts";
import type { DatumInput } from "../schema/infer.ts";
import type { ColumnSchema } from "../schema/schema.ts";
import { SchemaError } from "../support/errors.ts";
import type { EncodeUuid } from "./datum.ts";
import { describeType, encodeDatum, encodeUuid, normalizeDatum } from "./datum.ts";

export type ConditionFunction = "<" | "<=" | "==" | "!=" | ">=" | ">" | "includes" | "excludes";

/**
 * A condition: a column (or `_uuid`), a function and a value.
 * @example ["transit_switch", "==", "ts1"]
 */
export type Condition<C extends string = string> = readonly [
  column: C | "_uuid",
  func: ConditionFunction,
  value: DatumInput,
];

const UUID_COLUMN: ColumnSchema = {
  name: "_uuid",
  kind: "scalar",
  key: { type: "uuid", enum: null, min: null, max: null, refTable: null, refType: null },
  value: null,
  min: 1,
  max: 1,
  ephemeral: false,
  mutable: false,
};

/** Looks up a column that a condition can use, including `_uuid`. */
export function findConditionColumn(
  name: string,
  columns: ReadonlyMap<string, ColumnSchema>,
): ColumnSchema | undefined {
  return name === "_uuid" ? UUID_COLUMN : columns.get(name);
}

/**
 * Encodes a condition.
 *
 * @throws SchemaError if the column is not in the schema, or if the value does not match the column's type.
 */
export function encodeCondition(
  condition: Condition,
  table: string,
  columns: ReadonlyMap<string, ColumnSchema>,
  uuid: EncodeUuid = encodeUuid,
): JsonValue {
  const [name, func, value] = condition;
  const column = findConditionColumn(name, columns);
  if (column === undefined) throw new SchemaError(`table ${table} has no column ${name} (in a condition)`);
  checkFunction(func, column, table);
  return [name, func, encodeDatum(normalizeConditionValue(value, column, func), column, uuid)];
}

const EQUALITY_FUNCTIONS: ReadonlySet<string> = new Set(["==", "!=", "includes", "excludes"]);
const ORDERING_FUNCTIONS: ReadonlySet<string> = new Set(["<", "<=", ">=", ">"]);

/**
 * The functions `<`, `<=`, `>` and `>=` require a numeric column (RFC 7047 §5.1). ovsdb-server also accepts
 * an optional numeric column.
 */
function checkFunction(func: string, column: ColumnSchema, table: string): void {
  if (EQUALITY_FUNCTIONS.has(func)) return;
  const isNumber = column.key.type === "integer" || column.key.type === "real";
  if (ORDERING_FUNCTIONS.has(func) && isNumber && (column.kind === "scalar" || column.kind === "optional"))
    return;
  throw new SchemaError(
    `table ${table}: condition function ${func} is not valid for column ${column.name} (${describeType(column)})`,
  );
}

/**
 * Normalizes an operand. For an optional column, `includes` and `excludes` take a set, which may be empty.
 */
function normalizeConditionValue(value: DatumInput, column: ColumnSchema, func: ConditionFunction) {
  if (column.kind === "optional" && (func === "includes" || func === "excludes") && Array.isArray(value)) {
    return makeSet(value as readonly Atom[]);
  }
  return normalizeDatum(value, column);
}

/** Evaluates a condition on a column value with the server's semantics. */
export function evaluateCondition(value: Datum, func: string, operand: Datum): boolean {
  switch (func) {
    case "==":
      return datumEquals(value, operand);
    case "!=":
      return !datumEquals(value, operand);
    case "includes":
      return countCommonElements(value, operand) === toElementMap(operand).size;
    case "excludes":
      return countCommonElements(value, operand) === 0;
    default:
      return evaluateOrdering(value, func, operand);
  }
}

/** Counts the elements or pairs that two values have in common. */
function countCommonElements(a: Datum, b: Datum): number {
  const elements = toElementMap(a);
  return [...toElementMap(b)].filter(([key, value]) => elements.has(key) && elements.get(key) === value)
    .length;
}

function evaluateOrdering(a: Datum, func: string, b: Datum): boolean {
  if (typeof a === "object" || typeof b === "object") return false;
  const order = compareAtoms(a, b);
  return func.startsWith("<")
    ? order < 0 || (order === 0 && func === "<=")
    : order > 0 || (order === 0 && func === ">=");
}
