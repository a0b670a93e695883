import type { MarkerState } from "../draw/markers.ts";
import { renderMarkerIcon } from "../draw/markers.ts";
import type { Palette } from "../draw/palette.ts";
import { h } from "../util/dom.ts";

const STATE_LEGEND: readonly (readonly [text: string, looks: MarkerState])[] = [
  ["advertises routes", { state: "advertising", severity: null }],
  ["bound, no advertised routes", { state: "bound", severity: null }],
  ["not bound to a gateway", { state: "unbound", severity: null }],
  ["has warnings", { state: "bound", severity: "warning" }],
  ["has errors", { state: "bound", severity: "error" }],
];

export function renderMatrixLegend(palette: Palette): HTMLElement {
  return h(
    "ul",
    { class: "legend" },
    ...STATE_LEGEND.map(([text, marker]) => h("li", {}, renderMarkerIcon(marker, palette), text)),
  );
}
