import type { MarkerState } from "../draw/markers.ts";
import { renderMarkerIcon } from "../draw/markers.ts";
import type { Palette } from "../draw/palette.ts";
import type { TopologyIndex } from "../model/topology-index.ts";
import { h } from "../util/dom.ts";

const STATE_LEGEND: readonly (readonly [text: string, looks: MarkerState])[] = [
  ["advertises routes", { state: "advertising", hasFindings: false, change: undefined }],
  ["bound, no advertised routes", { state: "bound", hasFindings: false, change: undefined }],
  ["not bound to a gateway", { state: "unbound", hasFindings: false, change: undefined }],
  ["has findings", { state: "bound", hasFindings: true, change: undefined }],
];
const CHANGE_LEGEND: typeof STATE_LEGEND = [
  ["added", { state: "bound", hasFindings: false, change: "added" }],
  ["removed", { state: "bound", hasFindings: false, change: "removed" }],
];

export function renderMatrixLegend({ topology }: TopologyIndex, palette: Palette): HTMLElement {
  const items = [...STATE_LEGEND, ...(topology.changes === undefined ? [] : CHANGE_LEGEND)];
  return h(
    "ul",
    { class: "legend" },
    ...items.map(([text, marker]) => h("li", {}, renderMarkerIcon(marker, palette), text)),
  );
}
