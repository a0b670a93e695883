import type { TenantNetwork, Topology, TransitRoute } from "#analysis/topology/model";
import { networkKey } from "#core/net/prefix";
import { renderCommand } from "../components/command.ts";
import { renderLink } from "../components/link.ts";
import { renderPrefixHealth } from "../components/prefix-health.ts";
import { renderPathTable } from "../components/reachability.ts";
import { renderLeakWarning } from "../components/tenant-reach.ts";
import { formatOwner, getOwnerName, NetworkIndex } from "../model/networks.ts";
import { getRouteTenant } from "../model/tenants.ts";
import type { TopologyIndex } from "../model/topology-index.ts";
import { getTransitLocation } from "../model/topology-index.ts";
import { listTraceCommands } from "../model/trace-commands.ts";
import type { NetworkLocation } from "../model/view-location.ts";
import { h } from "../util/dom.ts";
import { buildRouteDetails, renderOtherTenantsLink } from "./route.ts";
import type { WebView } from "./view.ts";
import { buildNotFoundView } from "./view.ts";

/** Builds the view of one network of one tenant, with all paths that lead to it. */
export function buildNetworkView(index: TopologyIndex, target: NetworkLocation): WebView {
  const { prefix, tenant, zone, owner, host } = target;
  const networks = new NetworkIndex(index.topology);
  const network = networks
    .getNetworks(networkKey(prefix))
    .find((other) => other.zone === zone && getOwnerName(other) === owner && other.tenants.includes(tenant));
  if (network === undefined) return buildNotFoundView(index.topology, `network ${prefix} in ${zone}`);
  const paths = networks.selectPaths(network);
  const tenants = index.topology.tenants.filter(({ name }) => network.tenants.includes(name));
  const routes = index.getRoutesToNetwork(network.prefix).filter((route) => isRouteOf(network, route));
  const { diagram, sections } = buildRouteDetails(index, network.prefix, routes, paths);
  return {
    kind: "Network",
    title: network.prefix,
    facts: [
      `on ${formatOwner(network)}`,
      ...tenants.map((own) => renderLink(getTransitLocation(own), `${own.name} (${own.verdict.state})`)),
      renderPrefixHealth(networks.getHealth(network.tenants, paths)),
      ...renderLeakWarning(index, network.tenants),
      ...renderOtherTenantsLink(index, networks, network.prefix),
    ],
    diagram,
    sections: [
      renderTraceCommands(index.topology, network, host),
      renderPathTable(index.topology, `Reachability of ${network.prefix}`, paths),
      ...sections,
    ],
  };
}

/** Checks whether a route belongs to a network's zone and tenant. A router nearer to the transit switch can have it. */
function isRouteOf({ zone, transits, tenants }: TenantNetwork, route: TransitRoute): boolean {
  const tenant = getRouteTenant(route);
  return route.zone === zone && (tenants.includes(tenant) || transits.includes(tenant));
}

function renderTraceCommands(
  { traceCommand }: Topology,
  network: TenantNetwork,
  host: string | undefined,
): HTMLElement {
  const text =
    network.kind === "service"
      ? "To test this address, replace SOURCE with a VM port of the same tenant:"
      : "These verdicts apply to the network. A VM can still be down, or its security groups can drop the traffic. " +
        "To test a VM, replace SOURCE with a VM port of the same tenant:";
  return h(
    "section",
    { class: "trace" },
    h("p", {}, text),
    ...listTraceCommands(traceCommand, network, host).map(renderCommand),
  );
}
