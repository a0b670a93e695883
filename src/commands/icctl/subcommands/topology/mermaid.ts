import type { Topology } from "#analysis/topology/index";
import { buildRenderGraph } from "./graph.ts";

/** Renders a topology as a Mermaid flowchart. */
export function renderMermaid(topology: Topology): string {
  const { zones, transits, edges } = buildRenderGraph(topology);
  const statements = [
    "flowchart LR",
    ...zones.flatMap(({ id, label, routers }) => [
      `  subgraph ${id}[${quoteLabel(label)}]`,
      ...routers.map((router) => `    ${router.id}[${quoteLabel(router.label)}]`),
      "  end",
    ]),
    ...transits.map(({ id, label, kind }) =>
      kind === "router" ? `  ${id}{{${quoteLabel(label)}}}` : `  ${id}([${quoteLabel(label)}])`,
    ),
    ...transits.map(({ id, color }) => `  style ${id} fill:${color},stroke:${color},color:#fff`),
    ...edges.map(
      ({ from, to, lines, bound }) => `  ${from} ${bound ? "---" : "-.-"}|${quoteLabel(...lines)}| ${to}`,
    ),
  ];
  return `${statements.join("\n")}\n`;
}

/** Quotes the lines of a label, encoding the characters that Mermaid, Markdown or HTML would interpret. */
function quoteLabel(...lines: readonly string[]): string {
  const encode = (line: string) =>
    // HTML collapses consecutive spaces, but not no-break spaces.
    line
      .replace(/(?<= ) /g, "\u00a0")
      .replace(/[^\p{L}\p{N} .,:/_-]/gu, (character) => `#${character.codePointAt(0)};`);
  return `"${lines.map(encode).join("<br>")}"`;
}
