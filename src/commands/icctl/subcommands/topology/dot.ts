import type { Topology } from "#analysis/topology/index";
import { getOrCreate } from "#core/util/maps";
import type { GraphEdge, GraphRouterNode, GraphTransitNode, GraphZoneNode, RenderGraph } from "./graph.ts";
import { buildRenderGraph } from "./graph.ts";

/** Renders a topology in Graphviz's DOT language. */
export function renderDot(topology: Topology): string {
  return formatDot(buildRenderGraph(topology));
}

const GRAPH_STYLE = `\
  graph [rankdir=LR, ranksep=2.4, nodesep=0.2, pad=0.3];
  node [fontname="Helvetica", fontsize=12, shape=plain];
  edge [color="#8b95a3", penwidth=1.2];`;

const TRANSIT_NODE_STYLE =
  'shape=box, style="rounded,filled", fontcolor="white", height=0.4, margin="0.22,0.05"';

/** @param placement statements that precede the nodes and edges, such as the nodes' positions */
export function formatDot(
  { zones, transits, edges }: RenderGraph,
  placement: readonly string[] = [],
): string {
  const ports = new Map<string, string[]>();
  for (const [i, { from, lines }] of edges.entries()) {
    const text = lines.map((line) => `${escapeLabel(line)}<BR ALIGN="LEFT"/>`).join("");
    const letters = lines.reduce((longest, { length }) => Math.max(longest, length), 0);
    getOrCreate(ports, from, () => []).push(formatLabelRow(text, letters, `PORT="p${i}"`));
  }
  const lines = [
    ...placement,
    ...zones.flatMap((zone) =>
      zone.routers.length === 0
        ? [formatNode(zone.id, formatLabelTable([formatHeaderRow(zone.label)]))]
        : zone.routers.map((router) => formatRouterNode(zone, router, ports.get(router.id) ?? [])),
    ),
    ...transits.map(formatTransitNode),
    ...edges.map(formatEdge),
  ];
  return `graph interconnection {\n${GRAPH_STYLE}\n${lines.join("\n")}\n}\n`;
}

/**
 * Formats a router as a table with one row per port, so that each edge starts next to the address of its
 * port.
 */
function formatRouterNode(zone: GraphZoneNode, router: GraphRouterNode, ports: readonly string[]): string {
  return formatNode(
    router.id,
    formatLabelTable([formatHeaderRow(`${zone.label} / ${router.label}`), ...ports]),
  );
}

function formatNode(id: string, label: string): string {
  return `  ${id} [label=<${label}>];`;
}

function formatLabelTable(rows: readonly string[]): string {
  const look = 'BORDER="1" CELLBORDER="0" CELLSPACING="0" CELLPADDING="4" STYLE="ROUNDED" COLOR="#b9c1cc"';
  return `<TABLE ${look}>${rows.join("")}</TABLE>`;
}

function formatHeaderRow(label: string): string {
  return formatLabelRow(`<B>${escapeLabel(label)}</B>`, label.length);
}

/**
 * Formats a row of a Graphviz table, with one point of extra width per character. The padding is needed
 * because Graphviz measures text in Helvetica, but viewers may substitute a wider font.
 */
function formatLabelRow(content: string, letters: number, end = ""): string {
  return `<TR><TD ALIGN="LEFT">${content}</TD><TD ${end} WIDTH="${letters}"></TD></TR>`;
}

function formatTransitNode({ id, label, kind, color }: GraphTransitNode): string {
  return `  ${id} [label=<${escapeLabel(label)}>, color="${color}", ${TRANSIT_NODE_STYLE}${kind === "router" ? ", shape=octagon, style=filled" : ""}];`;
}

function formatEdge({ from, to, bound }: GraphEdge, i: number): string {
  const begin = from.startsWith("r") ? `${from}:p${i}:e` : from;
  return `  ${begin} -- ${to}${bound ? "" : ' [style=dashed, color="#b3321f"]'};`;
}

/**
 * Escapes text for a Graphviz HTML-like label. Such a label must not be empty. Graphviz expands sequences such as
 * `\N` after it has decoded the entities, so a backslash is doubled.
 */
function escapeLabel(label: string): string {
  if (label === "") return "-";
  return label.replaceAll("\\", "\\\\").replace(/[&<>"]/g, (character) => `&#${character.charCodeAt(0)};`);
}
