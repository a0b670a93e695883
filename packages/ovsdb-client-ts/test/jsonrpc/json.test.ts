import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { parseJsonWithBigInt } from "../../src/jsonrpc/bigint-parser.ts";
import { parseJson, stringifyJson } from "../../src/jsonrpc/json.ts";
import { scaleRuns } from "../fixtures/runs.ts";
import { jsonArbitrary } from "./arbitraries.ts";

test("values round-trip, including number types", () => {
  fc.assert(
    fc.property(jsonArbitrary, (value) => {
      expect(parseJson(stringifyJson(value))).toStrictEqual(value);
      expect(parseJsonWithBigInt(stringifyJson(value))).toStrictEqual(value);
    }),
    { numRuns: scaleRuns(500) },
  );
});

test("the bigint parser agrees with JSON.parse on text without long integers", () => {
  const mutated = fc
    .tuple(jsonArbitrary, fc.nat(), fc.constantFrom("", ...'{}[],:"\\0-.eE+ tn\u0001x'.split("")), fc.nat(2))
    .map(([value, at, insertion, removed]) => {
      const text = stringifyJson(value).replaceAll(/[0-9]{16,}/g, "7");
      const i = at % (text.length + 1);
      return text.slice(0, i) + insertion + text.slice(i + removed);
    });
  const outcome = (parse: (text: string) => unknown, text: string) => {
    try {
      return { value: parse(text) };
    } catch (error) {
      expect(error).toBeInstanceOf(SyntaxError);
      return "refused";
    }
  };
  fc.assert(
    fc.property(mutated, (text) => {
      expect(outcome(parseJsonWithBigInt, text)).toStrictEqual(outcome(JSON.parse, text));
    }),
    { numRuns: scaleRuns(1250) },
  );
});

describe("numbers", () => {
  test.each([
    ["9007199254740991", 9007199254740991],
    ["9007199254740992", 9007199254740992n],
    ["-9007199254740991", -9007199254740991],
    ["-9007199254740993", -9007199254740993n],
    ["18446744073709551615", 18446744073709551615n],
    ["-9223372036854775808", -9223372036854775808n],
    ["0.12345678901234567890", 0.12345678901234568],
    ["18446744073709551616.5", 2 ** 64],
    ["18446744073709551616e1", 2 ** 64 * 10],
    ["1e20", 1e20],
    ["-0", -0],
    ["99999999999999999999", 99999999999999999999n],
    ["-99999999999999999999", -99999999999999999999n],
    ['"9007199254740993"', "9007199254740993"],
  ])("%s", (text, value) => {
    expect(parseJson(text)).toStrictEqual(value);
    expect(parseJson(`[${text}, ${text}]`)).toStrictEqual([value, value]);
    expect(parseJson(`{"a":${text}}`)).toStrictEqual({ a: value });
  });

  test("integral doubles beyond 2^53−1 stay doubles", () => {
    expect(stringifyJson([2 ** 53, -1e20, 1e300])).toBe("[9.007199254740992e+15,-1e+20,1e+300]");
  });

  test.each(["100000000000000000000", "-100000000000000000000"])("rejects %s", (text) => {
    expect(() => parseJson(`[${text}]`)).toThrow(
      new RangeError("integer has 21 digits, exceeding the limit of 20"),
    );
  });

  test.each([Number.NaN, Number.POSITIVE_INFINITY])("%s cannot be written", (value) => {
    expect(() => stringifyJson([value])).toThrow(TypeError);
  });
});

test("omits undefined members", () => {
  const value: { a?: number; b: number } = { a: undefined, b: 1 };
  expect(stringifyJson({ ...value } as { b: number })).toBe('{"b":1}');
});

test("a key __proto__ does not change a prototype", () => {
  for (const text of ['{"__proto__":{"x":1}}', '{"__proto__":{"x":1},"n":12345678901234567890}']) {
    const value = parseJson(text);
    expect(Object.getPrototypeOf(value)).toBe(Object.prototype);
    expect(stringifyJson(value)).toBe(text);
  }
});

test("parses a multi-megabyte string next to a long integer", () => {
  const text = JSON.stringify(['\\"é'.repeat(1_000_000)]);
  expect(parseJson(`[12345678901234567890,${text.slice(1)}`)).toEqual([
    12345678901234567890n,
    '\\"é'.repeat(1_000_000),
  ]);
});

test.each(["1", "9007199254740993", '"[{\\"["'])("%s can be nested 1000 levels deep", (value) => {
  const nest = (pairs: number) => `${'{"a":['.repeat(pairs)}${value}${"]}".repeat(pairs)}`;
  expect(stringifyJson(parseJson(nest(500)))).toBe(nest(500));
  expect(parseJson(`[${nest(499)},${nest(499)}]`)).toHaveLength(2);
  expect(() => parseJson(`[${nest(500)}]`)).toThrow("limit of 1000");
  expect(() => parseJson(nest(100_000))).toThrow("limit of 1000");
});
