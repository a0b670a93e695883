/** Represents scalars, optional values, sets and maps uniformly as lists of elements. */
import type { Atom, ColumnKind, Datum } from "ovsdb-client-ts";
import { compareAtoms, makeMap, makeSet } from "ovsdb-client-ts/internal";

/** One element: an atom, or a key with its value. */
export type DatumElement = readonly [key: Atom, value?: Atom];

/** Returns the elements of a value in ascending order. */
export function datumToElements(datum: Datum): readonly DatumElement[] {
  if (datum === null) return [];
  if (datum instanceof Map) return [...datum];
  if (Array.isArray(datum)) return datum.map((atom: Atom) => [atom]);
  return [[datum as Atom]];
}

/** Builds a value from elements. The caller must ensure that the number of elements is valid for `kind`. */
export function elementsToDatum(kind: ColumnKind, elements: readonly DatumElement[]): Datum {
  if (kind === "map") return makeMap(elements.map(([key, value = ""]) => [key, value] as const));
  const atoms = elements.map(([key]) => key);
  if (kind === "set") return makeSet(atoms);
  return atoms[0] ?? null;
}

/**
 * Compares two values in the same way as `ovsdb_datum_compare_3way`: first by element count, then by keys,
 * and then by values.
 */
export function compareElements(a: readonly DatumElement[], b: readonly DatumElement[]): number {
  if (a.length !== b.length) return a.length - b.length;
  for (const part of [0, 1] as const) {
    for (const [index, element] of a.entries()) {
      const [x, y] = [element[part], b[index]?.[part]];
      if (x === undefined || y === undefined) continue;
      const order = compareAtoms(x, y);
      if (order !== 0) return order;
    }
  }
  return 0;
}
