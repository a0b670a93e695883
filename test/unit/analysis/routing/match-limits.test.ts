// Any text in a match column gives a result that the analyses can walk.
import fc from "fast-check";
import { expect, test } from "vitest";
import { evaluateMatch } from "#analysis/routing/match-expression";
import { listTerms, parseMatch } from "#analysis/routing/match-parser";

const CONTEXT = { fields: new Map([["ip4", true]]), resolveSet: () => undefined };
const nest = (depth: number) => `${"(".repeat(depth)}ip4${")".repeat(depth)}`;

test.each([
  [100, false, true],
  [101, false, false],
  [99, true, true],
  [100, true, null],
  [101, true, false],
  [100_000, false, false],
])("a match with %d levels (enclosed: %s) evaluates to %s", (depth, isEnclosed, truth) => {
  const parsed = parseMatch(nest(depth), isEnclosed);
  expect(evaluateMatch(parsed, CONTEXT)).toBe(truth);
  expect(parsed.error === null).toBe(truth === true);
});

test.each([
  ["ip4 && ", true],
  ["ip4 || ", true],
  ["ip4 && ip4 || ", null],
  ["!", null],
  ["!(", false],
])("a long chain of %j evaluates to %s", (link, truth) => {
  expect(evaluateMatch(`${link.repeat(20_000)}ip4`, CONTEXT)).toBe(truth);
});

test("closed parentheses do not count toward the depth limit", () => {
  const parsed = parseMatch(`${nest(100)} && ${nest(100)}`);
  expect(parsed.error).toBeNull();
  expect(evaluateMatch(parsed, CONTEXT)).toBe(true);
});

test("a string can have any length", () => {
  expect(parseMatch(`inport == "${"a".repeat(20_000_000)}"`).error).toBeNull();
});

test.each(["[", "/* ", '\\"'])("a long chain of unterminated %j is invalid", (link) => {
  expect(parseMatch(link.repeat(200_000)).error).not.toBeNull();
});

test("arbitrary text is parsed or has an error, and a match with an error is never true", () => {
  const token = fc.constantFrom(
    ...'( ) { } [ ] ! && || == != < >= , / " \\ /* */ // ^ $a @b 0 1 0x 0xf ::1 10.0.0.0/8 [0..3]'.split(" "),
    ...["ip4", "ip4.src", "tcp.dst", "inport", "reg0", "constructor", '"a"', " ", "\n"],
  );
  const run = fc.tuple(token, fc.nat(300)).map(([text, count]) => text.repeat(count));
  const text = fc.oneof(
    fc.string({ unit: "binary" }),
    fc.string({ unit: token }),
    fc.string({ unit: fc.oneof(token, run) }),
  );
  fc.assert(
    fc.property(text, (match) => {
      const parsed = parseMatch(match);
      expect(listTerms(parsed.root).length).toBeGreaterThan(0);
      const truth = evaluateMatch(parsed, CONTEXT);
      if (parsed.error !== null) expect(truth).not.toBe(true);
    }),
    { numRuns: 1000 },
  );
});
