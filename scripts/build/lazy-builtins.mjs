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
    onLoad({ filter: /.*/, namespace: "lazy-builtin" }, async ({ path }) => {
      const names = Object.keys(await import(path)).filter((name) => name !== "default");
      const load = `require(${JSON.stringify(path)})`;
      const define = `Object.defineProperty(exports, name, { enumerable: true, get: () => ${load}[name] })`;
      return { contents: `for (const name of ${JSON.stringify(names)}) ${define};`, loader: "js" };
    });
  },
};
