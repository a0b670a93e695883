// Compiles the sources to dist/test-modules, from where Node.js loads them without vitest's module runner. The
// runner turns each use of an import into a call of a getter, which slows down the code under test.
import { existsSync, mkdirSync, readdirSync, readFileSync, statSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import { build } from "esbuild";
import { replaceFile } from "./replace-file.mjs";

const root = join(import.meta.dirname, "../..");
const outdir = join(root, "dist/test-modules");
const SOURCE_DIRECTORIES = ["src", "packages/ovsdb-client-ts/src"];

/** Each vitest project reloads this module, but the sources need to be compiled only once. */
const COMPILED = Symbol.for("ovn-ic-tools: modules compiled for tests");

/** Compiles the sources once per run. This is a global setup function of vitest. */
export async function setup() {
  globalThis[COMPILED] ??= compileModules();
  await globalThis[COMPILED];
}

/** Matches an import up to the end of its specifier. esbuild starts a line with each static import and export. */
const SPECIFIER_PATTERN = /(^(?:import|export|\}).* from "|^import "|\bimport\(")([^"]+)/gm;

/** Returns the specifier with which a compiled module imports another one, a JSON schema or a package. */
function redirectImport(specifier) {
  if (specifier.startsWith("ovsdb-client-ts"))
    return `${specifier.replace("ovsdb-client-ts", "#client/src")}/index`;
  return specifier.endsWith(".json")
    ? join(root, specifier.replace("ovn-ic-tools/", ""))
    : specifier.replace(/\.ts$/, ".js");
}

/** Lists the source files that have changed since a time in milliseconds, or that have no compiled module. */
function listStaleSources(since) {
  const hasChanged = (path) => statSync(path).ctimeMs >= since;
  const areAllStale = [import.meta.filename, join(root, "package.json")].some(hasChanged);
  return SOURCE_DIRECTORIES.flatMap((directory) =>
    readdirSync(join(root, directory), { recursive: true }).map((file) => join(root, directory, file)),
  )
    .filter((path) => path.endsWith(".ts") && !path.endsWith(".d.ts"))
    .filter((path) => areAllStale || hasChanged(path) || !existsSync(getCompiledPath(path)));
}

function getCompiledPath(source) {
  return join(outdir, relative(root, source).replace(/ts$/, "js"));
}

async function compileModules() {
  const stamp = join(outdir, "compiled-at");
  const startedAt = Date.now();
  const { version, imports } = JSON.parse(readFileSync(join(root, "package.json"), "utf8"));
  const { outputFiles } = await build({
    entryPoints: listStaleSources(existsSync(stamp) ? Number(readFileSync(stamp, "utf8")) : 0),
    outbase: root,
    outdir,
    target: "node20",
    supported: { "import-attributes": true },
    define: { __OVN_IC_TOOLS_VERSION__: JSON.stringify(version) },
    sourcemap: "linked",
    sourcesContent: false,
    write: false,
    logLevel: "error",
  });
  for (const { path, text } of outputFiles) {
    mkdirSync(dirname(path), { recursive: true });
    replaceFile(
      path,
      path.endsWith(".js")
        ? text.replace(SPECIFIER_PATTERN, (_, start, specifier) => start + redirectImport(specifier))
        : text,
    );
  }
  const scope = JSON.stringify({ type: "module", imports }).replaceAll('*.ts"', '*.js"');
  replaceFile(join(outdir, "package.json"), scope);
  replaceFile(stamp, String(startedAt));
}

/** A Vite plugin that resolves each import of a source file to the compiled module. */
export const useCompiledModules = {
  name: "use-compiled-modules",
  enforce: "pre",
  async resolveId(source, importer, options) {
    const resolved = await this.resolve(source, importer, options);
    if (!resolved?.id.endsWith(".ts")) return resolved;
    const path = relative(root, resolved.id);
    const isSource = SOURCE_DIRECTORIES.some((directory) => path.startsWith(`${directory}/`));
    return isSource ? getCompiledPath(resolved.id) : resolved;
  },
};
