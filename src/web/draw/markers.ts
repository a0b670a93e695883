/**
 * The symbols drawn in the cells of the overview matrix. Each state has its own shape, so that the states can
 * be distinguished without color.
 */

import type { MatrixCell } from "../model/matrix-cells.ts";
import { s } from "../util/dom.ts";
import type { Palette } from "./palette.ts";

export type MarkerState = Pick<MatrixCell, "state" | "severity">;

/** A shape centered on the origin. */
export interface MarkerShape {
  /** SVG path data. */
  readonly d: string;
  readonly fill: string;
  readonly stroke: string;
  readonly width: number;
}

/** Radius of a marker, including the mark of its findings. */
export const MARKER_RADIUS_PX = 11;

const DISC = circlePath(6);
const ERROR_DISC = circlePath(9.5);
const CROSS = "M-4 -4L4 4M4 -4L-4 4";
const WARNING_TRIANGLE = "M7 -10.5L10.7 -4H3.3Z";
const DIAMOND = "M0 -6.8L6.8 0L0 6.8L-6.8 0Z";

function circlePath(r: number): string {
  return `M${r} 0A${r} ${r} 0 1 1 ${-r} 0A${r} ${r} 0 1 1 ${r} 0Z`;
}

/** Returns the shapes of a marker. A warning gets only a small mark, because one warning can apply to every cell. */
export function getMarkerShapes({ state, severity }: MarkerState, palette: Palette): MarkerShape[] {
  const { accent, danger, warning, background } = palette;
  const plain = { fill: background, width: 2 };
  if (severity === "error")
    return [
      { d: ERROR_DISC, fill: danger, stroke: danger, width: 2 },
      { d: state === "unbound" ? DIAMOND : CROSS, fill: "none", stroke: background, width: 2 },
    ];
  return [
    state === "unbound"
      ? { ...plain, d: DIAMOND, stroke: danger }
      : { ...plain, d: DISC, stroke: accent, fill: state === "advertising" ? accent : background },
    ...(severity === null ? [] : [{ d: WARNING_TRIANGLE, fill: warning, stroke: background, width: 0.6 }]),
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
