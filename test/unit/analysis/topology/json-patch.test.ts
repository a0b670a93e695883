import fc from "fast-check";
import { expect, test } from "vitest";
import { applyPatch, createJsonPatch } from "#analysis/topology/json-patch";

const cloneJson = (value: unknown): unknown => JSON.parse(JSON.stringify(value));

test("applying createPatch(a, b) to a yields b for any JSON values", () => {
  const named = fc.array(
    fc.record({ name: fc.constantFrom("a", "b", "c", "d"), ports: fc.array(fc.nat(3)) }),
  );
  const value = fc.oneof(named, fc.jsonValue());
  fc.assert(
    fc.property(value, value, (before, now) => {
      const patched = applyPatch(cloneJson(before), createJsonPatch(cloneJson(before), cloneJson(now)));
      expect(JSON.stringify(sortKeys(patched))).toBe(JSON.stringify(sortKeys(cloneJson(now))));
    }),
    { numRuns: 2000 },
  );
});

/** Normalizes the order of object keys. */
function sortKeys(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(sortKeys);
  if (typeof value !== "object" || value === null) return value;
  return Object.entries(value)
    .sort(([left], [right]) => (left < right ? -1 : 1))
    .map(([name, member]) => [name, sortKeys(member)]);
}

const route = (prefix: string, state = "learned") => ({ prefix, zone: "az1", state });

test("creates one operation per added, removed or changed array element", () => {
  const before = { routes: [route("10.0.0.0/8"), route("10.2.0.0/16"), route("10.3.0.0/16")] };
  const now = { routes: [route("10.0.0.0/8"), route("10.1.0.0/16"), route("10.3.0.0/16", "filtered")] };
  expect(createJsonPatch(before, now)).toEqual([
    { op: "remove", path: "/routes/1" },
    { op: "add", path: "/routes/1", value: route("10.1.0.0/16") },
    { op: "replace", path: "/routes/2/state", value: "filtered" },
  ]);
});
