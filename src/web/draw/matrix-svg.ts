/** Renders the matrix of zones and transit switches as SVG. */
import type { DrawingLabel } from "#analysis/topology/labels";
import { labelName } from "#analysis/topology/labels";
import type { TransitDatapath } from "#analysis/topology/model";
import { buildMatrixRow } from "../model/matrix-cells.ts";
import type { TopologyIndex } from "../model/topology-index.ts";
import { s } from "../util/dom.ts";
import { createSvgDocument } from "./graph-svg.ts";
import { renderMarkerAt } from "./markers.ts";
import type { Palette } from "./palette.ts";
import { fitLabel } from "./palette.ts";

const [CELL_SIZE_PX, HEADER_SIZE_PX, FONT_SIZE_PX] = [26, 190, 12];

export function renderMatrixSvg(index: TopologyIndex, palette: Palette): SVGSVGElement {
  const { zones, transits } = index.topology;
  const { foreground, font } = palette;
  const short = (label: DrawingLabel) => fitLabel(label, `${FONT_SIZE_PX}px ${font}`, HEADER_SIZE_PX - 14);
  const style = { fill: foreground, "font-size": FONT_SIZE_PX };
  const heads = zones.map(({ name }, column) => {
    const [x, y] = [HEADER_SIZE_PX + (column + 0.5) * CELL_SIZE_PX + FONT_SIZE_PX / 3, HEADER_SIZE_PX - 10];
    return s("text", { x, y, transform: `rotate(-90 ${x} ${y})`, ...style }, short(labelName(name)));
  });
  const rows = transits.flatMap((transit, row) => {
    const y = HEADER_SIZE_PX + (row + 0.5) * CELL_SIZE_PX;
    const name = s(
      "text",
      { x: HEADER_SIZE_PX - 10, y: y + FONT_SIZE_PX / 3, "text-anchor": "end", ...style },
      short(index.labelTransit(transit)),
    );
    return [name, ...renderTransitRow(index, transit, y, palette)];
  });
  return createSvgDocument(
    HEADER_SIZE_PX + zones.length * CELL_SIZE_PX,
    HEADER_SIZE_PX + transits.length * CELL_SIZE_PX,
    palette,
    [...heads, ...rows],
  );
}

function renderTransitRow(
  index: TopologyIndex,
  transit: TransitDatapath,
  y: number,
  palette: Palette,
): SVGElement[] {
  const matrixCells = buildMatrixRow(index, transit);
  const at = (column: number) => HEADER_SIZE_PX + (column + 0.5) * CELL_SIZE_PX;
  const [first, last] = [matrixCells[0], matrixCells.at(-1)];
  if (first === undefined || last === undefined) return [];
  const d = `M${at(first.column)} ${y}H${at(last.column)}`;
  return [
    s("path", { d, stroke: palette.line, "stroke-width": 2 }),
    ...matrixCells.flatMap((matrixCell) => renderMarkerAt(matrixCell, at(matrixCell.column), y, palette)),
  ];
}
