/** Selects the ports, routes and paths of a tenant by the names with which the topology labels them. */

import type { Topology, TopologyDestination, TransitRoute } from "#analysis/topology/model";

/** Returns the name of a route's tenant. */
export function getRouteTenant({ tenant, transitSwitch }: TransitRoute): string {
  return tenant ?? transitSwitch;
}

/** Selects the paths that any of the named tenants or transit datapaths has. */
export function selectTenantPaths(
  destinations: Topology["destinations"],
  names: readonly string[],
): TopologyDestination[] {
  return destinations.flatMap((destination) => {
    const sources = destination.sources.filter(({ tenants }) => tenants.some((name) => names.includes(name)));
    return sources.length === 0 ? [] : { ...destination, sources };
  });
}
