/** Links and badges. */
import type { TopologyElement } from "#analysis/topology/model";
import type { TopologyIndex } from "../model/topology-index.ts";
import type { ViewLocation } from "../model/view-location.ts";
import { formatLocationHash } from "../model/view-location.ts";
import { h, icon } from "../util/dom.ts";
import { formatQuantity } from "../util/format.ts";

export function renderLink(target: ViewLocation, text: Node | string): HTMLElement {
  return h("a", { href: formatLocationHash(target) }, text);
}

/** Renders the number of errors and warnings, colored by the highest severity. */
export function renderFindingsBadge(
  index: TopologyIndex,
  resource: Pick<TopologyElement, "findings">,
): HTMLElement | null {
  const found = index.getErrorsAndWarnings(resource);
  const [worst] = found;
  if (worst === undefined) return null;
  const label = `${formatQuantity(found.length, "finding")}${found.length === 1 ? ":" : ", including:"} ${worst.text}`;
  return h("span", { class: `badge ${worst.severity}`, title: label }, icon("warning", label), found.length);
}
