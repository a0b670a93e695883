import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { DatabaseSchema } from "ovsdb-client-ts";
import { parseSchema } from "ovsdb-client-ts";
import { afterAll, expect, onTestFinished, test } from "vitest";
import { runCli } from "../../src/generate/command.ts";
import { makeTempDirectory, startStandalone } from "../fixtures/index.ts";
import { OVN_DATA_DIR, OVS_DATA_DIR } from "../fixtures/ovn-files.ts";
import { zoo } from "../fixtures/zoo.ts";

const dir = makeTempDirectory();
afterAll(() => rmSync(dir, { recursive: true }));
const file = (name: string) => join(dir, name);
writeFileSync(file("zoo.ovsschema"), JSON.stringify({ cksum: "1 2", ...zoo }));

/** Returns the value of a module's exported constant. */
function parseGeneratedSchema(text: string): DatabaseSchema {
  const [, literal] = /export const \w+ = (\{.*?\n\}) as const satisfies OvsSchema;/s.exec(text) ?? [];
  return parseSchema(new Function(`return ${literal}`)());
}

test("generates the schema constant and a row type for each table", async () => {
  const { status, stdout = "" } = await runCli(["generate", file("zoo.ovsschema")]);
  expect(status).toBe(0);
  expect(parseGeneratedSchema(stdout)).toEqual(parseSchema(JSON.parse(JSON.stringify(zoo))));
  expect(stdout).toContain('import type { OvsSchema, Row } from "ovsdb-client-ts";');
  expect(stdout).toContain('export type Keeper = Row<typeof zoo, "Keeper">;');
  expect(Math.max(...stdout.split("\n").map((line) => line.length))).toBeLessThanOrEqual(110);
});

test("selects tables and columns from a running server", async () => {
  const server = await startStandalone({ schema: zoo });
  onTestFinished(() => server.stop());
  const tables = ["--tables", "Keeper:name Animal"];
  const { stdout = "" } = await runCli(["generate", server.remote, ...tables, "--name", "small"]);
  const { Keeper, Animal } = zoo.tables;
  expect(stdout).toContain("export const small = {");
  expect(parseGeneratedSchema(stdout)).toEqual(
    parseSchema({
      name: "Zoo",
      version: "1.0.0",
      tables: { Keeper: { ...Keeper, columns: { name: Keeper.columns.name } }, Animal },
    }),
  );
});

test("generates comments from the first paragraph of a description, or the first sentence for a key", async () => {
  writeFileSync(
    file("zoo.xml"),
    `<?xml version="1.0" encoding="utf-8"?>
    <database name="zoo" title="Zoo"><p>All of it.</p>
    <table name="Cage" title="Cages">
      <p>Where animals &lt;live&gt;, fed by a <ref table="Keeper"/>.</p><p>More.</p>
      <group title="Options"><column name="options"><p>What else.</p></column>
        <column name="options" key="color" type='{"type": "string"}'>Its color. Red, mostly.</column>
      </group><column name="label"/>
    </table><table name="Animal"><group title="Names">Who they are.<column name="name">Its name.</column>
    </group></table></database>`,
  );
  const { stdout = "" } = await runCli([
    "generate",
    file("zoo.ovsschema"),
    "--documentation",
    file("zoo.xml"),
  ]);
  expect(stdout).toContain("    /** Where animals <live>, fed by a `Keeper`. */\n    Cage: {");
  expect(stdout).toContain(
    "         * What else.\n         * - `color`: Its color.\n         */\n        options: {",
  );
  expect(stdout).toContain("/** Where animals <live>, fed by a `Keeper`. */\nexport type Cage = ");
  expect(stdout).toContain("        /** Its name. */\n        name: ");
  expect(stdout).not.toContain("Who they are");
  expect(parseGeneratedSchema(stdout)).toEqual(parseSchema(JSON.parse(JSON.stringify(zoo))));
});

test("--check ignores formatting, detects an outdated file and writes nothing", async () => {
  const output = file("zoo.ts");
  const words = ["generate", file("zoo.ovsschema"), "--output", output];
  expect(await runCli([...words, "--check"])).toMatchObject({
    status: 2,
    stderr: expect.stringContaining(output),
  });
  expect(await runCli(words)).toEqual({ status: 0 });
  const formatted = readFileSync(output, "utf8").replaceAll('"', "'").replaceAll(",\n", "\n\n ,");
  writeFileSync(output, formatted);
  expect(await runCli([...words, "--check"])).toEqual({ status: 0 });
  await runCli(words);
  expect(readFileSync(output, "utf8")).toBe(formatted);
  writeFileSync(output, formatted.replace("Keeper", "Keepers"));
  expect(await runCli([...words, "--check"])).toMatchObject({ status: 2 });
});

test.each([
  `${OVN_DATA_DIR}/ovn-nb.ovsschema`,
  `${OVN_DATA_DIR}/ovn-sb.ovsschema`,
  `${OVS_DATA_DIR}/vswitch.ovsschema`,
])("a module generated from %s is up to date for a server with that schema", async (schema) => {
  const server = await startStandalone({ schema });
  onTestFinished(() => server.stop());
  const output = ["--output", file(`${server.database}.ts`)];
  expect(await runCli(["generate", schema, ...output])).toEqual({ status: 0 });
  expect(await runCli(["generate", server.remote, ...output, "--check"])).toEqual({ status: 0 });
});

test.each([
  [["generate"], "usage:"],
  [["generate", "a", "b"], "usage:"],
  [["generate", "zoo.ovsschema", "--nonsense"], "--nonsense"],
  [["generate", "nowhere.ovsschema"], "nowhere.ovsschema"],
  [["generate", "unix:/nowhere"], "unix:/nowhere"],
  [["generate", file("zoo.ovsschema"), "--tables", "Lion"], "has no table Lion"],
  [["generate", file("zoo.ovsschema"), "--tables", "Cage:bars"], "table Cage has no column bars"],
  [["generate", file("zoo.ovsschema"), "--check"], "--output"],
  [["generate", file("zoo.ovsschema"), "--tables", "Cage", "Keeper"], '--tables "Bridge Port"'],
  [["generate", "--tables", "Cage", "Keeper", file("zoo.ovsschema")], '--tables "Bridge Port"'],
])("%j reports an error", async (words, message) => {
  expect(await runCli(words)).toEqual({ status: 1, stderr: expect.stringContaining(message) });
});
