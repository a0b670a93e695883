/** Reads a map column of a row whose table is known only at run time. */

/** Returns a map of strings, which is empty if the row does not exist or has no such map. */
export function getMap(
  row: Readonly<Record<string, unknown>> | null | undefined,
  column: string,
): ReadonlyMap<string, string> {
  const value = row?.[column];
  return value instanceof Map ? value : new Map();
}
