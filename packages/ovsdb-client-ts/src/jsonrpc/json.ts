/**
 * Parses and serializes JSON without losing the precision of 64-bit integers. Reals are represented as
 * `number`, and so are integers within ±(2^53−1). Larger integers are represented as `bigint`. Integers of
 * more than 20 digits are rejected.
 *
 * Invariant: `parseJson(stringifyJson(v))` equals `v`, and each number keeps its type. This holds if all
 * numbers in `v` are finite and no integer has more than 20 digits.
 */
import { parseJsonWithBigInt } from "./bigint-parser.ts";
import type { JsonObject, JsonValue } from "./json-value.ts";
import { isJsonArray } from "./json-value.ts";

export { isJsonArray, isJsonObject, type JsonObject, type JsonValue } from "./json-value.ts";

/** Number of digits in 2^53−1 (9007199254740991). An integer with fewer digits always fits in a `number`. */
export const LONG_INTEGER_DIGITS = 16;

/** Maximum nesting depth of arrays and objects, as in Open vSwitch. It bounds the recursion over a parsed value. */
export const MAX_JSON_DEPTH = 1000;

const LONG_DIGITS = new RegExp(`[0-9]{${LONG_INTEGER_DIGITS}}`);

/**
 * Parses a JSON text (RFC 8259) without losing integer precision.
 *
 * @throws SyntaxError for invalid JSON; RangeError for an integer of more than 20 digits, or for more than
 *   1000 levels of nesting.
 * @example
 *   parseJson("[9007199254740993, 1.5]"); // [9007199254740993n, 1.5]
 */
export function parseJson(text: string): JsonValue {
  checkJsonDepth(text);
  return LONG_DIGITS.test(text) ? parseJsonWithBigInt(text) : parseJsonNative(text);
}

/**
 * Checks the nesting of a JSON text. JSON.parse accepts any depth, but functions that walk the result, such as
 * JSON.stringify, overflow the stack.
 * @throws RangeError for more than 1000 levels
 */
export function checkJsonDepth(text: string): void {
  let depth = 0;
  let isInString = false;
  for (let at = 0; at < text.length; at++) {
    const character = text[at];
    if (character === '"') isInString = !isInString;
    else if (character === "\\") at++;
    else if (isInString) continue;
    else if (character === "]" || character === "}") depth--;
    else if ((character === "[" || character === "{") && ++depth > MAX_JSON_DEPTH)
      throw new RangeError(`JSON text is nested deeper than the limit of ${MAX_JSON_DEPTH}`);
  }
}

/** Parses a JSON text that contains no integer beyond 2^53−1. */
export function parseJsonNative(text: string): JsonValue {
  // JSON.parse returns only JSON values, so the annotation is safe.
  const value: JsonValue = JSON.parse(text);
  return value;
}

/**
 * Serializes a JSON value. An integral `number` beyond 2^53−1 is written with an exponent so that it parses
 * back as a number, not a bigint. Undefined members are omitted, as with JSON.stringify.
 *
 * @throws TypeError for NaN, infinities and non-JSON values.
 * @example
 *   stringifyJson({ key: 9007199254740993n }); // '{"key":9007199254740993}'
 */
export function stringifyJson(value: JsonValue): string {
  // JSON.stringify is four times as fast and creates no intermediate strings.
  return canStringifyNatively(value) ? JSON.stringify(value) : stringifyWithBigInt(value);
}

/** Checks whether JSON.stringify produces the same output as `stringifyWithBigInt`. */
function canStringifyNatively(value: JsonValue): boolean {
  switch (typeof value) {
    case "string":
    case "boolean":
      return true;
    case "number":
      return Number.isSafeInteger(value)
        ? !Object.is(value, -0)
        : Number.isFinite(value) && !Number.isInteger(value);
    case "object":
      if (value === null) return true;
      return isJsonArray(value) ? canStringifyArrayNatively(value) : canStringifyObjectNatively(value);
    default:
      return false;
  }
}

function canStringifyArrayNatively(values: readonly JsonValue[]): boolean {
  for (let i = 0; i < values.length; i++) {
    const value = values[i];
    if (value === undefined || !canStringifyNatively(value)) return false;
  }
  return true;
}

function canStringifyObjectNatively(object: JsonObject): boolean {
  for (const key in object) {
    const value = object[key];
    if (value !== undefined && !canStringifyNatively(value)) return false;
  }
  return true;
}

function stringifyWithBigInt(value: JsonValue): string {
  switch (typeof value) {
    case "string":
      return JSON.stringify(value);
    case "number":
      return stringifyNumber(value);
    case "bigint":
    case "boolean":
      return String(value);
    case "object":
      if (value === null) return "null";
      return isJsonArray(value) ? stringifyArray(value) : stringifyObject(value);
    default:
      throw new TypeError(`${typeof value} is not a JSON value`);
  }
}

function stringifyNumber(value: number): string {
  if (!Number.isFinite(value)) throw new TypeError(`${value} is not a JSON value`);
  if (Object.is(value, -0)) return "-0.0";
  return Number.isInteger(value) && !Number.isSafeInteger(value) ? value.toExponential() : String(value);
}

function stringifyArray(values: readonly JsonValue[]): string {
  let text = "[";
  for (let i = 0; i < values.length; i++) {
    const value = values[i];
    if (value === undefined) throw new TypeError("undefined is not a JSON value");
    text += i === 0 ? stringifyWithBigInt(value) : `,${stringifyWithBigInt(value)}`;
  }
  return `${text}]`;
}

function stringifyObject(object: JsonObject): string {
  let text = "{";
  for (const key of Object.keys(object)) {
    const value = object[key];
    if (value === undefined) continue;
    text += `${text.length === 1 ? "" : ","}${JSON.stringify(key)}:${stringifyWithBigInt(value)}`;
  }
  return `${text}}`;
}
