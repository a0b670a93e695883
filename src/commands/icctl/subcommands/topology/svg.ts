import { Graphviz } from "@hpcc-js/wasm-graphviz";
import { formatDot } from "./dot.ts";
import type { GraphEdge, RenderGraph } from "./graph.ts";

/**
 * A graph is drawn in full detail only if it has at most this many edges. Larger graphs would be unreadable
 * and would take minutes to lay out.
 */
const MAX_DETAILED_EDGES = 300;

const POINTS_PER_INCH = 72;
/** The dimensions of a collapsed graph, in points. */
const ROW_HEIGHT = 44;
const COLUMN_GAP = 200;
const LABEL_PADDING = 48;
/** The width of the widest characters, which equals the font size. */
const CHARACTER_WIDTH = 12;

/** Renders a graph as SVG with the bundled Graphviz. */
export async function renderSvg(graph: RenderGraph): Promise<string> {
  const graphviz = await Graphviz.load();
  if (graph.edges.length <= MAX_DETAILED_EDGES) return graphviz.dot(formatDot(graph));
  const collapsed = collapseByZone(graph);
  return graphviz.layout(formatDot(collapsed, placeInColumns(collapsed)), "svg", "nop");
}

/**
 * Returns DOT statements that put the zones in one column, and the transit datapaths in another. The topology already
 * has connected elements next to each other. Graphviz's own search for an order grows faster than quadratically.
 */
function placeInColumns({ zones, transits }: RenderGraph): string[] {
  const measure = (nodes: readonly { readonly label: string }[]) =>
    nodes.reduce((longest, { label }) => Math.max(longest, label.length), 0) * CHARACTER_WIDTH +
    LABEL_PADDING;
  const height = Math.max(zones.length, transits.length) * ROW_HEIGHT;
  const place = (nodes: readonly { readonly id: string }[], x: number, attributes = "") =>
    nodes.map(({ id }, i) => {
      const y = Math.round(height * (1 - (i + 0.5) / nodes.length));
      return `  ${id} [pos="${x},${y}"${attributes}];`;
    });
  const width = measure(transits);
  return [
    "  edge [tailport=e, headport=w];",
    ...place(zones, 0),
    // With equal widths, an edge does not cross the nodes above or below its own.
    ...place(transits, (measure(zones) + width) / 2 + COLUMN_GAP, `, width=${width / POINTS_PER_INCH}`),
  ];
}

/** Collapses each zone into one node, with one edge to each of its transit switches. */
function collapseByZone({ zones, transits, edges }: RenderGraph): RenderGraph {
  const zoneOf = new Map(
    zones.flatMap(({ id, routers }) => routers.map((router) => [router.id, id] as const)),
  );
  const lines = new Map<string, GraphEdge>();
  for (const { from, to, bound } of edges) {
    const zone = zoneOf.get(from) ?? from;
    const key = `${zone} ${to}`;
    lines.set(key, { from: zone, to, lines: [], bound: bound && lines.get(key)?.bound !== false });
  }
  return { zones: zones.map((zone) => ({ ...zone, routers: [] })), transits, edges: [...lines.values()] };
}
