/**
 * The overview matrix for small topologies: an HTML table with a row per transit switch and a column per
 * zone.
 */

import type { DrawingLabel } from "#analysis/topology/labels";
import { labelGateways, labelName } from "#analysis/topology/labels";
import type { TopologyZone, TransitDatapath } from "#analysis/topology/model";
import { selectDistinct } from "#core/util/group-by";
import type { Diagram } from "../draw/diagram.ts";
import { renderMarkerIcon } from "../draw/markers.ts";
import { renderMatrixSvg } from "../draw/matrix-svg.ts";
import type { Palette } from "../draw/palette.ts";
import { readPalette } from "../draw/palette.ts";
import type { MatrixCell } from "../model/matrix-cells.ts";
import { buildMatrixRow, getCellLocation } from "../model/matrix-cells.ts";
import type { TopologyIndex } from "../model/topology-index.ts";
import { formatRouterName, getTransitLocation } from "../model/topology-index.ts";
import { formatLocationHash } from "../model/view-location.ts";
import { h, icon } from "../util/dom.ts";
import { formatQuantity } from "../util/format.ts";
import { fitLabels, renderFittedLabel } from "./fitted-label.ts";
import { renderFindingsBadge, renderLink } from "./link.ts";
import { renderMatrixLegend } from "./matrix-legend.ts";
import { HEALTH_ICONS } from "./zone-checks.ts";

export class TableMatrix implements Diagram {
  readonly element: HTMLElement;
  readonly #topologyIndex: TopologyIndex;

  /** @param form `compact` shows only the marker and the active gateway of a cell, on one line */
  constructor(index: TopologyIndex, form: "detailed" | "compact") {
    const { zones, transits } = index.topology;
    const palette = readPalette();
    const content = h(
      "table",
      { class: `matrix ${form}` },
      h("caption", {}, "Zones and their transit switches and routers"),
      h("thead", {}, h("tr", {}, h("td"), ...zones.map((zone) => renderZoneHeader(index, zone)))),
      h("tbody", {}, ...transits.map((transit) => renderTransitRow(index, transit, palette))),
    );
    const label = "Zones and transit switches";
    this.#topologyIndex = index;
    this.element = h(
      "figure",
      { class: "overview" },
      h("div", { class: "scroll", role: "region", tabindex: 0, "aria-label": label }, content),
      h("figcaption", {}, renderMatrixLegend(palette)),
    );
  }

  mount(): void {
    fitLabels(this.element);
  }

  unmount(): void {}

  toSvg(): SVGSVGElement {
    return renderMatrixSvg(this.#topologyIndex, readPalette());
  }
}

function renderZoneHeader(index: TopologyIndex, zone: TopologyZone): HTMLElement {
  const { name, state } = zone;
  const found = renderFindingsBadge(index, zone);
  // Omit the state icon of a degraded zone if there is a findings badge, which has the same icon. A failed or
  // unknown zone always needs its own icon.
  const isStateImplied = state === "healthy" || (state === "degraded" && found !== null);
  const content = h(
    "div",
    {},
    renderLink({ view: "zone", zone: name }, renderFittedLabel(labelName(name))),
    isStateImplied ? null : icon(HEALTH_ICONS[state], state),
    // Spell out the state "affected", because such a zone has no finding that would explain its icon.
    state === "affected" ? h("small", { "aria-hidden": "true" }, state) : null,
    found,
  );
  return h("th", { scope: "col" }, content);
}

function renderTransitRow(index: TopologyIndex, transit: TransitDatapath, palette: Palette): HTMLElement {
  const { name, kind } = transit;
  const state = index.getTransitState(transit);
  const matrixCells = buildMatrixRow(index, transit);
  const [first, last] = [matrixCells[0]?.column ?? -1, matrixCells.at(-1)?.column ?? -1];
  const cells = index.topology.zones.map(() => h("td"));
  for (const cell of cells.slice(Math.max(first, 0), last + 1)) cell.className = "line";
  cells[first]?.classList.add("first");
  cells[last]?.classList.add("last");
  for (const matrixCell of matrixCells)
    cells[matrixCell.column]?.append(renderCell(index, matrixCell, palette));
  const head = h(
    "th",
    { scope: "row" },
    h("span", { class: "state", title: state }, icon(HEALTH_ICONS[state], state)),
    renderLink(getTransitLocation(transit), renderFittedLabel(labelName(name))),
    renderFindingsBadge(index, transit),
    kind === "router" ? h("small", {}, "transit router") : null,
  );
  return h("tr", {}, head, ...cells);
}

function renderCell(index: TopologyIndex, matrixCell: MatrixCell, palette: Palette): HTMLElement {
  const { transit, ports, routes } = matrixCell;
  const [port] = ports;
  const single = ports.length === 1 ? port : undefined;
  const renderLines = (labels: readonly DrawingLabel[], className?: string) =>
    selectDistinct(labels, (label) => label(Infinity)).map((label) => renderFittedLabel(label, className));
  const labelActive = (isBound: boolean) =>
    ports
      .filter((own) => (own.inEveryZone ?? own.active !== null) === isBound)
      .map((own) => labelGateways(own).active);
  const gateways = [
    ...renderLines(labelActive(false), "none"),
    ...renderLines(labelActive(true), "active"),
    ...renderLines(ports.map((own) => labelGateways(own).standby)),
  ];
  return h(
    "a",
    { class: "port", href: formatLocationHash(getCellLocation(matrixCell)) },
    renderMarkerIcon(matrixCell, palette),
    h(
      "strong",
      {},
      single === undefined
        ? formatQuantity(ports.length, "port")
        : renderFittedLabel(labelName(formatRouterName({ port: single, transit }))),
      h("small", {}, ` ${formatQuantity(routes, "route")}`),
      renderFindingsBadge(index, { findings: ports.flatMap(({ findings }) => findings) }),
    ),
    ...renderLines(single?.addresses.map(labelName) ?? []),
    ...gateways,
  );
}
