import type { ErrorObject } from "ajv/dist/2020.js";
import { Ajv2020 } from "ajv/dist/2020.js";
import { isMap, isNode, isScalar, LineCounter, parseDocument, visit } from "yaml";
import type { Manifest } from "#core/operations/manifest/index";
import { findClosestMatch } from "#core/util/nearest";
import schema from "../../../json-schema/interconnection.json" with { type: "json" };
import { readInputFile, readStandardInput } from "../shared/files.ts";
import { CommandError } from "../shared/index.ts";

/**
 * Reads and validates a YAML or JSON manifest.
 *
 * @param file a path, or "-" for stdin
 * @throws CommandError with the line and column of each error
 */
export async function readManifest(file: string): Promise<Manifest> {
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
  const validate = new Ajv2020({
    allErrors: true,
    allowUnionTypes: true,
    verbose: true,
  }).compile<Manifest>(schema);
  if (validate(content)) return content;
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
    const found = path.length === 0 ? document.contents : document.getIn(path, true);
    const keys = isMap(found) ? found.items.map(({ key }) => key) : [];
    const node = keys.find((key) => isScalar(key) && String(key.value) === unknown) ?? found;
    const reason = unknown === null ? describeSchemaError(error) : describeUnknownKey(unknown, error);
    return `${at((isNode(node) && node.range?.[0]) || 0)}: ${path.length === 0 ? "" : `${path.join(".")}: `}${reason}`;
  });
  throw new CommandError([...new Set(messages)].join("\n"));
}

function describeUnknownKey(key: string, { parentSchema }: ErrorObject): string {
  const closest = findClosestMatch(key, Object.keys(parentSchema?.["properties"] ?? {}));
  return `unknown key "${key}"${closest === undefined ? "" : `; did you mean "${closest}"?`}`;
}

function describeSchemaError({ keyword, message = "", params, parentSchema }: ErrorObject): string {
  if (keyword === "const") return `must be ${JSON.stringify(params["allowedValue"])}`;
  if (keyword === "pattern" && typeof parentSchema?.["description"] === "string")
    return `must be ${parentSchema["description"]}`;
  if (keyword === "type" && params["type"] === "object")
    return "must be a mapping (see `ovn-icctl export` for an example)";
  if (keyword === "minItems") return "must not be an empty list; use null to unset the key";
  return message;
}
