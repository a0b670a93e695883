/**
 * The symbols drawn in the cells of the overview matrix. Each state has its own shape, so that the states can
 * be distinguished without color.
 */

import type { MatrixCell } from "../model/matrix-cells.ts";
import { s } from "../util/dom.ts";
import type { Palette } from "./palette.ts";

export type MarkerState = Pick<MatrixCell, "state" | "hasFindings">;

/** A shape centered on the origin. */
export interface MarkerShape {
  /** SVG path data. */
  readonly d: string;
  readonly fill: string;
  readonly stroke: string;
  readonly width: number;
}

/** Radius of a marker, including its ring. */
export const MARKER_RADIUS_PX = 11;

const DISC = circlePath(6);
const RING = circlePath(9.5);
const DIAMOND = "M0 -6.8L6.8 0L0 6.8L-6.8 0Z";

function circlePath(r: number): string {
  return `M${r} 0A${r} ${r} 0 1 1 ${-r} 0A${r} ${r} 0 1 1 ${r} 0Z`;
}

export function getMarkerShapes({ state, hasFindings: found }: MarkerState, palette: Palette): MarkerShape[] {
  const { accent, danger, background } = palette;
  const plain = { fill: background, width: 2 };
  const ring = { d: RING, fill: "none", width: 1.6 };
  return [
    state === "unbound"
      ? { ...plain, d: DIAMOND, stroke: danger }
      : { ...plain, d: DISC, stroke: accent, fill: state === "advertising" ? accent : background },
    ...(found ? [{ ...ring, stroke: danger }] : []),
  ];
}

/** Renders a marker at a position in an SVG document. */
export function renderMarkerAt(marker: MarkerState, x: number, y: number, palette: Palette): SVGElement[] {
  return getMarkerShapes(marker, palette).map(({ d, fill, stroke, width }) =>
    s("path", {
      d,
      fill,
      stroke,
      "stroke-width": width,
      transform: x === 0 && y === 0 ? null : `translate(${x} ${y})`,
    }),
  );
}

/** Renders a marker as a decorative inline icon. */
export function renderMarkerIcon(marker: MarkerState, palette: Palette): SVGElement {
  const attributes = {
    class: "mark",
    viewBox: `${-MARKER_RADIUS_PX} ${-MARKER_RADIUS_PX} ${2 * MARKER_RADIUS_PX} ${2 * MARKER_RADIUS_PX}`,
  };
  return s("svg", { ...attributes, "aria-hidden": "true" }, ...renderMarkerAt(marker, 0, 0, palette));
}
