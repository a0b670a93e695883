/**
 * Decides whether the configuration would route a packet to a network if every fault were repaired. A trace cannot
 * decide this: it can end at a fault, and it follows an address that other networks can have too.
 */

import { findIntendedPort } from "#analysis/routing/edge-networks";
import {
  listDynamicRoutes,
  listOwnStaticRoutes,
  listRouterPorts,
  memoizeByIdentity,
} from "#core/model/index";
import { hasReroutePolicy } from "#core/model/routing/policies";
import { matchesDestination } from "#core/model/tables/enumerations";
import type { Address, Prefix } from "#core/net/prefix";
import { formatAddress, parseRoutePrefix, prefixContains } from "#core/net/prefix";
import { ROUTE_TAG_OPTION } from "#core/schema/keys/index";
import { checkTag, DISCARD_WARNINGS, passesPrefixRules } from "#core/sync/reconcilers/index";
import { groupByKeys } from "#core/util/group-by";
import { getOrCreate } from "#core/util/maps";
import type { ZoneRouter } from "#deployment/domains/local-parts";
import { findLocalPart } from "#deployment/domains/local-parts";
import type { RoutingDomain } from "#deployment/domains/routing-domains";
import { listTransits } from "#deployment/domains/routing-domains";
import type { DomainState } from "../ends/domains.ts";
import type { IntendedPort } from "../ends/intended-ports.ts";
import { listIntendedPorts, listOwnPrefixes } from "../ends/intended-ports.ts";
import type { LocatedNetwork } from "../ends/networks.ts";

/**
 * A group of routers that are linked within one zone, and are assumed to route to each other. null stands for
 * routers that are not known.
 */
type Part = RoutingDomain | null;

interface IntendedAttachment extends IntendedPort {
  readonly part: Part;
  /** Caches `listNextParts` by address, because all tenants of a hub can have the same prefixes. */
  readonly nextParts: Map<string, Part[]>;
}

/**
 * Checks whether routes can lead from one network to an address of another, directly or through other routers. The
 * result is true if it depends on a zone that was not read, on a transit router, or on a link between switches.
 *
 * Invariant: the result is true for every path that works, and whenever the rows do not decide the question.
 * A result of false makes a failed path count as not connected, so a wrong one would hide an outage.
 */
export function mayRouteTo(source: LocatedNetwork, target: LocatedNetwork, address: Address): boolean {
  const { domain } = source;
  const { byPart, isOpaque } = indexAttachments(domain);
  const goal = findPart(domain, target.owner);
  const reached = new Set([findPart(domain, source.owner)]);
  // The loop also visits the parts that it adds.
  for (const part of reached) {
    if (reached.has(goal) || isOpaque(part) || isOpaque(goal)) return true;
    for (const port of byPart.get(part) ?? []) {
      if (byPart.get(goal)?.some((last) => mayLearn(port, last, target.prefix))) return true;
      const nextParts = getOrCreate(port.nextParts, formatAddress(address), () =>
        listNextParts(domain, port, address),
      );
      for (const next of nextParts) reached.add(next);
    }
  }
  return false;
}

/** Lists the parts to which a port may send a packet. null stands for a zone that was not read. */
function listNextParts(domain: DomainState, port: IntendedAttachment, address: Address): Part[] {
  const neighbors = indexAttachments(domain).byTransit.get(port.transit) ?? [];
  if (hasOwnRoute(port, address))
    return domain.domain.unreadZones.length > 0 ? [null] : neighbors.map(({ part }) => part);
  const offersRoute = (next: IntendedAttachment) =>
    listOwnPrefixes(next).some((prefix) => prefixContains(prefix, address) && mayLearn(port, next, prefix));
  return neighbors.filter(offersRoute).map(({ part }) => part);
}

function findPart({ deployment }: DomainState, owner: ZoneRouter | null): Part {
  return owner && findLocalPart(deployment, { kind: "router", zone: owner.zone, uuid: owner.router._uuid });
}

const indexAttachments = memoizeByIdentity((domain: DomainState) => {
  const all = [...domain.routers, ...domain.lostAttachments].flatMap((owner) =>
    listIntendedPorts(domain, owner).map(
      (port): IntendedAttachment => ({ ...port, part: findPart(domain, owner), nextParts: new Map() }),
    ),
  );
  const byPart = groupByKeys(all, ({ part }) => [part]);
  const isOpaque = (part: Part) => {
    const known = byPart.get(part)?.map(({ transit }) => transit);
    return part === null || known === undefined || listTransits(part).some((name) => !known.includes(name));
  };
  return { byPart, byTransit: groupByKeys(all, ({ transit }) => [transit]), isOpaque };
});

/**
 * Checks whether a router may send packets for an address through a port without using a learned route.
 *
 * The test errs toward true, because a static route can itself be the fault. It does not require the next hop
 * to exist, and a route that selects no output port counts for every port.
 */
function hasOwnRoute({ view, router, routerPort }: IntendedAttachment, address: Address): boolean {
  if (hasReroutePolicy(view, router) || listDynamicRoutes(view, router).length > 0) return true;
  const ports = listRouterPorts(view, router);
  return listOwnStaticRoutes(view, router).some((route) => {
    const prefix = parseRoutePrefix(route.ip_prefix);
    const matches = prefix === null || !matchesDestination(route.policy) || prefixContains(prefix, address);
    return (
      matches &&
      route.nexthop !== "discard" &&
      (findIntendedPort(view, ports, route) ?? routerPort) === routerPort
    );
  });
}

function mayLearn(learner: IntendedAttachment, advertiser: IntendedAttachment, prefix: Prefix): boolean {
  return (
    learner.transit === advertiser.transit &&
    checkTag(DISCARD_WARNINGS, learner.routerPort, ROUTE_TAG_OPTION.get(advertiser.routerPort)) === null &&
    passesPrefixRules("learn", { view: learner.view, port: learner, prefix }) &&
    passesPrefixRules("adv", { view: advertiser.view, port: advertiser, prefix })
  );
}
