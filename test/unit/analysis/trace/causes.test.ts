import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { FAULT_CATALOG } from "#analysis/faults/catalog";
import { ROOT } from "#test/harness/programs/ic-daemon";

const read = (path: string) => readFileSync(join(ROOT, path), "utf8");

test("the JSON Schema lists exactly the kinds of faults", () => {
  const schema = JSON.parse(read("json-schema/trace.json"));
  expect(schema.$defs.obstacle.properties.cause.enum.toSorted()).toEqual(Object.keys(FAULT_CATALOG).sort());
});
