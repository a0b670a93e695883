// Collects the licenses that must be distributed with bundled code.
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";

const root = join(import.meta.dirname, "../..");

/** The separately licensed components that are included in each package. */
const WITHIN = {
  "@hpcc-js/wasm-graphviz": [
    { name: "Graphviz", license: "EPL-1.0", file: "graphviz.txt" },
    { name: "Expat", license: "MIT", file: "expat.txt" },
  ],
};

/**
 * Lists the installed packages that contain the given modules.
 *
 * @param {string[]} inputs module paths relative to the repository, from esbuild's metafile
 */
export function listBundledPackages(inputs) {
  const directories = inputs.flatMap((path) => /^.*node_modules\/(?:@[^/]+\/)?[^/]+/.exec(path)?.[0] ?? []);
  return [...new Set(directories)].sort().map((path) => {
    const { name, version, license } = JSON.parse(readFileSync(join(root, path, "package.json"), "utf8"));
    return { path, name, version, license, parts: WITHIN[name] ?? [] };
  });
}

/**
 * Returns the license texts of the bundled packages.
 *
 * @param {string[]} inputs module paths relative to the repository, from esbuild's metafile
 */
export function formatLicenses(inputs) {
  return listBundledPackages(inputs)
    .flatMap(({ path, name, version, license, parts }) => {
      const file = readdirSync(join(root, path)).find((entry) => /^licen[cs]e/i.test(entry));
      if (file === undefined) throw new Error(`${path} is bundled, but has no license file`);
      const own = `${name} ${version} (${license})\n\n${readFileSync(join(root, path, file), "utf8").trim()}\n`;
      const inner = parts.map((part) => {
        const text = readFileSync(join(import.meta.dirname, "licenses", part.file), "utf8").trim();
        return `${part.name}, in ${name} (${part.license})\n\n${text}\n`;
      });
      return [own, ...inner];
    })
    .join("\n----\n\n");
}
