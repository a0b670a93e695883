/** Finds the longest prefix for an address in a tenant. The prefixes of different tenants are not comparable. */

import type { Address } from "#core/net/prefix";
import { formatAddress, formatSupernet, parsePrefix } from "#core/net/prefix";
import type { Route } from "#core/schema/ic-sb";
import type { DomainRows } from "#deployment/domains/domain-rows";
import { getDomainRows } from "#deployment/domains/domain-rows";
import { getTenantDomain, listNamedRouters, uniteTenants } from "#deployment/domains/tenant-domains";
import type { Tenant } from "#deployment/domains/tenants";
import { findRouteTenant, findTenant, listTenantPorts } from "#deployment/domains/tenants";
import type { RouterSelector } from "#deployment/names/router-selector";
import type { TenantSelection } from "#deployment/scope/selected-tenants";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { createLazyNetworks, resolveQueryNetwork } from "./prefix-lookup.ts";

/** Lists the tenants of the routers that a selector names. The list is empty if it names only a zone. */
export function listSelectorTenants(deployment: DeploymentState, selector: RouterSelector | null): Tenant[] {
  if (selector?.router == null) return [];
  return listNamedRouters(deployment, selector.zone, selector.router).flatMap(
    (member) => findTenant(deployment, member) ?? [],
  );
}

/** Returns the routers and routes of some tenants, without those of the tenants that they are meant to reach. */
export function getOwnRows(deployment: DeploymentState, tenants: readonly Tenant[]): DomainRows {
  return getDomainRows(
    deployment,
    tenants.map((tenant) => (tenant.ports.length === 0 ? tenant.domain : uniteTenants(deployment, [tenant]))),
  );
}

/** Returns a tenant's own longest prefix for an address. Default routes are ignored, because they match every address. */
export function findOwnMatch(deployment: DeploymentState, tenant: Tenant, address: Address): string | null {
  const networks = createLazyNetworks(getOwnRows(deployment, [tenant]));
  const network = resolveQueryNetwork(networks, formatAddress(address));
  return network === null || network.endsWith("/0") ? null : network;
}

/**
 * Lists the networks that an address stands for in a tenant. That is its own match, unless the tenants that it
 * exchanges routes with advertise a longer prefix to it. Their private networks do not count.
 */
export function listVisibleMatches(
  deployment: DeploymentState,
  tenant: Tenant,
  address: Address,
  selection: TenantSelection | null,
): string[] {
  const own = findOwnMatch(deployment, tenant, address);
  const ownMatches = own === null ? [] : [own];
  if (tenant.ports.length === 0) return ownMatches;
  const rows = getDomainRows(deployment, [getTenantDomain(deployment, tenant)]);
  const isOffered = (route: Route) =>
    tenant.ports.some(({ transit }) => transit === route.transit_switch) && !selection?.excludesRoute(route);
  for (let length = address.words.length * 32; length > (parsePrefix(own ?? "")?.length ?? 0); length--) {
    const network = formatSupernet(address, length);
    // An aggregate stands for the network that it suppresses.
    const matches = [...rows.listRoutes(network)].filter(isOffered).map((route) => {
      const share = findRouteTenant(deployment, route);
      const [port] = share === null ? [] : listTenantPorts(deployment, share);
      return (port && findOwnMatch(deployment, port.tenant, address)) ?? network;
    });
    if (matches.length > 0) return [...new Set(matches)];
  }
  return ownMatches;
}
