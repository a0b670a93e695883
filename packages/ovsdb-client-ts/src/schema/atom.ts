/**
 * JavaScript representation, ordering and equality of OVSDB atoms and column values.
 *
 * A 64-bit integer is a `number` if |n| < 2^53 and a `bigint` otherwise. Each integer therefore has exactly
 * one representation, and both `===` and `<` work as expected.
 *
 * In canonical form, a set is a sorted array without duplicates and a map is a Map in key order. Both are
 * immutable, and empty instances are shared.
 */

declare const table: unique symbol;

/**
 * A lower-case row UUID. The TypeScript type is branded with the name of the row's table. The UUID of an
 * inserted row may change when the transaction commits.
 */
export type Uuid<T extends string = string> = string & { readonly [table]?: T };

/** The table referenced by a `Uuid` type, or `never` if the type is not a `Uuid`. */
export type UuidTarget<V> = V extends string
  ? typeof table extends keyof V
    ? V extends Uuid<infer T>
      ? T
      : never
    : never
  : never;

/**
 * A 64-bit integer. The type is `number` if a double can represent the value exactly, and `bigint` otherwise.
 */
export type Integer = number | bigint;

/** One element of a column (RFC 7047 §5.1 `<atom>`). */
export type Atom = string | number | bigint | boolean;

/** A column's value: atom, null (an empty optional), sorted array (set) or Map in key order (map). */
export type Datum = Atom | null | readonly Atom[] | ReadonlyMap<Atom, Atom>;

export const EMPTY_SET: readonly never[] = Object.freeze([]);
/** All empty map columns share this instance, so a key that a JavaScript caller adds would appear in all of them. */
export const EMPTY_MAP: ReadonlyMap<never, never> = Object.defineProperty(new Map<never, never>(), "set", {
  value: () => {
    throw new TypeError("cannot add a key: the maps of a row are read-only; copy the map first");
  },
});
export const ZERO_UUID = "00000000-0000-0000-0000-000000000000";

const UUID = /^[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}$/;

/** Checks whether a string is a lower-case UUID (RFC 7047 §3.1). Servers send UUIDs in lower case. */
export function isUuid(text: string): text is Uuid {
  return UUID.test(text);
}

/**
 * Parses a UUID case-insensitively. Returns the UUID in lower case, or undefined if the input is invalid.
 * @example toUuid("0A3C3F5E-1B0F-4C0E-9D5B-2F6A7C8D9E0F"); // "0a3c3f5e-1b0f-4c0e-9d5b-2f6a7c8d9e0f"
 */
export function toUuid(text: string): Uuid | undefined {
  if (UUID.test(text)) return text;
  const lower = text.toLowerCase();
  return UUID.test(lower) ? lower : undefined;
}

/** Converts a bigint to a number if that is lossless. */
export function normalizeInteger(value: number | bigint): Integer {
  if (typeof value === "number") return value;
  const number = Number(value);
  return Number.isSafeInteger(number) ? number : value;
}

/**
 * Compares two atoms of the same type in OVSDB order: numbers by value, false before true, strings and UUIDs
 * by code point.
 * @example ["b", "a"].sort(compareAtoms); // ["a", "b"]
 */
export function compareAtoms(a: Atom, b: Atom): number {
  if (a === b) return 0;
  if (typeof a === "string" && typeof b === "string") return compareStrings(a, b);
  return a < b ? -1 : 1;
}

/**
 * Compares two strings by code point. JavaScript's UTF-16 order differs from code point order only when a
 * surrogate is compared with a character from U+E000 to U+FFFF.
 */
function compareStrings(a: string, b: string): number {
  const length = Math.min(a.length, b.length);
  for (let i = 0; i < length; i++) {
    const x = a.charCodeAt(i);
    const y = b.charCodeAt(i);
    if (x === y) continue;
    const xHigh = x >= 0xd800 && x <= 0xdfff;
    const yHigh = y >= 0xd800 && y <= 0xdfff;
    if (xHigh !== yHigh) return xHigh ? 1 : -1;
    return x - y;
  }
  return a.length - b.length;
}

/** Checks whether two column values are equal. Both must be in canonical form. */
export function datumEquals(a: Datum, b: Datum): boolean {
  if (a === b) return true;
  if (Array.isArray(a)) {
    if (!Array.isArray(b) || a.length !== b.length) return false;
    return a.every((atom, i) => atom === b[i]);
  }
  if (a instanceof Map && b instanceof Map) {
    if (a.size !== b.size) return false;
    for (const [key, value] of a) {
      if (b.get(key) !== value) return false;
    }
    return true;
  }
  return false;
}

/** Returns a canonical set: sorted, without duplicates. Does not modify the input. */
export function makeSet(atoms: Iterable<Atom>): readonly Atom[] {
  const list = [...atoms];
  if (list.length === 0) return EMPTY_SET;
  if (isAscending(list)) return list;
  list.sort(compareAtoms);
  return list.filter((atom, i) => i === 0 || atom !== list[i - 1]);
}

/**
 * Returns a canonical map, sorted by key. A Map that is already sorted is returned as is. For duplicate keys,
 * the last value wins.
 */
export function makeMap(pairs: Iterable<readonly [Atom, Atom]>): ReadonlyMap<Atom, Atom> {
  const map = pairs instanceof Map ? (pairs as ReadonlyMap<Atom, Atom>) : new Map(pairs);
  if (map.size === 0) return EMPTY_MAP;
  if (map.size === 1 || isAscending([...map.keys()])) return map;
  return new Map([...map].sort((left, right) => compareAtoms(left[0], right[0])));
}

function isAscending(atoms: readonly Atom[]): boolean {
  for (let i = 1; i < atoms.length; i++) {
    if (compareAtoms(atoms[i - 1] as Atom, atoms[i] as Atom) >= 0) return false;
  }
  return true;
}

/** Checks whether a canonical set contains an element, by binary search. */
export function setHas(set: readonly Atom[], atom: Atom): boolean {
  return set[findSetPosition(set, atom)] === atom;
}

/**
 * Finds an element in a canonical set by binary search, starting at index `from`. Returns the element's
 * index, or the insertion point if the element is absent.
 */
export function findSetPosition(set: readonly Atom[], atom: Atom, from = 0): number {
  let low = from;
  let high = set.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (compareAtoms(set[middle] as Atom, atom) < 0) low = middle + 1;
    else high = middle;
  }
  return low;
}

/**
 * Converts any column value to a Map. For a set or an optional value, each element becomes a key whose value
 * is null.
 */
export function toElementMap(value: Datum): ReadonlyMap<Atom, Atom | null> {
  if (value instanceof Map) return value;
  const elements = new Map<Atom, null>();
  if (value === null) return elements;
  const atoms: readonly Atom[] = Array.isArray(value) ? value : [value as Atom];
  for (const atom of atoms) elements.set(atom, null);
  return elements;
}
