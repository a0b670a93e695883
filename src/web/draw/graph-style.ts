/** Node and edge styles, shared by the canvas and the SVG export. */

import type { DrawingLabel } from "#analysis/topology/labels";
import type { BoxKind, SceneBox, SceneEdge } from "./graph-layout.ts";
import type { Palette } from "./palette.ts";
import { fitLabel, measureTextWidth } from "./palette.ts";

export interface BoxStyle {
  /** The background color, or null for a label without a background. */
  readonly fill: string | null;
  readonly border: string | null;
  readonly foreground: string;
  readonly radius: number;
  readonly weight: number;
  readonly size: number;
  readonly align: "start" | "middle" | "end";
}

const BASE_BOX_STYLE = {
  fill: null,
  border: null,
  radius: 0,
  weight: 400,
  size: 12,
  align: "start",
} as const;

export function getBoxStyle(kind: BoxKind, palette: Palette): BoxStyle {
  const { surface, line, muted, foreground, accent, background, danger, warning } = palette;
  const transit: BoxStyle = {
    fill: accent,
    border: accent,
    foreground: palette["on-accent"],
    radius: 19,
    weight: 600,
    size: 13.5,
    align: "middle",
  };
  const badge: BoxStyle = {
    fill: danger,
    border: background,
    foreground: background,
    radius: 9,
    weight: 700,
    size: 10,
    align: "middle",
  };
  const styles: Readonly<Record<BoxKind, BoxStyle>> = {
    card: { ...BASE_BOX_STYLE, fill: surface, border: line, foreground, radius: 9 },
    zone: { ...BASE_BOX_STYLE, foreground, weight: 600, size: 13.5 },
    router: { ...BASE_BOX_STYLE, foreground: muted, align: "end" },
    port: { ...BASE_BOX_STYLE, foreground },
    address: { ...BASE_BOX_STYLE, foreground: muted },
    active: { ...BASE_BOX_STYLE, foreground, weight: 600 },
    "no-gateway": { ...BASE_BOX_STYLE, foreground: danger, weight: 600 },
    standby: { ...BASE_BOX_STYLE, foreground: muted },
    "error-badge": badge,
    "warning-badge": { ...badge, fill: warning },
    transit,
    "failed-transit": { ...transit, fill: danger, border: danger, foreground: background },
  };
  return styles[kind];
}

export interface LineStyle {
  readonly color: string;
  readonly width: number;
  readonly dashes: readonly number[];
}

/**
 * Returns the style of an edge. Link states differ in dash pattern and line width, so that they can be
 * distinguished without color.
 */
export function getLineStyle(
  state: SceneEdge["state"],
  { faint, muted, accent, danger }: Palette,
): LineStyle {
  const styles: Readonly<Record<SceneEdge["state"], LineStyle>> = {
    default: { color: faint, width: 1.5, dashes: [] },
    unbound: { color: danger, width: 1.5, dashes: [2, 4] },
    reachable: { color: accent, width: 2.2, dashes: [] },
    broken: { color: danger, width: 1.8, dashes: [7, 5] },
    blocked: { color: muted, width: 1.8, dashes: [7, 5] },
    unknown: { color: muted, width: 1.5, dashes: [1, 5] },
  };
  return styles[state];
}

/** Horizontal padding between the frame of a router's box and the text inside it. */
const TEXT_INSET_PX = 11;

/** Returns the width that a box needs to show a label without truncation. */
export function measureBoxWidth(kind: BoxKind, label: DrawingLabel, palette: Palette): number {
  const { weight, size } = getBoxStyle(kind, palette);
  return (
    Math.ceil(measureTextWidth(label(Infinity), `${weight} ${size}px ${palette.font}`)) + 2 * TEXT_INSET_PX
  );
}

export interface BoxLabel {
  readonly text: string;
  readonly width: number;
  /** Horizontal offset of the text's center from the box's center. */
  readonly shift: number;
}

/** Shortens and positions the label of a box. */
export function layoutLabel(box: SceneBox, palette: Palette): BoxLabel {
  const { weight, size, align } = getBoxStyle(box.kind, palette);
  const font = `${weight} ${size}px ${palette.font}`;
  const text = fitLabel(box.label, font, box.width - TEXT_INSET_PX);
  const width = measureTextWidth(text, font);
  const maxShift = box.width / 2 - TEXT_INSET_PX - width / 2;
  return { text, width, shift: align === "middle" ? 0 : align === "start" ? -maxShift : maxShift };
}

interface Point {
  readonly x: number;
  readonly y: number;
}

/**
 * The shape of an edge: two quadratic curves that join at the edge's midpoint. The edge is horizontal at both
 * ends.
 */
export interface Curve {
  readonly start: Point;
  readonly end: Point;
  readonly controls: readonly [Point, Point];
}

export function computeCurve({ port, transit }: SceneEdge): Curve {
  const side = Math.sign(transit.x - port.x);
  const start = { x: port.x + (side * port.width) / 2, y: port.y };
  const end = { x: transit.x - (side * transit.width) / 2, y: transit.y };
  const third = (end.x - start.x) / 3;
  return {
    start,
    end,
    controls: [
      { x: start.x + third, y: start.y },
      { x: end.x - third, y: end.y },
    ],
  };
}
