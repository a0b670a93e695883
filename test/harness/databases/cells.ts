/**
 * Converts column values to the notation that tests use. A set becomes a sorted array, or a plain value if it
 * has one element. A map becomes an object, and a UUID becomes a string.
 */
import type { JsonValue } from "ovsdb-client-ts";
import type { JsonRow } from "./transact.ts";

export type Cell = string | number | boolean | null | Cell[] | { [key: string]: Cell };

/** Returns the given columns of each row, in a stable order. */
export function toSortedCells(rows: readonly JsonRow[], columns: readonly string[]): Cell[][] {
  const list = rows.map((row) => columns.map((column) => toCell(row[column] ?? null)));
  return list.sort((left, right) => (JSON.stringify(left) < JSON.stringify(right) ? -1 : 1));
}

function toCell(value: JsonValue): Cell {
  if (typeof value === "object" && value !== null && !Array.isArray(value))
    throw new Error(`invalid column value: ${JSON.stringify(value)}`);
  if (typeof value === "bigint") return String(value);
  if (!Array.isArray(value)) return value;
  const [kind, content] = value;
  if (kind === "uuid") return String(content);
  const elements = Array.isArray(content) ? content : [];
  if (kind === "set") return elements.map(toCell).sort();
  const pairs = elements.map((pair) => (Array.isArray(pair) ? pair : []));
  return Object.fromEntries(
    pairs.map(([key = "", mapValue = ""]) => [String(toCell(key)), toCell(mapValue)]),
  );
}
