/** Parses atoms, sets and maps (ovs-vsctl(8), "Database Values"). */
import type { Atom, BaseType, ColumnKind, Datum } from "ovsdb-client-ts";
import { isUuid } from "ovsdb-client-ts";
import { compareAtoms, normalizeInteger } from "ovsdb-client-ts/internal";
import { CommandError } from "../index.ts";
import { checkConstraints } from "./constraints.ts";
import type { DatumElement } from "./elements.ts";
import { elementsToDatum } from "./elements.ts";
import { fail, parseString } from "./parse-string.ts";
import { isDelimiter, readToken } from "./token.ts";

/**
 * The expected type of a value. This is a column's type, but the size limits may differ from those of the
 * column.
 */
export interface DatumParseType {
  readonly kind: ColumnKind;
  readonly key: BaseType;
  readonly value: BaseType | null;
  readonly min: number;
  readonly max: number;
}

/** Resolves `@name` to a UUID. `base` is the type of the reference. */
export type SymbolResolver = (name: string, base: BaseType) => string;

/**
 * Parses a column value.
 *
 * @throws CommandError with the same message as in OVN's utilities.
 * @example parseDatum("a=b,c=d", column, symbols.resolve); // Map { "a" => "b", "c" => "d" }
 */
export function parseDatum(text: string, type: DatumParseType, resolve: SymbolResolver): Datum {
  return elementsToDatum(type.kind, parseElements(text, type, resolve));
}

/** Like `parseDatum`, but returns the elements sorted by key. */
export function parseElements(text: string, type: DatumParseType, resolve: SymbolResolver): DatumElement[] {
  const isMap = type.value !== null;
  if (text === "") {
    throw new CommandError(isMap ? 'use "{}" to specify the empty map' : 'use "[]" to specify the empty set');
  }
  const [open, close] = isMap ? ["{", "}"] : ["[", "]"];
  let at = skipSpaces(text, 0);
  const bracketed = text.charAt(at) === open;
  if (bracketed) at = skipSpaces(text, at + 1);
  const elements: DatumElement[] = [];
  while (at < text.length && !(bracketed && text.charAt(at) === close)) {
    at = readElement(text, at, type, resolve, elements);
    at = skipSpaces(text, at);
    if (text.charAt(at) === ",") at = skipSpaces(text, at + 1);
  }
  if (bracketed) {
    if (at >= text.length) throw new CommandError(`${text}: missing "${close}" at end of data`);
    if (skipSpaces(text, at + 1) < text.length) {
      throw new CommandError(`${text}: trailing garbage after "${close}"`);
    }
  }
  checkCount(text, elements.length, type);
  return sortElements(text, elements, isMap);
}

function skipSpaces(text: string, at: number): number {
  let position = at;
  while (/[ \t\n\v\f\r]/.test(text.charAt(position))) position += 1;
  return position;
}

function readElement(
  text: string,
  start: number,
  type: DatumParseType,
  resolve: SymbolResolver,
  into: DatumElement[],
): number {
  const key = readAtoms(text, start, type, type.key, resolve);
  if (type.value === null) {
    for (const atom of key.atoms) into.push([atom]);
    return key.end;
  }
  const equals = skipSpaces(text, key.end);
  const found = text.charAt(equals);
  // This message is truncated on purpose, to match OVN's utilities. Those utilities insert the input's
  // terminating NUL character after the opening quote, so their message ends there.
  if (found === "") throw new CommandError(`${text.slice(start)}: syntax error at "`);
  if (found !== "=") throw new CommandError(`${text.slice(start)}: syntax error at "${found}" expecting "="`);
  const valueAt = skipSpaces(text, equals + 1);
  const token = readToken(text, valueAt);
  const value = parseAtom(token.text, type.value, resolve);
  const [first] = key.atoms;
  if (first !== undefined) into.push([first, value]);
  return token.end;
}

/** Reads one atom. In a set of integers, a range such as `1-3` is also accepted and is expanded. */
function readAtoms(text: string, at: number, type: DatumParseType, base: BaseType, resolve: SymbolResolver) {
  const character = text.charAt(at);
  if (isDelimiter(character)) {
    throw new CommandError(`${text}: unexpected "${character}" parsing ${describeType(type)}`);
  }
  const token = readToken(text, at);
  if (base.type === "integer" && type.value === null) {
    return { atoms: parseIntegerOrRange(token.text, base), end: token.end };
  }
  return { atoms: [parseAtom(token.text, base, resolve)], end: token.end };
}

/**
 * Parses one atom.
 *
 * @throws CommandError with the same message as in OVN's utilities.
 * @example parseAtom("10", integer, resolve); // 10
 */
export function parseAtom(text: string, base: BaseType, resolve: SymbolResolver): Atom {
  const atom = parseUncheckedAtom(text, base, resolve);
  checkConstraints(atom, base);
  return atom;
}

function parseUncheckedAtom(text: string, base: BaseType, resolve: SymbolResolver): Atom {
  switch (base.type) {
    case "integer":
      return parseInteger(text) ?? fail(`"${text}" is not a valid integer`);
    case "real":
      return parseReal(text) ?? fail(`"${text}" is not a valid real number`);
    case "boolean":
      return parseBoolean(text) ?? fail(`"${text}" is not a valid boolean (use "true" or "false")`);
    case "string":
      return parseString(text);
    case "uuid":
      return text.startsWith("@") ? resolve(text, base) : parseUuid(text);
  }
}

const INTEGER = /^\s*[+-]?\d+$/;
const INT64_MAX = 2n ** 63n - 1n;

function parseInteger(text: string): number | bigint | null {
  if (!INTEGER.test(text)) return null;
  const value = BigInt(text.trim().replace(/^\+/, ""));
  return value > INT64_MAX || value < -INT64_MAX - 1n ? null : normalizeInteger(value);
}

/** Maximum number of integers in a range. The limit prevents a mistyped range from exhausting memory. */
const MAX_RANGE_SIZE = 1_000_000;

function parseIntegerOrRange(text: string, base: BaseType): Atom[] {
  const single = parseInteger(text);
  if (single !== null) {
    checkConstraints(single, base);
    return [single];
  }
  const [, from = "", to = ""] = /^(\s*[+-]?\d+)-(\s*[+-]?\d+)$/.exec(text) ?? [];
  const first = parseInteger(from);
  const last = parseInteger(to);
  if (first === null || last === null) fail(`"${text}" is not a valid integer or range`);
  if (first >= last) fail(`"${text}" is not a valid range. Range end cannot be before start.`);
  const count = Number(BigInt(last) - BigInt(first)) + 1;
  if (count > MAX_RANGE_SIZE) fail(`"${text}" is a range of more than ${MAX_RANGE_SIZE} integers`);
  checkConstraints(first, base);
  checkConstraints(last, base);
  return Array.from({ length: count }, (_, i) => normalizeInteger(BigInt(first) + BigInt(i)));
}

function parseReal(text: string): number | null {
  if (!/^\s*[+-]?(\d+\.?\d*|\.\d+)(e[+-]?\d+)?$/i.test(text)) return null;
  const value = Number(text);
  return Number.isFinite(value) ? value + 0 : null;
}

function parseBoolean(text: string): boolean | null {
  if (["true", "yes", "on", "1"].includes(text)) return true;
  if (["false", "no", "off", "0"].includes(text)) return false;
  return null;
}

function parseUuid(text: string): string {
  const uuid = text.toLowerCase();
  if (!isUuid(uuid)) fail(`"${text}" is not a valid UUID`);
  return uuid;
}

function checkCount(text: string, count: number, type: DatumParseType): void {
  const elements = type.value === null ? "value(s)" : "pair(s)";
  if (count < type.min) {
    fail(`${text}: ${count} ${elements} specified but the minimum number is ${type.min}`);
  }
  if (count > type.max) {
    fail(`${text}: ${count} ${elements} specified but the maximum number is ${type.max}`);
  }
}

function sortElements(text: string, elements: DatumElement[], isMap: boolean): DatumElement[] {
  elements.sort((a, b) => compareAtoms(a[0], b[0]));
  if (elements.some((element, index) => index > 0 && element[0] === elements[index - 1]?.[0])) {
    fail(`${text}: ${isMap ? "map contains duplicate key" : "set contains duplicate value"}`);
  }
  return elements;
}

/** Describes a type: "string", "set of up to 1 integers", "map of (string, string) pairs". */
function describeType(type: DatumParseType): string {
  const { key, value, min, max } = type;
  if (value === null && min === 1 && max === 1) return key.type;
  const collection = value === null ? "set" : "map";
  const elements = value === null ? `${key.type}s` : `(${key.type}, ${value.type}) pairs`;
  return `${collection} of ${describeSizeLimits(min, max)}${elements}`;
}

/** Describes the allowed number of elements, with a trailing space. Returns "" if any number is allowed. */
function describeSizeLimits(min: number, max: number): string {
  if (max === Number.POSITIVE_INFINITY) return min > 0 ? `${min} or more ` : "";
  return min > 0 ? `${min} to ${max} ` : `up to ${max} `;
}
