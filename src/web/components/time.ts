import { h } from "../util/dom.ts";

/** Renders an ISO 8601 time as `2026-12-18 06:12:09 UTC`. UTC is used because a page may be shared across time zones. */
export function renderTime(time: string): HTMLElement {
  const date = new Date(time);
  const text = Number.isNaN(date.getTime())
    ? time
    : `${date.toISOString().slice(0, 19).replace("T", " ")} UTC`;
  return h("time", { datetime: time }, text);
}
