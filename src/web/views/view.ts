/** The content of one view. */

import type { MutedCount, Topology, TopologyZone } from "#analysis/topology/model";
import type { Diagram } from "../draw/diagram.ts";
import type { IncidentFilter } from "../model/history-rows.ts";
import { h } from "../util/dom.ts";
import { formatQuantity } from "../util/format.ts";

export interface WebView {
  /** The type of resource, shown in the breadcrumbs. */
  readonly kind: string;
  readonly title: string;
  /** The health state that the title reports, if the title is a verdict. */
  readonly state?: TopologyZone["state"];
  /** Summary items under the title. */
  readonly facts: readonly (Node | string)[];
  /** The causes and next steps, which precede the diagram. */
  readonly summary?: HTMLElement | null;
  readonly diagram: Diagram | null;
  /** Selects the incidents that follow the diagram. Absent if the view has no such list. */
  readonly incidents?: IncidentFilter;
  readonly sections: readonly (Node | null)[];
}

/**
 * Builds the view that is shown when a link's target is not in the topology, for example because the link is
 * outdated.
 */
export function buildNotFoundView({ uncheckedReasons, selection }: Topology, what: string): WebView {
  const cause = uncheckedReasons
    ? "It may still exist, because the results are incomplete."
    : `It may ${selection ? "be outside the selection, or " : ""}have been removed after the link was created.`;
  const text = `This topology has no ${what}. ${cause}`;
  return { kind: "Not found", title: what, facts: [], diagram: null, sections: [h("p", {}, text)] };
}

/** Returns the counts of a view, unless an IC database is unreadable. Its rows would then count as zero. */
export function describeCounts({ unavailable }: Topology, counts: readonly string[]): readonly string[] {
  return unavailable.some(({ zone }) => zone === null) ? ["Zones, ports and routes: unknown"] : counts;
}

/** Returns the fact that distinguishes a muted fault from a repaired one, or no fact if nothing is muted. */
export function renderMutedCount({ mutedCount }: MutedCount): HTMLElement[] {
  if (mutedCount === undefined) return [];
  return [h("span", { class: "muted-count" }, formatQuantity(mutedCount, "muted finding"))];
}
