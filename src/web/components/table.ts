/** Tables that render their rows on demand, because laying out thousands of rows is slow. */
import type { Child } from "../util/dom.ts";
import { h } from "../util/dom.ts";
import { formatQuantity } from "../util/format.ts";

export interface HtmlTableColumn<T> {
  readonly title: string;
  readonly cell: (row: T) => Child | readonly Child[];
  readonly kind?: "number";
}

const INITIAL_ROWS = 25;
const ROWS_PER_PAGE = 250;

export function renderHtmlTable<T>(
  caption: string,
  rows: readonly T[],
  columns: readonly HtmlTableColumn<T>[],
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
  add(rows.length <= INITIAL_ROWS + 3 ? rows.length : INITIAL_ROWS);
  const titles = columns.map(({ title, kind }) => h("th", { scope: "col", class: kind }, title));
  const content = h("table", {}, h("caption", {}, caption), h("thead", {}, h("tr", {}, ...titles)), body);
  const label = `${caption}: ${formatQuantity(rows.length, "row")}`;
  return h(
    "div",
    { class: "table" },
    h("div", { class: "scroll", role: "region", tabindex: 0, "aria-label": label }, content),
    rest,
  );
}

function renderRow<T>(row: T, columns: readonly HtmlTableColumn<T>[]): HTMLElement {
  const cells = columns.map(({ title, cell, kind }, i) => {
    const content = [cell(row)].flat();
    return i === 0
      ? h("th", { scope: "row", class: kind }, ...content)
      : h("td", { class: kind, "data-title": title }, ...content);
  });
  return h("tr", {}, ...cells);
}
