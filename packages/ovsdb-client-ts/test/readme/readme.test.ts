// Runs the README examples in order against one server and compares their output with the README. To use
// another runtime, set OVSDB_TEST_RUNTIME to "deno run -A" or to the path of the Bun executable.

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { build } from "esbuild";
import { afterAll, beforeAll, expect, test } from "vitest";
import { runCli } from "../../src/generate/command.ts";
import type { Server } from "../fixtures/index.ts";
import { runProgram, startStandalone, transact } from "../fixtures/index.ts";
import { OVN_DATA_DIR, OVS_DATA_DIR } from "../fixtures/ovn-files.ts";

const resolvePath = (path: string) => fileURLToPath(new URL(path, import.meta.url));
const readme = readFileSync(resolvePath("../../README.md"), "utf8");
const examples = [...readme.matchAll(/^```ts\n(.*?)^```\n\n```text\n(.*?)^```/gms)].map(
  ([, code = "", output = ""]) => ({
    heading:
      readme
        .slice(0, readme.indexOf(code))
        .match(/^## (.*)$/gm)
        ?.at(-1) ?? "",
    code,
    output,
  }),
);
const [runtime = process.execPath, ...flags] = process.env.OVSDB_TEST_RUNTIME?.split(" ") ?? [];

/** Normalizes output, because Bun and Deno use different quotes and line breaks. */
function printed(text: string): string {
  return runtime === process.execPath ? text : text.replaceAll('"', "'").replace(/,?\s+/g, " ");
}

function relocateSchemas(text: string): string {
  return text.replaceAll("/usr/share/ovn/", `${OVN_DATA_DIR}/`);
}

let server: Server;
let dir: string;
beforeAll(async () => {
  server = await startStandalone({
    schema: `${OVN_DATA_DIR}/ovn-ic-nb.ovsschema`,
    seed: (txn) => txn.insert("Transit_Switch", { name: "ts1" }),
    extraSchemas: [`${OVN_DATA_DIR}/ovn-nb.ovsschema`, `${OVS_DATA_DIR}/vswitch.ovsschema`],
  });
  // ovs-vswitchd creates this row at startup.
  await transact(server.remote, "Open_vSwitch", { op: "insert", table: "Open_vSwitch", row: {} });
  dir = mkdtempSync(join(tmpdir(), "readme-"));
});
afterAll(async () => {
  rmSync(dir, { recursive: true, force: true });
  await server.stop();
});

test("each example shows its output", () => {
  expect(examples.length).toBe(readme.match(/^```ts$/gm)?.length);
});

test("each example passes the type check", async () => {
  const root = resolvePath("../../../..");
  const config = {
    extends: join(root, "tsconfig.base.json"),
    compilerOptions: {
      noEmit: true,
      allowImportingTsExtensions: true,
      typeRoots: [join(root, "node_modules/@types")],
      paths: {
        "ovsdb-client-ts": [resolvePath("../../src/index.ts")],
        "ovsdb-client-ts/testing": [resolvePath("../../src/testing/index.ts")],
      },
    },
  };
  const types = mkdtempSync(join(dir, "types-"));
  for (const [i, { code }] of examples.entries()) writeFileSync(join(types, `example-${i}.mts`), code);
  writeFileSync(join(types, "tsconfig.json"), JSON.stringify(config));
  // tsc prints its errors to standard output.
  const tsc = `"${join(root, "node_modules/.bin/tsc")}" --pretty false -p "${types}" || true`;
  expect(await runProgram("sh", ["-c", tsc])).toBe("");
});

test.each(examples)("$heading", async ({ code, output }) => {
  const program = join(dir, "example.mjs");
  const { outputFiles } = await build({
    // Resolve the example's imports from this directory, as for any other program in this repository.
    stdin: { contents: relocateSchemas(code), loader: "ts", resolveDir: resolvePath(".") },
    bundle: true,
    write: false,
    platform: "node",
    format: "esm",
    target: "node20",
    conditions: ["source"],
    logLevel: "error",
  });
  writeFileSync(program, outputFiles[0]?.text ?? "");
  const databases = ["OVN_IC_NB_DB", "OVN_NB_DB", "OVS_DB"].map((name) => `${name}=${server.remote}`);
  const file = `DB_FILE=${join(server.dir, "s.db")}`;
  const stdout = await runProgram("env", [...databases, file, runtime, ...flags, program]);
  expect(printed(stdout)).toBe(printed(output));
});

test("the generate example produces a module", async () => {
  const [, words = ""] = /^npx ovsdb-client-ts (.*) --output \S+$/m.exec(readme) ?? [];
  const { status, stdout } = await runCli(words.split(" ").map(relocateSchemas));
  expect(status).toBe(0);
  expect(stdout).toContain("export const icNb = {");
});
