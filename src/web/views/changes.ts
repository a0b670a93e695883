import type { ResourceDiff } from "#analysis/topology/model";
import { renderChangeBadge } from "../components/link.ts";
import type { HtmlTableColumn } from "../components/table.ts";
import { renderHtmlTable } from "../components/table.ts";
import type { TopologyIndex } from "../model/topology-index.ts";
import { h } from "../util/dom.ts";
import { formatQuantity, formatUtcDate } from "../util/format.ts";
import type { WebView } from "./view.ts";

type ChangedResource = ResourceDiff["resources"][number];

export function buildChangesView({ topology }: TopologyIndex): WebView {
  const { since = null, differences = [], unknown = [] } = topology.changes ?? {};
  const number = differences.reduce((sum, { resources }) => sum + resources.length, 0);
  return {
    kind: "Snapshot comparison",
    title: number === 0 ? "No changes" : formatQuantity(number, "change"),
    facts: since === null ? [] : [`since ${formatUtcDate(since)}`],
    diagram: null,
    sections: [
      ...differences.map(renderDifference),
      unknown.length === 0
        ? null
        : h(
            "p",
            { class: "note" },
            `Not compared (missing from one or both sources): ${unknown.join(", ")}.`,
          ),
    ],
  };
}

function renderDifference({ kind, zone, change, resources }: ResourceDiff): HTMLElement {
  const title = `${kind}${zone === null ? "" : ` of ${zone}`}: ${resources.length} ${change}`;
  const before: HtmlTableColumn<ChangedResource> = {
    title: "Before",
    cell: (resource) => resource.old ?? "",
  };
  const now: HtmlTableColumn<ChangedResource> = { title: "After", cell: (resource) => resource.new ?? "" };
  return renderHtmlTable(title, resources, [
    { title: "Name", cell: ({ name }) => [name, renderChangeBadge(change)] },
    ...(resources.some((resource) => resource.old !== undefined) ? [before] : []),
    ...(resources.some((resource) => resource.new !== undefined) ? [now] : []),
  ]);
}
