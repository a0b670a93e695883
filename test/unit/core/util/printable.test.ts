import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { escapeMultiline, toPrintable, toPrintableJson } from "#core/util/printable";

const TERMINAL_CONTROL_CHARS = /[\p{Cc}\u061c\u200e\u200f\u2028\u2029\u202a-\u202e\u2066-\u2069]/u;

/** Random strings that mix terminal control characters with ordinary characters. */
const texts = fc
  .array(
    fc.oneof(
      fc.integer({ min: 0, max: 255 }),
      fc.integer({ min: 0x2000, max: 0x2070 }),
      fc.constant(0x061c),
      fc.integer({ min: 0xd7f0, max: 0xe010 }),
    ),
  )
  .map((codes) => String.fromCharCode(...codes));

describe("text from databases", () => {
  it("has one line, and nothing that a terminal obeys", () => {
    expect(toPrintable("a\nb\u001b[31mc\u009b2J\u202ed é 😀")).toBe("a\\nb\\x1b[31mc\\x9b2J\\u202ed é 😀");
    fc.assert(fc.property(texts, (text) => !TERMINAL_CONTROL_CHARS.test(toPrintable(text))));
  });

  it("is short, and what was left out is said", () => {
    const long = toPrintable(`Route ${"x".repeat(10_000_000)} is bad`);
    expect(long.length).toBeLessThan(1000);
    expect(long).toMatch(/^Route xxx.*… \(9999113 more characters\) …x+ is bad$/);
  });

  it("stays the same value in JSON", () => {
    const value = { "a\u009b": "\u001b[31m\u007f\u2028\u202e" };
    expect(JSON.parse(toPrintableJson(value))).toEqual(value);
    fc.assert(
      fc.property(texts, (text) => {
        const json = toPrintableJson(text);
        expect(json).not.toMatch(TERMINAL_CONTROL_CHARS);
        expect(JSON.parse(json)).toBe(JSON.parse(JSON.stringify(text)));
      }),
    );
  });
});

it("multi-line text keeps only its newlines and tabs", () => {
  expect(escapeMultiline("a\n\tb\r")).toBe("a\n\tb\\x0d");
});
