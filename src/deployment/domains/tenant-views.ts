/**
 * Lists the rows whose prefixes can conflict. Two tenants may use one prefix, unless one of them learns the other's
 * route, or a third learns both.
 */

import { memoizeByIdentity, networkKey } from "#core/model/index";
import { parsePrefix } from "#core/net/prefix";
import type { Route } from "#core/schema/ic-sb";
import { groupByKeys } from "#core/util/group-by";
import type { DeploymentState } from "../state/deployment-state.ts";
import { withMemoization } from "../state/deployment-state.ts";
import type { DomainRows } from "./domain-rows.ts";
import { getDomainRows } from "./domain-rows.ts";
import { hasTransit, listRoutingDomains } from "./routing-domains.ts";
import { getTenantDomain, uniteTenants } from "./tenant-domains.ts";
import { isProviderOf, listPartnerTenants } from "./tenant-intent.ts";
import { admitsPrefixes } from "./tenant-routes.ts";
import type { Tenant, TenantPort } from "./tenants.ts";
import { findRoutePort, findTenant, listDomainTenants } from "./tenants.ts";

/**
 * Lists what each tenant with a transit sees:
 * - Its own routes, and those that its ports on shared transits admit.
 * - Its own routers, and those of the tenants that it is meant to reach, except for its clients.
 */
export const listTenantViews = memoizeByIdentity((deployment: DeploymentState): readonly DomainRows[] =>
  withMemoization(deployment, () =>
    listRoutingDomains(deployment)
      .filter(hasTransit)
      .flatMap((domain) => {
        const tenants = listDomainTenants(deployment, domain).filter(({ ports }) => ports.length > 0);
        if (tenants.length === 0) return getDomainRows(deployment, [domain]);
        return tenants.flatMap((tenant) => (tenant.domain === domain ? createView(deployment, tenant) : []));
      }),
  ),
);

function createView(deployment: DeploymentState, tenant: Tenant): DomainRows {
  const own = new Set(getDomainRows(deployment, [uniteTenants(deployment, [tenant])]).listRoutes());
  const isAdmitted = (route: Route) => {
    const [advertiser, prefix] = [findRoutePort(deployment, route), parsePrefix(route.ip_prefix)];
    // The filters of a zone that was not read are unknown.
    const admits = (port: TenantPort) =>
      !port.routerPort || !advertiser || !prefix || admitsPrefixes(deployment, port, advertiser, [prefix]);
    return tenant.ports.some((port) => port.transit === route.transit_switch && admits(port));
  };
  const candidates = getDomainRows(deployment, [getTenantDomain(deployment, tenant)]).listRoutes();
  const routes = [...candidates].filter((route) => own.has(route) || isAdmitted(route));
  const byNetwork = groupByKeys(routes, ({ ip_prefix }) => [networkKey(ip_prefix)]);
  const peers = listPartnerTenants(deployment, tenant).filter(
    (other) => !isProviderOf(deployment, tenant, other),
  );
  return {
    listRouters: getDomainRows(deployment, [uniteTenants(deployment, [tenant, ...peers])]).listRouters,
    listRoutes: (network) => (network === undefined ? routes : (byNetwork.get(network) ?? [])),
  };
}

/** Returns the tenant that advertises a route, or null if that is unknown. */
export function findAdvertisingTenant(deployment: DeploymentState, route: Route): Tenant | null {
  const name = route.transit_switch;
  return findRoutePort(deployment, route)?.tenant ?? findTenant(deployment, { kind: "transit-switch", name });
}
