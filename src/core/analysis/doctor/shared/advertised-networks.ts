import type { FleetState } from "#core/deployment/state/fleet-state";
import { networkKey } from "#core/model/index";
import type { Prefix } from "#core/net/prefix";
import { clearHostBits, isDefaultRoute, parseRoutePrefix } from "#core/net/prefix";
import type { Route } from "#core/schema/ic-sb";

/** The maximum number of prefixes that are reported by one check. */
export const MAX_FINDINGS = 20;

/** An advertised network, with one route for each zone that advertises the network. */
export interface AdvertisedNetwork {
  readonly prefix: Prefix;
  readonly routes: readonly Route[];
}

const networkCache = new WeakMap<FleetState, ReadonlyMap<string, AdvertisedNetwork>>();

/**
 * Returns the advertised networks, indexed by network key. Default routes are omitted, because any zone may
 * advertise them.
 */
export function getAdvertisedNetworks(fleet: FleetState): ReadonlyMap<string, AdvertisedNetwork> {
  const networks = networkCache.get(fleet) ?? indexAdvertisedNetworks(fleet);
  networkCache.set(fleet, networks);
  return networks;
}

function indexAdvertisedNetworks({ ic }: FleetState): ReadonlyMap<string, AdvertisedNetwork> {
  const networks = new Map<string, { prefix: Prefix; routes: Route[] }>();
  for (const route of ic.icSb.Route) {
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
}

/** Checks whether any of the routes belongs to the zone with the given UUID. */
export function hasRouteFromZone(routes: readonly Route[], zone: string): boolean {
  return routes.some((route) => route.availability_zone === zone);
}

export function getZoneName({ ic }: FleetState, { availability_zone: zone }: Route): string {
  return ic.icSb.Availability_Zone.get(zone)?.name ?? "?";
}
