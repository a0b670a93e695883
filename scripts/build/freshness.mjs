// Whether the programs in dist are those that the sources would give: what they were built of is kept in
// dist/built-of.json, so that tests don't build what is there.
import { existsSync, readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";

const root = join(import.meta.dirname, "../..");
const list = join(root, "dist/built-of.json");

/** What the build reads itself, and what has an influence though no module imports it. */
function others() {
  const directories = ["scripts/build", "src/core/doctor/checks"];
  const files = directories.flatMap((one) =>
    readdirSync(join(root, one), { recursive: true }).map((name) => join(one, name)),
  );
  return [...directories, ...files, "package.json", "package-lock.json"];
}

/**
 * @param {number} since milliseconds since 1970, when the build began
 * @param {string[]} inputs modules, by their paths in the repository
 * @param {string[]} outputs files in dist
 */
export function rememberBuild(since, inputs, outputs) {
  const files = inputs.filter((path) => existsSync(join(root, path)));
  writeFileSync(list, JSON.stringify({ node: process.version, since, files, outputs }));
}

/** @returns {boolean} */
export function isBuilt() {
  if (!existsSync(list)) return false;
  const { node, since, files, outputs } = JSON.parse(readFileSync(list, "utf8"));
  const isOlder = (path) => (statSync(join(root, path), { throwIfNoEntry: false })?.mtimeMs ?? since) < since;
  return (
    node === process.version &&
    outputs.every((name) => existsSync(join(root, "dist", name))) &&
    [...files, ...others()].every(isOlder)
  );
}
