/** Draws a diagram with Cytoscape, using precomputed node positions. */

import type { Core, ElementDefinition, NodeSingular, StylesheetJson } from "cytoscape";
import cytoscape from "cytoscape";
import { LINK_STATES } from "../model/link-status.ts";
import { formatLocationHash } from "../model/view-location.ts";
import type { Scene, SceneBox, SceneEdge } from "./graph-layout.ts";
import { BOX_KINDS } from "./graph-layout.ts";
import { computeCurve, getBoxStyle, getLineStyle, layoutLabel } from "./graph-style.ts";
import type { Palette } from "./palette.ts";

const [MIN_ZOOM, MAX_ZOOM] = [0.45, 2.5];

export function drawGraph(container: HTMLElement, scene: Scene, palette: Palette): Core {
  const canvas = cytoscape({
    container,
    elements: [
      ...scene.boxes.map((box) => toNodeElement(box, palette)),
      ...scene.lines.map((line, i) => toEdgeElement(line, i)),
    ],
    style: buildStylesheet(palette),
    layout: { name: "preset", fit: false },
    minZoom: MIN_ZOOM,
    maxZoom: MAX_ZOOM,
    // Let the mouse wheel scroll the page. Zooming with Ctrl+wheel is implemented in diagram.ts.
    userZoomingEnabled: false,
    boxSelectionEnabled: false,
    autoungrabify: true,
    autounselectify: true,
  });
  canvas.on("tap", "node", ({ target }) => {
    location.hash = target.data("hash");
  });
  canvas.on("mouseover", "node", () => container.classList.add("hover"));
  canvas.on("mouseout", "node", () => container.classList.remove("hover"));
  return canvas;
}

function toNodeElement(box: SceneBox, palette: Palette): ElementDefinition {
  const { id, kind, x, y, width, height, target: viewLocation } = box;
  const { text, shift } = layoutLabel(box, palette);
  const data = { id, label: text, shift, width, height, hash: formatLocationHash(viewLocation) };
  return { group: "nodes", data, position: { x, y }, classes: kind };
}

function toEdgeElement(line: SceneEdge, i: number): ElementDefinition {
  const { port, transit, state, toRouter, toTransit } = line;
  const data = { id: `e${i}`, source: port.id, target: transit.id, ...computeControlPoints(line) };
  const arrows = [...(toRouter ? ["to-router"] : []), ...(toTransit ? ["to-transit"] : [])];
  return { group: "edges", data, classes: [state, ...arrows] };
}

/**
 * Converts the control points of a curved edge to Cytoscape's format. Cytoscape describes each point by its
 * position along the straight line between the edge's endpoints, and by its distance from that line.
 */
function computeControlPoints(line: SceneEdge): { readonly weights: string; readonly distances: string } {
  const { port, transit } = line;
  const [dx, dy] = [transit.x - port.x, transit.y - port.y];
  const length = Math.hypot(dx, dy);
  const bends = computeCurve(line).controls.map(({ x, y }) => {
    const [px, py] = [x - port.x, y - port.y];
    return { weight: (px * dx + py * dy) / length ** 2, distance: (py * dx - px * dy) / length };
  });
  return {
    weights: bends.map(({ weight }) => weight).join(" "),
    distances: bends.map(({ distance }) => distance).join(" "),
  };
}

function buildStylesheet(palette: Palette): StylesheetJson {
  return [
    {
      selector: "node",
      style: {
        shape: "round-rectangle",
        width: "data(width)",
        height: "data(height)",
        label: "data(label)",
        "font-family": palette.font,
        "text-valign": "center",
        "text-margin-x": (node: NodeSingular) => Number(node.data("shift")),
      },
    },
    ...BOX_KINDS.map((kind, i) => {
      const { fill, border, foreground, radius, weight, size } = getBoxStyle(kind, palette);
      const style = {
        "background-opacity": fill === null ? 0 : 1,
        "background-color": fill ?? foreground,
        "border-width": border === null ? 0 : 1,
        "border-color": border ?? foreground,
        "corner-radius": `${radius}px`,
        color: foreground,
        "font-size": size,
        "font-weight": weight,
        "z-index": i,
      };
      return { selector: `.${kind}`, style };
    }),
    {
      selector: "edge",
      style: {
        "curve-style": "unbundled-bezier",
        "control-point-weights": "data(weights)",
        "control-point-distances": "data(distances)",
        "edge-distances": "node-position",
        "arrow-scale": 1.1,
      },
    },
    ...LINK_STATES.map((state) => {
      const { color, width, dashes } = getLineStyle(state, palette);
      const style = {
        width,
        "line-color": color,
        "source-arrow-color": color,
        "target-arrow-color": color,
        ...(dashes.length === 0 ? {} : { "line-style": "dashed" as const, "line-dash-pattern": [...dashes] }),
      };
      return { selector: `.${state}`, style };
    }),
    { selector: ".to-router", style: { "source-arrow-shape": "triangle" } },
    { selector: ".to-transit", style: { "target-arrow-shape": "triangle" } },
  ];
}
