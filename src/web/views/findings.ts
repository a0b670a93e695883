import { upperFirst } from "#core/util/upper-first";
import { renderFindings } from "../components/findings.ts";
import type { TopologyIndex } from "../model/topology-index.ts";
import { formatQuantity } from "../util/format.ts";
import type { WebView } from "./view.ts";
import { renderMutedCount } from "./view.ts";

/**
 * Builds the view that lists doctor findings.
 *
 * @param code a check code to filter the findings by, or null to show all findings
 */
export function buildFindingsView({ topology }: TopologyIndex, code: string | null): WebView {
  const all = topology.findings.filter((finding) => code === null || finding.code === code);
  const count = all.length === 0 ? "no findings" : formatQuantity(all.length, "finding");
  const isIncomplete = topology.uncheckedReasons !== undefined;
  return {
    kind: "Doctor",
    title: isIncomplete ? `Results are incomplete: ${count} so far` : upperFirst(count),
    ...(isIncomplete && { state: "unknown" }),
    facts: code === null ? renderMutedCount(topology) : [code],
    diagram: null,
    sections: [renderFindings(all, "By check", { open: code !== null })],
  };
}
