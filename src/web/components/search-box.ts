/** An incremental search box for names, addresses and prefixes. */

import type { SearchResult, TopologySearch } from "../model/search.ts";
import { formatLocationHash } from "../model/view-location.ts";
import { h, icon } from "../util/dom.ts";

export class SearchBox {
  readonly element: HTMLElement;
  readonly #input = h("input", {
    type: "search",
    role: "combobox",
    placeholder: "Find a zone, gateway, switch, router or prefix",
    "aria-label": "Find a zone, gateway, switch, router, address or prefix",
    "aria-expanded": "false",
    "aria-controls": "hits",
    "aria-autocomplete": "list",
    autocomplete: "off",
    spellcheck: "false",
  });
  readonly #list = h("ul", { id: "hits", role: "listbox", "aria-label": "Search results" });
  #search: TopologySearch | null = null;
  #results: readonly SearchResult[] = [];
  #selectedIndex = 0;

  constructor() {
    this.#list.hidden = true;
    this.#input.addEventListener("input", () => this.#updateResults());
    this.#input.addEventListener("focus", () => {
      this.#search?.ensureIndex();
      this.#updateResults();
    });
    this.#input.addEventListener("blur", () => this.#close());
    this.#input.addEventListener("keydown", (event) => this.#onKey(event));
    // Listen for pointerdown instead of click, because the input's blur event hides the result list before
    // the click event fires.
    this.#list.addEventListener("pointerdown", (event) => {
      event.preventDefault();
      const row = event.target instanceof Element ? event.target.closest("li") : null;
      if (row !== null) this.#openResult([...this.#list.children].indexOf(row));
    });
    this.element = h("div", { class: "search", role: "search" }, icon("search"), this.#input, this.#list);
  }

  /** Sets the topology to be searched. */
  set search(search: TopologySearch) {
    this.#search = search;
    if (document.activeElement === this.#input) this.#updateResults();
  }

  focus(): void {
    this.#input.select();
  }

  #updateResults(): void {
    this.#results = this.#search?.find(this.#input.value) ?? [];
    this.#selectedIndex = 0;
    const hasQuery = this.#input.value.trim() !== "";
    const rows = this.#results.map(({ kind, name, detail }, i) =>
      h(
        "li",
        { role: "option", id: `hit${i}` },
        h("small", {}, kind),
        h("span", {}, name),
        h("small", {}, detail),
      ),
    );
    const nothing = h(
      "li",
      { role: "option", "aria-disabled": "true", class: "none" },
      "No matching name or prefix",
    );
    this.#list.replaceChildren(...(rows.length > 0 ? rows : [nothing]));
    this.#list.hidden = !hasQuery;
    this.#input.setAttribute("aria-expanded", String(hasQuery));
    this.#highlightSelection();
  }

  #highlightSelection(): void {
    for (const [i, row] of [...this.#list.children].entries())
      row.setAttribute("aria-selected", String(i === this.#selectedIndex && this.#results.length > 0));
    if (this.#results.length > 0)
      this.#input.setAttribute("aria-activedescendant", `hit${this.#selectedIndex}`);
    else this.#input.removeAttribute("aria-activedescendant");
  }

  #close(): void {
    this.#list.hidden = true;
    this.#input.setAttribute("aria-expanded", "false");
  }

  #openResult(resultIndex: number): void {
    const hit = this.#results[resultIndex];
    if (hit === undefined) return;
    this.#input.value = "";
    this.#input.blur();
    location.hash = formatLocationHash(hit.target);
  }

  #onKey(event: KeyboardEvent): void {
    const steps: Readonly<Record<string, number>> = { ArrowDown: 1, ArrowUp: -1 };
    const step = steps[event.key];
    if (step !== undefined) {
      event.preventDefault();
      const number = this.#results.length;
      this.#selectedIndex = number === 0 ? 0 : (this.#selectedIndex + step + number) % number;
      this.#highlightSelection();
    } else if (event.key === "Enter") this.#openResult(this.#selectedIndex);
    else if (event.key === "Escape") {
      event.stopPropagation();
      this.#input.value = "";
      this.#input.blur();
    }
  }
}
