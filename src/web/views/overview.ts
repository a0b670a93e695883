import { renderFindings } from "../components/findings.ts";
import { renderLink } from "../components/link.ts";
import { renderComponentOverview } from "../components/liveness.ts";
import { renderMatrixLegend } from "../components/matrix-legend.ts";
import {
  renderTransitFaultTable,
  renderTransitTable,
  renderZoneTable,
} from "../components/overview-tables.ts";
import { renderReachabilityMatrix } from "../components/reachability.ts";
import { TableMatrix } from "../components/table-matrix.ts";
import { CanvasMatrix } from "../draw/canvas-matrix.ts";
import type { Diagram } from "../draw/diagram.ts";
import { NARROW_SCREEN } from "../draw/diagram.ts";
import { readPalette } from "../draw/palette.ts";
import type { TopologyIndex } from "../model/topology-index.ts";
import { isAdvertised, isPresent } from "../model/topology-index.ts";
import { h } from "../util/dom.ts";
import { formatQuantity, formatUtcDate } from "../util/format.ts";
import type { WebView } from "./view.ts";

/** The number of findings shown in the overview. The remaining findings are available through a link. */
const MAX_OVERVIEW_FINDINGS = 3;

/** The size limits for showing the matrix as an HTML table. Larger topologies are drawn on a canvas. */
const TABLE_MATRIX_LIMITS = { zones: 8, ports: 150 };

function createMatrixDiagram(index: TopologyIndex): Diagram {
  const few =
    index.topology.zones.length <= TABLE_MATRIX_LIMITS.zones && index.ports.size <= TABLE_MATRIX_LIMITS.ports;
  if (few && !NARROW_SCREEN.matches) return new TableMatrix(index);
  return new CanvasMatrix(index, renderMatrixLegend(index, readPalette()));
}

export function buildOverview(index: TopologyIndex): WebView {
  const { timestamp, verdict, transits, routes, problems, unavailable, changes } = index.topology;
  const zones = index.topology.zones.filter(isPresent);
  const switches = transits.filter((transit) => transit.kind === "switch" && isPresent(transit)).length;
  const routers = transits.filter((transit) => transit.kind === "router" && isPresent(transit)).length;
  const ports = [...index.ports.values()].filter(({ port }) => isPresent(port)).length;
  const errorsAndWarnings = problems.filter(({ severity }) => severity !== "info");
  const more = errorsAndWarnings.length - MAX_OVERVIEW_FINDINGS;
  const unreadZones = [...new Set(unavailable.flatMap(({ zone }) => zone ?? []))];
  const peers = zones.filter(({ name, peer }) => peer && !unreadZones.includes(name)).length;
  const diagram = transits.length === 0 ? null : createMatrixDiagram(index);
  return {
    kind: "OVN Interconnection",
    title: verdict.text,
    state: verdict.state,
    facts: [
      ...(timestamp === null
        ? []
        : [h("time", { datetime: timestamp }, `As of ${formatUtcDate(timestamp)}`)]),
      `${formatQuantity(zones.length, "zone")} on ${formatQuantity(switches, "transit switch", "transit switches")}`,
      ...(routers === 0 ? [] : [formatQuantity(routers, "transit router")]),
      formatQuantity(ports, "port"),
      formatQuantity(routes.filter(isAdvertised).length, "advertised route"),
      ...(changes === undefined ? [] : [renderLink({ view: "changes" }, "Changes")]),
    ],
    diagram,
    sections: [
      ...unavailable.flatMap(({ zone, reason }) =>
        zone === null ? [h("p", { class: "none" }, `Cannot read an IC database: ${reason}`)] : [],
      ),
      transits.length === 0 && unavailable.every(({ zone }) => zone !== null)
        ? h("p", {}, "No transit switches. To create one, run: ", h("code", {}, "ovn-ic-nbctl ts-add ts1"))
        : null,
      renderTransitFaultTable(index),
      renderFindings(errorsAndWarnings.slice(0, MAX_OVERVIEW_FINDINGS), "Findings"),
      more > 0
        ? h("p", {}, renderLink({ view: "findings", code: null }, `All ${errorsAndWarnings.length} findings`))
        : null,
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
