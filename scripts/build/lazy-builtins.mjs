// An esbuild plugin that defers loading each slow built-in module until one of the module's exports is used.
// The slow modules include node:fs, because importing node:fs from an ES module also loads the streams and
// promises APIs.
const lazyBuiltins = [
  "node:child_process",
  "node:crypto",
  "node:fs",
  "node:inspector",
  "node:net",
  "node:os",
  "node:readline/promises",
  "node:tls",
  "node:tty",
  "node:zlib",
];

/** @type {import("esbuild").Plugin} */
export const loadBuiltinsLazily = {
  name: "load-builtins-lazily",
  setup({ onResolve, onLoad }) {
    onResolve({ filter: /^node:/ }, ({ path, namespace }) => {
      if (namespace === "lazy-builtin") return { path, external: true };
      return lazyBuiltins.includes(path) ? { path, namespace: "lazy-builtin" } : undefined;
    });
    onLoad({ filter: /.*/, namespace: "lazy-builtin" }, async ({ path }) => ({
      contents: await generateLazyModule(path),
    }));
  },
};

/** Returns the source of a module whose named exports call `require(specifier)` when they are used. */
export async function generateLazyModule(specifier) {
  const names = Object.keys(await import(specifier)).filter((name) => name !== "default");
  const load = `require(${JSON.stringify(specifier)})`;
  const define = `Object.defineProperty(exports, name, { enumerable: true, get: () => ${load}[name] })`;
  return `for (const name of ${JSON.stringify(names)}) ${define};`;
}
