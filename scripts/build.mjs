// Builds the published files.
//
//   node scripts/build.mjs              libraries and programs
//   node scripts/build.mjs --programs   only the programs
//
// - The libraries, by the TypeScript compiler: packages/ovsdb-client-ts/dist and dist/core.
// - The programs: dist/NAME (build/programs.mjs).
import { execFileSync } from "node:child_process";
import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { buildPrograms } from "./build/programs.mjs";

const root = join(import.meta.dirname, "..");

/**
 * Compiles without type checking, which takes ten times as long and is done by `npm test`.
 *
 * @param {string} project @param {string} output
 */
function buildLibrary(project, output) {
  rmSync(join(root, output), { recursive: true, force: true });
  const tsc = join(root, "node_modules/.bin/tsc");
  execFileSync(tsc, ["-p", join(root, project), "--noCheck"], { stdio: "inherit" });
}

if (!process.argv.includes("--programs")) {
  // The core's declarations import the client's.
  buildLibrary("packages/ovsdb-client-ts", "packages/ovsdb-client-ts/dist");
  buildLibrary("src/core", "dist/core");
  // The root package.json maps this alias to the sources, which are not published.
  const scope = { type: "module", imports: { "#core/*": "./*.js" } };
  writeFileSync(join(root, "dist/core/package.json"), JSON.stringify(scope));
}
for (const { name, bytes } of await buildPrograms())
  console.log(`dist/${name} ${Math.ceil(bytes / 1024)} kB`);
