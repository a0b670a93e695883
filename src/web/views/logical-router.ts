import { renderFindings } from "../components/findings.ts";
import { renderPortTable } from "../components/port-table.ts";
import { renderIncomingRoutes, renderOutgoingRoutes } from "../components/route-table.ts";
import type { TopologyIndex } from "../model/topology-index.ts";
import { formatRouterName } from "../model/topology-index.ts";
import { formatQuantity } from "../util/format.ts";
import type { WebView } from "./view.ts";
import { buildNotFoundView } from "./view.ts";
import { createPortDiagram } from "./zone.ts";

export function buildRouterView(index: TopologyIndex, zone: string, router: string): WebView {
  const ports = index.getPorts(zone, router);
  const [first] = ports;
  if (first === undefined) return buildNotFoundView(`router ${router} of ${zone}`);
  const name = formatRouterName(first);
  return {
    kind: "Router",
    title: name,
    facts: [formatQuantity(ports.length, "port")],
    diagram: createPortDiagram(index, ports, name),
    sections: [
      renderFindings(index.getFindings(...ports.map(({ port }) => port)), "Findings", { nextSteps: [] }),
      renderPortTable(index, ports, "zone"),
      renderOutgoingRoutes(index, index.getOutgoingRoutes(ports), "router"),
      renderIncomingRoutes(index, index.getIncomingRoutes(ports), "router"),
    ],
  };
}
