/** Distinguishes the tenants of one routing domain by their transit switches and transit routers. */

import { memoizeByIdentity } from "#core/model/index";
import { isSharedTransit } from "#core/model/transit/shared-transits";
import { groupByKeys } from "#core/util/group-by";
import { listInterconnectionPorts } from "../ports/resolved-ports.ts";
import type { DeploymentState } from "../state/deployment-state.ts";
import type { ZoneRouter } from "./domain-rows.ts";
import { hasTransit } from "./domain-rows.ts";
import type { RouterMember, RoutingDomain, RoutingDomainMember } from "./routing-domains.ts";
import { divideRoutingDomains, findRoutingDomain, listRoutingDomains } from "./routing-domains.ts";
import { listTagTenants } from "./tag-tenants.ts";

export function listTransits(
  domain: Pick<RoutingDomain, "transitSwitches" | "transitRouters"> | null,
): string[] {
  return domain === null ? [] : [...domain.transitSwitches, ...domain.transitRouters];
}

/**
 * Checks whether the named transit switch or transit router is a hub: one that is marked as shared, so that
 * other tenants may attach to it.
 */
export function isHub({ ic: { icNbIndexes } }: DeploymentState, name: string): boolean {
  const row = icNbIndexes.transitSwitchByName.get(name) ?? icNbIndexes.transitRouterByName.get(name);
  return row !== undefined && isSharedTransit(row);
}

const getLocalParts = memoizeByIdentity((deployment: DeploymentState) =>
  divideRoutingDomains(deployment, () => true),
);

/**
 * Returns the routers and switches that a member reaches without crossing a transit switch or transit router.
 * Returns null if the member is itself a transit switch or transit router.
 */
export function findLocalPart(
  deployment: DeploymentState,
  member: RoutingDomainMember,
): RoutingDomain | null {
  return getLocalParts(deployment)(member);
}

/**
 * Lists the transit switches and transit routers that a router is attached to, directly or through other
 * routers of its zone. For a zone's copy of a transit router, the list covers the whole routing domain.
 */
export function listNearestTransits(deployment: DeploymentState, router: RoutingDomainMember): string[] {
  return listTransits(findLocalPart(deployment, router) ?? findRoutingDomain(deployment, router));
}

/** Lists a router and the routers that it is linked to within its zone. */
export function listLinkedRouters(
  deployment: DeploymentState,
  member: RouterMember,
): RoutingDomain["routers"] {
  return findLocalPart(deployment, member)?.routers ?? [];
}

/** Lists the router itself if it has a transit port, or else the routers of its zone through which it is attached. */
export function listAttachedRouters(deployment: DeploymentState, member: RouterMember): ZoneRouter[] {
  const { zone } = member;
  const view = deployment.loadedZones.get(zone)?.view;
  const select = (routers: readonly { readonly uuid: string }[]) =>
    routers.flatMap(({ uuid }) => {
      const router = view?.nb.Logical_Router.get(uuid);
      return view && router && listInterconnectionPorts(view, router).length > 0
        ? { zone, view, router }
        : [];
    });
  const own = select([member]);
  return own.length > 0 ? own : select(listLinkedRouters(deployment, member));
}

/** Removes the hubs (see `isHub`) from a list of names. A list that has only hubs is returned unchanged. */
export function preferPrivate(deployment: DeploymentState, transits: readonly string[]): readonly string[] {
  const own = transits.filter((name) => !isHub(deployment, name));
  return own.length > 0 ? own : transits;
}

/** Checks whether a deployment has several tenants, including those that were not read. */
export function hasTenants(deployment: DeploymentState): boolean {
  return getTenancy(deployment).hasTenants;
}

const getTenancy = memoizeByIdentity((deployment: DeploymentState) => {
  const { Transit_Switch: switches, Transit_Router: routers } = deployment.ic.icNb;
  const hasUnreadDomains = (deployment.scope?.transitCount ?? 0) > switches.size + routers.size;
  const domains = listRoutingDomains(deployment).filter(isInUse);
  const hasSeveralTags = (name: string) => listTagTenants(deployment, name).length > 1;
  return {
    hasTenants:
      hasUnreadDomains ||
      domains.length > 1 ||
      domains.some(
        (domain) => hasSeparateRouters(deployment, domain) || domain.transitSwitches.some(hasSeveralTags),
      ),
  };
});

/** Checks whether a zone has routers that are attached to different transit datapaths, and not linked in the zone. */
export function hasSeparateRouters(deployment: DeploymentState, { routers }: RoutingDomain): boolean {
  const byZone = groupByKeys(routers, ({ zone, name }) => (name === null ? [] : [zone]));
  return [...byZone.values()].some(
    (own) =>
      new Set(
        own.map(({ zone, uuid }) => listNearestTransits(deployment, { kind: "router", zone, uuid }).join()),
      ).size > 1,
  );
}

function isInUse(domain: RoutingDomain): boolean {
  return hasTransit(domain) && domain.routers.length + domain.switches.length > 0;
}
