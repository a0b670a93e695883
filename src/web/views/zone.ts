import { renderFindings } from "../components/findings.ts";
import { renderGatewayTable } from "../components/gateways.ts";
import { renderChangeBadge } from "../components/link.ts";
import { renderComponentTable } from "../components/liveness.ts";
import { renderPortTable } from "../components/port-table.ts";
import { renderIncomingRoutes, renderOutgoingRoutes } from "../components/route-table.ts";
import { renderZoneChecks } from "../components/zone-checks.ts";
import { GraphDiagram } from "../draw/diagram.ts";
import type { AttachedPort, TopologyIndex } from "../model/topology-index.ts";
import { formatQuantity } from "../util/format.ts";
import type { WebView } from "./view.ts";
import { buildNotFoundView } from "./view.ts";

/**
 * The maximum number of peer ports to draw. Without this limit, the diagram for a single zone could show most
 * of the topology.
 */
const MAX_PEER_PORTS = 60;

export function buildZoneView(index: TopologyIndex, name: string): WebView {
  const zone = index.zones.get(name);
  if (zone === undefined) return buildNotFoundView(`zone ${name}`);
  const { gateways, change } = zone;
  const ports = index.getPorts(name);
  return {
    kind: "Availability zone",
    title: name,
    facts: [
      formatQuantity(gateways.length, "gateway"),
      formatQuantity(ports.length, "port"),
      ...(zone.loaded ? [] : [zone.peer ? "peer: only IC-SB was read" : "databases unavailable"]),
      ...(change === undefined ? [] : [renderChangeBadge(change) ?? ""]),
    ],
    diagram: createPortDiagram(index, ports, name),
    sections: [
      renderZoneChecks(zone),
      renderFindings(index.getFindings(zone), "Findings"),
      renderComponentTable(zone),
      ports.length === 0 ? null : renderPortTable(index, "Ports", ports, "zone"),
      renderGatewayTable(index, zone),
      renderOutgoingRoutes(
        index,
        ports.flatMap(({ port }) => index.getRoutesFromPort(port.name)),
        "zone",
      ),
      renderIncomingRoutes(index, index.getIncomingRoutes(ports), "zone"),
    ],
  };
}

/**
 * Creates a diagram of the given ports. The diagram also shows their peers (the other ports on the same
 * transit switches), unless the number of peers exceeds `MAX_PEER_PORTS`.
 */
export function createPortDiagram(
  index: TopologyIndex,
  ports: readonly AttachedPort[],
  name: string,
): GraphDiagram | null {
  if (ports.length === 0) return null;
  const others = index.getPeerPorts(ports);
  const right = others.length > MAX_PEER_PORTS ? [] : others;
  return new GraphDiagram(index, { left: ports, right }, `${name}, its transit switches and its peers`);
}
