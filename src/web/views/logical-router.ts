import type { TopologyDestination } from "#analysis/topology/model";
import { describeRouter, getRouterReference } from "#analysis/topology/model";
import { renderFindings } from "../components/findings.ts";
import { renderLink } from "../components/link.ts";
import { renderPortTable } from "../components/port-table.ts";
import { describeVerdicts, renderPathTable } from "../components/reachability.ts";
import { renderIncomingRoutes, renderOutgoingRoutes } from "../components/route-table.ts";
import { renderHtmlTable } from "../components/table.ts";
import { renderLeakWarning } from "../components/tenant-reach.ts";
import { countVerdicts } from "../model/paths.ts";
import type { TopologyIndex, ZoneRouter } from "../model/topology-index.ts";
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
  const sharing = index.listRoutersSharingName(zone, router);
  if (sharing.length > 0) return buildRouterChoice(index, router, sharing, paths);
  const end = paths
    .flatMap((destination) => [destination, ...destination.sources])
    .find((other) => other.zone === zone && getRouterReference(other) === router);
  const name = first === undefined ? end && describeRouter(end) : formatRouterName(first);
  if (name === undefined || name === null)
    return buildNotFoundView(index.topology, `router ${router} of ${zone}`);
  return {
    kind: "Router",
    title: name,
    facts: [
      first === undefined ? renderTransitLinks(index, paths) : formatQuantity(ports.length, "port"),
      ...describeVerdicts(countVerdicts(paths)),
      ...renderLeakWarning(index, index.getRouterTenants(zone, router)),
    ],
    diagram: createPortDiagram(index, ports, name),
    sections: [
      renderFindings(index.getFindings(...ports.map(({ port }) => port)), "Findings", { nextSteps: [] }),
      first === undefined ? null : renderPortTable(index, ports, "zone"),
      renderPathTable(index.topology, "Paths", paths),
      renderOutgoingRoutes(index, index.getOutgoingRoutes(ports), "router"),
      renderIncomingRoutes(index, index.getIncomingRoutes(ports), "router"),
    ],
  };
}

/**
 * Lists the routers that have a name. The name in a link can be ambiguous if the link is older than the second router.
 *
 * @param paths the paths whose router could not be identified
 */
function buildRouterChoice(
  index: TopologyIndex,
  name: string,
  routers: readonly ZoneRouter[],
  paths: readonly TopologyDestination[],
): WebView {
  const rows = routers.map((identity) => ({ ...identity, id: identity.routerId ?? name }));
  const table = renderHtmlTable("Routers", rows, [
    { title: "UUID", cell: ({ zone, id }) => renderLink({ view: "router", zone, router: id }, id) },
    {
      title: "Attached to",
      cell: ({ zone, id }) =>
        index
          .getPorts(zone, id)
          .map(({ transit }) => transit.name)
          .join(", "),
    },
  ]);
  const facts = ["several routers of the zone have this name"];
  return {
    kind: "Router",
    title: name,
    facts,
    diagram: null,
    sections: [table, renderPathTable(index.topology, "Paths", paths)],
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
