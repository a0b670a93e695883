/**
 * Renders the subset of Markdown that the doctor help pages use: headings, paragraphs, code blocks and inline
 * code.
 */
import { h } from "../util/dom.ts";

/** Renders a Markdown help page as HTML. */
export function renderMarkdown(markdown: string): HTMLElement {
  const blocks = markdown.trim().split(/\n{2,}/);
  return h("div", { class: "markdown" }, ...mergeCodeBlocks(blocks).map(renderBlock));
}

/**
 * Reassembles code blocks that contain blank lines. Splitting the Markdown text at blank lines breaks such
 * blocks into pieces.
 */
function mergeCodeBlocks(blocks: readonly string[]): string[] {
  const all: string[] = [];
  for (const block of blocks) {
    const last = all.at(-1);
    if (isCodeBlock(block) && last !== undefined && isCodeBlock(last))
      all[all.length - 1] = `${last}\n\n${block}`;
    else all.push(block);
  }
  return all;
}

function isCodeBlock(block: string): boolean {
  return block.startsWith("    ");
}

function renderBlock(block: string): HTMLElement {
  if (isCodeBlock(block)) return h("pre", { tabindex: 0 }, new Text(block.replace(/^ {4}/gm, "")));
  const heading = /^(#+) (.*)$/.exec(block);
  if (heading !== null) return h(heading[1] === "#" ? "h4" : "h5", {}, heading[2] ?? "");
  const words = block.replace(/\n */g, " ").split("`");
  return h(
    "p",
    {},
    ...words.map((text, i) => (i % 2 === 0 ? new Text(text) : h("code", {}, new Text(text)))),
  );
}
