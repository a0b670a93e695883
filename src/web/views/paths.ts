import { describeVerdicts, renderPathTable } from "../components/reachability.ts";
import { countVerdicts } from "../model/paths.ts";
import type { TopologyIndex } from "../model/topology-index.ts";
import type { WebView } from "./view.ts";

/** Builds the view that lists the paths of all tenants, with the failures first. */
export function buildPathsView({ topology }: TopologyIndex): WebView {
  const { destinations } = topology;
  return {
    kind: "Reachability",
    title: "All paths",
    facts: describeVerdicts(countVerdicts(destinations)),
    diagram: null,
    sections: [renderPathTable(topology, "Paths", destinations)],
  };
}
