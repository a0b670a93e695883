/**
 * Finds the provider networks that only their own router uses. Each tenant can have an uplink in each zone, and the
 * paths to those would outnumber all others.
 *
 * Invariant: the configuration sends no traffic for such a network from one router to another, so a fault cannot
 * take any away. Every test below errs toward keeping the network.
 */

import { findIntendedPort, getEdgeNetworks, isEdge } from "#analysis/routing/edge-networks";
import type { ZoneView } from "#core/model/index";
import {
  listDynamicRoutes,
  listLoadBalancers,
  listRouterPorts,
  listStaticRoutes,
  memoizeByIdentity,
  memoizePerPass,
} from "#core/model/index";
import { findAttachedSwitch, isExternalPort } from "#core/model/routing/next-hops";
import { hasReroutePolicy } from "#core/model/routing/policies";
import { matchesDestination, matchesSource } from "#core/model/tables/enumerations";
import { hasVmPort } from "#core/model/workloads/switch-ports";
import { parseNexthop, parseRoutePrefix, prefixesOverlap } from "#core/net/prefix";
import { listVipPrefixes } from "#core/net/vips";
import type { LogicalRouterStaticRoute, LogicalSwitch } from "#core/schema/nb";
import { getOrCreate } from "#core/util/maps";
import { getDomainRows } from "#deployment/domains/domain-rows";
import type { ZoneRouter } from "#deployment/domains/local-parts";
import type { DomainState } from "./domains.ts";
import { createAdvertisingTest } from "./intended-ports.ts";
import type { NetworkState, PathEnd } from "./networks.ts";

/** Checks whether an end is a provider network without VMs, to which no other router is meant to route in any state. */
export function isUnsharedUplink({ states }: PathEnd): boolean {
  return states.every(
    (state) =>
      state === undefined ||
      (state.kind === "external" && !hasVms(state) && !getShareTest(state.domain)(state)),
  );
}

function hasVms({ owner, key }: NetworkState): boolean {
  const port = owner && getEdgeNetworks(owner.view, owner.router).get(key)?.port;
  const ls = owner && port && findAttachedSwitch(owner.view, port);
  return !owner || !ls || hasVmPort(owner.view, ls);
}

/**
 * Returns a test for whether a route between the routers of a domain overlaps a network. The route can be in NB or in
 * IC-SB, or the filters can allow it while a fault withholds it. The VIP of a switch counts as a route.
 */
const getShareTest = memoizeByIdentity((state: DomainState): ((network: NetworkState) => boolean) => {
  const { deployment, domain, routers, lostAttachments } = state;
  const owners = [...routers, ...lostAttachments];
  if (domain.transitRouters.length > 0 || owners.some(mayForwardAnywhere)) return () => true;
  const routes = [...owners.flatMap(listInnerRoutes), ...getDomainRows(deployment, [domain]).listRoutes()];
  const texts = [...routes.map(({ ip_prefix }) => ip_prefix), ...owners.flatMap(listSwitchVips)];
  const routed = [...new Set(texts)].flatMap((text) => parseRoutePrefix(text) ?? []);
  const mayAdvertise = createAdvertisingTest(state);
  // The tenants of a hub have the same provider networks.
  const results = new Map<string, boolean>();
  return ({ key, prefix }) =>
    getOrCreate(
      results,
      key,
      () => routed.some((other) => prefixesOverlap(other, prefix)) || mayAdvertise(prefix),
    );
});

/** Checks whether a router may pass packets to another router, regardless of the destinations of its static routes. */
function mayForwardAnywhere(owner: ZoneRouter): boolean {
  const { view, router } = owner;
  return (
    hasReroutePolicy(view, router) ||
    listDynamicRoutes(view, router).length > 0 ||
    listInnerRoutes(owner).some(({ policy }) => matchesSource(policy))
  );
}

/** A VIP on a switch can take a request for any address to a backend in another zone. */
function listSwitchVips({ view, router }: ZoneRouter): string[] {
  return listRouterPorts(view, router)
    .flatMap((port) => findAttachedSwitch(view, port) ?? [])
    .flatMap((ls) => getVipPrefixes(view, ls));
}

const getVipPrefixes = memoizePerPass((view: ZoneView, ls: LogicalSwitch) =>
  listLoadBalancers(view, ls).flatMap(listVipPrefixes),
);

/** Lists the configured and learned routes, except those that discard packets or only lead to the outside world. */
const listInnerRoutes = memoizeByIdentity((owner: ZoneRouter) =>
  listStaticRoutes(owner.view, owner.router).filter(
    (route) => route.nexthop !== "discard" && !isWayOut(owner, route),
  ),
);

/**
 * Checks whether a route sends all other destinations to a physical network. A more specific route shows that the
 * router is meant to reach its prefix, even through a physical network.
 */
function isWayOut({ view, router }: ZoneRouter, route: LogicalRouterStaticRoute): boolean {
  if (matchesDestination(route.policy) && parseRoutePrefix(route.ip_prefix)?.length !== 0) return false;
  const port = findIntendedPort(view, listRouterPorts(view, router), route);
  // A port that has lost its transit switch is an edge too.
  return port !== undefined && isExternalPort(view, port) && isEdge(view, port, parseNexthop(route.nexthop));
}
