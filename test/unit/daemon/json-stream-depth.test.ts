import { expect, test } from "vitest";
import { JsonStreamParser } from "#daemon/json-stream-parser";

test("a control socket message can be nested 1000 levels deep", () => {
  const parse = (depth: number) =>
    new JsonStreamParser().push(Buffer.from("[".repeat(depth) + "]".repeat(depth)));
  expect(parse(1000)).toHaveLength(1);
  expect(() => parse(1001)).toThrow(RangeError);
});
