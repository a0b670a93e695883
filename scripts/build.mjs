// Builds the published files.
//
//   node scripts/build.mjs               libraries and programs
//   node scripts/build.mjs --libraries   only the libraries
//   node scripts/build.mjs --programs    only the programs, if they are out of date
//
// - The TypeScript compiler writes the OVSDB client to packages/ovsdb-client-ts/dist, and declarations to dist/lib.
// - esbuild adds the code to dist/lib.
// - build/programs.mjs writes each program to dist/NAME.
import { execFileSync } from "node:child_process";
import { readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import { build } from "esbuild";
import { isBuilt } from "./build/freshness.mjs";
import { buildPrograms } from "./build/programs.mjs";

const root = join(import.meta.dirname, "..");

/**
 * Compiles a library without type checking. Type checking takes ten times as long, and `npm test` already
 * does it.
 *
 * @param {string} project
 * @param {string} output
 */
function buildLibrary(project, output) {
  rmSync(join(root, output), { recursive: true, force: true });
  const tsc = join(root, "node_modules/.bin/tsc");
  execFileSync(tsc, ["-p", join(root, project), "--noCheck"], { stdio: "inherit" });
}

/** Matches the specifier of a static or dynamic import that uses an alias, such as `#core/model/index`. */
const ALIAS_PATTERN = /(?<=\b(?:from |import |import\()["'])#([\w/-]+)/g;

/**
 * Replaces the aliases in the declarations by relative paths. package.json maps the aliases to the
 * source files, which are not published.
 *
 * @param {string} directory the compiled counterpart of src
 */
function resolveAliases(directory) {
  const names = readdirSync(directory, { recursive: true }).filter((name) => name.endsWith(".d.ts"));
  for (const name of names) {
    const file = join(directory, name);
    const toRelativePath = (_alias, target) => {
      const path = relative(dirname(file), join(directory, `${target}.js`));
      return path.startsWith("../") ? path : `./${path}`;
    };
    writeFileSync(file, readFileSync(file, "utf8").replace(ALIAS_PATTERN, toRelativePath));
  }
}

/** Bundles the entry points of package.json, because Node.js would spend a second on finding and reading their modules. */
function bundleLibrary() {
  return build({
    absWorkingDir: root,
    entryPoints: ["src/core/index.ts", "src/core/ovsdb.ts", "src/operations/index.ts"],
    outbase: "src",
    outdir: "dist/lib",
    bundle: true,
    // The entry points must share their classes and caches.
    splitting: true,
    packages: "external",
    platform: "node",
    // An earlier target would drop the attribute of the JSON schema's import.
    target: "node20.19",
    format: "esm",
    logLevel: "warning",
  });
}

const [option] = process.argv.slice(2);
if (option !== "--programs") {
  // Build the OVSDB client first, because the core library's type declarations import the client's
  // declarations.
  buildLibrary("packages/ovsdb-client-ts", "packages/ovsdb-client-ts/dist");
  buildLibrary("tsconfig.lib.json", "dist/lib");
  resolveAliases(join(root, "dist/lib"));
  await bundleLibrary();
}
if (option === undefined || (option === "--programs" && !isBuilt())) {
  for (const { name, bytes } of await buildPrograms())
    console.log(`dist/${name} ${Math.ceil(bytes / 1024)} kB`);
}
