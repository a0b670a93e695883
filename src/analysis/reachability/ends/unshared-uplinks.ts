/**
 * Finds the provider networks that only their own router uses. Each tenant can have an uplink in each zone, and the
 * paths to those would outnumber all others.
 *
 * Invariant: a path to such a network can only be blocked or not connected. Every test below therefore errs toward
 * keeping the network.
 */

import { findIntendedPort, getEdgeNetworks, isEdge } from "#analysis/routing/edge-networks";
import type { ZoneView } from "#core/model/index";
import {
  listDynamicRoutes,
  listRouterPorts,
  listStaticRoutes,
  memoizeByIdentity,
  memoizePerPass,
} from "#core/model/index";
import { findAttachedSwitch, hasReroutePolicy, isExternalPort } from "#core/model/routing/next-hops";
import { listSwitchPorts } from "#core/model/workloads/switch-ports";
import { parseNexthop, parseRoutePrefix, prefixesOverlap } from "#core/net/prefix";
import type { LogicalRouterPort, LogicalRouterStaticRoute, LogicalSwitch } from "#core/schema/nb";
import { getOrCreate } from "#core/util/maps";
import type { ZoneRouter } from "#deployment/domains/domain-rows";
import { getDomainRows } from "#deployment/domains/domain-rows";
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

const hasVmPort = memoizePerPass((view: ZoneView, ls: LogicalSwitch) =>
  listSwitchPorts(view, ls).some(({ type }) => type === ""),
);

/**
 * Returns a test for whether a route between the routers of a domain overlaps a network. The route can be in NB or in
 * IC-SB, or the filters can allow it while a fault withholds it.
 */
const getShareTest = memoizeByIdentity((state: DomainState): ((network: NetworkState) => boolean) => {
  const { deployment, domain, routers, lostAttachments } = state;
  const owners = [...routers, ...lostAttachments];
  if (domain.transitRouters.length > 0 || owners.some(mayForwardAnywhere)) return () => true;
  const routes = [...owners.flatMap(listInnerRoutes), ...getDomainRows(deployment, [domain]).listRoutes()];
  const routed = [...new Set(routes.map(({ ip_prefix }) => ip_prefix))].flatMap(
    (text) => parseRoutePrefix(text) ?? [],
  );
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
    listInnerRoutes(owner).some(({ policy }) => policy === "src-ip")
  );
}

/** Lists the configured and learned routes that are not known to leave OVN's routers. */
const listInnerRoutes = memoizeByIdentity(({ view, router }: ZoneRouter) => {
  const ports = listRouterPorts(view, router);
  return listStaticRoutes(view, router).filter((route) => {
    const port = findIntendedPort(view, ports, route);
    return route.nexthop !== "discard" && (port === undefined || !leavesOvn(view, port, route));
  });
});

/** A port that has lost its transit switch is an edge too, so the port must lead to a physical network. */
function leavesOvn(view: ZoneView, port: LogicalRouterPort, { nexthop }: LogicalRouterStaticRoute): boolean {
  return isExternalPort(view, port) && isEdge(view, port, parseNexthop(nexthop));
}
