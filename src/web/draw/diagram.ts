/** A view's diagram. The diagram can be displayed on the page, saved and printed. */
import type { Core } from "cytoscape";
import type { LinkStatus } from "../model/link-status.ts";
import type { TopologyIndex } from "../model/topology-index.ts";
import { h, iconButton, s } from "../util/dom.ts";
import { formatQuantity } from "../util/format.ts";
import { drawGraph } from "./graph-canvas.ts";
import type { GraphSides, Scene } from "./graph-layout.ts";
import { layoutScene } from "./graph-layout.ts";
import { getLineStyle, measureBoxWidth } from "./graph-style.ts";
import { renderSceneSvg } from "./graph-svg.ts";
import { readPalette } from "./palette.ts";

export interface Diagram {
  readonly element: HTMLElement;
  /** Draws the diagram. Call this method after adding `element` to the document. */
  mount(): void;
  unmount(): void;
  /** Renders the diagram for printing or saving. */
  toSvg(): SVGSVGElement;
}

/** The media query for phone-sized screens. Keep this query in sync with the style sheets. */
export const NARROW_SCREEN = matchMedia("(max-width: 45rem)");

const MARGIN_PX = 18;
/** How far the diagram moves each time an arrow key is pressed. */
const PAN_STEP_PX = 60;
/** The height of the tallest diagram that a phone shows without panning. */
const MAX_PHONE_SCREENS = 1.5;

export class GraphDiagram implements Diagram {
  readonly element: HTMLElement;
  readonly #frame = h("div", { class: "canvas" });
  /** Lays out the diagram, stretched to the given width in pixels. */
  readonly #layout: (width: number) => Scene;
  /** The diagram at its natural width. */
  readonly #scene: Scene;
  #canvas: Core | null = null;

  /** @param label the description for screen readers */
  constructor(index: TopologyIndex, sides: GraphSides, label: string) {
    const palette = readPalette();
    this.#layout = (width) =>
      layoutScene(index, sides, {
        isNarrow: NARROW_SCREEN.matches,
        width,
        measure: (kind, text) => measureBoxWidth(kind, text, palette),
      });
    this.#scene = this.#layout(0);
    const tools = h(
      "div",
      { class: "tools" },
      iconButton("minus", "Zoom out", () => this.#zoom(0.8)),
      iconButton("plus", "Zoom in", () => this.#zoom(1.25)),
      iconButton("fit", "Zoom to fit", () => this.#canvas?.fit(undefined, MARGIN_PX)),
    );
    const about = `${label}. The tables on this page contain the same data. Use the arrow keys to pan, + and - to zoom.`;
    const group = h("div", { role: "group", tabindex: 0, "aria-label": about, class: "frame" }, this.#frame);
    // Cytoscape caches the position of its container, which moves when the page scrolls or the summary changes.
    // It can also move under a pointer that has already entered it.
    for (const type of ["pointerenter", "pointerdown"])
      group.addEventListener(type, () => this.#canvas?.resize());
    group.addEventListener("keydown", (event) => this.#onKey(event));
    group.addEventListener("wheel", (event) => this.#onWheel(event), { passive: false });
    this.element = h(
      "figure",
      { class: "diagram" },
      group,
      h("figcaption", {}, renderLegend(this.#scene), tools),
    );
  }

  mount(): void {
    const largest = Number.parseFloat(getComputedStyle(document.documentElement).fontSize) / 15;
    const availableWidth = this.#frame.clientWidth - 2 * MARGIN_PX;
    const scene = this.#layout(availableWidth / largest);
    const zoom = Math.max(Math.min(availableWidth / scene.width, largest), 0.5);
    const height = scene.height * zoom + 2 * MARGIN_PX;
    // On a phone, avoid panning where possible, because it prevents scrolling the page.
    const phoneLimit = height <= MAX_PHONE_SCREENS * innerHeight ? "none" : "70vh";
    this.#frame.style.maxHeight = NARROW_SCREEN.matches ? phoneLimit : "max(75vh, 45rem)";
    this.#frame.style.height = `${Math.ceil(height)}px`;
    const canvas = drawGraph(this.#frame, scene, readPalette());
    canvas.zoom(zoom);
    canvas.pan({ x: Math.max(MARGIN_PX, (this.#frame.clientWidth - scene.width * zoom) / 2), y: MARGIN_PX });
    // Disable panning if the whole diagram is visible, so that touch gestures scroll the page.
    canvas.userPanningEnabled(
      scene.width * zoom > availableWidth + 1 || height > this.#frame.clientHeight + 1,
    );
    this.#canvas = canvas;
  }

  unmount(): void {
    this.#canvas?.destroy();
    this.#canvas = null;
  }

  toSvg(): SVGSVGElement {
    return renderSceneSvg(this.#scene, readPalette());
  }

  #zoom(factor: number, at = { x: this.#frame.clientWidth / 2, y: this.#frame.clientHeight / 2 }): void {
    const canvas = this.#canvas;
    canvas?.zoom({ level: canvas.zoom() * factor, renderedPosition: at });
    canvas?.userPanningEnabled(true);
  }

  #onKey(event: KeyboardEvent): void {
    const moves: Readonly<Record<string, () => unknown>> = {
      ArrowLeft: () => this.#canvas?.panBy({ x: PAN_STEP_PX, y: 0 }),
      ArrowRight: () => this.#canvas?.panBy({ x: -PAN_STEP_PX, y: 0 }),
      ArrowUp: () => this.#canvas?.panBy({ x: 0, y: PAN_STEP_PX }),
      ArrowDown: () => this.#canvas?.panBy({ x: 0, y: -PAN_STEP_PX }),
      "+": () => this.#zoom(1.25),
      "-": () => this.#zoom(0.8),
    };
    const move = event.ctrlKey || event.metaKey || event.altKey ? undefined : moves[event.key];
    if (move === undefined) return;
    event.preventDefault();
    move();
  }

  #onWheel(event: WheelEvent): void {
    if (!event.ctrlKey) return;
    event.preventDefault();
    const { left, top } = this.#frame.getBoundingClientRect();
    this.#zoom(Math.exp(-event.deltaY / 300), { x: event.clientX - left, y: event.clientY - top });
  }
}

/** The legend text for each link state. The `default` state has no legend entry. */
const LEGEND_LABELS: Readonly<Partial<Record<LinkStatus["state"], string>>> = {
  reachable: "traffic is routed in the direction of the arrow",
  broken: "broken",
  blocked: "blocked or not connected",
  unknown: "unknown",
  unbound: "not bound to a gateway",
};

/** Renders a legend for the link states that appear in a diagram. */
function renderLegend({ lines, omitted }: Scene): HTMLElement {
  const palette = readPalette();
  const items = Object.entries(LEGEND_LABELS).flatMap(([state, words]) => {
    const line = lines.find((candidate) => candidate.state === state);
    if (line === undefined) return [];
    const { color, width, dashes } = getLineStyle(line.state, palette);
    const path = s("path", {
      d: "M1 5H29",
      stroke: color,
      "stroke-width": width,
      "stroke-dasharray": dashes.join(" "),
    });
    const sample = s("svg", { width: 30, height: 10, "aria-hidden": "true" }, path);
    return [h("li", {}, sample, words)];
  });
  const more =
    omitted === 0 ? [] : [h("li", {}, `${formatQuantity(omitted, "port")} not shown; see the table`)];
  return h("ul", { class: "legend" }, ...items, ...more);
}
