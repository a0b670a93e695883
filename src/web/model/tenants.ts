/** Selects the ports, routes and paths of a tenant. Tenants can have equal prefixes. */

import type { TopologyDestination, TopologyTenant, TransitRoute } from "#analysis/topology/model";
import type { TopologyIndex, ZoneRouter } from "./topology-index.ts";
import { isSameRouter } from "./topology-index.ts";

/** The members of a tenant that select its part of a topology. */
export type TenantScope = Pick<TopologyTenant, "transit" | "ports">;

/** Checks whether a port of the tenant's transit datapath belongs to the tenant. */
export function hasPort({ ports }: TenantScope, port: string | null): boolean {
  return ports === undefined || ports.some((name) => name === port);
}

export function hasRoute(tenant: TenantScope, { transitSwitch, port }: TransitRoute): boolean {
  return transitSwitch === tenant.transit && hasPort(tenant, port);
}

/** Selects the paths of a transit datapath. For a tenant by tag, they must start or end at one of its routers. */
export function selectTenantPaths(index: TopologyIndex, tenant: TenantScope): TopologyDestination[] {
  const ports = tenant.ports?.flatMap((name) => index.ports.get(name)?.port ?? []);
  const isOwn = (end: ZoneRouter) => ports === undefined || ports.some((port) => isSameRouter(port, end));
  return index.topology.destinations.flatMap((destination) => {
    const sources = destination.sources.filter(
      (source) => source.transits.includes(tenant.transit) && (isOwn(source) || isOwn(destination)),
    );
    return sources.length === 0 ? [] : { ...destination, sources };
  });
}
