/** Renders a diagram as SVG, for saving and printing. */
import { s } from "../util/dom.ts";
import type { Scene, SceneBox, SceneEdge } from "./graph-layout.ts";
import { computeCurve, getBoxStyle, getLineStyle, layoutLabel } from "./graph-style.ts";
import type { Palette } from "./palette.ts";

const MARGIN_PX = 16;

export function renderSceneSvg({ boxes, lines, width, height }: Scene, palette: Palette): SVGSVGElement {
  return createSvgDocument(width, height, palette, [
    ...lines.map((line) => renderLine(line, palette)),
    ...boxes.map((box) => renderBox(box, palette)),
  ]);
}

/** Creates an SVG document with a background and a margin. */
export function createSvgDocument(
  width: number,
  height: number,
  { background, font }: Palette,
  parts: readonly Node[],
): SVGSVGElement {
  const [w, h] = [width + 2 * MARGIN_PX, height + 2 * MARGIN_PX];
  const box = `${-MARGIN_PX} ${-MARGIN_PX} ${w} ${h}`;
  const back = s("rect", { x: -MARGIN_PX, y: -MARGIN_PX, width: w, height: h, fill: background });
  return s(
    "svg",
    { xmlns: "http://www.w3.org/2000/svg", viewBox: box, width: w, height: h, "font-family": font },
    back,
    ...parts,
  );
}

function renderBox(box: SceneBox, palette: Palette): SVGElement {
  const { x, y, width, height } = box;
  const { fill, border, foreground, radius, weight, size, align } = getBoxStyle(box.kind, palette);
  const { text, width: wide, shift } = layoutLabel(box, palette);
  // Anchor left-aligned text at its left edge and right-aligned text at its right edge. This keeps the text
  // inside its box even if the SVG viewer uses a different font.
  const anchor = align === "middle" ? 0 : ((align === "start" ? -1 : 1) * wide) / 2;
  const at = { x: x + shift + anchor, y: y + size * 0.35, "text-anchor": align };
  const whole = box.label(Infinity);
  const frame = { x: x - width / 2, y: y - height / 2, width, height, rx: radius, fill, stroke: border };
  return s(
    "g",
    {},
    whole === text ? null : s("title", {}, whole),
    fill === null ? null : s("rect", frame),
    text === ""
      ? null
      : s("text", { ...at, fill: foreground, "font-size": size, "font-weight": weight }, text),
  );
}

function renderLine(line: SceneEdge, palette: Palette): SVGElement {
  const { start, end, controls } = computeCurve(line);
  const { color, width, dashes } = getLineStyle(line.state, palette);
  const [first, second] = controls;
  const middle = { x: (first.x + second.x) / 2, y: (first.y + second.y) / 2 };
  const d = `M${start.x} ${start.y}Q${first.x} ${first.y} ${middle.x} ${middle.y}Q${second.x} ${second.y} ${end.x} ${end.y}`;
  const dash = dashes.join(" ") || null;
  const side = Math.sign(end.x - start.x);
  return s(
    "g",
    {},
    s("path", { d, fill: "none", stroke: color, "stroke-width": width, "stroke-dasharray": dash }),
    line.toRouter ? renderArrowhead(start.x, start.y, -side, color) : null,
    line.toTransit ? renderArrowhead(end.x, end.y, side, color) : null,
  );
}

/**
 * Renders an arrowhead.
 *
 * @param side 1 to point right, -1 to point left
 */
function renderArrowhead(x: number, y: number, side: number, fill: string): SVGElement {
  const back = x - side * 9;
  return s("path", { d: `M${x} ${y}L${back} ${y - 5}L${back} ${y + 5}Z`, fill });
}
