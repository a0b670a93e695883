/** Detects changes that connect tenants to each other. */

import type { RouterPair } from "#analysis/reachability/router-pairs";
import { isDrained } from "#core/model/index";
import { groupByKeys } from "#core/util/group-by";
import { compareNatural } from "#core/util/natural-order";
import { hasTransit } from "#deployment/domain-rows";
import { findZoneByUuid } from "#deployment/resolved-ports";
import type { RoutingDomain, RoutingDomainMember } from "#deployment/routing-domains";
import { divideRoutingDomains, findRoutingDomain, listRoutingDomains } from "#deployment/routing-domains";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { isHub, listNearestTransits } from "#deployment/tenant-transits";

/** A routing domain, or one tenant behind a hub, as it is before a change joins it with another. */
export interface JoinedDomain {
  readonly transitSwitches: readonly string[];
  readonly transitRouters: readonly string[];
  /** The zones that have a router, a switch or a transit port in the domain. */
  readonly zones: readonly string[];
}

/** Routing domains that each span zones, and whose members a change connects to each other. */
export interface DomainJoin {
  /** At least two domains. */
  readonly domains: readonly JoinedDomain[];
  /** For example, `joins the routing domains of ts-a (az1, az2) and ts-b (az1, az2)`. */
  readonly text: string;
}

/**
 * Lists the tenants that a change links to each other, or else those between which it opens a path.
 *
 * @param connected the routers that reach each other after the change
 */
export function findDomainJoins(
  before: DeploymentState,
  after: DeploymentState,
  connected: readonly RouterPair[],
): DomainJoin[] {
  const linked = findLinkedTenants(before, after, connected);
  const joined = linked.length > 0 ? linked : findOpenedTenants(before, after, connected);
  const joins = joined.map((tenants) => {
    const domains = tenants.toSorted((a, b) => compareNatural(formatDomain(a), formatDomain(b)));
    return { domains, text: `joins the routing domains of ${domains.map(formatDomain).join(" and ")}` };
  });
  return [...new Map(joins.map((join) => [join.text, join])).values()];
}

/**
 * Finds the tenants that span zones and get a link other than a hub, even if they have no networks. A router that moves
 * from one tenant to another counts as a link, although its old link is removed.
 */
function findLinkedTenants(
  before: DeploymentState,
  after: DeploymentState,
  connected: readonly RouterPair[],
) {
  const isShared = (name: string) => isHub(after, name);
  const [findOld, findNew] = [divideRoutingDomains(before, isShared), divideRoutingDomains(after, isShared)];
  const reached = connected
    .filter((pair) => pair.before === "connected")
    .map(({ routers }) => routers.map(findOld));
  const areSeparate = (a: RoutingDomain, b: RoutingDomain) =>
    a !== b && !reached.some((pair) => pair.includes(a) && pair.includes(b));
  const spansZones = ({ zones }: JoinedDomain) => zones.length > 1;
  const members = listRoutingDomains(after).filter(hasTransit).flatMap(listMembers);
  return [...groupByKeys(members, (member) => [findNew(member) ?? member]).values()].flatMap((own) => {
    const parts = [...new Set(own.flatMap((member) => findOld(member) ?? []))];
    if (parts.length < 2) return [];
    const describePart = (part: RoutingDomain) => describeTenant(before, part, (name) => !isShared(name));
    const tenants = parts.filter((part) => spansZones(describePart(part)));
    if (tenants.some((a) => tenants.some((b) => areSeparate(a, b)))) return [tenants.map(describePart)];
    const origins = new Set(own.flatMap((member) => findRoutingDomain(before, member) ?? []));
    const domains = [...origins]
      .map((origin) => describeTenant(before, origin, () => true))
      .filter(spansZones);
    return domains.length > 1 ? [domains] : [];
  });
}

/** Finds the routers of different private switches that start to reach each other, except by a repair or an undrain. */
function findOpenedTenants(
  before: DeploymentState,
  after: DeploymentState,
  connected: readonly RouterPair[],
) {
  const findTenant = divideRoutingDomains(after, (name) => isHub(after, name));
  const listPrivate = (state: DeploymentState, router: RoutingDomainMember) =>
    listNearestTransits(state, router).filter((name) => !isHub(after, name));
  const isUndrained = (zone: string) => {
    const [old, now] = [before, after].map(({ loadedZones }) => loadedZones.get(zone)?.view);
    return old !== undefined && now !== undefined && isDrained(old) && !isDrained(now);
  };
  return connected.flatMap(({ routers: [a, b], crossings, ...pair }) => {
    if (pair.before !== "separate" || crossings.some(({ from }) => isUndrained(from.zone))) return [];
    // A router without a private switch becomes a part of the tenant that the change attaches it to.
    const state = findTenant(a) === findTenant(b) ? before : after;
    const [ofA, ofB] = [listPrivate(state, a), listPrivate(state, b)];
    const isCommon = (name: string) => ofA.includes(name) && ofB.includes(name);
    const domain = findRoutingDomain(after, a);
    const used = crossings.map(({ transit }) => transit);
    if (domain === null || [ofA, ofB, used].some((names) => names.every(isCommon))) return [];
    const describe = (own: readonly string[]) =>
      describeTenant(
        state,
        { ...domain, routers: [], switches: [] },
        (name) => own.includes(name) && !isCommon(name),
      );
    return [[describe(ofA), describe(ofB)]];
  });
}

function listMembers({ routers, transitSwitches, transitRouters }: RoutingDomain): RoutingDomainMember[] {
  return [
    ...transitSwitches.map((name) => ({ kind: "transit-switch", name }) as const),
    ...transitRouters.map((name) => ({ kind: "transit-router", name }) as const),
    ...routers.map(({ zone, uuid }) => ({ kind: "router", zone, uuid }) as const),
  ];
}

function describeTenant(
  deployment: DeploymentState,
  domain: RoutingDomain,
  isOwn: (transit: string) => boolean,
): JoinedDomain {
  const { routers, switches } = domain;
  const transitSwitches = domain.transitSwitches.filter(isOwn);
  const transitRouters = domain.transitRouters.filter(isOwn);
  // A VM can be directly on a transit switch.
  const ports = [...transitSwitches, ...transitRouters].flatMap((name) =>
    deployment.ic.icSbIndexes.portBySwitch.find(name),
  );
  const zones = new Set([
    ...[...routers, ...switches].map(({ zone }) => zone),
    ...ports.flatMap((port) => findZoneByUuid(deployment, port.availability_zone)?.name ?? []),
  ]);
  return { transitSwitches, transitRouters, zones: [...zones].sort(compareNatural) };
}

function formatDomain({ transitSwitches, transitRouters, zones }: JoinedDomain): string {
  return `${[...transitSwitches, ...transitRouters].join(", ")} (${zones.join(", ")})`;
}
