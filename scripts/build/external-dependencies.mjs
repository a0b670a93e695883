// An esbuild plugin that makes the programs load their dependencies from node_modules, so that users can update
// them.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { generateLazyModule } from "./lazy-builtins.mjs";

const root = join(import.meta.dirname, "../..");
const readManifest = (directory) => JSON.parse(readFileSync(join(root, directory, "package.json"), "utf8"));
const { dependencies, bundleDependencies } = readManifest(".");

/**
 * The OVSDB client is compiled into the programs. It is released as a part of this package, so it cannot be updated
 * separately, and loading its modules one by one would slow down every command.
 */
const EXTERNAL_PACKAGES = Object.keys(dependencies).filter((name) => !bundleDependencies.includes(name));

/**
 * The packages that are loaded on the first use of an export, because their callers are synchronous and cannot use
 * `import()`. Each must have a CommonJS build.
 */
const LAZY_PACKAGES = ["smol-toml"];

/** @type {import("esbuild").Plugin} */
export const keepDependenciesExternal = {
  name: "keep-dependencies-external",
  setup({ onResolve, onLoad }) {
    onResolve({ filter: /^[@a-z]/ }, ({ path, namespace }) => {
      const name = EXTERNAL_PACKAGES.find((candidate) => `${path}/`.startsWith(`${candidate}/`));
      if (name === undefined) return undefined;
      if (namespace !== "file") return { path, external: true };
      if (LAZY_PACKAGES.includes(name)) return { path, namespace: "lazy-package" };
      if (readManifest(`node_modules/${name}`).type === "module") return { path, external: true };
      // `require` is faster than `import`, for which Node.js first scans a CommonJS module for its exports.
      return { path, namespace: "commonjs-package" };
    });
    onLoad({ filter: /.*/, namespace: "commonjs-package" }, ({ path }) => ({
      contents: `module.exports = require(${JSON.stringify(path)});`,
    }));
    onLoad({ filter: /.*/, namespace: "lazy-package" }, async ({ path }) => ({
      contents: await generateLazyModule(path),
    }));
  },
};
