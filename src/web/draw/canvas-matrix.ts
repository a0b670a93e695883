/**
 * The matrix of zones and transit switches for large topologies, drawn on a canvas. Only the visible part is
 * painted.
 */

import { describeActiveGateway, describeStandbyGateways } from "#analysis/topology/port-gateways";
import { getOrCreate } from "#core/util/maps";
import type { MatrixCell } from "../model/matrix-cells.ts";
import { buildMatrixRow, getCellLocation } from "../model/matrix-cells.ts";
import type { TopologyIndex } from "../model/topology-index.ts";
import { getTransitLocation } from "../model/topology-index.ts";
import type { ViewLocation } from "../model/view-location.ts";
import { formatLocationHash } from "../model/view-location.ts";
import { h } from "../util/dom.ts";
import { formatQuantity } from "../util/format.ts";
import type { Diagram } from "./diagram.ts";
import type { MatrixLayout, MatrixPosition } from "./matrix-layout.ts";
import { computeMatrixLayout } from "./matrix-layout.ts";
import { renderMatrixSvg } from "./matrix-svg.ts";
import type { MatrixPaintContext } from "./paint-matrix.ts";
import { MarkerSpriteCache, paintMatrix } from "./paint-matrix.ts";
import { readPalette } from "./palette.ts";

const ARROW_KEY_OFFSETS: Readonly<Record<string, readonly [rows: number, columns: number]>> = {
  ArrowUp: [-1, 0],
  ArrowDown: [1, 0],
  ArrowLeft: [0, -1],
  ArrowRight: [0, 1],
};

export class CanvasMatrix implements Diagram {
  readonly element: HTMLElement;
  readonly #topologyIndex: TopologyIndex;
  readonly #canvas = h("canvas");
  readonly #sheet = h("div", { class: "sheet" }, this.#canvas);
  readonly #frame: HTMLElement;
  readonly #statusLine = h("p", { class: "status-line", role: "status" });
  /** The cells of each row, computed when the row first becomes visible. */
  readonly #cellsByRow = new Map<number, readonly MatrixCell[]>();
  #paintContext: MatrixPaintContext | null = null;
  #cursor: MatrixPosition | null = null;
  #isDrawScheduled = false;

  constructor(index: TopologyIndex, legend: HTMLElement) {
    this.#topologyIndex = index;
    const about = "Zones and their transit switches. The tables below contain the same data.";
    const label = `${about} Use the arrow keys to select a cell and Enter to open it.`;
    this.#frame = h(
      "div",
      { class: "canvas-matrix", role: "group", tabindex: 0, "aria-label": label },
      this.#sheet,
    );
    this.#frame.addEventListener("scroll", () => this.#scheduleDraw(), { passive: true });
    this.#frame.addEventListener("pointermove", (event) => this.#setCursor(this.#hitTest(event)));
    this.#frame.addEventListener("pointerleave", () => this.#setCursor(null));
    this.#frame.addEventListener("click", (event) => this.#open(this.#hitTest(event)));
    this.#frame.addEventListener("keydown", (event) => this.#onKey(event));
    this.element = h(
      "figure",
      { class: "overview" },
      this.#frame,
      this.#statusLine,
      h("figcaption", {}, legend),
    );
  }

  mount(): void {
    const palette = readPalette();
    const grid = computeMatrixLayout(this.#topologyIndex, palette, this.element.clientWidth);
    const stamps = new MarkerSpriteCache(palette);
    this.#paintContext = { grid, palette, sprites: stamps, getRowCells: (row) => this.#getRowCells(row) };
    const { width, height } = grid;
    this.#sheet.style.width = `${width}px`;
    this.#sheet.style.height = `${height}px`;
    this.#scheduleDraw();
  }

  unmount(): void {}

  toSvg(): SVGSVGElement {
    return renderMatrixSvg(this.#topologyIndex, readPalette());
  }

  /** Repaints at most once per animation frame. */
  #scheduleDraw(): void {
    if (this.#isDrawScheduled) return;
    this.#isDrawScheduled = true;
    requestAnimationFrame(() => {
      this.#isDrawScheduled = false;
      if (this.#paintContext === null) return;
      const { scrollLeft: x, scrollTop: y, clientWidth: width, clientHeight: height } = this.#frame;
      paintMatrix(this.#canvas, this.#paintContext, { x, y, width, height }, this.#cursor);
    });
  }

  get #grid(): MatrixLayout | null {
    return this.#paintContext?.grid ?? null;
  }

  #getRowCells(row: number): readonly MatrixCell[] {
    return getOrCreate(this.#cellsByRow, row, () => {
      const transit = this.#topologyIndex.topology.transits[row];
      return transit === undefined ? [] : buildMatrixRow(this.#topologyIndex, transit);
    });
  }

  #hitTest({ clientX, clientY }: MouseEvent): MatrixPosition | null {
    if (this.#grid === null) return null;
    const { rowHeaderWidth, columnHeaderHeight, cellWidth, rowHeight, rows, columns } = this.#grid;
    const { left, top } = this.#frame.getBoundingClientRect();
    const [x, y] = [clientX - left, clientY - top];
    const row =
      y < columnHeaderHeight
        ? null
        : Math.floor((y + this.#frame.scrollTop - columnHeaderHeight) / rowHeight);
    const column =
      x < rowHeaderWidth ? null : Math.floor((x + this.#frame.scrollLeft - rowHeaderWidth) / cellWidth);
    const isOutside =
      (row ?? 0) >= rows.length || (column ?? 0) >= columns.length || (row === null && column === null);
    return isOutside ? null : { row, column };
  }

  #setCursor(position: MatrixPosition | null): void {
    if (position?.row === this.#cursor?.row && position?.column === this.#cursor?.column) return;
    this.#cursor = position;
    this.#frame.classList.toggle("hover", this.#resolveLocation(position) !== null);
    this.#statusLine.textContent = position === null ? "" : this.#describePosition(position);
    this.#scheduleDraw();
  }

  #findCell({ row, column }: MatrixPosition): MatrixCell | undefined {
    return row === null
      ? undefined
      : this.#getRowCells(row).find((matrixCell) => matrixCell.column === column);
  }

  #describePosition(position: MatrixPosition): string {
    const { zones, transits } = this.#topologyIndex.topology;
    const matrixCell = this.#findCell(position);
    const names = [zones[position.column ?? -1]?.name, transits[position.row ?? -1]?.name];
    if (matrixCell === undefined) return names.every(Boolean) ? `${names[0]} is not on ${names[1]}` : "";
    const { ports, routes, severity } = matrixCell;
    const facts = [
      ports.flatMap(({ addresses }) => addresses).join(", "),
      ...new Set([...ports.map(describeActiveGateway), ...ports.map(describeStandbyGateways)]),
      formatQuantity(routes, "route"),
      severity === null ? "" : `with ${severity}s`,
    ];
    return `${names.join(" on ")}: ${facts.filter((fact) => fact !== "").join(", ")}`;
  }

  #resolveLocation(position: MatrixPosition | null): ViewLocation | null {
    if (position === null) return null;
    const { zones, transits } = this.#topologyIndex.topology;
    const [zone, transit] = [zones[position.column ?? -1], transits[position.row ?? -1]];
    if (position.row === null) return zone === undefined ? null : { view: "zone", zone: zone.name };
    if (position.column === null) return transit === undefined ? null : getTransitLocation(transit);
    const matrixCell = this.#findCell(position);
    return matrixCell === undefined ? null : getCellLocation(matrixCell);
  }

  #open(position: MatrixPosition | null): void {
    const target = this.#resolveLocation(position);
    if (target !== null) location.hash = formatLocationHash(target);
  }

  #onKey(event: KeyboardEvent): void {
    const step = ARROW_KEY_OFFSETS[event.key];
    if (event.key === "Enter") this.#open(this.#cursor);
    if (step === undefined || this.#grid === null) return;
    event.preventDefault();
    const { rowHeaderWidth, columnHeaderHeight, cellWidth, rowHeight, rows, columns } = this.#grid;
    const { row, column } = this.#cursor ?? { row: -step[0], column: -step[1] };
    const position = {
      row: Math.min(Math.max((row ?? -1) + step[0], 0), rows.length - 1),
      column: Math.min(Math.max((column ?? -1) + step[1], 0), columns.length - 1),
    };
    this.#setCursor(position);
    const { scrollLeft, scrollTop, clientWidth, clientHeight } = this.#frame;
    const [x, y] = [position.column * cellWidth, position.row * rowHeight];
    this.#frame.scrollTo(
      Math.max(Math.min(scrollLeft, x), x + cellWidth - (clientWidth - rowHeaderWidth)),
      Math.max(Math.min(scrollTop, y), y + rowHeight - (clientHeight - columnHeaderHeight)),
    );
  }
}
