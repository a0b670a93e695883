// Runs a TypeScript file from this repository. The file is bundled into dist/run and then loaded in this
// process. The bundle uses the source files of `ovsdb-client-ts`.
//
//   node scripts/run-ts.mjs FILE [ARGUMENT...]
//   node scripts/run-ts.mjs --bundle FILE        prints the path of the bundle instead of running it
import { basename, join } from "node:path";
import { pathToFileURL } from "node:url";
import { build } from "esbuild";
import { builtIn } from "./build/programs.mjs";

const onlyBundles = process.argv[2] === "--bundle";
const [file, ...args] = process.argv.slice(onlyBundles ? 3 : 2);
if (file === undefined) {
  console.error("usage: node scripts/run-ts.mjs FILE [ARGUMENT...]");
  process.exit(1);
}
const outfile = join(import.meta.dirname, "../dist/run", `${basename(file, ".ts")}.mjs`);
await build({
  entryPoints: [file],
  outfile,
  bundle: true,
  platform: "node",
  target: "node20",
  format: "esm",
  conditions: ["source"],
  define: builtIn(),
  // These packages cannot be bundled, because they load files by paths relative to their own modules.
  external: ["playwright-core", "koffi"],
  sourcemap: "inline",
  logLevel: "warning",
  // Bundled CommonJS code may call `require` to load built-in modules.
  banner: {
    js: 'import { createRequire } from "node:module"; const require = createRequire(import.meta.url);',
  },
});
process.argv.splice(1, process.argv.length - 1, outfile, ...args);
if (onlyBundles) console.log(outfile);
else await import(pathToFileURL(outfile).href);
