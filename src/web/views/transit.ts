import { concernsTenants } from "#analysis/topology/incidents";
import type { TopologyTenant, TransitDatapath } from "#analysis/topology/model";
import { renderFindings } from "../components/findings.ts";
import { renderPortTable } from "../components/port-table.ts";
import { describeVerdicts, renderPathTable } from "../components/reachability.ts";
import { renderOutgoingRoutes } from "../components/route-table.ts";
import { renderSummary } from "../components/summary.ts";
import { renderLeakWarning, renderTenantTable } from "../components/tenant-reach.ts";
import { GraphDiagram } from "../draw/diagram.ts";
import { countVerdicts } from "../model/paths.ts";
import { selectTenantFindings, selectTenantPaths } from "../model/tenants.ts";
import type { TopologyIndex } from "../model/topology-index.ts";
import { formatQuantity } from "../util/format.ts";
import type { WebView } from "./view.ts";
import { buildNotFoundView, describeCounts, renderMutedCount } from "./view.ts";

/** @param name a transit switch, a transit router, or a tenant of a shared transit */
export function buildTransitDatapathView(
  index: TopologyIndex,
  kind: TransitDatapath["kind"],
  name: string,
): WebView {
  // A new transit datapath has no state until the monitor has evaluated it.
  const tenant = index.findTenant(name, kind);
  const transit = index.findTransit(kind, tenant?.transit ?? name);
  // The incidents of a tenant that was removed, or cannot be read, are still known.
  if (transit === undefined)
    return {
      ...buildNotFoundView(index.topology, `transit ${kind} ${name}`),
      incidents: (incident) => concernsTenants(incident, [name]),
    };
  const isWhole = transit.name === name;
  const ports = [
    ...(isWhole ? transit.ports.map((port) => ({ port, transit })) : []),
    ...index.getSharedPorts(name),
  ];
  const ownPorts = ports.map(({ port }) => port);
  const common = ports.every((attached) => attached.transit === transit) ? "transit" : null;
  const paths = selectTenantPaths(index.topology.destinations, [name]);
  const sharing = isWhole ? listSharingTenants(index, transit) : [];
  const names = new Set([name, ...sharing.map((own) => own.name)]);
  const related = new Set([...names, transit.name]);
  const label = isWhole ? `Transit ${kind}` : "Tenant";
  // Split the ports between the left and right sides of the diagram. This halves the diagram's height and
  // shortens the edges.
  const half = Math.ceil(ports.length / 2);
  const sides =
    tenant?.partners === undefined
      ? { left: ports.slice(0, half), right: ports.slice(half) }
      : { left: ports, right: index.getPeerPorts(ports) };
  const { findings, nextSteps } = tenant
    ? selectTenantFindings(index.topology, tenant)
    : { findings: index.getFindings(transit, ...ownPorts), nextSteps: [] };
  const zones = new Set(ownPorts.map(({ zone }) => zone)).size;
  return {
    kind: label,
    title: tenant?.verdict.text ?? name,
    state: tenant?.verdict.state ?? "unknown",
    summary:
      tenant === undefined ? null : renderSummary(index, { ...tenant, nextSteps, violatedAssertions: [] }),
    facts: [
      ...describeCounts(index.topology, [
        formatQuantity(zones, "zone"),
        formatQuantity(ports.length, "port"),
      ]),
      ...describeVerdicts(countVerdicts(paths)),
      ...renderMutedCount(tenant ?? {}),
      ...renderLeakWarning(index, [...names]),
    ],
    diagram:
      ports.length === 0 ? null : new GraphDiagram(index, sides, `${label} ${name} and its attached routers`),
    incidents: (incident) => concernsTenants(incident, [name], related),
    sections: [
      renderTenantTable(index, "Tenants", sharing),
      renderTenantTable(index, "Traffic with other tenants", tenant?.partners ? [tenant] : []),
      renderPathTable(index.topology, "Paths", paths),
      renderFindings(findings, "Findings", { nextSteps }),
      ports.length === 0 ? null : renderPortTable(index, ports, common),
      renderOutgoingRoutes(index, index.getOutgoingRoutes(ports), common),
    ],
  };
}

/** Lists the tenants of a shared transit. The list is empty for a private one. */
function listSharingTenants({ topology }: TopologyIndex, transit: TransitDatapath): TopologyTenant[] {
  const attached = new Set(transit.ports.map(({ tenants }) => tenants?.[0]));
  return topology.tenants.filter(
    (own) => attached.has(own.name) || (own.transit === transit.name && own.name !== transit.name),
  );
}
