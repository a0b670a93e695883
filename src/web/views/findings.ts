import { renderFindings } from "../components/findings.ts";
import type { TopologyIndex } from "../model/topology-index.ts";
import { formatQuantity } from "../util/format.ts";
import type { WebView } from "./view.ts";

/**
 * Builds the view that lists doctor findings.
 *
 * @param code a check code to filter the findings by, or null to show all findings
 */
export function buildFindingsView({ topology }: TopologyIndex, code: string | null): WebView {
  const all = topology.findings.filter((finding) => code === null || finding.code === code);
  return {
    kind: "Doctor",
    title: all.length === 0 ? "No findings" : formatQuantity(all.length, "finding"),
    facts: code === null ? [] : [code],
    diagram: null,
    sections: [renderFindings(all, "By check", { open: code !== null })],
  };
}
