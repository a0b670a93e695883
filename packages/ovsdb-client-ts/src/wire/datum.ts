/**
 * Converts column values between wire format (RFC 7047 §5.1 `<value>`) and `Datum`, and applies `update2` and
 * `update3` diffs (ovsdb-server(7) §4.1.14).
 *
 * Invariant: `decodeDatum`, `applyDiff` and `normalizeDatum` return a canonical value (see schema/atom.ts) of
 * the column's type, or throw. Ranges and enums are left to the server, which rejects an invalid write with a
 * "constraint violation" that names the column.
 */

import type { JsonValue } from "../jsonrpc/json.ts";
import type { Atom, Datum, Uuid } from "../schema/atom.ts";
import {
  compareAtoms,
  EMPTY_MAP,
  EMPTY_SET,
  findSetPosition,
  isUuid,
  makeMap,
  makeSet,
  normalizeInteger,
  toUuid,
  ZERO_UUID,
} from "../schema/atom.ts";
import type { AtomicType, BaseType, ColumnSchema } from "../schema/schema.ts";
import { is } from "../support/arguments.ts";
import { ProtocolError, SchemaError } from "../support/errors.ts";

const INT64_MIN = -(2n ** 63n);
const INT64_MAX = 2n ** 63n - 1n;

/** Returns a column's default value (RFC 7047 §5.2.1): 0, "", false, the zero UUID, or empty. */
export function defaultDatum(column: ColumnSchema): Datum {
  switch (column.kind) {
    case "scalar":
      return defaultAtom(column.key.type);
    case "optional":
      return null;
    case "set":
      return column.min === 0 ? EMPTY_SET : [defaultAtom(column.key.type)];
    case "map":
      if (column.min === 0 || column.value === null) return EMPTY_MAP;
      return new Map([[defaultAtom(column.key.type), defaultAtom(column.value.type)]]);
  }
}

function defaultAtom(type: AtomicType): Atom {
  switch (type) {
    case "integer":
    case "real":
      return 0;
    case "boolean":
      return false;
    case "string":
      return "";
    case "uuid":
      return ZERO_UUID;
  }
}

/**
 * Decodes a column value received from a server.
 *
 * @throws ProtocolError when the JSON is not a value of the column's type.
 * @example decodeDatum(["map", [["a", "b"]]], externalIds); // Map { "a" => "b" }
 */
export function decodeDatum(json: unknown, column: ColumnSchema): Datum {
  if (column.kind === "map") return decodeMap(json, column);
  const elements = unwrapTaggedList(json, "set");
  if (column.kind === "set") {
    if (elements === null) return [decodeAtom(json, column.key, column)];
    return elements.length === 0
      ? EMPTY_SET
      : makeSet(elements.map((e) => decodeAtom(e, column.key, column)));
  }
  if (elements === null) return decodeAtom(json, column.key, column);
  if (elements.length === 0 && column.kind === "optional") return null;
  if (elements.length === 1) return decodeAtom(elements[0], column.key, column);
  throw invalidDatumError(json, column);
}

/**
 * Checks whether a JSON value encodes the given atom or map, without decoding the JSON. Always returns false
 * for sets.
 */
export function jsonEqualsDatum(json: unknown, datum: Datum, { key, value }: ColumnSchema): boolean {
  if (typeof datum !== "object") return jsonEqualsAtom(json, datum, key);
  const pairs = unwrapTaggedList(json, "map");
  if (!(datum instanceof Map) || value === null || pairs?.length !== datum.size) return false;
  let at = 0;
  for (const mapKey of datum.keys()) {
    const pair = pairs[at++];
    if (!Array.isArray(pair) || pair.length !== 2) return false;
    if (!jsonEqualsAtom(pair[0], mapKey, key) || !jsonEqualsAtom(pair[1], datum.get(mapKey), value))
      return false;
  }
  return true;
}

function jsonEqualsAtom(json: unknown, atom: Atom, base: BaseType): boolean {
  if (base.type !== "uuid") return json === atom;
  return Array.isArray(json) && json.length === 2 && json[0] === "uuid" && json[1] === atom;
}

function decodeMap(json: unknown, column: ColumnSchema): ReadonlyMap<Atom, Atom> {
  const { key, value } = column;
  const pairs = unwrapTaggedList(json, "map");
  if (pairs === null || value === null) throw invalidDatumError(json, column);
  if (pairs.length === 0) return EMPTY_MAP;
  const map = new Map<Atom, Atom>();
  for (const pair of pairs) {
    if (!Array.isArray(pair) || pair.length !== 2) throw invalidDatumError(json, column);
    map.set(decodeAtom(pair[0], key, column), decodeAtom(pair[1], value, column));
  }
  return makeMap(map);
}

function unwrapTaggedList(json: unknown, tag: "set" | "map"): readonly unknown[] | null {
  return Array.isArray(json) && json.length === 2 && json[0] === tag && Array.isArray(json[1])
    ? json[1]
    : null;
}

function decodeAtom(json: unknown, base: BaseType, column: ColumnSchema): Atom {
  switch (base.type) {
    case "string":
      if (typeof json === "string") return json;
      break;
    case "uuid":
      if (Array.isArray(json) && json.length === 2 && json[0] === "uuid" && typeof json[1] === "string") {
        const uuid = toUuid(json[1]);
        if (uuid !== undefined) return uuid;
      }
      break;
    case "integer":
      if (typeof json === "bigint" || (typeof json === "number" && Number.isInteger(json)))
        return toInt64(json, column);
      break;
    case "real":
      if (typeof json === "number" || typeof json === "bigint") return Number(json);
      break;
    case "boolean":
      if (typeof json === "boolean") return json;
      break;
  }
  throw invalidDatumError(json, column);
}

function toInt64(value: number | bigint, column: ColumnSchema): Atom {
  if (typeof value === "number" && Number.isSafeInteger(value)) return value;
  const exact = BigInt(value);
  if (exact < INT64_MIN || exact > INT64_MAX) throw invalidDatumError(value, column);
  return normalizeInteger(exact);
}

function invalidDatumError(json: unknown, column: ColumnSchema): ProtocolError {
  return new ProtocolError(
    `column ${column.name}: ${previewJson(json)} is not a value of type ${describeType(column)}`,
  );
}

function previewJson(json: unknown): string {
  const text =
    JSON.stringify(json, (_key, value: unknown) => (typeof value === "bigint" ? String(value) : value)) ??
    "nothing";
  return text.length > 80 ? `${text.slice(0, 77)}...` : text;
}

/** Formats a column's type for messages, e.g. "set of string". */
export function describeType(column: ColumnSchema): string {
  const key = column.key.refTable === null ? column.key.type : `uuid of a ${column.key.refTable} row`;
  switch (column.kind) {
    case "scalar":
      return key;
    case "optional":
      return `optional ${key}`;
    case "set":
      return `set of ${key}`;
    case "map":
      return `map from ${key} to ${column.value?.type}`;
  }
}

/**
 * Applies a column diff from the "modify" member of an `update2` or `update3` notification. For a column with
 * at most one element, the diff is the new value. For a set, the diff lists the elements to toggle. For a
 * map, the diff lists key-value pairs. A pair is removed if the map already contains that exact pair.
 * Otherwise, the pair is added and replaces any existing value for its key.
 * @example applyDiff(ports, ["a", "b"], ["b", "c"]); // ["a", "c"]
 */
export function applyDiff(column: ColumnSchema, old: Datum, diff: Datum): Datum {
  if (column.max === 1) return diff;
  if (Array.isArray(old) && Array.isArray(diff)) return symmetricDifference(old, diff);
  if (old instanceof Map && diff instanceof Map) {
    const result = new Map<Atom, Atom>(old);
    for (const [key, value] of diff) {
      if (result.get(key) === value) result.delete(key);
      else result.set(key, value);
    }
    return makeMap(result);
  }
  throw new ProtocolError(`column ${column.name}: diff is not of type ${describeType(column)}`);
}

/**
 * The threshold for the ratio of a set's size to a diff's size. Above this ratio, the diff is applied by
 * binary search instead of being merged with the set.
 */
const SPARSE_DIFF_RATIO = 16;
/**
 * The maximum number of elements in a set diff that is applied by binary search. Larger diffs are merged with
 * the set.
 */
const MAX_SPARSE_DIFF_ELEMENTS = 1000;

/** Returns the symmetric difference of two sorted arrays, in one pass and without sorting. */
export function symmetricDifference(a: readonly Atom[], b: readonly Atom[]): readonly Atom[] {
  return b.length <= MAX_SPARSE_DIFF_ELEMENTS && b.length * SPARSE_DIFF_RATIO < a.length
    ? toggleElements(a, b)
    : mergeDifference(a, b);
}

function toggleElements(set: readonly Atom[], elements: readonly Atom[]): readonly Atom[] {
  const pieces: (readonly Atom[])[] = [];
  let from = 0;
  for (const element of elements) {
    const at = findSetPosition(set, element, from);
    pieces.push(set.slice(from, at));
    const isThere = set[at] === element;
    if (!isThere) pieces.push([element]);
    from = isThere ? at + 1 : at;
  }
  // biome-ignore lint/plugin: there are at most 2 * MAX_SPARSE_DIFF_ELEMENTS pieces
  return ([] as Atom[]).concat(...pieces, set.slice(from));
}

function mergeDifference(a: readonly Atom[], b: readonly Atom[]): readonly Atom[] {
  const result: Atom[] = [];
  let i = 0;
  let j = 0;
  for (;;) {
    const x = a[i];
    const y = b[j];
    if (x === undefined && y === undefined) break;
    // Once an array is exhausted, always advance in the other array.
    const order = x === undefined ? 1 : y === undefined ? -1 : compareAtoms(x, y);
    if (order <= 0) i++;
    if (order >= 0) j++;
    if (order < 0 && x !== undefined) result.push(x);
    if (order > 0 && y !== undefined) result.push(y);
  }
  return result.length === 0 ? EMPTY_SET : result;
}

/**
 * Encodes a UUID for a request: `["uuid", …]`, or `["named-uuid", …]` for a row inserted by the same
 * transaction.
 */
export type EncodeUuid = (uuid: Uuid) => JsonValue;

/** Encodes a UUID as `["uuid", …]`. */
export const encodeUuid: EncodeUuid = (uuid) => ["uuid", uuid];

/** Encodes a column's value for a request (RFC 7047 §5.1). */
export function encodeDatum(datum: Datum, column: ColumnSchema, uuid: EncodeUuid = encodeUuid): JsonValue {
  if (datum === null) return ["set", []];
  if (datum instanceof Map) {
    const { key, value } = column;
    if (value === null) throw new SchemaError(`column ${column.name} is not a map`);
    const pairs: JsonValue[] = [];
    for (const [k, v] of datum) pairs.push([encodeAtom(k, key, uuid), encodeAtom(v, value, uuid)]);
    return ["map", pairs];
  }
  if (Array.isArray(datum)) return ["set", datum.map((atom: Atom) => encodeAtom(atom, column.key, uuid))];
  return encodeAtom(datum as Atom, column.key, uuid);
}

/**
 * Validates caller input and encodes it for a request. The result equals that of `normalizeDatum` followed by
 * `encodeDatum`, but scalars and maps of strings take a shorter path.
 *
 * @throws SchemaError if the input does not have the column's type.
 * @example encodeInput({ b: "2", a: "1" }, externalIds); // ["map", [["a", "1"], ["b", "2"]]]
 */
export function encodeInput(input: unknown, column: ColumnSchema): JsonValue {
  const { key, value } = column;
  if (column.kind === "scalar") return encodeAtom(checkAtom(input, key, column), key, encodeUuid);
  if (key.type !== "string" || value?.type !== "string")
    return encodeDatum(normalizeDatum(input, column), column);
  const pairs = checkPairs(input, column);
  return ["map", pairs.length < 2 ? pairs : pairs.sort((left, right) => compareAtoms(left[0], right[0]))];
}

function encodeAtom(atom: Atom, base: BaseType, uuid: EncodeUuid): JsonValue {
  return base.type === "uuid" && typeof atom === "string" ? uuid(atom) : atom;
}

/**
 * Converts caller input to canonical form: a Set or array becomes a sorted array, an object becomes a Map,
 * and a bigint becomes a number if that is lossless.
 *
 * @throws SchemaError if the input does not have the column's type.
 * @example normalizeDatum({ b: "2", a: "1" }, externalIds); // Map { "a" => "1", "b" => "2" }
 */
export function normalizeDatum(input: unknown, column: ColumnSchema): Datum {
  if (column.kind === "map") return makeMap(checkPairs(input, column));
  if (column.kind === "set") {
    if (input === null) return makeSet([]);
    const elements = Array.isArray(input) || input instanceof Set ? [...input] : [input];
    return makeSet(elements.map((element) => checkAtom(element, column.key, column)));
  }
  if (column.kind === "optional") {
    // A set of one element is the same as that element (RFC 7047 §5.1).
    const [element, ...more] = Array.isArray(input) || input instanceof Set ? input : [input ?? undefined];
    if (element === undefined && input !== undefined) return null;
    if (more.length === 0) return checkAtom(element, column.key, column);
  }
  return checkAtom(input, column.key, column);
}

/** Returns the validated pairs of a Map or an object, in their original order. */
function checkPairs(input: unknown, column: ColumnSchema): [Atom, Atom][] {
  const { key, value } = column;
  const isObject = typeof input === "object" && input !== null;
  if (!isObject || Array.isArray(input) || input instanceof Set || value === null)
    throw wrongTypeError(input, column);
  const pairs: [Atom, Atom][] = [];
  const add = (v: unknown, k: unknown) =>
    pairs.push([checkAtom(k, key, column), checkAtom(v, value, column)]);
  if (input instanceof Map) input.forEach(add);
  else for (const [k, v] of Object.entries(input)) add(v, k);
  // If the input has no entries, require a Map or a plain object. A promise that the caller forgot to await
  // also has no entries, and would clear the column.
  const error =
    pairs.length > 0 || input instanceof Map ? undefined : is.data(input, `column ${column.name}`);
  if (error !== undefined) throw new SchemaError(error);
  return pairs;
}

function checkAtom(value: unknown, base: BaseType, column: ColumnSchema): Atom {
  switch (base.type) {
    case "string":
      if (typeof value === "string" && isSendable(value)) return value;
      break;
    case "uuid":
      if (typeof value === "string" && isUuid(value)) return value;
      break;
    case "integer":
      if (typeof value === "number" && Number.isSafeInteger(value)) return value + 0; // Adding 0 converts -0 to 0.
      if (typeof value === "bigint" && value >= INT64_MIN && value <= INT64_MAX)
        return normalizeInteger(value);
      break;
    case "real":
      if (typeof value === "number" && Number.isFinite(value) && !isDenormal(value)) return value;
      break;
    case "boolean":
      if (typeof value === "boolean") return value;
      break;
  }
  throw wrongTypeError(value, column);
}

const PRINTABLE_ASCII = /^[ -~]*$/;
const UNSENDABLE_TEXT = /\0|\p{Surrogate}/u;

/**
 * Checks that a string has no NUL characters or lone surrogates. Either would make ovsdb-server drop the
 * connection with a JSON parse error.
 */
function isSendable(text: string): boolean {
  return PRINTABLE_ASCII.test(text) || !UNSENDABLE_TEXT.test(text);
}

// The smallest normal double. ovsdb-server cannot parse denormal numbers.
const SMALLEST_NORMAL = 2 ** -1022;

function isDenormal(value: number): boolean {
  return value !== 0 && Math.abs(value) < SMALLEST_NORMAL;
}

function wrongTypeError(value: unknown, column: ColumnSchema): SchemaError {
  return new SchemaError(
    `column ${column.name}: ${previewJson(value)} is not a value of type ${describeType(column)}`,
  );
}
