/**
 * The web UI, which consists of a fixed header and one view. The URL fragment selects the view. The displayed
 * topology can be replaced at any time.
 */

import type { Topology } from "#analysis/topology/model";
import type { PageHistory } from "./components/incidents.ts";
import { IncidentSection } from "./components/incidents.ts";
import { renderLink } from "./components/link.ts";
import { abbreviateNotice, PageNotice } from "./components/page-notice.ts";
import { SearchBox } from "./components/search-box.ts";
import { initTheme, toggleTheme } from "./components/theme.ts";
import { HEALTH_ICONS } from "./components/zone-checks.ts";
import type { Diagram } from "./draw/diagram.ts";
import { NARROW_SCREEN } from "./draw/diagram.ts";
import type { Freshness } from "./model/freshness.ts";
import { getWithdrawalReason, withdrawVerdicts } from "./model/freshness.ts";
import { TopologySearch } from "./model/search.ts";
import { TopologyIndex } from "./model/topology-index.ts";
import type { ViewLocation } from "./model/view-location.ts";
import {
  formatLocationHash,
  getParentLocation,
  OVERVIEW_LOCATION,
  parseLocationHash,
} from "./model/view-location.ts";
import { recordScrollPositions, restoreScrollPosition } from "./scroll-memory.ts";
import { h, icon, iconButton } from "./util/dom.ts";
import { keepExpansions } from "./util/expansions.ts";
import { readFocus, restoreFocus } from "./util/focus.ts";
import { buildView } from "./views/registry.ts";
import type { WebView } from "./views/view.ts";

export class WebApp {
  readonly #search: SearchBox;
  readonly #main = h("main", { id: "main" });
  readonly #notice = new PageNotice();
  readonly #incidents = new IncidentSection();
  #history: PageHistory = { list: "pending", isCurrent: false };
  readonly #saveButton = iconButton("save", "Save diagram as SVG", () => this.#saveDiagram());
  #topologyIndex: TopologyIndex | null = null;
  /** The most recent topology, as it was received, and the reason why its verdicts are withdrawn. */
  #shown: { readonly topology: Topology; readonly withdrawal: string | null } | null = null;
  #titlePrefix: string | null = null;
  #view: WebView | null = null;
  #sections: readonly RenderedSection[] = [];

  readonly #isLive: boolean;

  /** @param isLive whether the page receives topology updates */
  constructor(root: HTMLElement, isLive: boolean) {
    this.#isLive = isLive;
    this.#search = new SearchBox(isLive);
    const theme = iconButton("theme", "Toggle dark mode", () => {
      toggleTheme();
      this.#render();
    });
    const home = h(
      "a",
      { class: "home", href: formatLocationHash(OVERVIEW_LOCATION) },
      icon("zones"),
      "Interconnection",
    );
    const skip = h("a", { class: "skip", href: "#main" }, "Skip to content");
    skip.addEventListener("click", (event) => {
      // Following the link would change the fragment, which selects the view.
      event.preventDefault();
      this.#focusTitle();
    });
    const buttons = h("div", { class: "buttons" }, this.#saveButton, theme);
    root.append(
      skip,
      h(
        "div",
        { class: "masthead" },
        h("header", {}, home, this.#search.element, buttons),
        this.#notice.element,
      ),
      this.#main,
      renderFooter(),
    );
    recordScrollPositions();
    initTheme(() => this.#render());
    NARROW_SCREEN.addEventListener("change", () => this.#render());
    this.#watchWindowWidth();
    addEventListener("hashchange", () => {
      this.#incidents.clearFilter();
      this.#render();
      restoreScrollPosition();
      this.#focusTitle({ preventScroll: true });
    });
    addEventListener("keydown", (event) => this.#onKey(event));
    // Print the diagram as SVG, because the resolution of a canvas is too low.
    addEventListener("beforeprint", () => this.#diagram?.element.append(this.#renderPrintDiagram()));
    addEventListener("afterprint", () => this.#diagram?.element.querySelector(".print")?.remove());
  }

  /**
   * Redraws the diagram when the window width changes. Height changes are ignored, because they occur
   * whenever a mobile browser hides its address bar.
   */
  #watchWindowWidth(): void {
    let width = innerWidth;
    let timer: ReturnType<typeof setTimeout> | undefined;
    addEventListener("resize", () => {
      clearTimeout(timer);
      timer = setTimeout(() => {
        if (innerWidth === width) return;
        width = innerWidth;
        this.#diagram?.unmount();
        this.#diagram?.mount();
      }, 100);
    });
  }

  #focusTitle(options?: FocusOptions): void {
    this.#main.querySelector<HTMLElement>("h1")?.focus(options);
  }

  /** Shows a topology, without its verdicts if they may no longer hold. Unchanged data is not rendered again. */
  show(topology: Topology, freshness: Freshness, list: PageHistory["list"]): void {
    const [before, withdrawal] = [this.#shown, getWithdrawalReason(freshness)];
    this.#notice.update(topology, freshness);
    const hasNewList = list !== this.#history.list;
    this.#history = { list, isCurrent: withdrawal === null };
    if (before?.topology === topology && before.withdrawal === withdrawal) {
      if (hasNewList) keepExpansions(this.#incidents.element, () => this.#showIncidents(this.#view));
      return;
    }
    this.#shown = { topology, withdrawal };
    this.#titlePrefix = abbreviateNotice(topology, freshness);
    const index = new TopologyIndex(withdrawal === null ? topology : withdrawVerdicts(topology, withdrawal));
    this.#topologyIndex = index;
    this.#search.search = new TopologySearch(index);
    if (before !== null) keepExpansions(this.#main, () => this.#update(index));
    else {
      this.#render();
      restoreScrollPosition();
    }
  }

  /**
   * Re-renders only the sections that changed. The other sections keep their state, such as which groups are
   * expanded and how the diagram is positioned.
   */
  #update(index: TopologyIndex): void {
    const view = buildView(index, this.#location);
    const sections = this.#buildSections(view);
    if (describeLayout(view) !== describeLayout(this.#view)) {
      const [top, focused] = [scrollY, readFocus(this.#incidents.element)];
      this.#render();
      restoreFocus(this.#incidents.element, focused);
      scrollTo(0, top);
      return;
    }
    // The diagram stays, unless it is replaced below.
    this.#view = { ...view, diagram: this.#diagram };
    this.#showIncidents(view);
    this.#setDocumentTitle(view);
    const { diagram } = view;
    this.#sections = this.#sections.map((old, i) => {
      const section = sections[i];
      if (section === undefined || section.markup === old.markup) return old;
      const isDiagram = section.element === diagram?.element;
      if (isDiagram) this.#diagram?.unmount();
      const focused = readFocus(old.element);
      old.element.replaceWith(section.element);
      if (isDiagram) {
        diagram?.mount();
        this.#view = view;
      }
      restoreFocus(section.element, focused);
      return section;
    });
  }

  #showIncidents(view: WebView | null): void {
    if (this.#topologyIndex === null) return;
    const focused = readFocus(this.#incidents.element);
    this.#incidents.show(this.#topologyIndex, this.#history, view?.incidents);
    restoreFocus(this.#incidents.element, focused);
  }

  get #diagram(): Diagram | null {
    return this.#view?.diagram ?? null;
  }

  get #location(): ViewLocation {
    return parseLocationHash(location.hash);
  }

  #render(): void {
    if (this.#topologyIndex === null) return;
    this.#diagram?.unmount();
    const view = buildView(this.#topologyIndex, this.#location);
    const { diagram } = view;
    this.#view = view;
    this.#saveButton.hidden = diagram === null;
    this.#setDocumentTitle(view);
    this.#sections = this.#buildSections(view);
    const elements = this.#sections.map(({ element }) => element);
    const lead = h(
      "div",
      { class: "lead" },
      h("div", {}, ...elements.splice(0, 2)),
      diagram && (elements.shift() ?? null),
    );
    this.#showIncidents(view);
    this.#main.replaceChildren(lead, this.#incidents.element, h("div", { class: "details" }, ...elements));
    diagram?.mount();
  }

  /**
   * Builds the sections of a view: the title, the summary, the diagram (if the view has a diagram), and the remaining
   * content.
   */
  #buildSections({
    kind,
    title,
    state,
    facts,
    summary,
    diagram,
    sections: parts,
  }: WebView): RenderedSection[] {
    const head = h(
      "div",
      { class: "title" },
      renderBreadcrumbs(this.#location, kind),
      h("h1", { tabindex: -1, class: state }, state === undefined ? null : icon(HEALTH_ICONS[state]), title),
      facts.length === 0 ? null : h("ul", { class: "facts" }, ...facts.map((fact) => h("li", {}, fact))),
    );
    const toSection = (element: Element, also?: () => Element): RenderedSection => {
      const all = this.#isLive ? [element, ...(also === undefined ? [] : [also()])] : [];
      return { element, markup: all.map((node) => new XMLSerializer().serializeToString(node)).join("") };
    };
    return [
      toSection(head),
      toSection(summary ?? h("div")),
      // The HTML markup does not include the contents of the canvas. To detect changes to the diagram, also
      // compare its SVG version.
      ...(diagram === null ? [] : [toSection(diagram.element, () => diagram.toSvg())]),
      ...parts.flatMap((part) => (part instanceof Element ? [toSection(part)] : [])),
    ];
  }

  #setDocumentTitle({ title }: WebView): void {
    document.title = [this.#titlePrefix ?? [], title, "OVN Interconnection"].flat().join(" – ");
  }

  #saveDiagram(): void {
    const diagram = this.#diagram?.toSvg();
    if (diagram === undefined) return;
    const file = new Blob([new XMLSerializer().serializeToString(diagram)], { type: "image/svg+xml" });
    const href = URL.createObjectURL(file);
    const name = (this.#view?.title ?? "").replace(/[^\w.-]+/g, "-");
    h("a", { href, download: `${name}.svg` }).click();
    URL.revokeObjectURL(href);
  }

  #renderPrintDiagram(): HTMLElement {
    return h("div", { class: "print" }, this.#diagram?.toSvg() ?? null);
  }

  #onKey(event: KeyboardEvent): void {
    if (event.ctrlKey || event.metaKey || event.altKey || event.target instanceof HTMLInputElement) return;
    if (event.key === "/") {
      event.preventDefault();
      this.#search.focus();
    } else if (event.key === "Escape") location.hash = formatLocationHash(getParentLocation(this.#location));
  }
}

/** A section of a view. Each section is re-rendered as a whole. */
interface RenderedSection {
  readonly element: Element;
  /**
   * The section's HTML markup before any user interaction. When a topology update arrives, this markup is
   * compared with the newly rendered markup to detect changes.
   */
  readonly markup: string;
}

/**
 * Returns a key for the structure of a view. Sections can be replaced in place only while the key stays the
 * same. The key includes whether there is a summary, because a summary makes the diagram narrower.
 */
function describeLayout(view: WebView | null): string {
  return [Boolean(view?.summary), Boolean(view?.diagram), view?.sections.filter(Boolean).length].join();
}

function renderFooter(): HTMLElement {
  const keys = [h("kbd", {}, "/"), " to search, ", h("kbd", {}, "Esc"), " to go up, arrow keys to move"];
  const findings = renderLink({ view: "findings", code: null }, "Findings");
  return h("footer", {}, findings, h("span", { class: "keys" }, ...keys));
}

function renderBreadcrumbs(target: ViewLocation, kind: string): HTMLElement {
  const parent = getParentLocation(target);
  const above = [
    ...(parent.view === "zone" ? [renderLink(parent, parent.zone)] : []),
    ...(parent.view === "switch" ? [renderLink(parent, parent.name)] : []),
  ];
  const links = target.view === "overview" ? [] : [renderLink(OVERVIEW_LOCATION, "All zones"), ...above];
  return h("nav", { class: "breadcrumbs", "aria-label": "Breadcrumb" }, ...links, h("span", {}, kind));
}
