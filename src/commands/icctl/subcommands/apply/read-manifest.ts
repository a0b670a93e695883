import { readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import { isMap, isNode, isScalar, LineCounter, parseDocument, visit } from "yaml";
import { createReadError, readInputFile, readStandardInput } from "#commands/icctl/files/files";
import { CommandError } from "#commands/shared/index";
import { getManifestName, MAP_COLUMNS } from "#operations/manifest/manifest";
import { parseManifest } from "#operations/manifest/parse-manifest";

/**
 * Reads files and directories, and returns the manifests with the options that depend on their source.
 *
 * @param isDeletion refuses a directory, because one missing file name would remove all tenants
 */
export async function readManifests(paths: readonly string[], isDeletion = false) {
  const files = paths.flatMap(listManifestFiles);
  const directory = paths.find((path) => !files.includes(path));
  if (isDeletion && directory !== undefined)
    throw new CommandError(`${directory}: --delete does not accept a directory`, {
      hints: ["name the file of each manifest to delete"],
    });
  const sources = await Promise.all(files.map(readManifest));
  return {
    manifests: sources.map(({ manifest }) => manifest),
    reportOtherOwners: directory !== undefined,
    locate: (name: string, ...path: string[]) =>
      sources
        .flatMap(({ manifest, locate }) => (getManifestName(manifest) === name ? locate(path) : []))
        .join(", "),
  };
}

function listManifestFiles(path: string): string[] {
  let names: string[];
  try {
    if (path === "-" || !statSync(path).isDirectory()) return [path];
    names = readdirSync(path).filter((name) => /^[^.].*\.(ya?ml|json)$/.test(name));
  } catch (error) {
    throw createReadError(path, error);
  }
  if (names.length === 0) throw new CommandError(`${path}: the directory has no .yaml, .yml or .json file`);
  return names.sort().map((name) => join(path, name));
}

/**
 * Reads and validates a YAML or JSON manifest.
 *
 * @param file a path, or "-" for stdin
 * @throws ProblemError with the line and column of each error
 */
async function readManifest(file: string) {
  const bytes = file === "-" ? await readStandardInput() : readInputFile(file);
  const lines = new LineCounter();
  const document = parseDocument(bytes.toString("utf8"), {
    lineCounter: lines,
    prettyErrors: false,
    stringKeys: true,
  });
  const at = (offset: number) => {
    const { line, col } = lines.linePos(offset);
    return `${file}:${line}:${col}`;
  };
  const [error] = document.errors;
  if (error !== undefined) throw new CommandError(`${at(error.pos[0])}: ${error.message}`);
  // YAML parses 010 as 10 and 1.10 as 1.1. Keep the original text, because such values may be names or tags.
  visit(document, {
    Scalar(_key, node) {
      if (typeof node.value === "number" && String(node.value) !== node.source) node.value = node.source;
    },
    // YAML parses a missing value as null, so an unset variable in a template would remove a filter. In `{key: A,B}`,
    // B is such a key too.
    Pair(_key, { key: column, value: map }) {
      if (!MAP_COLUMNS.includes(String(column)) || !isMap(map)) return;
      const key = map.items.find(({ value }) => isMissing(value))?.key;
      if (isScalar(key))
        throw new CommandError(
          `${at(key.range?.[0] ?? 0)}: key "${key}" has no value; write a list as [A, B], or use null to unset the key`,
        );
    },
  });
  const locate = (path: readonly string[]): string => {
    if (path.length === 0) return at(0);
    const parent = document.getIn(path.slice(0, -1), true);
    const keys = isMap(parent) ? parent.items.map(({ key }) => key) : [];
    const node = keys.find((key) => isScalar(key) && key.value === path.at(-1)) ?? document.getIn(path, true);
    return isNode(node) && node.range ? at(node.range[0]) : locate(path.slice(0, -1));
  };
  return { manifest: parseManifest(document.toJS(), locate), locate };
}

/** Distinguishes a value that was not written from an explicit `null`. */
function isMissing(node: unknown): boolean {
  return node === null || (isScalar(node) && node.value === null && node.source === "");
}
