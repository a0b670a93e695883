/** Applies `<mutation>` operations (RFC 7047 §5.1) to a column in an uncommitted transaction. */

import { toElementMap } from "../schema/atom.ts";
import type { ColumnSchema } from "../schema/schema.ts";
import { SchemaError } from "../support/errors.ts";
import type { ArithmeticMutator } from "../wire/arithmetic.ts";
import { normalizeDatum } from "../wire/datum.ts";
import type { ColumnWrite } from "./column-write.ts";

export type Mutator = "insert" | "delete" | ArithmeticMutator;

/** @throws SchemaError if the mutator is not valid for the value or the column. */
export function mutate(write: ColumnWrite, mutator: Mutator, value: unknown): void {
  const { column } = write;
  if (mutator !== "insert" && mutator !== "delete") {
    write.applyArithmetic(mutator, normalizeDatum(value, { ...column, kind: "scalar" }));
    return;
  }
  if (column.kind === "scalar")
    throw new SchemaError(
      `column ${column.name}: ${mutator} requires a set or a map, not a scalar ${column.key.type}`,
    );
  if (mutator === "insert") {
    // An optional column is mutated like a set.
    const collection: ColumnSchema = column.kind === "map" ? column : { ...column, kind: "set" };
    write.insert(toElementMap(normalizeDatum(value, collection)), false);
  } else if (column.kind === "map" && !isKeyList(value)) {
    const pairs = normalizeDatum(value, column);
    if (pairs instanceof Map) write.changeElements((elements) => elements.removePairs(pairs));
  } else {
    removeKeys(write, value);
  }
}

/** Sets a map key, replacing any existing value. */
export function setKey(write: ColumnWrite, key: unknown, value: unknown): void {
  write.insert(toElementMap(normalizeDatum(new Map([[key, value]]), write.column)), true);
}

/** Removes keys of a map, or elements of a set. */
export function removeKeys(write: ColumnWrite, keys: unknown): void {
  const set: ColumnSchema = { ...write.column, kind: "set", value: null };
  const removed = toElementMap(normalizeDatum(keys, set)).keys();
  write.changeElements((elements) => elements.remove(removed));
}

function isKeyList(value: unknown): boolean {
  return Array.isArray(value) || value instanceof Set || typeof value !== "object" || value === null;
}
