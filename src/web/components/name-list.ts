import { MAX_LISTED_NAMES } from "#core/util/summarize-names";
import type { Child } from "../util/dom.ts";
import { h } from "../util/dom.ts";
import { markExpandable } from "../util/expansions.ts";

/** Renders a list such as "a, b, c and 2 more". Its end is a button that shows the remaining items. */
export function renderNameList(items: readonly Child[], limit = MAX_LISTED_NAMES): HTMLElement {
  const separate = (part: readonly Child[]) => part.flatMap((item) => [", ", item]);
  const shown = separate(items.slice(0, limit)).slice(1);
  if (items.length <= limit) return h("span", {}, ...shown);
  const button = h("button", { type: "button", class: "inline" }, `and ${items.length - limit} more`);
  const end = h("span", {}, " ", button);
  const list = h("span", {}, ...shown, end);
  const expand = () => {
    const rest = h("span", { tabindex: -1 }, ...separate(items.slice(limit)));
    end.replaceWith(rest);
    return rest;
  };
  button.addEventListener("click", () => expand().focus());
  return markExpandable(list, list.textContent, { read: () => Number(!list.contains(end)), restore: expand });
}
