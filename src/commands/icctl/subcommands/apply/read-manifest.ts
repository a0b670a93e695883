import { readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import { createReadError, nameInputFile, readInputText, STANDARD_STREAM } from "#commands/icctl/files/files";
import { CommandError } from "#commands/shared/index";
import { INPUT_LIMITS } from "#core/util/input-limits";
import { getManifestName } from "#operations/manifest/manifest";
import { parseManifest } from "#operations/manifest/parse-manifest";
import { parseYamlDocuments } from "./yaml-documents.ts";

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
  const sources: Awaited<ReturnType<typeof readManifestFile>> = [];
  // A directory can have more files than the process can open at once.
  for (const file of files) for (const source of await readManifestFile(file)) sources.push(source);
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
    if (path === STANDARD_STREAM || !statSync(path).isDirectory()) return [path];
    names = readdirSync(path).filter((name) => /^[^.].*\.(ya?ml|json)$/i.test(name));
  } catch (error) {
    throw createReadError(path, error);
  }
  if (names.length === 0) throw new CommandError(`${path}: the directory has no .yaml, .yml or .json file`);
  return names.sort().map((name) => join(path, name));
}

/**
 * Reads and validates the manifests of a YAML or JSON file, one for each document.
 *
 * @param file a path, or "-" for stdin
 * @throws ProblemError with the line and column of each error
 */
async function readManifestFile(file: string) {
  const documents = parseYamlDocuments(await readInputText(file, INPUT_LIMITS.manifest), file);
  // A template that has failed can leave an empty file.
  if (documents.length === 0)
    throw new CommandError(`${nameInputFile(file)}: contains no manifest`, {
      hints: ["to remove all objects of a manifest, keep its version and name"],
    });
  return documents.map(({ value, locate }) => ({ manifest: parseManifest(value, locate), locate }));
}
