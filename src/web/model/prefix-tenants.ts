/** Lists the tenants that use one prefix. */

import type { TopologyDestination, TransitRoute } from "#analysis/topology/model";
import { groupByKeys } from "#core/util/group-by";
import type { NetworkIndex, PrefixHealth } from "./networks.ts";
import { compareTenants, formatOwner, getNetworkLocation, rankHealth } from "./networks.ts";
import { findDestinations } from "./paths.ts";
import { getRouteTenant, selectTenantPaths } from "./tenants.ts";
import type { TopologyIndex } from "./topology-index.ts";
import type { ViewLocation } from "./view-location.ts";

/** A network with the prefix, or the routes to the prefix of a tenant that has no such network. */
export interface PrefixUse {
  readonly tenants: readonly string[];
  /** The zones and routers, such as `az1/lr1`. */
  readonly owners: readonly string[];
  readonly target: ViewLocation;
  readonly health: PrefixHealth;
}

/** Lists the uses of a canonical prefix, problems first. */
export function listPrefixUses(index: TopologyIndex, networks: NetworkIndex, prefix: string): PrefixUse[] {
  const own = networks.getNetworks(prefix);
  const covered = new Set(own.flatMap(({ tenants, transits }) => [...tenants, ...transits]));
  const routes = groupByKeys(index.getRoutesToNetwork(prefix), (route) => [getRouteTenant(route)]);
  return [
    ...own.map((network) => ({
      tenants: network.tenants,
      owners: [formatOwner(network)],
      target: getNetworkLocation(network),
      health: networks.getHealth(network.tenants, networks.selectPaths(network)),
    })),
    ...[...routes]
      .filter(([tenant]) => !covered.has(tenant))
      .map(
        ([tenant, tenantRoutes]): PrefixUse => ({
          tenants: [tenant],
          owners: [...new Set(tenantRoutes.map(formatOwner))],
          target: { view: "route", prefix, tenant },
          health: networks.getHealth([tenant], findRoutePaths(index, prefix, tenantRoutes)),
        }),
      ),
  ].sort((a, b) => rankHealth(a.health) - rankHealth(b.health) || compareTenants(a, b));
}

/** Counts the tenants among some uses. The transit switches of one network count as one tenant. */
export function countTenants(uses: readonly PrefixUse[]): number {
  return new Set(uses.map(({ tenants }) => tenants.join())).size;
}

/** Finds the paths that some routes to a prefix carry. They end in the tenants of the routes. */
export function findRoutePaths(
  { topology }: TopologyIndex,
  prefix: string,
  routes: readonly TransitRoute[],
): TopologyDestination[] {
  const names = [...new Set(routes.map(getRouteTenant))];
  const own = topology.destinations.filter(
    ({ tenants }) => tenants?.some((name) => names.includes(name)) ?? true,
  );
  return findDestinations(selectTenantPaths(own, names), prefix, routes);
}
