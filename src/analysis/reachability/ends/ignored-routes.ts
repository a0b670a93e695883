/**
 * Finds the networks behind the static routes that ovn-northd ignores. No port leads to such a network, so its paths
 * would otherwise disappear instead of breaking.
 */

import { findIntendedPort } from "#analysis/routing/edge-networks";
import type { Fault } from "#core/model/diagnostics/faults";
import { listOwnStaticRoutes, listRouterPorts, staticRouteRef } from "#core/model/index";
import { describeIgnoredRoute } from "#core/model/routing/next-hops";
import { matchesDestination } from "#core/model/tables/enumerations";
import type { Prefix } from "#core/net/prefix";
import { clearHostBits, formatPrefix, parseNexthop, parseRoutePrefix } from "#core/net/prefix";
import type { DomainRouter, DomainState } from "./domains.ts";
import { isTransitAddress } from "./domains.ts";

/**
 * Lists the destinations of a router's routes that select none of its ports. A default route, and a route whose next
 * hop is a transit port, do not declare a network of the zone.
 */
export function listIgnoredDestinations(domain: DomainState, { zone, view, router }: DomainRouter) {
  const ports = listRouterPorts(view, router);
  const found = new Map<string, { prefix: Prefix; key: string; fault: Fault }>();
  for (const route of listOwnStaticRoutes(view, router)) {
    const { ip_prefix, nexthop, policy } = route;
    const parsed = parseRoutePrefix(ip_prefix);
    if (parsed === null || parsed.length === 0 || !matchesDestination(policy)) continue;
    if (parseNexthop(nexthop) === null || findIntendedPort(view, ports, route) !== undefined) continue;
    if (isTransitAddress(domain, nexthop)) continue;
    const prefix = clearHostBits(parsed);
    const key = formatPrefix(prefix);
    const text = describeIgnoredRoute(view, router, route, key);
    found.set(key, { prefix, key, fault: { cause: "no-route", zone, row: staticRouteRef(route), text } });
  }
  return [...found.values()];
}
