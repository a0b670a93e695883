/** Parses the YAML or JSON documents of a manifest file. */

import type { Document, ErrorCode, Node, Pair, YAMLMap } from "yaml";
import {
  isAlias,
  isCollection,
  isMap,
  isNode,
  isPair,
  isScalar,
  isSeq,
  LineCounter,
  parseAllDocuments,
  visit,
} from "yaml";
import { CommandError } from "#commands/shared/index";
import { INPUT_LIMITS } from "#core/util/input-limits";
import { MAP_COLUMNS } from "#operations/manifest/manifest";

/** A document as plain data. */
export interface YamlDocument {
  readonly value: unknown;
  /** Returns `FILE:LINE:COLUMN` for a path of keys, or for its nearest ancestor in the text. */
  locate(path: readonly string[]): string;
}

/** A manifest needs fewer than 10 levels. */
const MAX_DEPTH = 100;
const TOO_DEEP = `nested more than ${MAX_DEPTH} levels deep`;
/** Replaces the library's messages that refer to its own workings. */
const MESSAGES: Partial<Record<ErrorCode, string>> = {
  RESOURCE_EXHAUSTION: TOO_DEEP,
  NON_STRING_KEY:
    "a key must be a string; if this is a template variable such as {{ name }}, render the template first",
};
/** The size that is charged for each node that an alias repeats, unless its text is longer. */
const MIN_NODE_BYTES = 16;
const MERGE_KEY = "<<";

/**
 * Parses all documents of a file, except the empty ones.
 *
 * @param file the name for messages
 * @throws CommandError with the line and column of the first error
 */
export function parseYamlDocuments(text: string, file: string): YamlDocument[] {
  const lineCounter = new LineCounter();
  // Concatenated files keep their byte order marks, which the library skips only at the start.
  const documents = parseAllDocuments(text.replace(/^\ufeff/gm, ""), {
    lineCounter,
    prettyErrors: false,
    // The default depends on the %YAML directive, and version 1.1 would read `no` as false.
    schema: "core",
    stringKeys: true,
    merge: true,
    resolveKnownTags: false,
    // The library compares each key with all earlier ones, which is quadratic.
    uniqueKeys: false,
  });
  const at = (offset = 0) => {
    const { line, col } = lineCounter.linePos(offset);
    return `${file}:${line}:${col}`;
  };
  const normalizer = new Normalizer(
    (node, message) => new CommandError(`${at(node.range?.[0])}: ${message}`),
  );
  return documents.flatMap((document) => {
    // The library only warns of an unknown tag, and then uses the tag's argument as the value.
    const [error] = [
      ...document.errors,
      ...document.warnings.filter(({ code }) => code === "TAG_RESOLVE_FAILED"),
    ];
    if (error !== undefined)
      throw new CommandError(`${at(error.pos[0])}: ${MESSAGES[error.code] ?? error.message}`);
    if (isMissing(document.contents)) return [];
    normalizer.normalize(document);
    return { value: document.toJS(), locate: (path: readonly string[]) => at(findOffset(document, path)) };
  });
}

function findOffset(document: Document, path: readonly string[]): number | undefined {
  if (path.length === 0) return document.contents?.range?.[0];
  const parent = document.getIn(path.slice(0, -1), true);
  const keys = isMap(parent) ? parent.items.map(({ key }) => key) : [];
  const node = keys.find((key) => isScalar(key) && key.value === path.at(-1)) ?? document.getIn(path, true);
  return isNode(node) && node.range ? node.range[0] : findOffset(document, path.slice(0, -1));
}

/**
 * Validates the nodes of a file's documents, and replaces each alias with its target. The library limits the number
 * of aliases instead of their size, and searches the document once for each.
 */
class Normalizer {
  readonly #createError: (node: Node, message: string) => Error;
  #repeatedBytes = 0;

  constructor(createError: (node: Node, message: string) => Error) {
    this.#createError = createError;
  }

  normalize(document: Document): void {
    const [anchors, seen] = [new Map<string, Node>(), new Set<Node>()];
    visit(document, (_key, node, ancestors) => {
      if (isPair(node)) return this.#checkPair(node, ancestors, anchors);
      if (!isNode(node)) return undefined;
      if (ancestors.length > MAX_DEPTH && ancestors.filter(isCollection).length > MAX_DEPTH)
        this.#refuse(node, `${TOO_DEEP}, or an alias refers to its parent`);
      if (isAlias(node))
        return anchors.get(node.source) ?? this.#refuse(node, `unknown alias *${node.source}`);
      if (seen.has(node)) return this.#countRepetition(node);
      seen.add(node);
      if (node.anchor !== undefined) anchors.set(node.anchor, node);
      if (isMap(node)) this.#requireUniqueKeys(node);
      // YAML parses 010 as 10 and 1.10 as 1.1. Keep the original text, because such values may be names or tags.
      if (isScalar(node) && typeof node.value === "number" && String(node.value) !== node.source)
        node.value = node.source;
      return undefined;
    });
  }

  #countRepetition(node: Node): undefined {
    this.#repeatedBytes += Math.max(MIN_NODE_BYTES, isScalar(node) ? String(node.value).length : 0);
    if (this.#repeatedBytes > INPUT_LIMITS.manifest)
      this.#refuse(
        node,
        `the aliases expand to more than the limit of ${INPUT_LIMITS.manifest / 2 ** 20} MiB`,
      );
  }

  #requireUniqueKeys({ items }: YAMLMap): void {
    const names = new Set<unknown>();
    for (const { key } of items) {
      if (!isScalar(key)) continue;
      if (names.has(key.value)) this.#refuse(key, `duplicate key "${key}"`);
      names.add(key.value);
    }
  }

  #checkPair(
    { key, value }: Pair,
    ancestors: readonly unknown[],
    anchors: ReadonlyMap<string, Node>,
  ): undefined {
    if (!isScalar(key)) return;
    if (key.value === MERGE_KEY && key.type === "PLAIN") {
      const resolve = (node: unknown) => (isAlias(node) ? anchors.get(node.source) : node);
      const source = resolve(value);
      if (!(isSeq(source) ? source.items : [source]).map(resolve).every(isMap))
        this.#refuse(key, `the value of ${MERGE_KEY} must be a mapping, or the alias of an earlier mapping`);
    }
    if (!isMissing(value)) return;
    // YAML parses a missing value as null, so an unset variable in a template would remove a filter. In `{key: A,B}`,
    // B is such a key too.
    const column = ancestors.filter(isPair).findLast((pair) => String(pair.key) !== MERGE_KEY)?.key;
    if (MAP_COLUMNS.includes(String(column)))
      this.#refuse(key, `key "${key}" has no value; write a list as [A, B], or use null to unset the key`);
  }

  #refuse(node: Node, message: string): never {
    throw this.#createError(node, message);
  }
}

/** Distinguishes a value that was not written from an explicit `null`. */
function isMissing(node: unknown): boolean {
  return node === null || (isScalar(node) && node.value === null && node.source === "");
}
