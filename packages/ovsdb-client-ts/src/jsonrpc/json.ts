/**
 * JSON values in which 64-bit integers survive. Integers within ±(2^53−1) and all reals are `number`;
 * integers beyond are `bigint`; those of more than 20 digits, which have no 64 bits, are refused. This is the
 * only place that decides so.
 *
 * Invariant: `parseJson(stringifyJson(v))` equals `v` for every finite JsonValue with integers of at most 20
 * digits, the types of numbers included.
 */
import { parseJsonWithBigInt } from "./bigint-parser.ts";
import type { JsonObject, JsonValue } from "./json-value.ts";
import { isJsonArray } from "./json-value.ts";

export { isJsonArray, isJsonObject, type JsonObject, type JsonValue } from "./json-value.ts";

/** A token with this many digits may exceed 2^53−1 (9007199254740991 has 16), one with fewer cannot. */
export const LONG_INTEGER_DIGITS = 16;

const LONG_DIGITS = new RegExp(`[0-9]{${LONG_INTEGER_DIGITS}}`);

/**
 * Parses one JSON text (RFC 8259) exactly.
 *
 * @throws SyntaxError when the text is not JSON; RangeError for an integer of more than 20 digits.
 * @example
 * parseJson("[9007199254740993, 1.5]"); // [9007199254740993n, 1.5]
 */
export function parseJson(text: string): JsonValue {
  return LONG_DIGITS.test(text) ? parseJsonWithBigInt(text) : parseJsonNative(text);
}

/** Parses a JSON text that is known to hold no integer beyond 2^53−1. */
export function parseJsonNative(text: string): JsonValue {
  // JSON.parse returns what JSON can say and nothing else, so that this annotation needs no check.
  const value: JsonValue = JSON.parse(text);
  return value;
}

/**
 * Writes one JSON text. Integral numbers beyond 2^53−1 are written with an exponent, so that they are read
 * back as numbers and not as bigint. Members that are undefined are left out, as JSON.stringify does.
 *
 * @throws TypeError for NaN, infinities and what is not JSON.
 * @example
 * stringifyJson({ key: 9007199254740993n }); // '{"key":9007199254740993}'
 */
export function stringifyJson(value: JsonValue): string {
  // Natively it takes a quarter of the time, and leaves no pieces behind.
  return canStringifyNatively(value) ? JSON.stringify(value) : stringifyWithBigInt(value);
}

/** Whether JSON.stringify writes a value as `stringifyWithBigInt` does. */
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
