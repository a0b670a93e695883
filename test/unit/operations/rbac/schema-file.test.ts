import { expect, test } from "vitest";
import { SCHEMAS } from "#core/model/index";
import { reduceSchema } from "#core/model/rbac/index";
import { isExtended, isStock } from "#operations/rbac/drift";
import { extendSchemaFile, findNewerSchema } from "#operations/rbac/schema-file";

const STOCK = { ...reduceSchema(SCHEMAS.icSb), version: "1.9.0" };

test("an extended schema file has the RBAC tables, and does not depend on the order of keys", () => {
  const text = extendSchemaFile(JSON.stringify(STOCK), "file");
  expect([STOCK, JSON.parse(text)].map((schema) => [isStock(schema), isExtended(schema)])).toEqual([
    [true, false],
    [false, true],
  ]);
  const tables = Object.fromEntries(Object.entries(STOCK.tables).reverse());
  expect(extendSchemaFile(JSON.stringify({ ...STOCK, tables }), "file")).toBe(text);
});

test.each([
  ["{", "file is not a valid OVSDB schema"],
  ["{}", "file is not a valid OVSDB schema"],
  [JSON.stringify({ ...STOCK, name: "Other" }), "file is the schema of Other"],
])("a file is not extended (case %$)", (text, message) => {
  expect(() => extendSchemaFile(text, "file")).toThrow(message);
});

test.each([
  [{ version: "1.10.0" }, true],
  [{ version: "1.9.0" }, false],
  [{ version: "1.10.0", name: "Other" }, false],
  [{ version: "1.10.0", tables: 1 }, false],
])("a stored schema with %j is newer than version 1.9.0: %s", (properties, isNewer) => {
  expect(findNewerSchema(JSON.stringify({ ...STOCK, ...properties }), STOCK) !== null).toBe(isNewer);
});
