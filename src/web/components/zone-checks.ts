/** Renders the results of a zone's status checks. */
import type { TopologyZone } from "#analysis/topology/model";
import { h, icon } from "../util/dom.ts";
import { renderCommand, renderContact } from "./command.ts";

/** The icon of each health state. */
export const HEALTH_ICONS = {
  healthy: "ok",
  peer: "unknown",
  degraded: "warning",
  failed: "failed",
  unknown: "unknown",
} as const;

export function renderZoneChecks({ steps: all }: Pick<TopologyZone, "steps">): HTMLElement {
  const items = all.map(({ stage: check, state, text, fix = [], contact }) =>
    h(
      "li",
      { class: state },
      h("strong", {}, icon(HEALTH_ICONS[state], state), h("b", {}, check)),
      h("span", {}, text),
      renderContact(contact),
      // A conditional fix is shown only in the list of findings, because that list also shows the condition.
      fix.length === 1 && fix[0] !== undefined && fix[0].condition === undefined
        ? renderCommand(fix[0])
        : null,
    ),
  );
  return h("ol", { class: "steps", "aria-label": "Zone status" }, ...items);
}
