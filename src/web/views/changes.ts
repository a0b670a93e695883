import type { ResourceDiff } from "#core/topology/model";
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
    kind: "Compared with a snapshot",
    title: number === 0 ? "Nothing has changed" : formatQuantity(number, "change"),
    facts: since === null ? [] : [`since ${formatUtcDate(since)}`],
    diagram: null,
    sections: [
      ...differences.map(renderDifference),
      unknown.length === 0
        ? null
        : h("p", { class: "note" }, `Nothing is said of ${unknown.join(", ")}: only one side has it.`),
    ],
  };
}

function renderDifference({ kind, zone, change, resources }: ResourceDiff): HTMLElement {
  const title = `${kind}${zone === null ? "" : ` of ${zone}`}: ${resources.length} ${change}`;
  const before: HtmlTableColumn<ChangedResource> = {
    title: "Before",
    cell: (resource) => resource.old ?? "",
  };
  const now: HtmlTableColumn<ChangedResource> = { title: "Now", cell: (resource) => resource.new ?? "" };
  return renderHtmlTable(title, resources, [
    { title: "What", cell: ({ name }) => [name, renderChangeBadge(change)] },
    ...(resources.some((resource) => resource.old !== undefined) ? [before] : []),
    ...(resources.some((resource) => resource.new !== undefined) ? [now] : []),
  ]);
}
