import type { TopologyDestination } from "#analysis/topology/model";
import { renderFindings } from "../components/findings.ts";
import { renderLink } from "../components/link.ts";
import { renderPortTable } from "../components/port-table.ts";
import { describeVerdicts, renderPathTable } from "../components/reachability.ts";
import { renderIncomingRoutes, renderOutgoingRoutes } from "../components/route-table.ts";
import { countVerdicts } from "../model/paths.ts";
import type { TopologyIndex } from "../model/topology-index.ts";
import { formatRouterName, getTransitLocation } from "../model/topology-index.ts";
import { h } from "../util/dom.ts";
import { formatQuantity } from "../util/format.ts";
import type { WebView } from "./view.ts";
import { buildNotFoundView } from "./view.ts";
import { createPortDiagram } from "./zone.ts";

/**
 * Builds the view of a router. A router that is behind another router has no transit port, and neither has a zone's
 * copy of a transit router. Their views show their paths, and the transit datapaths that those paths use.
 */
export function buildRouterView(index: TopologyIndex, zone: string, router: string): WebView {
  const ports = index.getPorts(zone, router);
  const paths = index.getRouterPaths(zone, router);
  const [first] = ports;
  if (first === undefined && paths.length === 0) return buildNotFoundView(`router ${router} of ${zone}`);
  const name = first === undefined ? router : formatRouterName(first);
  return {
    kind: "Router",
    title: name,
    facts: [
      first === undefined ? renderTransitLinks(index, paths) : formatQuantity(ports.length, "port"),
      ...describeVerdicts(countVerdicts(paths)),
    ],
    diagram: createPortDiagram(index, ports, name),
    sections: [
      renderFindings(index.getFindings(...ports.map(({ port }) => port)), "Findings", { nextSteps: [] }),
      first === undefined ? null : renderPortTable(index, ports, "zone"),
      renderPathTable("Paths", paths),
      renderOutgoingRoutes(index, index.getOutgoingRoutes(ports), "router"),
      renderIncomingRoutes(index, index.getIncomingRoutes(ports), "router"),
    ],
  };
}

function renderTransitLinks(
  { topology }: TopologyIndex,
  paths: readonly TopologyDestination[],
): Node | string {
  const names = new Set(paths.flatMap(({ sources }) => sources.flatMap(({ transits }) => transits)));
  const links = topology.transits
    .filter(({ name }) => names.has(name))
    .flatMap((transit) => [", ", renderLink(getTransitLocation(transit), transit.name)]);
  return links.length === 0 ? "no transit port" : h("span", {}, "paths use ", ...links.slice(1));
}
