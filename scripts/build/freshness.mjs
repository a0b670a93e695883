// Records the build inputs in dist/built-of.json, so that tests can skip the build when dist is up to date.
import { existsSync, readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";

const root = join(import.meta.dirname, "../..");
const list = join(root, "dist/built-of.json");

/** Lists the build inputs that are not imported by any module. */
function others() {
  const directories = ["scripts/build", "src/analysis/doctor/checks"];
  const files = directories.flatMap((directory) =>
    readdirSync(join(root, directory), { recursive: true }).map((name) => join(directory, name)),
  );
  return [...directories, ...files, "package.json", "package-lock.json"];
}

/**
 * @param {number} since start of the build, in milliseconds since the epoch
 * @param {string[]} inputs module paths relative to the repository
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
