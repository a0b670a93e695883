/** Computes the positions and sizes of the matrix's cells and its sticky row and column headers. */
import type { DrawingLabel } from "#analysis/topology/labels";
import { labelName } from "#analysis/topology/labels";
import type { TopologyElement } from "#analysis/topology/model";
import type { MarkedSeverity, TopologyIndex } from "../model/topology-index.ts";
import { MARKER_RADIUS_PX } from "./markers.ts";
import type { Palette } from "./palette.ts";
import { fitLabel, measureTextWidth } from "./palette.ts";

/** A position in the matrix. It refers to a header if `row` or `column` is null, and to a cell otherwise. */
export interface MatrixPosition {
  readonly row: number | null;
  readonly column: number | null;
}

/** A header label, shortened to fit. */
export interface MatrixLabel {
  readonly text: string;
  readonly severity: MarkedSeverity;
}

interface LabeledElement extends TopologyElement {
  readonly label: DrawingLabel;
}

/** Sizes in pixels. */
export interface MatrixLayout {
  readonly rows: readonly MatrixLabel[];
  readonly columns: readonly MatrixLabel[];
  readonly cellWidth: number;
  readonly rowHeight: number;
  readonly rowHeaderWidth: number;
  readonly columnHeaderHeight: number;
  /** Whether the column labels are drawn vertically. This is necessary when they are wider than a cell. */
  readonly rotateColumnLabels: boolean;
  readonly width: number;
  readonly height: number;
  readonly fontSize: number;
}

/** The space between a label and the cells, including room for the dot that indicates findings. */
export const LABEL_MARGIN_PX = 18;

/**
 * Computes the geometry of the matrix of zones and transit switches.
 *
 * @param availableWidth the maximum width that the matrix can have without scrolling
 */
export function computeMatrixLayout(
  index: TopologyIndex,
  { font: family }: Palette,
  availableWidth: number,
): MatrixLayout {
  const zones = index.topology.zones.map((zone) => ({ ...zone, label: labelName(zone.name) }));
  const transits = index.topology.transits.map((transit) => ({
    ...transit,
    label: index.labelTransit(transit),
  }));
  const scale = Number.parseFloat(getComputedStyle(document.documentElement).fontSize) / 15;
  const size = 13 * scale;
  // Measure each label in a bold font, because a label becomes bold when it is highlighted.
  const font = `600 ${size}px ${family}`;
  const widest = (all: readonly LabeledElement[]) =>
    Math.max(0, ...all.map(({ label }) => measureTextWidth(label(Infinity), font)));
  const wide = Math.min(widest(transits), availableWidth * 0.5, 240 * scale);
  const names = wide + LABEL_MARGIN_PX;
  const minCellSize = 2 * MARKER_RADIUS_PX + 2;
  const cell = Math.max(Math.floor((availableWidth - names) / Math.max(zones.length, 1)), minCellSize);
  const high = Math.min(widest(zones), 130 * scale);
  const upright = high > cell - 2;
  const head = (upright ? high : size) + LABEL_MARGIN_PX;
  const line = Math.max(24 * scale, minCellSize);
  const toLabel = (resource: LabeledElement, maxWidth: number): MatrixLabel => ({
    text: fitLabel(resource.label, font, maxWidth),
    severity: index.getSeverity(resource),
  });
  return {
    rows: transits.map((transit) => toLabel(transit, wide)),
    columns: zones.map((zone) => toLabel(zone, high)),
    cellWidth: cell,
    rowHeight: line,
    rowHeaderWidth: names,
    columnHeaderHeight: head,
    rotateColumnLabels: upright,
    width: names + zones.length * cell,
    height: head + transits.length * line,
    fontSize: size,
  };
}
