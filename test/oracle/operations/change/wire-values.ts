/** Reads columns of rows in the OVSDB wire format. */
import type { JsonValue } from "ovsdb-client-ts";
import type { JsonRow } from "#test/harness/databases/transact";

/** Returns the elements of a set or the single value of a column. UUIDs become strings. */
export function readSet(value: JsonValue | undefined): string[] {
  if (!Array.isArray(value)) return value === undefined ? [] : [String(value)];
  const [, content] = value;
  return Array.isArray(content) ? content.flatMap(readSet) : [String(content)];
}

/** Returns the value of a key in a map column. */
export function readKey(value: JsonValue | undefined, key: string): string | undefined {
  const pairs = Array.isArray(value) && Array.isArray(value[1]) ? value[1] : [];
  return pairs.flatMap((pair) => (Array.isArray(pair) && pair[0] === key ? String(pair[1]) : []))[0];
}

/** Returns the row that is referenced by a column. */
export function findReferencedRow(
  rows: readonly JsonRow[],
  reference: JsonValue | undefined,
): JsonRow | undefined {
  const [uuid] = readSet(reference);
  return rows.find((row) => readSet(row._uuid)[0] === uuid);
}
