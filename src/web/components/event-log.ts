/** The event log, which is shown on a page that receives live topology updates. */
import type { ActivityEntry } from "#analysis/topology/model";
import { h } from "../util/dom.ts";
import { renderTime } from "./time.ts";

/**
 * The number of events shown while the log is collapsed. The expanded log shows up to `MAX_EVENTS` events.
 */
const INITIAL_VISIBLE_EVENTS = 6;
const MAX_EVENTS = 200;

export class EventLog {
  readonly #list = h("ol");
  readonly #moreButton = h("button", { type: "button", class: "more" }, "Show older events");
  readonly element = h(
    "section",
    { class: "event-log" },
    h("h2", {}, "Events"),
    h("div", { role: "log", "aria-label": "Events" }, this.#list),
    this.#moreButton,
  );

  constructor() {
    this.#moreButton.addEventListener("click", () => {
      this.#list.classList.add("all");
      this.#moreButton.hidden = true;
    });
    this.#updateMoreButton();
  }

  add(events: readonly ActivityEntry[]): void {
    for (const { at, text } of events) this.#list.prepend(h("li", {}, renderTime(at), h("span", {}, text)));
    while (this.#list.children.length > MAX_EVENTS) this.#list.lastElementChild?.remove();
    this.#updateMoreButton();
  }

  #updateMoreButton(): void {
    this.#moreButton.hidden =
      this.#list.classList.contains("all") || this.#list.children.length <= INITIAL_VISIBLE_EVENTS;
  }
}
