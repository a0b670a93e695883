/** Renders the results of a zone's status checks. */
import type { TopologyZone } from "#core/topology/model";
import { shellQuote } from "#core/util/printable";
import { h, icon } from "../util/dom.ts";

const STATE_LABELS = { ok: "healthy", failed: "failed", off: "off", unknown: "unknown" } as const;

export function renderZoneChecks({ steps: all }: Pick<TopologyZone, "steps">): HTMLElement {
  const items = all.map(({ stage: check, state, text, fix }) =>
    h(
      "li",
      { class: state },
      h("strong", {}, icon(state, STATE_LABELS[state]), h("b", {}, check.replaceAll("-", " "))),
      h("span", {}, text),
      fix === undefined ? null : h("code", {}, new Text(shellQuote(fix))),
    ),
  );
  return h("ol", { class: "steps", "aria-label": "Zone status" }, ...items);
}
