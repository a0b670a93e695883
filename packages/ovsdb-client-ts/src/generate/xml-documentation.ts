/**
 * Extracts table and column descriptions from the XML sources of the Open vSwitch and OVN manual pages
 * (`vswitch.xml`, `ovn-nb.xml`). Only the first paragraph of each description is kept. For a map key, only
 * the first sentence is kept.
 */
import { SchemaError } from "../support/errors.ts";

export interface SchemaDocumentation {
  /** Descriptions keyed by "TABLE" or "TABLE.COLUMN". */
  readonly texts: ReadonlyMap<string, string>;
}

type Attributes = ReadonlyMap<string, string>;
type XmlToken =
  | {
      readonly kind: "open";
      readonly name: string;
      readonly attributes: Attributes;
      readonly selfClosing: boolean;
    }
  | { readonly kind: "close"; readonly name: string }
  | { readonly kind: "text"; readonly text: string };

const MARKUP = /<!--[\s\S]*?-->|<\?[\s\S]*?\?>|<!\[CDATA\[([\s\S]*?)\]\]>|<(\/?)([\w:-]+)([^<>]*?)(\/?)>/g;
const ATTRIBUTE = /([\w:-]+)\s*=\s*(?:"([^"]*)"|'([^']*)')/g;
const ENTITIES: Readonly<Record<string, string>> = { lt: "<", gt: ">", amp: "&", quot: '"', apos: "'" };

/** Elements that end a paragraph. */
const BLOCK_ELEMENTS = new Set([
  "p",
  "dl",
  "dt",
  "dd",
  "ul",
  "ol",
  "li",
  "pre",
  "diagram",
  "group",
  "column",
  "table",
]);

/**
 * Parses a database's XML documentation.
 *
 * @throws SchemaError if the documentation describes no tables.
 */
export function parseDocumentation(xml: string): SchemaDocumentation {
  const texts = new Map<string, string>();
  let table = "";
  let column: { readonly name: string; readonly key: string | undefined } | null = null;
  // Track column groups, because the text that introduces a group is not part of the table's description.
  let groups = 0;
  let text = "";
  const flushParagraph = () => {
    const paragraph = text.replace(/\s+/g, " ").trim();
    text = "";
    if (paragraph === "" || table === "" || (column === null && groups > 0)) return;
    const path = column === null ? table : `${table}.${column.name}`;
    const known = texts.get(path);
    if (column?.key !== undefined) {
      const line = `- \`${column.key}\`: ${firstSentence(paragraph)}`;
      // Keep only the first paragraph of each key's description.
      if (known?.includes(`- \`${column.key}\`: `) !== true)
        texts.set(path, known === undefined ? line : `${known}\n${line}`);
    } else if (known === undefined) texts.set(path, paragraph);
  };
  for (const token of tokenizeXml(xml)) {
    if (token.kind === "text") {
      text += token.text;
      continue;
    }
    if (BLOCK_ELEMENTS.has(token.name)) flushParagraph();
    if (token.name === "group") groups += token.kind === "open" ? 1 : -1;
    if (token.kind === "close") {
      if (token.name === "column") column = null;
      else if (token.name === "table") table = "";
    } else if (token.name === "table") table = token.attributes.get("name") ?? "";
    else if (token.name === "column" && !token.selfClosing)
      column = { name: token.attributes.get("name") ?? "", key: token.attributes.get("key") };
    else if (token.name === "ref") text += formatReference(token.attributes);
  }
  if (texts.size === 0)
    throw new SchemaError("no tables found in the documentation: expected XML such as ovn-nb.xml");
  return { texts };
}

function* tokenizeXml(xml: string): IterableIterator<XmlToken> {
  let end = 0;
  for (const match of xml.matchAll(MARKUP)) {
    const [all, raw, slash, name, attributes = "", selfClosing] = match;
    if (match.index > end) yield { kind: "text", text: decodeEntities(xml.slice(end, match.index)) };
    end = match.index + all.length;
    if (raw !== undefined) yield { kind: "text", text: raw };
    if (name === undefined) continue;
    if (slash === "/") yield { kind: "close", name };
    else
      yield { kind: "open", name, attributes: parseAttributes(attributes), selfClosing: selfClosing === "/" };
  }
}

function parseAttributes(text: string): Attributes {
  return new Map(
    [...text.matchAll(ATTRIBUTE)].map(([, name = "", double, single]) => [
      name,
      decodeEntities(double ?? single ?? ""),
    ]),
  );
}

function decodeEntities(text: string): string {
  return text.replace(/&(\w+);/g, (all, name: string) => ENTITIES[name] ?? all);
}

/**
 * Formats a reference such as `<ref table="T" column="c" key="k"/>`. As in the manual pages, only the most
 * specific name in the reference is printed.
 */
function formatReference(attributes: Attributes): string {
  const [table, column, key, db] = ["table", "column", "key", "db"].map((name) => attributes.get(name));
  const inner = key === undefined ? (column ?? table) : `${column}:${key}`;
  return `\`${inner ?? db ?? ""}\``;
}

function firstSentence(text: string): string {
  return /^.*?[.:](?= [A-Z]|$)/.exec(text)?.[0] ?? text;
}
