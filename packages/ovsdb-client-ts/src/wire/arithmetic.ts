/** Evaluates arithmetic mutators (RFC 7047 §5.1) locally, so that a transaction can read its own writes. */

import type { Atom, Datum } from "../schema/atom.ts";
import { makeSet, normalizeInteger } from "../schema/atom.ts";
import type { ColumnSchema } from "../schema/schema.ts";
import { SchemaError } from "../support/errors.ts";

export type ArithmeticMutator = "+=" | "-=" | "*=" | "/=" | "%=";

/**
 * Returns a column's value after a mutation. Integers stay exact beyond 2^53, and integer division truncates.
 *
 * @throws SchemaError for a non-numeric column or division by zero.
 * @example applyMutator(41, "+=", 1, nbCfg); // 42
 */
export function applyMutator(
  value: Datum,
  mutator: ArithmeticMutator,
  operand: Datum,
  column: ColumnSchema,
): Datum {
  const { type } = column.key;
  if (column.kind === "map" || (type !== "integer" && type !== "real")) {
    throw new SchemaError(`column ${column.name}: ${mutator} requires a number or a set of numbers`);
  }
  const compute = type === "integer" ? computeInteger : computeReal;
  const mutateAtom = (atom: Atom): Atom => {
    if (!isNumber(atom) || !isNumber(operand))
      throw new SchemaError(`column ${column.name}: ${mutator} requires a number`);
    if ((mutator === "/=" || mutator === "%=") && Number(operand) === 0) {
      throw new SchemaError(`column ${column.name}: division by zero`);
    }
    return compute(atom, mutator, operand);
  };
  if (value === null) return null;
  return Array.isArray(value) ? makeSet(value.map(mutateAtom)) : mutateAtom(value as Atom);
}

function isNumber(value: unknown): value is number | bigint {
  return typeof value === "number" || typeof value === "bigint";
}

function computeInteger(a: number | bigint, mutator: ArithmeticMutator, b: number | bigint): Atom {
  const x = BigInt(a);
  const y = BigInt(b);
  switch (mutator) {
    case "+=":
      return normalizeInteger(x + y);
    case "-=":
      return normalizeInteger(x - y);
    case "*=":
      return normalizeInteger(x * y);
    case "/=":
      return normalizeInteger(x / y);
    case "%=":
      return normalizeInteger(x % y);
  }
}

function computeReal(a: number | bigint, mutator: ArithmeticMutator, b: number | bigint): Atom {
  const x = Number(a);
  const y = Number(b);
  switch (mutator) {
    case "+=":
      return x + y;
    case "-=":
      return x - y;
    case "*=":
      return x * y;
    case "/=":
      return x / y;
    case "%=":
      throw new SchemaError("%= requires integers");
  }
}
