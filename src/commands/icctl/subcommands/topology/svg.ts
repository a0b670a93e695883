import { Graphviz } from "@hpcc-js/wasm-graphviz";
import type { Topology } from "#analysis/topology/index";
import { formatDot } from "./dot.ts";
import type { GraphEdge, RenderGraph } from "./graph.ts";
import { buildRenderGraph } from "./graph.ts";

/**
 * A graph is drawn in full detail only if it has at most this many edges. Larger graphs would be unreadable
 * and would take minutes to lay out.
 */
const MAX_DETAILED_EDGES = 300;

/** Renders a topology as SVG with the bundled Graphviz. */
export async function renderSvg(topology: Topology): Promise<string> {
  const graph = buildRenderGraph(topology);
  const graphviz = await Graphviz.load();
  return graphviz.dot(formatDot(graph.edges.length > MAX_DETAILED_EDGES ? collapseByZone(graph) : graph));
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
