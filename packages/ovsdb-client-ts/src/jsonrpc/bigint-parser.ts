/**
 * A slower JSON parser that returns integers beyond 2^53−1 as bigint. The parser is used only for text that
 * contains a long sequence of digits. It accepts the same input as JSON.parse, but rejects integers of more
 * than 20 digits.
 */
import type { JsonValue } from "./json-value.ts";
import { setOwnProperty } from "./json-value.ts";

/**
 * A 64-bit integer has at most 20 digits. Longer integers are invalid in OVSDB and slow to convert to bigint.
 */
const MAX_INTEGER_DIGITS = 20;

const NUMBER = /-?(?:0|[1-9][0-9]*)(\.[0-9]+)?([eE][+-]?[0-9]+)?/y;
const WHITESPACE = /[ \t\n\r]*/y;

/**
 * Parses a JSON text.
 *
 * @throws SyntaxError with the UTF-16 offset of the first invalid character; RangeError for an integer of
 *   more than 20 digits.
 * @example
 *   parseJsonWithBigInt("18446744073709551615"); // 18446744073709551615n
 */
export function parseJsonWithBigInt(text: string): JsonValue {
  const parser = new BigIntJsonParser(text);
  const value = parser.parseValue();
  parser.expectEnd();
  return value;
}

class BigIntJsonParser {
  readonly #text: string;
  #position = 0;

  constructor(text: string) {
    this.#text = text;
  }

  parseValue(): JsonValue {
    this.#skipWhitespace();
    switch (this.#text[this.#position]) {
      case "{":
        return this.#parseObject();
      case "[":
        return this.#parseArray();
      case '"':
        return this.#parseString();
      case "t":
        return this.#parseKeyword("true", true);
      case "f":
        return this.#parseKeyword("false", false);
      case "n":
        return this.#parseKeyword("null", null);
      default:
        return this.#parseNumber();
    }
  }

  expectEnd(): void {
    this.#skipWhitespace();
    if (this.#position < this.#text.length) this.#fail();
  }

  #parseObject(): JsonValue {
    const object: { [key: string]: JsonValue } = {};
    this.#position++;
    if (this.#consume("}")) return object;
    do {
      this.#skipWhitespace();
      const key = this.#parseString();
      if (!this.#consume(":")) this.#fail();
      setOwnProperty(object, key, this.parseValue());
    } while (this.#consume(","));
    if (!this.#consume("}")) this.#fail();
    return object;
  }

  #parseArray(): JsonValue {
    const array: JsonValue[] = [];
    this.#position++;
    if (this.#consume("]")) return array;
    do array.push(this.parseValue());
    while (this.#consume(","));
    if (!this.#consume("]")) this.#fail();
    return array;
  }

  #parseString(): string {
    const start = this.#position;
    if (this.#text[start] !== '"') this.#fail();
    let close = start;
    do close = this.#text.indexOf('"', close + 1);
    while (close > 0 && this.#isEscaped(close, start));
    if (close < 0) this.#fail(this.#text.length);
    this.#position = close + 1;
    // Most strings have no escapes or control characters, so they do not need JSON.parse.
    const inner = this.#text.slice(start + 1, close);
    return hasEscapeOrControlCharacter(inner)
      ? String(JSON.parse(this.#text.slice(start, close + 1)))
      : inner;
  }

  /**
   * Checks whether the quote at offset `at` is escaped, that is, preceded by an odd number of backslashes.
   * `start` is the offset at which the string begins.
   */
  #isEscaped(at: number, start: number): boolean {
    let first = at;
    while (first - 1 > start && this.#text[first - 1] === "\\") first--;
    return (at - first) % 2 === 1;
  }

  #parseNumber(): number | bigint {
    NUMBER.lastIndex = this.#position;
    const match = NUMBER.exec(this.#text);
    if (match === null) this.#fail();
    this.#position = NUMBER.lastIndex;
    const value = Number(match[0]);
    const integer = match[1] === undefined && match[2] === undefined;
    if (!integer || Number.isSafeInteger(value)) return value;
    const digits = match[0].length - (match[0].startsWith("-") ? 1 : 0);
    if (digits > MAX_INTEGER_DIGITS)
      throw new RangeError(`integer has ${digits} digits, exceeding the limit of ${MAX_INTEGER_DIGITS}`);
    return BigInt(match[0]);
  }

  #parseKeyword<T>(word: string, value: T): T {
    if (!this.#text.startsWith(word, this.#position)) this.#fail();
    this.#position += word.length;
    return value;
  }

  /** Skips whitespace, then consumes `character` if it is next. */
  #consume(character: string): boolean {
    this.#skipWhitespace();
    if (this.#text[this.#position] !== character) return false;
    this.#position++;
    return true;
  }

  #skipWhitespace(): void {
    if (this.#text.charCodeAt(this.#position) > 0x20) return;
    WHITESPACE.lastIndex = this.#position;
    WHITESPACE.test(this.#text);
    this.#position = WHITESPACE.lastIndex;
  }

  #fail(at = this.#position): never {
    const found = this.#text[at];
    const what = found === undefined ? "end of JSON text" : `token ${JSON.stringify(found)} in JSON text`;
    throw new SyntaxError(`unexpected ${what} at position ${at}`);
  }
}

function hasEscapeOrControlCharacter(inner: string): boolean {
  for (let i = 0; i < inner.length; i++) {
    const c = inner.charCodeAt(i);
    if (c < 0x20 || c === 0x5c) return true;
  }
  return false;
}
