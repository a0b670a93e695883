// Builds the programs: for each a loader, dist/NAME.cjs, and one file with its modules (see loader.cjs).
//
// esbuild bundles what a program needs into chunks: one of what it imports statically, others of what it
// imports dynamically, when that is reached, and of what several of these have in common.
import { createHash } from "node:crypto";
import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { build, transform } from "esbuild";
import { rememberBuild } from "./freshness.mjs";
import { loadBuiltinsLazily } from "./lazy-builtins.mjs";
import { buildPage } from "./page.mjs";

const root = join(import.meta.dirname, "../..");
const dist = join(root, "dist");

/** Program name -> the module that runs it when it is loaded. */
const programs = {
  "ovn-ic-nbctl": "src/commands/nbctl/main.ts",
  "ovn-ic-sbctl": "src/commands/sbctl/main.ts",
  "ovn-ic": "src/commands/ovn-ic/main.ts",
};

const COMPACT = { minifyWhitespace: true, minifySyntax: true, legalComments: "none" };

/**
 * With maps beside the code, by which stacks name the sources. These are in the repository, so the maps don't
 * hold them.
 */
const MAPPED = { sourcemap: "external", sourcesContent: false };

/**
 * What constants in the sources are replaced with (src/commands/built-in.d.ts); vitest.config.ts does so with
 * the version, for the tests.
 */
export function builtIn() {
  const { version } = JSON.parse(readFileSync(join(root, "package.json"), "utf8"));
  const checks = join(root, "src/core/doctor/checks");
  // The title of a help page is "# CODE NAME".
  const texts = readdirSync(checks, { recursive: true })
    .filter((path) => path.endsWith(".md"))
    .map((path) => readFileSync(join(checks, path), "utf8"))
    .map((text) => [text.split(" ")[1], text]);
  return {
    __OVN_IC_TOOLS_VERSION__: JSON.stringify(version),
    // As one text: an object would be loaded with every program.
    __OVN_IC_DOCTOR_PAGES__: JSON.stringify(JSON.stringify(Object.fromEntries(texts))),
  };
}

/**
 * Writes a file whole, so that a program that starts meanwhile sees the old or the new one; leaves an equal
 * one alone.
 */
function replaceFile(name, text) {
  const path = join(dist, name);
  if (existsSync(path) && readFileSync(path, "utf8") === text) return;
  const next = `${path}.${process.pid}`;
  writeFileSync(next, text);
  renameSync(next, path);
}

/** What is within a package and has a license of its own. */
const WITHIN = {
  "node_modules/@hpcc-js/wasm-graphviz": [
    { name: "Graphviz", license: "EPL-1.0", file: "graphviz.txt" },
    { name: "Expat", license: "MIT", file: "expat.txt" },
  ],
};

/** The licenses of the packages whose modules are in the bundles: these travel with copies of the code. */
function licensesOf(inputs) {
  const packages = new Set(inputs.map((path) => /^node_modules\/(?:@[^/]+\/)?[^/]+/.exec(path)?.[0]));
  packages.delete(undefined);
  return [...packages]
    .sort()
    .flatMap((path) => {
      const { name, version, license } = JSON.parse(readFileSync(join(root, path, "package.json"), "utf8"));
      const file = readdirSync(join(root, path)).find((entry) => /^licen[cs]e/i.test(entry));
      if (file === undefined) throw new Error(`${path} is bundled, but has no license file`);
      const own = `${name} ${version} (${license})\n\n${readFileSync(join(root, path, file), "utf8").trim()}\n`;
      const inner = (WITHIN[path] ?? []).map((one) => {
        const text = readFileSync(join(import.meta.dirname, "licenses", one.file), "utf8").trim();
        return `${one.name}, in ${name} (${one.license})\n\n${text}\n`;
      });
      return [own, ...inner];
    })
    .join("\n----\n\n");
}

/** What makes a CommonJS module of a chunk. */
export const AS_COMMON_JS = {
  format: "cjs",
  platform: "node",
  supported: { "dynamic-import": false },
  ...COMPACT,
  // There is no `import.meta` in CommonJS: code that needs a path must take it from elsewhere.
  logOverride: { "empty-import-meta": "error" },
};

/** What makes chunks of a program's modules. */
export const BUNDLED = {
  absWorkingDir: root,
  bundle: true,
  platform: "node",
  target: "node20",
  format: "esm",
  splitting: true,
  conditions: ["source"],
  ...COMPACT,
  plugins: [loadBuiltinsLazily],
  // Has a binary for each kind of machine, and need not be there.
  external: ["koffi"],
  logLevel: "warning",
};

function bundle(name, entry, define) {
  const entryPoints = { [name]: entry };
  return build({ ...BUNDLED, ...MAPPED, entryPoints, outdir: "dist", metafile: true, write: false, define });
}

/** A chunk as the body of a function, and its map. */
async function moduleOf(chunk, texts) {
  // With the bundle's own map at its end, esbuild makes one that leads all the way back.
  const inline = Buffer.from(texts.get(`${chunk}.map`)).toString("base64");
  const { code, map } = await transform(
    `${texts.get(chunk)}//# sourceMappingURL=data:application/json;base64,${inline}`,
    { ...MAPPED, ...AS_COMMON_JS, target: "node20" },
  );
  const { version, sources, mappings, names } = JSON.parse(map);
  const fromRoot = sources.map((source) => source.replace(/^(\.\.\/)+/, ""));
  return { id: `./${basename(chunk)}`, code, map: { version, sources: fromRoot, mappings, names } };
}

/**
 * The file with all chunks, each a function in the form of a CommonJS module, and where in there the loader
 * finds them. Its map is one of sections, a chunk each.
 */
function fileOf(program, chunks) {
  const BEGIN = "(function(require,module,exports){";
  let text = "";
  let line = 0;
  const modules = {};
  const sections = [];
  for (const { id, code, map } of chunks) {
    const body = `${BEGIN}${code}})`;
    modules[id] = [text.length, body.length, line];
    sections.push({ offset: { line, column: BEGIN.length }, map });
    text += `${body}\n`;
    line += body.split("\n").length;
  }
  const hash = createHash("sha256").update(text).digest("hex").slice(0, 12);
  return { name: `${program}-${hash}.js`, modules, text, map: JSON.stringify({ version: 3, sections }) };
}

async function buildProgram(name, entry, define) {
  const { outputFiles, metafile } = await bundle(name, entry, define);
  const texts = new Map(outputFiles.map(({ path, text }) => [`dist/${basename(path)}`, text]));
  const program = `dist/${name}.js`;
  const others = Object.keys(metafile.outputs).filter((path) => path.endsWith(".js") && path !== program);
  const file = fileOf(name, await Promise.all([program, ...others].map((path) => moduleOf(path, texts))));
  const loader = readFileSync(join(import.meta.dirname, "loader.cjs"), "utf8");
  const PROGRAM = JSON.stringify({ name: file.name, modules: file.modules });
  const { code } = await transform(loader, { define: { PROGRAM }, ...COMPACT });
  replaceFile(`${file.name}.map`, file.map);
  replaceFile(file.name, file.text);
  replaceFile(`${name}.cjs`, code);
  return { name, file, inputs: Object.keys(metafile.inputs) };
}

/** @returns what was built: for each program its name and the number of bytes. */
export async function buildPrograms() {
  const since = Date.now();
  mkdirSync(dist, { recursive: true });
  const page = await buildPage(builtIn());
  const define = { ...builtIn(), __OVN_IC_PAGE__: JSON.stringify(JSON.stringify(page.parts)) };
  const built = await Promise.all(
    Object.entries(programs).map(([name, entry]) => buildProgram(name, entry, define)),
  );
  const inputs = [...page.inputs, ...built.flatMap((program) => program.inputs)];
  replaceFile("THIRD-PARTY-LICENSES.txt", licensesOf(inputs));
  const names = built.map(({ file }) => file.name);
  for (const file of readdirSync(dist)) {
    const isOld = /-[0-9a-f]{12}\.js/.test(file) && !names.some((name) => file.startsWith(name));
    if (isOld) rmSync(join(dist, file), { force: true });
  }
  rememberBuild(since, inputs, [...names, ...built.map(({ name }) => `${name}.cjs`)]);
  return built.map(({ name, file }) => ({ name, bytes: file.text.length }));
}
