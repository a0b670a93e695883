/** Renders the results of a zone's status checks. */
import type { TopologyZone } from "#analysis/topology/model";
import { h, icon } from "../util/dom.ts";

/** The icon of each health state. */
export const HEALTH_ICONS = {
  healthy: "ok",
  peer: "unknown",
  affected: "affected",
  degraded: "warning",
  failed: "failed",
  unknown: "unknown",
} as const;

export function renderZoneChecks({ steps: all }: Pick<TopologyZone, "steps">): HTMLElement {
  const items = all.map(({ stage: check, state, text }) =>
    h(
      "li",
      { class: state },
      h("strong", {}, icon(HEALTH_ICONS[state], state), h("b", {}, check)),
      h("span", {}, text),
    ),
  );
  return h("ol", { class: "steps", "aria-label": "Zone status" }, ...items);
}
