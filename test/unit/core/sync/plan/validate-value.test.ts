import { parseSchema } from "ovsdb-client-ts";
import { describe, expect, it } from "vitest";
import { createPlaceholder } from "#core/sync/plan/operations";
import { validateColumnValue } from "#core/sync/plan/validate-value";

const UUID = "00000000-0000-4000-8000-000000000001";
const schema = parseSchema({
  name: "Test",
  version: "1.0.0",
  tables: {
    T: {
      columns: {
        key: { type: { key: { type: "integer", minInteger: 1, maxInteger: 32767 } } },
        origin: { type: { key: { type: "string", enum: ["set", ["static", "connected"]] } } },
        short: { type: { key: { type: "string", maxLength: 2 } } },
        many: { type: { key: "string", min: 0, max: 2 } },
        some: { type: { key: "string", min: 1, max: "unlimited" } },
        maybe: { type: { key: "boolean", min: 0, max: 1 } },
        row: { type: { key: { type: "uuid", refTable: "T" }, min: 0, max: 1 } },
        map: { type: { key: "string", value: "string", min: 0, max: "unlimited" } },
        long: { type: { key: { type: "string", minLength: 2 } } },
        real: { type: "real" },
        integer: { type: "integer" },
      },
    },
  },
});

function validate(column: string, value: Parameters<typeof validateColumnValue>[0]): string | null {
  const described = schema.tables.get("T")?.columns.get(column);
  if (described === undefined) throw new Error(`no column ${column}`);
  return validateColumnValue(value, described);
}

describe("validateColumnValue", () => {
  it.each([
    ["key", 1],
    ["key", 32767],
    ["origin", "static"],
    ["short", "💥💥"],
    ["many", ["a", "b", "a"]],
    ["many", new Set<string>()],
    ["maybe", null],
    ["row", UUID],
    ["row", createPlaceholder(1)],
    ["map", { a: "b" }],
    ["map", new Map([["a", "ä"]])],
    ["long", "ab"],
    ["integer", -(2n ** 63n)],
    ["integer", 2n ** 63n - 1n],
    ["real", 0.5],
    ["integer", 2n ** 62n],
  ])("column %s accepts %s", (column, value) => {
    expect(validate(column, value)).toBeNull();
  });

  it.each([
    ["key", 0, "0 is less than 1"],
    ["key", 70000, "70000 is greater than 32767"],
    ["key", 1.5, "1.5 is not a valid integer"],
    ["key", "1", '"1" is not a valid integer'],
    ["key", null, "must not be empty"],
    ["key", [1, 2], "2 elements exceed the maximum of 1"],
    ["origin", "moon", '"moon" is not one of static, connected'],
    ["short", "abc", 'the length of "abc" is greater than 2'],
    ["short", "\0", '"\\u0000" contains a null character or an unpaired surrogate'],
    ["short", "\ud800", '"\\ud800" contains a null character or an unpaired surrogate'],
    ["many", ["a", "b", "c"], "3 elements exceed the maximum of 2"],
    ["many", ["a", 1], "1 is not a valid string"],
    ["many", { a: "b" }, '{"a":"b"} is not a set'],
    ["some", [], "must not be empty"],
    ["row", "nobody", '"nobody" is not a valid uuid'],
    ["short", createPlaceholder(1), "a row reference is not allowed"],
    ["map", "a", '"a" is not a map'],
    ["map", ["a"], '["a"] is not a map'],
    ["map", { a: 1 }, "1 is not a valid string"],
    ["map", null, "null is not a map"],
    ["map", new Set(["a"]), '["a"] is not a map'],
    ["key", new Map([["a", "b"]]), '{"a":"b"} is not a single value'],
    ["long", "a", 'the length of "a" is less than 2'],
    ["row", 1, "1 is not a valid uuid"],
    ["key", "a".repeat(58), `"${"a".repeat(58)}" is not a valid integer`],
    ["key", "a".repeat(59), `"${"a".repeat(59)}… is not a valid integer`],
    ["integer", -(2n ** 63n) - 1n, '"-9223372036854775809" is not a valid integer'],
    ["real", Number.NaN, "null is not a valid real"],
    ["integer", 2n ** 63n, '"9223372036854775808" is not a valid integer'],
  ])("column %s rejects %s", (column, value, text) => {
    expect(validate(column, value)).toBe(text);
  });
});
