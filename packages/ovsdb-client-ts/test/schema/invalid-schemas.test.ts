// `parseSchema` must reject the schemas that Open vSwitch rejects.

import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { parseSchema } from "ovsdb-client-ts";
import { afterAll, expect, test } from "vitest";
import { makeTempDirectory, runProgram } from "../fixtures/index.ts";

const dir = makeTempDirectory();
afterAll(() => rmSync(dir, { recursive: true }));

let files = 0;
/** Tries to create a database from the schema with `ovsdb-tool`. */
async function isAcceptedByOvsdbTool(schema: object): Promise<boolean> {
  const name = join(dir, String(files++));
  writeFileSync(name, JSON.stringify(schema));
  try {
    await runProgram("ovsdb-tool", ["create", `${name}.db`, name]);
    return true;
  } catch {
    return false;
  }
}

const text = { type: "string" };
const table = (columns: object, more: object = {}) => ({ tables: { T: { columns, ...more } } });
const type = (columnType: unknown) => table({ c: { type: columnType } });
const key = (keyType: object) => type({ key: keyType });

test.each([
  ["a valid schema", table({ c: text, t: { type: { key: { type: "uuid", refTable: "T" } } } }), true],
  ["an invalid version", { version: "1.0", ...table({ c: text }) }, false],
  ["a name with a hyphen", { name: "a-b", ...table({ c: text }) }, false],
  ["a table that begins with _", { tables: { _T: { columns: { c: text } } } }, false],
  ["a column that begins with _", table({ _c: text }), false],
  ["a table without columns", table({}), false],
  ["maxRows 0", table({ c: text }, { maxRows: 0 }), false],
  ["an empty index", table({ c: text }, { indexes: [[]] }), false],
  ["an index on an unknown column", table({ c: text }, { indexes: [["d"]] }), false],
  [
    "an index on an ephemeral column",
    table({ c: { ...text, ephemeral: true } }, { indexes: [["c"]] }),
    false,
  ],
  ["min above max", type({ key: "string", min: 1, max: 0 }), false],
  ["minInteger above maxInteger", key({ type: "integer", minInteger: 2, maxInteger: 1 }), false],
  ["minReal above maxReal", key({ type: "real", minReal: 2.5, maxReal: 1 }), false],
  ["minLength above maxLength", key({ type: "string", minLength: 2, maxLength: 1 }), false],
  ["a negative length", key({ type: "string", minLength: -1 }), false],
  ["a reference to an undefined table", key({ type: "uuid", refTable: "U" }), false],
  ["a non-string refTable", key({ type: "uuid", refTable: 5 }), false],
  ["refTable on a string", key({ type: "string", refTable: "T" }), false],
  ["an invalid refType", key({ type: "uuid", refTable: "T", refType: "loose" }), false],
])("%s", async (_what, part, taken) => {
  const schema = { name: "D", version: "1.0.0", ...part };
  expect(await isAcceptedByOvsdbTool(schema)).toBe(taken);
  const parse = () => parseSchema(schema, { checkReferences: true });
  if (taken) expect(parse).not.toThrow();
  else expect(parse).toThrow();
});
