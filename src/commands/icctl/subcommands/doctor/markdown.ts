import type { MarkedToken, Token } from "marked";
import { lexer } from "marked";
import type { TerminalPalette } from "#commands/shared/colors";
import { wrapText } from "#commands/shared/format/wrap";

/**
 * Maximum line width, because long lines of prose are hard to read. The limit also applies when the output is
 * a file or a pipe.
 */
const MAX_PAGE_COLUMNS = 80;

/** Renders Markdown as text that looks like a manual page. Code is never wrapped. */
export function renderMarkdown(markdown: string, palette: TerminalPalette): string {
  const columns = Math.min(palette.columns, MAX_PAGE_COLUMNS);
  const renderInline = (tokens: readonly Token[]): string =>
    (tokens as MarkedToken[])
      .map((token) => {
        if (token.type === "strong") return palette.heading(renderInline(token.tokens));
        if (token.type === "escape") return token.text;
        // Keep the backticks around inline code, because they show where a command ends.
        return "tokens" in token && token.tokens !== undefined ? renderInline(token.tokens) : token.raw;
      })
      .join("")
      .replace(/\s*\n\s*/g, " ");
  const renderBlock = (token: MarkedToken): string => {
    switch (token.type) {
      case "heading":
        return palette.heading(renderInline(token.tokens));
      case "paragraph":
        return `  ${wrapText(renderInline(token.tokens), columns, 2)}`;
      case "code":
        return token.text.trimEnd().replace(/^(?=.)/gm, "    ");
      case "list":
        return token.items
          .map((item, i) => {
            const marker = token.ordered ? `  ${i + 1}. ` : "  - ";
            return marker + wrapText(renderInline(item.tokens), columns, marker.length);
          })
          .join("\n");
      default:
        return token.raw.trim();
    }
  };
  const blocks = (lexer(markdown) as MarkedToken[]).map(renderBlock);
  return `${blocks.filter((block) => block !== "").join("\n\n")}\n`;
}
