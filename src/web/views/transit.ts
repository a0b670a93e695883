import type { TransitDatapath } from "#analysis/topology/model";
import { renderFindings } from "../components/findings.ts";
import { renderPortTable } from "../components/port-table.ts";
import { renderOutgoingRoutes } from "../components/route-table.ts";
import { GraphDiagram } from "../draw/diagram.ts";
import type { TopologyIndex } from "../model/topology-index.ts";
import { formatQuantity } from "../util/format.ts";
import type { WebView } from "./view.ts";
import { buildNotFoundView } from "./view.ts";

export function buildTransitDatapathView(
  index: TopologyIndex,
  kind: TransitDatapath["kind"],
  name: string,
): WebView {
  const transit = index.findTransit(kind, name);
  if (transit === undefined) return buildNotFoundView(`transit ${kind} ${name}`);
  const ports = transit.ports.map((port) => ({ port, transit }));
  // Split the ports between the left and right sides of the diagram. This halves the diagram's height and
  // shortens the edges.
  const half = Math.ceil(ports.length / 2);
  const sides = { left: ports.slice(0, half), right: ports.slice(half) };
  const zones = new Set(transit.ports.map(({ zone }) => zone)).size;
  return {
    kind: `Transit ${kind}`,
    title: name,
    facts: [formatQuantity(zones, "zone"), formatQuantity(ports.length, "port")],
    diagram:
      ports.length === 0
        ? null
        : new GraphDiagram(index, sides, `Transit ${kind} ${name} and its attached routers`),
    sections: [
      renderFindings(index.getFindings(transit, ...transit.ports), "Findings"),
      ports.length === 0 ? null : renderPortTable(index, ports, "transit"),
      renderOutgoingRoutes(index, index.getOutgoingRoutes(ports), "transit"),
    ],
  };
}
