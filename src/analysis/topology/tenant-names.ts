/**
 * Labels routers, ports and path ends with the names under which `Topology.tenants` lists their tenant. The web UI
 * selects by these labels, and has no rule of its own.
 */

import { listNearestTransits } from "#deployment/domains/local-parts";
import type { RouterMember } from "#deployment/domains/routing-domains";
import { findSharedTransit } from "#deployment/domains/shared-transits";
import {
  listMemberTenantPorts,
  listNamedRouters,
  listNetworkTenants,
} from "#deployment/domains/tenant-domains";
import { arePartners, toRouter } from "#deployment/domains/tenant-intent";
import type { Tenant, TenantPort } from "#deployment/domains/tenants";
import { findTenant } from "#deployment/domains/tenants";
import type { DeploymentState } from "#deployment/state/deployment-state";
import type { PathNetwork } from "../paths/paths.ts";
import type { RouterIdentity, TopologySource } from "./model.ts";

/** The labels of some paths. */
export type PathTenants = Pick<TopologySource, "tenants" | "isUnintended">;

/** A tenant of a shared transit, with the names that apply to one of its routers. */
export interface NamedTenant {
  readonly tenant: Tenant;
  readonly names: readonly string[];
}

/** Lists the names of a port's tenant: the one that has the port's state, and the private transits of its router. */
export function listPortTenantNames(deployment: DeploymentState, port: TenantPort): string[] {
  const own = port.router === undefined ? [] : listPrivateTransits(deployment, toRouter(port));
  return [...new Set([port.tenantName, ...own])];
}

/**
 * Lists the tenants that can have one end of some paths. There are several only if neither the router's name nor the
 * prefix identifies it. The list is empty unless the tenant uses a shared transit.
 */
export function listEndTenants(
  deployment: DeploymentState,
  end: PathNetwork & RouterIdentity,
  transits: readonly string[],
): NamedTenant[] {
  const { zone, router: name, routerId } = end;
  if (end.switch !== undefined) return [];
  if (name === null)
    return listNetworkTenants(deployment, [end], transits).map((tenant) => ({
      tenant,
      names: tenant.ports.flatMap((port) => (port.zone === zone ? port.tenantName : [])),
    }));
  const routers =
    routerId === undefined
      ? listNamedRouters(deployment, zone, name)
      : [toRouter({ zone, router: routerId })];
  return routers.flatMap((router) => {
    const tenant = findTenant(deployment, router);
    if (!tenant?.ports.length) return [];
    const reached = listMemberTenantPorts(deployment, router);
    const shares = (reached.length > 0 ? reached : tenant.ports).map(({ tenantName }) => tenantName);
    return { tenant, names: [...new Set([...shares, ...listPrivateTransits(deployment, router)])] };
  });
}

/** Names the tenants that have some paths. */
export function namePathTenants(
  deployment: DeploymentState,
  transits: readonly string[],
  [sources, destinations]: readonly [readonly NamedTenant[], readonly NamedTenant[]],
): PathTenants {
  const shared = transits.filter((name) => findSharedTransit(deployment, name) !== null);
  if (shared.length === 0) return { tenants: transits };
  const isIntended =
    sources.length === 0 ||
    destinations.length === 0 ||
    sources.some(({ tenant }) => destinations.some((to) => arePartners(deployment, tenant, to.tenant)));
  const names = [...sources, ...destinations].flatMap((end) => end.names);
  return isIntended
    ? { tenants: [...new Set([...transits, ...names])] }
    : { tenants: shared, isUnintended: true };
}

function listPrivateTransits(deployment: DeploymentState, router: RouterMember): string[] {
  return listNearestTransits(deployment, router).filter(
    (name) => findSharedTransit(deployment, name) === null,
  );
}
