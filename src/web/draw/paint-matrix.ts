/** Paints the visible part of the matrix. */
import type { MatrixCell } from "../model/matrix-cells.ts";
import type { MarkerState } from "./markers.ts";
import { getMarkerShapes, MARKER_RADIUS_PX } from "./markers.ts";
import type { MatrixLabel, MatrixLayout, MatrixPosition } from "./matrix-layout.ts";
import { LABEL_MARGIN_PX } from "./matrix-layout.ts";
import type { Palette } from "./palette.ts";

/** The visible area, in pixels. */
export interface Viewport {
  readonly x: number;
  readonly y: number;
  readonly width: number;
  readonly height: number;
}

export interface MatrixPaintContext {
  readonly grid: MatrixLayout;
  readonly palette: Palette;
  readonly sprites: MarkerSpriteCache;
  readonly getRowCells: (row: number) => readonly MatrixCell[];
}

/**
 * Paints the visible part of the matrix on a canvas.
 *
 * @param cursor the position whose row and column are highlighted
 */
export function paintMatrix(
  canvas: HTMLCanvasElement,
  { grid, palette, sprites, getRowCells }: MatrixPaintContext,
  viewport: Viewport,
  cursor: MatrixPosition | null,
): void {
  const context = canvas.getContext("2d");
  if (context === null) return;
  resetCanvas(canvas, context, viewport);
  const { rowHeaderWidth, columnHeaderHeight, cellWidth, rowHeight, rows, columns } = grid;
  const x = (column: number) => rowHeaderWidth + (column + 0.5) * cellWidth - viewport.x;
  const y = (row: number) => columnHeaderHeight + (row + 0.5) * rowHeight - viewport.y;
  const visibleRows = visibleIndexes(
    viewport.y / rowHeight,
    (viewport.y + viewport.height - columnHeaderHeight) / rowHeight,
    rows.length,
  );
  const visibleColumns = visibleIndexes(
    viewport.x / cellWidth,
    (viewport.x + viewport.width - rowHeaderWidth) / cellWidth,
    columns.length,
  );
  const [firstColumn = 0, lastColumn = -1] = [visibleColumns[0], visibleColumns.at(-1)];

  const [row, column] = [cursor?.row ?? null, cursor?.column ?? null];
  context.fillStyle = palette.tint;
  if (row !== null)
    context.fillRect(0, y(row) - rowHeight / 2, Math.min(viewport.width, grid.width), rowHeight);
  if (column !== null)
    context.fillRect(x(column) - cellWidth / 2, 0, cellWidth, Math.min(viewport.height, grid.height));

  for (const rowIndex of visibleRows) {
    const matrixCells = getRowCells(rowIndex);
    const [first, last] = [matrixCells[0], matrixCells.at(-1)];
    if (first === undefined || last === undefined) continue;
    context.fillStyle = palette.line;
    context.fillRect(x(first.column), y(rowIndex) - 1, x(last.column) - x(first.column), 2);
    for (const matrixCell of matrixCells)
      if (matrixCell.column >= firstColumn && matrixCell.column <= lastColumn)
        sprites.draw(context, matrixCell, x(matrixCell.column), y(rowIndex));
  }

  // Paint the headers last, so that they cover any cells that have scrolled underneath.
  const pen = { context, grid, palette };
  for (const rowIndex of visibleRows) {
    context.fillStyle = rowIndex === row ? palette.tint : palette.background;
    context.fillRect(0, y(rowIndex) - rowHeight / 2, rowHeaderWidth - 4, rowHeight);
    paintLabel(pen, rows[rowIndex], 0, y(rowIndex), "row", rowIndex === row);
  }
  context.fillStyle = palette.background;
  context.fillRect(0, 0, viewport.width, columnHeaderHeight - 4);
  for (const columnIndex of visibleColumns)
    paintLabel(
      pen,
      columns[columnIndex],
      x(columnIndex),
      columnHeaderHeight,
      grid.rotateColumnLabels ? "upright" : "column",
      columnIndex === column,
    );
  context.fillStyle = palette.background;
  context.fillRect(0, 0, rowHeaderWidth - 4, columnHeaderHeight - 4);
}

function resetCanvas(
  canvas: HTMLCanvasElement,
  context: CanvasRenderingContext2D,
  { width, height }: Viewport,
): void {
  const density = devicePixelRatio;
  const [w, h] = [Math.round(width * density), Math.round(height * density)];
  if (canvas.width !== w || canvas.height !== h) {
    canvas.width = w;
    canvas.height = h;
    canvas.style.width = `${width}px`;
    canvas.style.height = `${height}px`;
  }
  context.setTransform(density, 0, 0, density, 0, 0);
  context.clearRect(0, 0, width, height);
}

/**
 * Lists the indexes of the rows or columns that are at least partly within the range from `start` to `end`.
 */
function visibleIndexes(start: number, end: number, count: number): number[] {
  const first = Math.max(Math.floor(start), 0);
  return Array.from({ length: Math.max(Math.min(Math.ceil(end), count) - first, 0) }, (_, i) => first + i);
}

/**
 * Renders each marker once and then copies the image, so that painting a thousand markers takes only a few
 * milliseconds.
 */
export class MarkerSpriteCache {
  readonly #palette: Palette;
  readonly #sprites = new Map<string, HTMLCanvasElement>();

  constructor(palette: Palette) {
    this.#palette = palette;
  }

  draw(context: CanvasRenderingContext2D, marker: MarkerState, x: number, y: number): void {
    const key = `${marker.state} ${marker.severity} ${devicePixelRatio}`;
    const sprite = this.#sprites.get(key) ?? this.#renderSprite(marker);
    this.#sprites.set(key, sprite);
    context.drawImage(
      sprite,
      x - MARKER_RADIUS_PX,
      y - MARKER_RADIUS_PX,
      2 * MARKER_RADIUS_PX,
      2 * MARKER_RADIUS_PX,
    );
  }

  #renderSprite(marker: MarkerState): HTMLCanvasElement {
    const canvas = document.createElement("canvas");
    canvas.width = 2 * MARKER_RADIUS_PX * devicePixelRatio;
    canvas.height = canvas.width;
    const context = canvas.getContext("2d");
    if (context === null) return canvas;
    context.scale(devicePixelRatio, devicePixelRatio);
    context.translate(MARKER_RADIUS_PX, MARKER_RADIUS_PX);
    for (const { d, fill, stroke, width } of getMarkerShapes(marker, this.#palette)) {
      const path = new Path2D(d);
      context.fillStyle = fill;
      if (fill !== "none") context.fill(path);
      context.strokeStyle = stroke;
      context.lineWidth = width;
      context.stroke(path);
    }
    return canvas;
  }
}

interface LabelPaintContext {
  readonly context: CanvasRenderingContext2D;
  readonly grid: MatrixLayout;
  readonly palette: Palette;
}

/** Paints a header label, with a dot if its resource has findings. */
function paintLabel(
  {
    context,
    grid: { columnHeaderHeight: head, rowHeaderWidth: names, fontSize: size },
    palette,
  }: LabelPaintContext,
  name: MatrixLabel | undefined,
  x: number,
  y: number,
  orientation: "row" | "column" | "upright",
  isHighlighted: boolean,
): void {
  if (name === undefined) return;
  context.save();
  context.translate(x, y);
  if (orientation === "upright") context.rotate(-Math.PI / 2);
  context.font = `${isHighlighted ? 600 : 400} ${size}px ${palette.font}`;
  context.fillStyle = palette.foreground;
  context.textAlign = orientation === "column" ? "center" : "left";
  const below = orientation === "column" ? size - head : size * 0.35;
  context.fillText(name.text, orientation === "upright" ? LABEL_MARGIN_PX - 4 : 0, below);
  if (name.severity !== null) {
    const places = { row: [names - 11, 0], column: [0, -9], upright: [6, 0] };
    const [at = 0, up = 0] = places[orientation];
    context.beginPath();
    context.arc(at, up, 3, 0, 2 * Math.PI);
    context.fillStyle = name.severity === "error" ? palette.danger : palette.warning;
    context.fill();
  }
  context.restore();
}
