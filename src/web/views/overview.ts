import { renderLink } from "../components/link.ts";
import { renderComponentOverview } from "../components/liveness.ts";
import { renderMatrixLegend } from "../components/matrix-legend.ts";
import { renderTransitTable, renderZoneTable } from "../components/overview-tables.ts";
import { renderReachabilityMatrix } from "../components/reachability.ts";
import { renderSummary } from "../components/summary.ts";
import { TableMatrix } from "../components/table-matrix.ts";
import { renderLeakWarning } from "../components/tenant-reach.ts";
import { CanvasMatrix } from "../draw/canvas-matrix.ts";
import type { Diagram } from "../draw/diagram.ts";
import { NARROW_SCREEN } from "../draw/diagram.ts";
import { readPalette } from "../draw/palette.ts";
import type { TopologyIndex } from "../model/topology-index.ts";
import { isAdvertised } from "../model/topology-index.ts";
import { h } from "../util/dom.ts";
import { formatQuantity } from "../util/format.ts";
import type { WebView } from "./view.ts";
import { describeCounts, renderMutedCount } from "./view.ts";

/**
 * The size limits of the two forms of the HTML table. Larger topologies are drawn on a canvas. Five detailed rows
 * fill a screen, and four compact columns fit next to the summary.
 */
const DETAILED_MATRIX_LIMITS = { zones: 8, transits: 5 };
const COMPACT_MATRIX_LIMITS = { zones: 4, transits: 400 };

function createMatrixDiagram(index: TopologyIndex): Diagram {
  const { zones, transits } = index.topology;
  const fits = (limits: typeof DETAILED_MATRIX_LIMITS) =>
    !NARROW_SCREEN.matches && zones.length <= limits.zones && transits.length <= limits.transits;
  if (fits(DETAILED_MATRIX_LIMITS)) return new TableMatrix(index, "detailed");
  if (fits(COMPACT_MATRIX_LIMITS)) return new TableMatrix(index, "compact");
  return new CanvasMatrix(index, renderMatrixLegend(readPalette()));
}

export function buildOverview(index: TopologyIndex): WebView {
  const { verdict, zones, transits, tenants, routes, findings, unavailable } = index.topology;
  const switches = transits.filter((transit) => transit.kind === "switch").length;
  const routers = transits.filter((transit) => transit.kind === "router").length;
  const count = findings.filter(({ severity }) => severity !== "note").length;
  const unreadZones = [...new Set(unavailable.flatMap(({ zone }) => zone ?? []))];
  const peers = zones.filter(({ name, peer }) => peer && !unreadZones.includes(name)).length;
  const diagram = transits.length === 0 ? null : createMatrixDiagram(index);
  return {
    kind: "OVN Interconnection",
    title: verdict.text,
    state: verdict.state,
    facts: [
      ...describeCounts(index.topology, [
        `${formatQuantity(zones.length, "zone")} on ${formatQuantity(switches, "transit switch", "transit switches")}`,
        ...(routers === 0 ? [] : [formatQuantity(routers, "transit router")]),
        formatQuantity(index.ports.size, "port"),
        formatQuantity(routes.filter(isAdvertised).length, "advertised route"),
      ]),
      ...(count === 0
        ? []
        : [renderLink({ view: "findings", code: null }, formatQuantity(count, "finding"))]),
      ...renderMutedCount(index.topology),
      ...renderLeakWarning(
        index,
        tenants.map(({ name }) => name),
      ),
    ],
    summary: renderSummary(index, index.topology),
    diagram,
    incidents: () => true,
    sections: [
      renderReachabilityMatrix(index.topology),
      zones.length === 0 ? null : renderComponentOverview(zones),
      // Screen readers cannot read a canvas, so also provide the data as tables. A matrix that is rendered as
      // an HTML table is already accessible.
      ...(diagram instanceof CanvasMatrix ? [renderZoneTable(index), renderTransitTable(index)] : []),
      peers === 0
        ? null
        : h("p", { class: "note" }, `Only IC-SB was read for ${formatQuantity(peers, "peer")}.`),
      unreadZones.length === 0 ? null : h("p", { class: "note" }, describeUnreadZones(unreadZones)),
    ],
  };
}

function describeUnreadZones(zones: readonly string[]): string {
  const whose = zones.length === 1 ? zones[0] : formatQuantity(zones.length, "zone");
  return `Paths and learned routes are unknown for ${whose}: databases unavailable.`;
}
