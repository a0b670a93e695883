/** Decides which routers, transit switches and transit routers belong in the export of a tenant. */

import type { RoutingDomain } from "#deployment/domains/routing-domains";
import { findRoutingDomain } from "#deployment/domains/routing-domains";
import { uniteTenants } from "#deployment/domains/tenant-domains";
import type { Tenant } from "#deployment/domains/tenants";
import { findTenant } from "#deployment/domains/tenants";
import { listSelectedMembers, requireKnownDomains } from "#deployment/scope/select-domains";
import type { DomainSelector } from "#deployment/state/deployment-scope";
import type { DeploymentState } from "#deployment/state/deployment-state";

/**
 * Lists the selected tenants as domains. `RoutingDomain.tenants` has an entry for each switch that a tenant shares
 * with others. If the selector names a shared switch itself, the result has its whole routing domain.
 *
 * @throws ProblemError if a switch or router is unknown
 */
export function listExportedDomains(deployment: DeploymentState, selector: DomainSelector): RoutingDomain[] {
  requireKnownDomains(deployment, selector);
  const members = listSelectedMembers(deployment, selector);
  const whole = members.flatMap((member) =>
    findTenant(deployment, member) === null ? (findRoutingDomain(deployment, member) ?? []) : [],
  );
  const tenants = new Set(members.flatMap((member) => findTenant(deployment, member) ?? []));
  const narrow = (tenant: Tenant): RoutingDomain => {
    const domain = uniteTenants(deployment, [tenant]);
    const transitRouters = domain.transitRouters.filter((name) => tenant.privateTransits.includes(name));
    const shared = domain.transitSwitches.filter((name) => !tenant.privateTransits.includes(name));
    return {
      ...domain,
      transitRouters,
      tenants: new Map(shared.map((name) => [name, domain.tenants?.get(name) ?? new Set()])),
    };
  };
  return [...new Set(whole), ...Array.from(tenants, narrow)];
}
