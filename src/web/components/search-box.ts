/** An incremental search box for names, addresses and prefixes. */

import type { SearchResult, TopologySearch } from "../model/search.ts";
import { formatLocationHash } from "../model/view-location.ts";
import { VmLookup } from "../model/vm-lookup.ts";
import { h, icon } from "../util/dom.ts";
import { formatQuantity } from "../util/format.ts";
import { listSearchNotes, renderSearchResult } from "./search-results.ts";

const INITIAL_RESULTS = 8;
/** The number of results that each expansion of the list adds. */
const RESULTS_PER_PAGE = 250;

export class SearchBox {
  readonly element: HTMLElement;
  readonly #input = h("input", {
    type: "search",
    role: "combobox",
    "aria-label": "Find an address, network, router, switch, zone or gateway",
    "aria-expanded": "false",
    "aria-controls": "hits",
    "aria-autocomplete": "list",
    autocomplete: "off",
    autocapitalize: "off",
    spellcheck: "false",
  });
  readonly #list = h("ul", { id: "hits", role: "listbox", "aria-label": "Search results" });
  readonly #notes = h("p", { "aria-live": "polite" });
  readonly #popup = h("div", { class: "popup", hidden: true }, this.#list, this.#notes);
  readonly #vms: VmLookup | null;
  #search: TopologySearch | null = null;
  #results: readonly SearchResult[] = [];
  #limit = INITIAL_RESULTS;
  /** The position of the selected row. The row after the shown results expands the list. */
  #selectedIndex = 0;
  /** Set if Enter was pressed before the monitor's results for the query arrived. */
  #opensFirstResult = false;

  /** @param isLive whether a monitor serves the page, and can search for VM ports */
  constructor(isLive: boolean) {
    this.#vms = isLive ? new VmLookup(() => this.#refresh()) : null;
    this.#input.placeholder = `Find an address, ${isLive ? "VM" : "network"}, router, zone or gateway`;
    this.#input.addEventListener("input", () => this.#startQuery());
    this.#input.addEventListener("focus", () => {
      this.#search?.ensureIndex();
      this.#startQuery();
    });
    this.#input.addEventListener("blur", () => {
      this.#vms?.setName("");
      this.#setOpen(false);
    });
    this.#input.addEventListener("keydown", (event) => this.#onKey(event));
    // Keep the focus in the input, because its blur event would hide the list before the click.
    this.#popup.addEventListener("mousedown", (event) => event.preventDefault());
    this.#list.addEventListener("click", (event) => {
      const row = event.target instanceof Element ? event.target.closest("li") : null;
      if (row !== null) this.#activateRow([...this.#list.children].indexOf(row));
    });
    this.element = h("div", { class: "search", role: "search" }, icon("search"), this.#input, this.#popup);
  }

  /** Sets the topology to be searched. */
  set search(search: TopologySearch) {
    this.#search = search;
    this.#refresh();
  }

  focus(): void {
    this.#input.select();
  }

  #startQuery(): void {
    this.#limit = INITIAL_RESULTS;
    this.#selectedIndex = 0;
    this.#opensFirstResult = false;
    this.#refresh();
    this.#list.scrollTop = 0;
  }

  /** Searches again. A result that the user has moved to stays selected, even if its position changes. */
  #refresh(): void {
    const search = this.#search;
    if (search === null || document.activeElement !== this.#input) return;
    const query = this.#input.value.trim();
    this.#vms?.setName(search.parseAddress(query) === null ? query : "");
    const found = this.#vms?.result;
    const selected = this.#selectedIndex === 0 ? undefined : this.#results[this.#selectedIndex];
    this.#results = search.find(query, typeof found === "object" ? found?.vms : undefined);
    const position = this.#results
      .slice(0, this.#limit + 1)
      .findIndex((result) => isSameResult(result, selected));
    this.#selectedIndex = Math.max(position, 0);
    this.#notes.textContent = listSearchNotes(search, query, this.#results, this.#vms).join(" ");
    this.#renderRows();
    this.#setOpen(query !== "");
    if (!this.#opensFirstResult || found === "pending") return;
    this.#opensFirstResult = false;
    this.#activateRow(0);
  }

  #renderRows(): void {
    const rows = this.#results.slice(0, this.#limit).map(renderSearchResult);
    const omitted = this.#results.length - rows.length;
    const part = omitted > RESULTS_PER_PAGE ? `${RESULTS_PER_PAGE} of ` : "";
    if (omitted > 0)
      rows.push(
        h("li", { role: "option", class: "expand" }, `Show ${part}${formatQuantity(omitted, "more result")}`),
      );
    for (const [i, row] of rows.entries()) row.id = `hit${i}`;
    this.#list.replaceChildren(...rows);
    this.#list.hidden = rows.length === 0;
    this.#highlightSelection();
  }

  #highlightSelection(): void {
    for (const [i, row] of [...this.#list.children].entries())
      row.setAttribute("aria-selected", String(i === this.#selectedIndex));
    if (this.#results.length > 0)
      this.#input.setAttribute("aria-activedescendant", `hit${this.#selectedIndex}`);
    else this.#input.removeAttribute("aria-activedescendant");
  }

  #setOpen(isOpen: boolean): void {
    this.#popup.hidden = !isOpen;
    this.#input.setAttribute("aria-expanded", String(isOpen && this.#results.length > 0));
  }

  #activateRow(position: number): void {
    const result = this.#results[position];
    if (result === undefined) return;
    if (position === this.#limit) {
      this.#limit += RESULTS_PER_PAGE;
      this.#selectedIndex = position;
      this.#renderRows();
      return;
    }
    this.#clear();
    location.hash = formatLocationHash(result.target);
  }

  #clear(): void {
    this.#input.value = "";
    this.#input.blur();
  }

  #onKey(event: KeyboardEvent): void {
    const steps: Readonly<Record<string, number>> = { ArrowDown: 1, ArrowUp: -1 };
    const step = steps[event.key];
    if (step !== undefined) {
      event.preventDefault();
      this.#opensFirstResult = false;
      const rows = this.#list.children;
      this.#selectedIndex = rows.length === 0 ? 0 : (this.#selectedIndex + step + rows.length) % rows.length;
      this.#highlightSelection();
      rows[this.#selectedIndex]?.scrollIntoView({ block: "nearest" });
    } else if (event.key === "Enter") {
      // A VM can match better than the results that are already shown.
      this.#opensFirstResult = this.#selectedIndex === 0 && this.#vms?.result === "pending";
      if (!this.#opensFirstResult) this.#activateRow(this.#selectedIndex);
    } else if (event.key === "Escape") {
      event.stopPropagation();
      this.#clear();
    }
  }
}

function isSameResult(result: SearchResult, other: SearchResult | undefined): boolean {
  return (
    result.name === other?.name && formatLocationHash(result.target) === formatLocationHash(other.target)
  );
}
