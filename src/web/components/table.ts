/** Tables that render their rows on demand, because laying out thousands of rows is slow. */
import type { Child } from "../util/dom.ts";
import { h } from "../util/dom.ts";
import { markExpandable } from "../util/expansions.ts";
import { formatQuantity } from "../util/format.ts";

export interface HtmlTableColumn<T> {
  readonly title: string;
  readonly cell: (row: T) => Child | readonly Child[];
  readonly kind?: "number";
}

const INITIAL_ROWS = 25;
const ROWS_PER_PAGE = 250;

/** A word that is longer than an IPv6 prefix with a comma, or the name of a Neutron router. */
const LONG_WORD = /(\S{45,})/u;
/** The number of characters that stay visible at each end of a long word. */
const KEPT_CHARS = 16;

export function renderHtmlTable<T>(
  caption: string,
  rows: readonly T[],
  columns: readonly HtmlTableColumn<T>[],
  initialRows = INITIAL_ROWS,
): HTMLElement {
  const body = h("tbody");
  const rest = h("button", { type: "button", class: "more" });
  const add = (number: number) => {
    const shown = body.rows.length;
    body.append(...rows.slice(shown, shown + number).map((row) => renderRow(row, columns)));
    const left = rows.length - body.rows.length;
    rest.hidden = left === 0;
    rest.textContent =
      left > ROWS_PER_PAGE
        ? `Show ${ROWS_PER_PAGE} of ${left.toLocaleString("en")} more`
        : `Show ${left} more`;
  };
  rest.addEventListener("click", () => add(ROWS_PER_PAGE));
  // If only a few rows would be hidden, show all rows instead of a "Show more" button.
  add(rows.length <= initialRows + 3 ? rows.length : initialRows);
  const titles = columns.map(({ title, kind }) => h("th", { scope: "col", class: kind }, title));
  const content = h("table", {}, h("caption", {}, caption), h("thead", {}, h("tr", {}, ...titles)), body);
  const label = `${caption}: ${formatQuantity(rows.length, "row")}`;
  const table = h(
    "div",
    { class: "table" },
    h("div", { class: "scroll", role: "region", tabindex: 0, "aria-label": label }, content),
    rest,
  );
  return markExpandable(table, caption, {
    read: () => body.rows.length,
    restore: (count) => add(Math.max(count - body.rows.length, 0)),
  });
}

function renderRow<T>(row: T, columns: readonly HtmlTableColumn<T>[]): HTMLElement {
  const cells = columns.map(({ title, cell, kind }, i) => {
    const content = [cell(row)].flat();
    return i === 0
      ? h("th", { scope: "row", class: kind }, ...content)
      : h("td", { class: kind, "data-title": title }, ...content);
  });
  const element = h("tr", {}, ...cells);
  elideLongWords(element);
  return element;
}

/**
 * Hides the middle of each long word, so that a name cannot push the other columns out of view. The hidden part stays
 * in the document, so that the user copies the whole name.
 */
function elideLongWords(parent: Node): void {
  for (const node of [...parent.childNodes]) {
    if (!(node instanceof Text)) {
      elideLongWords(node);
      continue;
    }
    const parts = node.data.split(LONG_WORD).map((part, i) => (i % 2 === 0 ? part : renderElidedWord(part)));
    if (parts.length > 1) node.replaceWith(...parts);
  }
}

function renderElidedWord(word: string): HTMLElement {
  const slice = (start: number, end?: number) => [...word].slice(start, end).join("");
  const middle = h("span", { class: "elided" }, h("span", {}, slice(KEPT_CHARS, -KEPT_CHARS)));
  return h("span", { title: word }, slice(0, KEPT_CHARS), middle, slice(-KEPT_CHARS));
}
