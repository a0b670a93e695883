/** Prefixes that zones advertise, beside each other. */

import type { Finding } from "../diagnostics/check.ts";
import { icRouteRef, networkKey } from "../model/index.ts";
import type { Prefix } from "../net/prefix.ts";
import { clearHostBits, isDefaultRoute, parseRoutePrefix, prefixContains } from "../net/prefix.ts";
import type { Route } from "../schema/ic-sb.ts";
import type { FleetState } from "../state/fleet-state.ts";

/** Prefixes that are named one by one. */
const MAX_FINDINGS = 20;

/** Which zones advertise a network, with a route of each. */
interface AdvertisedNetwork {
  readonly prefix: Prefix;
  readonly routes: ReadonlyMap<string, Route>;
}

const networkCache = new WeakMap<FleetState, ReadonlyMap<string, AdvertisedNetwork>>();

/** By network; without default routes, which any zone may have. */
function getAdvertisedNetworks(fleet: FleetState): ReadonlyMap<string, AdvertisedNetwork> {
  const networks = networkCache.get(fleet) ?? indexAdvertisedNetworks(fleet);
  networkCache.set(fleet, networks);
  return networks;
}

function indexAdvertisedNetworks({ ic }: FleetState): ReadonlyMap<string, AdvertisedNetwork> {
  const networks = new Map<string, { prefix: Prefix; routes: Map<string, Route> }>();
  for (const route of ic.icSb.Route) {
    const key = networkKey(route.ip_prefix);
    const known = networks.get(key);
    if (known !== undefined) {
      if (!known.routes.has(route.availability_zone)) known.routes.set(route.availability_zone, route);
      continue;
    }
    const prefix = parseRoutePrefix(route.ip_prefix);
    if (prefix === null || isDefaultRoute(prefix)) continue;
    networks.set(key, { prefix: clearHostBits(prefix), routes: new Map([[route.availability_zone, route]]) });
  }
  return networks;
}

function getZoneName({ ic }: FleetState, { availability_zone: zone }: Route): string {
  return ic.icSb.Availability_Zone.get(zone)?.name ?? "?";
}

export function* findDuplicatePrefixes(fleet: FleetState): Generator<Finding> {
  let found = 0;
  for (const [network, { routes }] of getAdvertisedNetworks(fleet)) {
    const [first, ...others] = [...routes.values()].sort((a, b) =>
      getZoneName(fleet, a) < getZoneName(fleet, b) ? -1 : 1,
    );
    if (first === undefined || others.length === 0 || ++found > MAX_FINDINGS) continue;
    // A static route to what another zone is connected to is mostly a leftover: so it is told which is which.
    const differ = others.some(({ origin }) => origin !== first.origin);
    const zones = [first, ...others].map(
      (route) => `${getZoneName(fleet, route)}${differ ? ` (${route.origin})` : ""}`,
    );
    yield {
      zone: null,
      text: `zones ${zones.join(" and ")} both advertise ${network}: what is sent there ends in either`,
      rows: [first, ...others].map(icRouteRef),
      key: network,
      fix: [],
    };
  }
}

export function* findOverlappingPrefixes(fleet: FleetState): Generator<Finding> {
  const sorted = [...getAdvertisedNetworks(fleet)].sort(([, a], [, b]) =>
    comparePrefixes(a.prefix, b.prefix),
  );
  // What contains the next one, the largest first.
  const open: [string, AdvertisedNetwork][] = [];
  let found = 0;
  for (const [network, one] of sorted) {
    for (let last = open.at(-1); last !== undefined; last = open.at(-1)) {
      if (prefixContains(last[1].prefix, one.prefix)) break;
      open.pop();
    }
    const outer = open.at(-1);
    open.push([network, one]);
    if (outer === undefined) continue;
    const [large, small] = [[...outer[1].routes.values()][0], [...one.routes.values()][0]];
    if (large === undefined || small === undefined) continue;
    if ([...one.routes.keys()].every((zone) => outer[1].routes.has(zone)) || ++found > MAX_FINDINGS) continue;
    yield {
      zone: null,
      text: `zone ${getZoneName(fleet, small)} advertises ${network}, which is a part of ${outer[0]} of zone ${getZoneName(fleet, large)}`,
      rows: [small, large].map(icRouteRef),
      key: `${network} ${outer[0]}`,
      fix: [],
    };
  }
}

/** By family and address, and what contains others first. */
function comparePrefixes(a: Prefix, b: Prefix): number {
  if (a.family !== b.family) return a.family - b.family;
  for (const [i, word] of a.words.entries()) {
    const difference = word - (b.words[i] ?? 0);
    if (difference !== 0) return difference;
  }
  return a.length - b.length;
}
