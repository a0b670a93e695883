/** Decides which routers, transit switches and transit routers belong in the export of a tenant. */

import type { DomainDatapath, RoutingDomain } from "#deployment/domains/routing-domains";
import { findRoutingDomain, listTransits } from "#deployment/domains/routing-domains";
import { findTenant } from "#deployment/domains/tenants";
import { listSelectedMembers, requireKnownDomains } from "#deployment/scope/select-domains";
import type { DomainSelector } from "#deployment/state/deployment-scope";
import type { DeploymentState } from "#deployment/state/deployment-state";

/** The objects that an exported manifest describes. */
export interface ExportedObjects {
  /** The selected routing domains, and the parts of the selected tenants. */
  readonly parts: readonly RoutingDomain[];
  readonly routers: readonly DomainDatapath[];
  readonly transitSwitches: readonly string[];
  readonly transitRouters: readonly string[];
  /** The shared transits to which the tenants are attached. They belong to no tenant. */
  readonly sharedTransits: readonly string[];
  /** The tags of the tenants on those transits. */
  readonly tags: readonly string[];
}

/**
 * Lists the objects of the selected tenants, without those of the tenants that they reach. If the selector names a
 * shared transit itself, the result has its whole routing domain.
 *
 * @throws ProblemError if a switch or router is unknown
 */
export function listExportedObjects(deployment: DeploymentState, selector: DomainSelector): ExportedObjects {
  requireKnownDomains(deployment, selector);
  const members = listSelectedMembers(deployment, selector);
  const tenants = [...new Set(members.flatMap((member) => findTenant(deployment, member) ?? []))];
  const domains = members
    .filter((member) => findTenant(deployment, member) === null)
    .flatMap((member) => findRoutingDomain(deployment, member) ?? []);
  const parts = [...domains, ...tenants.flatMap((tenant) => tenant.parts)];
  const own = new Set([
    ...domains.flatMap(listTransits),
    ...tenants.flatMap((tenant) => tenant.privateTransits),
  ]);
  return {
    parts,
    routers: parts.flatMap((part) => part.routers),
    transitSwitches: parts.flatMap((part) => part.transitSwitches).filter((name) => own.has(name)),
    transitRouters: parts.flatMap((part) => part.transitRouters).filter((name) => own.has(name)),
    sharedTransits: [...new Set(parts.flatMap(listTransits))].filter((name) => !own.has(name)),
    tags: tenants.flatMap(({ ports }) => ports).flatMap(({ tag }) => tag ?? []),
  };
}
