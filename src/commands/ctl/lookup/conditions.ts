/**
 * Conditions of `find` and `wait-until`: `COLUMN[:KEY] OPERATOR VALUE` (ovs-vsctl(8), "find").
 */
import type { Atom, BaseType, Condition, TableSchema, Where } from "ovsdb-client-ts";
import type { DatumElement, DatumParseType, SymbolResolver } from "#commands/shared/datum/index";
import {
  compareElements,
  datumToElements,
  parseAtom,
  parseDatum,
  parseElements,
} from "#commands/shared/datum/index";
import { CommandError } from "#commands/shared/index";
import type { AnyRow } from "../command/index.ts";
import { parseColumnKeyValue } from "./column-argument.ts";

const OPERATORS = [
  ...(["=", "!=", "<", ">", "<=", ">="] as const),
  ...(["{=}", "{!=}", "{<}", "{>}", "{<=}", "{>=}", "{in}", "{not-in}"] as const),
] as const;

type Operator = (typeof OPERATORS)[number];

export type RowPredicate = (row: AnyRow) => boolean;

/**
 * Creates a function that tests whether a row matches a condition. A condition may refer to a map key that is
 * missing from the row. In that case, set operators such as `{=}` treat the value as the empty set, and all
 * other operators evaluate to false. The condition is not parsed until the first row is tested, because an
 * invalid condition is not an error if there are no rows to test.
 *
 * @throws CommandError from the returned function, if the condition is invalid for this table.
 * @example createRowPredicate("external_ids:subnet!=10.0.0.0/8", table, symbols.resolve)(row)
 */
export function createRowPredicate(
  condition: string,
  table: TableSchema,
  resolve: SymbolResolver,
): RowPredicate {
  let test: RowPredicate | null = null;
  return (row) => {
    test ??= parsePredicate(condition, table, resolve);
    return test(row);
  };
}

function parsePredicate(condition: string, table: TableSchema, resolve: SymbolResolver): RowPredicate {
  const { column, key, operator, value } = parseColumnKeyValue(condition, table, OPERATORS);
  const elements = (row: AnyRow) => datumToElements(row[column.name] ?? null);
  if (key === null) {
    const want = parseElements(value, column, resolve);
    return (row) => evaluateOperator(elements(row), want, operator);
  }
  if (column.value === null) {
    throw new CommandError(`cannot specify key to check for non-map column ${column.name}`);
  }
  const wantedKey: Atom = parseAtom(key, column.key, resolve);
  const want = parseElements(value, getValueSetType(column.value), resolve);
  return (row) => {
    const found = elements(row)
      .filter(([atom]) => atom === wantedKey)
      .flatMap(([, atom]) => (atom === undefined ? [] : [[atom] as const]));
    if (found.length === 0 && !operator.startsWith("{")) return false;
    return evaluateOperator(found, want, operator);
  };
}

/** Returns the type of a set that holds any number of `base` values. */
function getValueSetType(base: BaseType): DatumParseType {
  return { kind: "set", key: base, value: null, min: 0, max: Number.POSITIVE_INFINITY };
}

/**
 * Builds a monitor condition from `conditions`. The monitor condition selects every row that matches all of
 * the conditions, and may also select other rows. The server combines monitor conditions with OR, so this
 * function uses only the first condition that the server can evaluate.
 */
export function buildWhereClause(conditions: readonly string[], table: TableSchema): Where {
  try {
    const all = conditions.map((condition) => toServerCondition(condition, table));
    const first = all.find((condition) => condition !== null);
    return first === undefined ? true : [first];
  } catch (error) {
    // If the condition is invalid, monitor all rows. The error is reported later, when the condition is
    // applied to a row.
    if (error instanceof CommandError) return true;
    throw error;
  }
}

/**
 * Converts a condition to OVSDB format. Returns null if OVSDB cannot express the condition.
 *
 * @throws CommandError if the condition is invalid or refers to an `@name`.
 */
function toServerCondition(text: string, table: TableSchema): Condition | null {
  const noSymbols = () => {
    throw new CommandError("the server cannot evaluate row ids");
  };
  const { column, key, operator, value } = parseColumnKeyValue(text, table, OPERATORS);
  const equal = operator === "=" || operator === "{=}";
  if (key === null) {
    const datum = parseDatum(value, column, noSymbols);
    if (equal) return [column.name, "==", datum];
    return operator === "!=" || operator === "{!=}" ? [column.name, "!=", datum] : null;
  }
  if (column.value === null) throw new CommandError("key specified for a non-map column");
  const keyAtom = parseAtom(key, column.key, noSymbols);
  const [wanted, ...others] = parseElements(value, getValueSetType(column.value), noSymbols);
  if (!equal || wanted === undefined || others.length > 0) return null;
  return [column.name, "includes", new Map([[keyAtom, wanted[0]]])];
}

function evaluateOperator(
  a: readonly DatumElement[],
  b: readonly DatumElement[],
  operator: Operator,
): boolean {
  switch (operator) {
    case "=":
    case "{=}":
      return compareElements(a, b) === 0;
    case "!=":
    case "{!=}":
      return compareElements(a, b) !== 0;
    case "<":
      return compareElements(a, b) < 0;
    case ">":
      return compareElements(a, b) > 0;
    case "<=":
      return compareElements(a, b) <= 0;
    case ">=":
      return compareElements(a, b) >= 0;
    case "{<}":
      return a.length < b.length && includesAll(b, a);
    case "{>}":
      return a.length > b.length && includesAll(a, b);
    case "{<=}":
    case "{in}":
      return includesAll(b, a);
    case "{>=}":
      return includesAll(a, b);
    case "{not-in}":
      return a.every((element) => !includes(b, element));
  }
}

function includesAll(all: readonly DatumElement[], some: readonly DatumElement[]): boolean {
  return some.every((element) => includes(all, element));
}

function includes(all: readonly DatumElement[], [key, value]: DatumElement): boolean {
  return all.some((other) => other[0] === key && other[1] === value);
}
