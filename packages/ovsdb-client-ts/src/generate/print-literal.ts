/** Prints values as TypeScript literals: on one line if they fit, otherwise one member per line. */

/** A JSON value from a schema. The value cannot contain bigints. */
export type Literal = string | number | boolean | readonly Literal[] | { readonly [key: string]: Literal };

/** Returns the comment for the member at a path such as "tables.NB_Global.columns.name". */
export type CommentLookup = (path: string) => string | undefined;

/** Maximum line width of the generated module. */
export const MAX_LINE_WIDTH = 110;

const IDENTIFIER = /^[A-Za-z_$][\w$]*$/;

/**
 * An object is always printed with one member per line if its nesting depth is less than this limit. This
 * layout makes tables and columns easy to find.
 */
const MULTILINE_DEPTH = 4;

/**
 * Formats a value as a TypeScript literal.
 *
 * @param startColumn number of characters already on the first line
 */
export function printLiteral(value: Literal, commentAt: CommentLookup, startColumn: number): string {
  return printValue(value, { commentAt, path: "", depth: 0, startColumn });
}

interface PrintContext {
  readonly commentAt: CommentLookup;
  readonly path: string;
  readonly depth: number;
  readonly startColumn: number;
}

function printValue(value: Literal, context: PrintContext): string {
  const { commentAt, path, depth, startColumn } = context;
  if (typeof value !== "object") return JSON.stringify(value);
  const flat = printFlat(value);
  const isOpen = !Array.isArray(value) && depth < MULTILINE_DEPTH && flat !== "{}";
  // The comparison uses `<` rather than `<=`, to leave room for a trailing comma on the line.
  if (!isOpen && startColumn + flat.length < MAX_LINE_WIDTH) return flat;
  const indent = "  ".repeat(depth + 1);
  const end = `\n${"  ".repeat(depth)}`;
  if (Array.isArray(value)) {
    const parts = value.map((element: Literal) => {
      const text = printValue(element, { commentAt, path, depth: depth + 1, startColumn: indent.length });
      return `\n${indent}${text},`;
    });
    return `[${parts.join("")}${end}]`;
  }
  const members = Object.entries(value).map(([key, member]) => {
    const name = printKey(key);
    const inner = path === "" ? key : `${path}.${key}`;
    const comment = commentAt(inner);
    const above = comment === undefined ? "" : printComment(comment, indent);
    const text = printValue(member, {
      commentAt,
      path: inner,
      depth: depth + 1,
      startColumn: indent.length + name.length + 2,
    });
    return `\n${above}${indent}${name}: ${text},`;
  });
  return `{${members.join("")}${end}}`;
}

function printFlat(value: Literal): string {
  if (typeof value !== "object") return JSON.stringify(value);
  if (Array.isArray(value)) return `[${value.map(printFlat).join(", ")}]`;
  const members = Object.entries(value).map(([key, member]) => `${printKey(key)}: ${printFlat(member)}`);
  return members.length === 0 ? "{}" : `{ ${members.join(", ")} }`;
}

function printKey(key: string): string {
  return IDENTIFIER.test(key) ? key : JSON.stringify(key);
}

/** Formats text as a word-wrapped doc comment with a trailing newline. */
export function printComment(text: string, indent: string): string {
  const safe = text.replaceAll("*/", "* /");
  if (!safe.includes("\n") && indent.length + safe.length + 7 <= MAX_LINE_WIDTH)
    return `${indent}/** ${safe} */\n`;
  const lines = safe.split("\n").flatMap((line) => wrapLine(line, MAX_LINE_WIDTH - indent.length - 3));
  return `${indent}/**\n${lines.map((line) => `${indent} * ${line}`.trimEnd()).join("\n")}\n${indent} */\n`;
}

function wrapLine(line: string, width: number): string[] {
  const lines: string[] = [];
  let current = "";
  for (const word of line.split(" ")) {
    if (current !== "" && current.length + 1 + word.length > width) {
      lines.push(current);
      current = word;
    } else current = current === "" ? word : `${current} ${word}`;
  }
  return [...lines, current];
}
