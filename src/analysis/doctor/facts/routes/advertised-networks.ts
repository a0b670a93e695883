import { memoizeByIdentity, networkKey } from "#core/model/index";
import type { Prefix } from "#core/net/prefix";
import { clearHostBits, isDefaultRoute, parseRoutePrefix } from "#core/net/prefix";
import type { Route } from "#core/schema/ic-sb";
import type { DomainRows } from "#deployment/domains/domain-rows";
import { findRouteTenant } from "#deployment/domains/tenants";
import type { DeploymentState } from "#deployment/state/deployment-state";

/** The maximum number of prefixes that are reported by one check in one routing domain. */
export const MAX_FINDINGS = 20;

/** An advertised network, with one route for each zone that advertises the network. */
export interface AdvertisedNetwork {
  readonly prefix: Prefix;
  readonly routes: readonly Route[];
}

/**
 * Returns the networks that are advertised in a routing domain, indexed by network key. Default routes are omitted,
 * because any zone may advertise them.
 */
export const getAdvertisedNetworks = memoizeByIdentity(
  (domain: DomainRows): ReadonlyMap<string, AdvertisedNetwork> => {
    const networks = new Map<string, { prefix: Prefix; routes: Route[] }>();
    for (const route of domain.listRoutes()) {
      const key = networkKey(route.ip_prefix);
      const known = networks.get(key);
      if (known !== undefined) {
        if (!hasRouteFromZone(known.routes, route.availability_zone)) known.routes.push(route);
        continue;
      }
      const prefix = parseRoutePrefix(route.ip_prefix);
      if (prefix === null || isDefaultRoute(prefix)) continue;
      networks.set(key, { prefix: clearHostBits(prefix), routes: [route] });
    }
    return networks;
  },
);

/** Checks whether any of the routes belongs to the zone with the given UUID. */
export function hasRouteFromZone(routes: readonly Route[], zone: string): boolean {
  return routes.some((route) => route.availability_zone === zone);
}

export function getZoneName({ ic }: DeploymentState, { availability_zone: zone }: Route): string {
  return ic.icSb.Availability_Zone.get(zone)?.name ?? "?";
}

/** Names the tenant of a route, or else its switch. It separates findings about equal prefixes. */
export function formatRouteTenant(deployment: DeploymentState, route: Route): string {
  return findRouteTenant(deployment, route)?.tenantName ?? route.transit_switch;
}

export function formatRouteTenants(deployment: DeploymentState, routes: readonly Route[]): string {
  return [...new Set(routes.map((route) => formatRouteTenant(deployment, route)))].sort().join(" and ");
}
