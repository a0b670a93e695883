// Builds dist/test-bin, where `ovn-ic` and `ovn-icctl` start in less than half the time. The tests start these
// programs thousands of times, and most of a run is spent loading and parsing modules. V8 can cache the result
// only for a script, so this step links the chunks in dist/ovn-ic into one.
import { createHash } from "node:crypto";
import { chmodSync, mkdirSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { build } from "esbuild";
import { replaceFile } from "./replace-file.mjs";

const dist = join(import.meta.dirname, "../../dist");
const directory = join(dist, "test-bin");
const PROGRAMS = ["ovn-ic", "ovn-icctl"];

/** Links dist/ovn-ic, and writes a launcher for each of its names. */
export async function buildTestPrograms() {
  const { outputFiles } = await build({
    entryPoints: [join(dist, "ovn-ic/main.mjs")],
    bundle: true,
    platform: "node",
    target: "node20",
    format: "cjs",
    external: ["koffi"],
    // A script from the code cache cannot use import().
    supported: { "dynamic-import": false },
    minifyWhitespace: true,
    banner: { js: '(function (require) {"use strict";' },
    footer: { js: "})" },
    write: false,
    logLevel: "warning",
  });
  const [{ text }] = outputFiles;
  // V8 checks only the length of the source, so each build needs its own cache files.
  const name = createHash("sha256").update(text).digest("hex").slice(0, 16);
  const launcher = readFileSync(join(import.meta.dirname, "test-launcher.cjs"), "utf8").replace(
    "BUILD_ID",
    name,
  );
  const files = {
    [`${name}.js`]: text,
    "package.json": '{ "type": "commonjs" }\n',
    ...Object.fromEntries(PROGRAMS.map((program) => [program, launcher])),
  };
  mkdirSync(directory, { recursive: true });
  for (const [file, contents] of Object.entries(files)) replaceFile(join(directory, file), contents);
  for (const program of PROGRAMS) chmodSync(join(directory, program), 0o755);
  for (const file of readdirSync(directory))
    if (!(file in files) && !file.startsWith(name)) rmSync(join(directory, file), { force: true });
}
