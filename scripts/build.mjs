// Builds the published files.
//
//   node scripts/build.mjs              libraries and programs
//   node scripts/build.mjs --programs   only the programs
//
// - The TypeScript compiler writes the libraries to packages/ovsdb-client-ts/dist and dist/lib.
// - build/programs.mjs writes each program to dist/NAME.
import { execFileSync } from "node:child_process";
import { readdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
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

if (!process.argv.includes("--programs")) {
  // Build the OVSDB client first, because the core library's type declarations import the client's
  // declarations.
  buildLibrary("packages/ovsdb-client-ts", "packages/ovsdb-client-ts/dist");
  buildLibrary("tsconfig.lib.json", "dist/lib");
  // Redefine the aliases, such as `#core/*`. The root package.json maps them to the source files, which are not
  // published.
  const aliases = readdirSync(join(root, "dist/lib")).map((name) => [`#${name}/*`, `./${name}/*.js`]);
  const scope = { type: "module", imports: Object.fromEntries(aliases) };
  writeFileSync(join(root, "dist/lib/package.json"), JSON.stringify(scope));
}
for (const { name, bytes } of await buildPrograms())
  console.log(`dist/${name} ${Math.ceil(bytes / 1024)} kB`);
