import type { TableKey } from "#core/model/index";
import type { Reconciler } from "#core/sync/plan/index";
import { getWatchedTables } from "#core/sync/plan/index";

const DATABASE_PREFIXES = { nb: "NB", sb: "SB", icNb: "ICNB", icSb: "ICSB" } as const;

/**
 * Formats a DOT graph for `--dump-inc-proc-graph`. The graph shows which tables each reconciler watches.
 *
 * @param name the reconciler to show. An empty string selects all reconcilers.
 */
export function formatReconcilerGraph(reconcilers: readonly Reconciler[], name: string): string {
  const shown = reconcilers.filter((reconciler) => name === "" || reconciler.name === name);
  const inputs = new Map(
    shown.map((reconciler) => [reconciler, getWatchedTables(reconciler).map(formatNodeName)]),
  );
  const nodes = new Set([...inputs.values()].flat());
  for (const reconciler of shown) nodes.add(reconciler.name);
  const node = (text: string) => `\t"${text}" [style=filled, shape=box, fillcolor=white, label="${text}"];\n`;
  const edges = [...inputs].flatMap(([reconciler, tables]) =>
    tables.map((table) => `\t"${table}" -> "${reconciler.name}" [label=""];\n`),
  );
  return `digraph "Incremental-Processing-Engine" {\n\trankdir=LR;\n${[...nodes].map(node).join("")}${edges.join("")}}\n`;
}

function formatNodeName(key: TableKey): string {
  const prefix = Object.entries(DATABASE_PREFIXES).find(([database]) => key.startsWith(`${database}.`))?.[1];
  return `${prefix}${key.slice(key.indexOf(".")).replace(".", "_").toLowerCase()}`;
}
