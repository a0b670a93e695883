/** The event log, which is shown on a page that receives live topology updates. */
import type { ActivityEntry } from "#analysis/topology/model";
import { h } from "../util/dom.ts";

/**
 * The number of events shown while the log is collapsed. The expanded log shows up to `MAX_EVENTS` events.
 */
const INITIAL_VISIBLE_EVENTS = 6;
const MAX_EVENTS = 200;

export class EventLog {
  readonly #list = h("ol");
  readonly #state = h("span", { class: "state", role: "status" });
  readonly #moreButton = h("button", { type: "button", class: "more" }, "Show older events");
  /** The root element of the log, which is hidden on a static page. */
  readonly element = h(
    "section",
    { class: "event-log", hidden: true },
    h("h2", {}, "Live", this.#state),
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

  set connected(isConnected: boolean) {
    this.element.hidden = false;
    this.element.classList.toggle("disconnected", !isConnected);
    const time = new Date().toLocaleTimeString("en-GB");
    this.#state.textContent = isConnected ? "" : `disconnected since ${time}; data may be stale`;
  }

  add(events: readonly ActivityEntry[]): void {
    for (const { at, text } of events) {
      const time = h("time", { datetime: at }, new Date(at).toLocaleTimeString("en-GB"));
      this.#list.prepend(h("li", {}, time, h("span", {}, text)));
    }
    while (this.#list.children.length > MAX_EVENTS) this.#list.lastElementChild?.remove();
    this.#updateMoreButton();
  }

  #updateMoreButton(): void {
    this.#moreButton.hidden =
      this.#list.classList.contains("all") || this.#list.children.length <= INITIAL_VISIBLE_EVENTS;
  }
}
