import { readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import type { ErrorObject } from "ajv/dist/2020.js";
import { Ajv2020 } from "ajv/dist/2020.js";
import { isMap, isNode, isScalar, LineCounter, parseDocument, visit } from "yaml";
import { CommandError } from "#commands/shared/index";
import { findClosestMatch } from "#core/util/nearest";
import type { Manifest } from "#operations/manifest/index";
import { getManifestName } from "#operations/manifest/manifest";
import schema from "../../../../json-schema/interconnection.json" with { type: "json" };
import { createReadError, readInputFile, readStandardInput } from "../shared/files.ts";

const validate = new Ajv2020({ allErrors: true, allowUnionTypes: true, verbose: true }).compile<Manifest>(
  schema,
);

/** Reads files and directories, and returns the manifests with the options that depend on their source. */
export async function readManifests(paths: readonly string[]) {
  const files = paths.flatMap(listManifestFiles);
  const sources = await Promise.all(files.map(readManifest));
  return {
    manifests: sources.map(({ manifest }) => manifest),
    reportOtherOwners: paths.some((path) => !files.includes(path)),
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
 * @throws CommandError with the line and column of each error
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
  });
  const content: unknown = document.toJS();
  const locate = (path: readonly string[]): string => {
    if (path.length === 0) return at(0);
    const parent = document.getIn(path.slice(0, -1), true);
    const keys = isMap(parent) ? parent.items.map(({ key }) => key) : [];
    const node = keys.find((key) => isScalar(key) && key.value === path.at(-1)) ?? document.getIn(path, true);
    return isNode(node) && node.range ? at(node.range[0]) : locate(path.slice(0, -1));
  };
  if (validate(content)) return { manifest: content, locate };
  // Drop errors for the JSON Schema keyword "if", because they only repeat the error from the "then" or
  // "else" branch.
  const errors = (validate.errors ?? []).filter(({ keyword }) => keyword !== "if");
  const messages = errors.map((error) => {
    const { instancePath, params } = error;
    const path = instancePath
      .split("/")
      .slice(1)
      .map((part) => part.replaceAll("~1", "/").replaceAll("~0", "~"));
    const unknown = "additionalProperty" in params ? String(params["additionalProperty"]) : null;
    const reason = unknown === null ? describeSchemaError(error) : describeUnknownKey(unknown, error);
    return `${locate(unknown === null ? path : [...path, unknown])}: ${path.length === 0 ? "" : `${path.join(".")}: `}${reason}`;
  });
  throw new CommandError([...new Set(messages)].join("\n"));
}

function describeUnknownKey(key: string, { parentSchema }: ErrorObject): string {
  const closest = findClosestMatch(key, Object.keys(parentSchema?.["properties"] ?? {}));
  return `unknown key "${key}"${closest === undefined ? "" : `; did you mean "${closest}"?`}`;
}

function describeSchemaError({ keyword, message = "", params, parentSchema }: ErrorObject): string {
  if (keyword === "const") return `must be ${JSON.stringify(params["allowedValue"])}`;
  if (keyword === "enum") return `must be one of ${params["allowedValues"].join(", ")}`;
  if (keyword === "pattern" && typeof parentSchema?.["description"] === "string")
    return `must be ${parentSchema["description"]}`;
  if (keyword === "type" && params["type"] === "object")
    return "must be a mapping (see `ovn-icctl export` for an example)";
  if (keyword === "minItems") return "must not be an empty list; use null to unset the key";
  return message;
}
