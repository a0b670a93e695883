import type { TransitDatapath } from "#analysis/topology/model";
import { renderFindings } from "../components/findings.ts";
import { renderLink } from "../components/link.ts";
import { renderPortTable } from "../components/port-table.ts";
import { describeVerdicts, renderPathTable } from "../components/reachability.ts";
import { renderOutgoingRoutes } from "../components/route-table.ts";
import { renderSummary } from "../components/summary.ts";
import { renderHtmlTable } from "../components/table.ts";
import { GraphDiagram } from "../draw/diagram.ts";
import { countVerdicts } from "../model/paths.ts";
import { hasPort, selectTenantPaths } from "../model/tenants.ts";
import type { TopologyIndex } from "../model/topology-index.ts";
import { getTransitLocation } from "../model/topology-index.ts";
import { formatQuantity } from "../util/format.ts";
import type { WebView } from "./view.ts";
import { buildNotFoundView, describeCounts } from "./view.ts";

/** @param name a transit switch, a transit router, or a tenant by tag (SWITCH/TAG) */
export function buildTransitDatapathView(
  index: TopologyIndex,
  kind: TransitDatapath["kind"],
  name: string,
): WebView {
  const tenant = index.findTenant(kind, name);
  // A new transit datapath has no state until the monitor has evaluated it.
  const scope = tenant ?? { transit: name };
  const transit = index.findTransit(kind, scope.transit);
  if (transit === undefined) return buildNotFoundView(index.topology, `transit ${kind} ${name}`);
  const ownPorts = transit.ports.filter((port) => hasPort(scope, port.name));
  const ports = ownPorts.map((port) => ({ port, transit }));
  const paths = selectTenantPaths(index, scope);
  // Split the ports between the left and right sides of the diagram. This halves the diagram's height and
  // shortens the edges.
  const half = Math.ceil(ports.length / 2);
  const sides = { left: ports.slice(0, half), right: ports.slice(half) };
  const zones = new Set(ownPorts.map(({ zone }) => zone)).size;
  return {
    kind: `Transit ${kind}`,
    title: tenant?.verdict.text ?? name,
    state: tenant?.verdict.state ?? "unknown",
    summary: tenant === undefined ? null : renderSummary(index, { ...tenant, violatedAssertions: [] }),
    facts: [
      ...describeCounts(index.topology, [
        formatQuantity(zones, "zone"),
        formatQuantity(ports.length, "port"),
      ]),
      ...describeVerdicts(countVerdicts(paths)),
    ],
    diagram:
      ports.length === 0
        ? null
        : new GraphDiagram(index, sides, `Transit ${kind} ${name} and its attached routers`),
    sections: [
      renderPathTable("Paths", paths),
      kind === "switch" ? renderTagTenants(index, name) : null,
      renderFindings(index.getFindings(transit, ...ownPorts), "Findings", {
        nextSteps: tenant?.nextSteps ?? [],
      }),
      ports.length === 0 ? null : renderPortTable(index, ports, "transit"),
      renderOutgoingRoutes(index, index.getOutgoingRoutes(ports), "transit"),
    ],
  };
}

function renderTagTenants({ topology }: TopologyIndex, transitSwitch: string): HTMLElement | null {
  const tenants = topology.tenants
    .filter(({ transit, ports }) => transit === transitSwitch && ports !== undefined)
    .sort((left, right) => right.causes.length - left.causes.length);
  if (tenants.length === 0) return null;
  return renderHtmlTable("Tenants", tenants, [
    { title: "Name", cell: (tenant) => renderLink(getTransitLocation(tenant), tenant.name) },
    { title: "State", cell: ({ verdict }) => verdict.state },
  ]);
}
