/** Finds the longest prefix for an address in each tenant. The prefixes of different tenants are not comparable. */

import { isDefaultRoute, parsePrefix } from "#core/net/prefix";
import { getOrCreate } from "#core/util/maps";
import { getDomainRows, listRouterDomains } from "#deployment/domains/domain-rows";
import type { RoutingDomain } from "#deployment/domains/routing-domains";
import { divideRoutingDomains, hasTransit, listRoutingDomains } from "#deployment/domains/routing-domains";
import { isHub } from "#deployment/domains/shared-transits";
import { listTenantDomains } from "#deployment/domains/tenant-domains";
import type { RouterSelector } from "#deployment/names/router-selector";
import { getTenantSelection } from "#deployment/scope/selected-tenants";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { createLazyNetworks, resolveQueryNetwork } from "./prefix-lookup.ts";

/**
 * Groups the interconnected tenant domains by their longest prefix for an address. A domain has several prefixes if
 * a shared switch joins several tenants in it. Default routes are ignored, because they match every address.
 *
 * @param router restricts the result to the tenant of a router; null for all tenants
 */
export function groupTenantsByMatch(
  deployment: DeploymentState,
  address: string,
  router: RouterSelector | null,
): Map<string, Set<RoutingDomain>> {
  const findPart = divideRoutingDomains(deployment, (name) => isHub(deployment, name));
  const listParts = (domain: RoutingDomain) =>
    domain.tenants === undefined && domain.transitSwitches.some((name) => isHub(deployment, name))
      ? new Set(domain.routers.flatMap(({ zone, uuid }) => findPart({ kind: "router", zone, uuid }) ?? []))
      : [domain];
  // A hub has the routes of all of its tenants.
  const omitHubs = (part: RoutingDomain) =>
    part.tenants === undefined && part.transitSwitches.some((name) => isHub(deployment, name))
      ? { ...part, transitSwitches: part.transitSwitches.filter((name) => !isHub(deployment, name)) }
      : part;
  const isSelected = ({ routers }: RoutingDomain) =>
    router === null || routers.some(({ zone, name }) => zone === router.zone && name === router.router);
  const domains = router?.router
    ? listRouterDomains(deployment, router.zone, router.router)
    : (getTenantSelection(deployment)?.domains ??
      listRoutingDomains(deployment)
        .filter(hasTransit)
        .flatMap((domain) => listTenantDomains(deployment, domain)));
  const matches = new Map<string, Set<RoutingDomain>>();
  for (const domain of domains)
    for (const part of [...listParts(domain)].filter(isSelected)) {
      const network = resolveQueryNetwork(
        createLazyNetworks(getDomainRows(deployment, [omitHubs(part)])),
        address,
      );
      const prefix = parsePrefix(network ?? "");
      if (network !== null && prefix !== null && !isDefaultRoute(prefix))
        getOrCreate(matches, network, () => new Set()).add(domain);
    }
  return matches;
}
