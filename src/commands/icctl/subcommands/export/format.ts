// Formats a manifest as YAML. This is a separate module so that the YAML library is loaded only when needed.

import { Document, visit } from "yaml";

/** The characters that YAML 1.1 reads as a line break, or accepts only as an escape sequence. */
const NEEDS_ESCAPE = /[\u007f-\u009f\u2028\u2029\ufeff\ufffe\uffff]/g;

/**
 * The strings that PyYAML changes or rejects, although the library's `compat` option leaves them unquoted: the value
 * key `=`, a text with a tab or a line break, and a timestamp with any time zone.
 */
const NEEDS_QUOTES = /^=$|[\t\n]|^\d{4}-\d\d?-\d\d?[Tt ]/;

/**
 * Formats a manifest so that readers of YAML 1.1 and 1.2 get the same values. It has no anchors and aliases, through
 * which an edit of one object would change others.
 */
export function toYaml(manifest: object): string {
  const document = new Document(manifest, { aliasDuplicateObjects: false, compat: "yaml-1.1" });
  visit(document, {
    Scalar(_key, node) {
      const { value } = node;
      if (typeof value === "string" && (NEEDS_QUOTES.test(value) || value.search(NEEDS_ESCAPE) >= 0))
        node.type = "QUOTE_DOUBLE";
    },
  });
  return document
    .toString({ lineWidth: 0, doubleQuotedAsJSON: true })
    .replace(NEEDS_ESCAPE, (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`);
}
