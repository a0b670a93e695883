import { concernsZones } from "#analysis/topology/incidents";
import type { TopologyCause, TopologyZone } from "#analysis/topology/model";
import { collectFaultFindings } from "#analysis/topology/model";
import { renderFindings } from "../components/findings.ts";
import { renderGatewayTable } from "../components/gateways.ts";
import { renderComponentTable } from "../components/liveness.ts";
import { renderPortTable } from "../components/port-table.ts";
import { renderIncomingRoutes, renderOutgoingRoutes } from "../components/route-table.ts";
import { renderSummary } from "../components/summary.ts";
import { renderZoneChecks } from "../components/zone-checks.ts";
import { GraphDiagram } from "../draw/diagram.ts";
import type { IncidentFilter } from "../model/history-rows.ts";
import type { AttachedPort, TopologyIndex } from "../model/topology-index.ts";
import { formatQuantity } from "../util/format.ts";
import type { WebView } from "./view.ts";
import { buildNotFoundView, describeCounts, renderMutedCount } from "./view.ts";

/**
 * The maximum number of peer ports to draw. Without this limit, the diagram for a single zone could show most
 * of the topology.
 */
const MAX_PEER_PORTS = 60;

/** A zone with more ports has no diagram, because only a small part of it would fit on the screen. */
const MAX_DIAGRAM_PORTS = 6;

export function buildZoneView(index: TopologyIndex, name: string): WebView {
  const zone = index.zones.get(name);
  const incidents: IncidentFilter = (incident) => concernsZones(incident, [name]);
  // The incidents of a zone that was removed, or cannot be read, are still known.
  if (zone === undefined) return { ...buildNotFoundView(index.topology, `zone ${name}`), incidents };
  const { gateways, text } = zone;
  const ports = index.getPorts(name);
  const { state, summary } = summarizeZone(index, zone);
  return {
    kind: "Availability zone",
    title: text,
    state,
    summary,
    facts: [
      ...describeCounts(index.topology, [
        formatQuantity(gateways.length, "gateway"),
        formatQuantity(ports.length, "port"),
      ]),
      ...renderMutedCount(zone),
      ...(zone.peer ? ["peer: only IC-SB was read"] : []),
      ...(!zone.peer && index.topology.unavailable.some((database) => database.zone === name)
        ? ["databases unavailable"]
        : []),
    ],
    diagram: ports.length > MAX_DIAGRAM_PORTS ? null : createPortDiagram(index, ports, name),
    incidents,
    sections: [
      renderZoneChecks(zone),
      renderComponentTable(zone),
      renderGatewayTable(index, zone),
      renderFindings(index.getFindings(zone), "Findings", { nextSteps: zone.nextSteps }),
      ports.length === 0 ? null : renderPortTable(index, ports, "zone"),
      renderOutgoingRoutes(index, index.getOutgoingRoutes(ports), "zone"),
      renderIncomingRoutes(index, index.getIncomingRoutes(ports), "zone"),
    ],
  };
}

/**
 * Renders the summary of a zone. It lists a cause in any of these cases:
 * - The cause is in this zone, or affects its paths.
 * - The cause concerns a faulty transit switch or transit router on which the zone has a port.
 * - The cause belongs to no zone, like a fault of an IC database, and to no other tenant.
 */
function summarizeZone(
  index: TopologyIndex,
  { name, state, nextSteps }: TopologyZone,
): Pick<WebView, "state" | "summary"> {
  const transits = index.getPorts(name).map(({ transit }) => transit);
  const ofTenants = collectFaultFindings(transits);
  const ofAllTenants = collectFaultFindings(index.topology.transits);
  const isOwn = ({ zones, finding }: TopologyCause) =>
    zones.includes(name) || ofTenants.has(finding) || (zones.length === 0 && !ofAllTenants.has(finding));
  const causes = index.topology.causes.filter((cause) => isOwn(cause) || cause.affectedZones.includes(name));
  // The title includes the faults of tenants and of the IC databases, which the zone's state omits.
  const faults = [
    ...causes.filter((cause) => state === "healthy" || isOwn(cause)),
    ...transits.flatMap(({ fault }) => fault ?? []),
  ];
  const states = [state, ...faults.map((fault) => fault.state)];
  const violatedAssertions = index.topology.violatedAssertions.filter(({ transitSwitch }) =>
    transits.some((transit) => transit.name === transitSwitch),
  );
  return {
    state: (["failed", "unknown", "degraded"] as const).find((worst) => states.includes(worst)) ?? state,
    summary: renderSummary(index, { ...index.topology, causes, violatedAssertions, nextSteps }),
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
