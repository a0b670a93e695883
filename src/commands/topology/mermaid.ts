import type { Topology } from "#core/topology/index";
import { buildRenderGraph } from "./graph.ts";

/** Renders a topology as a Mermaid flowchart. */
export function renderMermaid(topology: Topology): string {
  const { zones, transits, edges } = buildRenderGraph(topology);
  const lines = [
    "flowchart LR",
    ...zones.flatMap(({ id, label, routers }) => [
      `  subgraph ${id}[${quoteLabel(label)}]`,
      ...routers.map((router) => `    ${router.id}[${quoteLabel(router.label)}]`),
      "  end",
    ]),
    ...transits.map(({ id, label, kind }) =>
      kind === "router" ? `  ${id}{{${quoteLabel(label)}}}` : `  ${id}([${quoteLabel(label)}])`,
    ),
    ...edges.map(
      ({ from, to, label, bound }) => `  ${from} ${bound ? "---" : "-.-"}|${quoteLabel(label)}| ${to}`,
    ),
  ];
  return `${lines.join("\n")}\n`;
}

/** Quotes a label, encoding the characters that Mermaid, Markdown or HTML would interpret. */
function quoteLabel(text: string): string {
  return `"${text.replace(/[^\p{L}\p{N} .,:/_-]/gu, (character) => `#${character.codePointAt(0)};`)}"`;
}
