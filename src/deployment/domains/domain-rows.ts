/**
 * Selects the routers and IC-SB routes of routing domains. Tenants use the same addresses, so every comparison of
 * prefixes or addresses across routers takes its rows from a `DomainRows`, and never from a whole table.
 */

import type { RowRef } from "#core/model/index";
import { findIcRoutesOnSwitch, memoizeByIdentity } from "#core/model/index";
import type { Route } from "#core/schema/ic-sb";
import { getOrCreate } from "#core/util/maps";
import type { DeploymentState } from "../state/deployment-state.ts";
import type { ZoneRouter } from "./local-parts.ts";
import type { RoutingDomain } from "./routing-domains.ts";
import { findRoutingDomain } from "./routing-domains.ts";
import { findTenantDomain, includesTenant, listRowTenantDomains } from "./tenant-domains.ts";
import { listTenantRoutes } from "./tenant-routes.ts";
import { findRouteTenant } from "./tenants.ts";

/** The rows of some routing domains. The cost of each method depends only on the size of these domains. */
export interface DomainRows {
  /** Lists the routers of one zone, or of all zones that were read. */
  listRouters(zone?: string): readonly ZoneRouter[];
  /** Lists the IC-SB routes to one network, which is given as a `networkKey`, or to all networks. */
  listRoutes(network?: string): Iterable<Route>;
}

/** Returns the rows of the union of some domains. The result for a single domain is always the same object. */
export function getDomainRows(deployment: DeploymentState, domains: readonly RoutingDomain[]): DomainRows {
  const [first, ...others] = new Set(domains);
  if (first === undefined || others.length > 0) return collectRows(deployment, [...new Set(domains)]);
  return getOrCreate(getCache(deployment), first, () => collectRows(deployment, [first]));
}

const getCache = memoizeByIdentity((_: DeploymentState) => new Map<RoutingDomain, DomainRows>());

/** Returns the rows of the domain of a transit switch. They are empty if the switch does not exist. */
export function getSwitchDomainRows(deployment: DeploymentState, name: string): DomainRows {
  const domain = findRoutingDomain(deployment, { kind: "transit-switch", name });
  return getDomainRows(deployment, domain === null ? [] : [domain]);
}

/** Returns the rows of the tenant domains that contain a row. */
export function getRowDomainRows(deployment: DeploymentState, row: RowRef): DomainRows {
  return getDomainRows(deployment, listRowTenantDomains(deployment, row));
}

/** Lists the tenant domains of the routers with a name. The list is empty if the zone was not read. */
export function listRouterDomains(deployment: DeploymentState, zone: string, name: string): RoutingDomain[] {
  const routers = deployment.loadedZones.get(zone)?.view.nb.Logical_Router.index("name").find(name) ?? [];
  return routers.flatMap(
    ({ _uuid: uuid }) => findTenantDomain(deployment, { kind: "router", zone, uuid }) ?? [],
  );
}

/** Returns the rows of all domains, for a query that selects no domain. */
export const getAllDomainRows = memoizeByIdentity(
  ({ ic, loadedZones }: DeploymentState): DomainRows => ({
    listRouters: (selected) =>
      [...loadedZones.values()].flatMap(({ name: zone, view }) =>
        zone !== (selected ?? zone)
          ? []
          : Array.from(view.nb.Logical_Router, (router) => ({ zone, view, router })),
      ),
    listRoutes: (network) =>
      network === undefined ? ic.icSb.Route : ic.icSbIndexes.routeByNetwork.find(network),
  }),
);

function collectRows(deployment: DeploymentState, domains: readonly RoutingDomain[]): DomainRows {
  const { ic } = deployment;
  // Tenant domains can overlap.
  const listed = domains.flatMap((domain) => listDomainRouters(deployment, domain));
  const routers = [...new Map(listed.map((member) => [member.router, member])).values()];
  const listRoutes = (find: (domain: RoutingDomain, transit: string) => readonly Route[]) => [
    ...new Set(domains.flatMap((domain) => domain.transitSwitches.flatMap((name) => find(domain, name)))),
  ];
  const routesByNetwork = new Map<string, readonly Route[]>();
  return {
    listRouters: (zone) => (zone === undefined ? routers : routers.filter((member) => member.zone === zone)),
    listRoutes: (network) =>
      network === undefined
        ? listRoutes((domain, name) => listSwitchRoutes(deployment, domain, name))
        : getOrCreate(routesByNetwork, network, () =>
            listRoutes((domain, name) =>
              findIcRoutesOnSwitch(ic, name, network).filter((route) =>
                includesRoute(deployment, domain, route),
              ),
            ),
          ),
  };
}

function listSwitchRoutes(
  deployment: DeploymentState,
  domain: RoutingDomain,
  transit: string,
): readonly Route[] {
  const names = domain.tenants?.get(transit);
  return names === undefined
    ? deployment.ic.icSbIndexes.routeBySwitch.find(transit)
    : listTenantRoutes(deployment, transit, names);
}

function includesRoute(deployment: DeploymentState, domain: RoutingDomain, route: Route): boolean {
  const tenant = domain.tenants && findRouteTenant(deployment, route);
  return !tenant || includesTenant(domain, tenant);
}

function listDomainRouters(
  { loadedZones }: DeploymentState,
  { routers, transitRouters }: RoutingDomain,
): ZoneRouter[] {
  const own = routers.flatMap(({ zone, uuid }) => {
    const view = loadedZones.get(zone)?.view;
    const router = view?.nb.Logical_Router.get(uuid);
    return view === undefined || router === undefined ? [] : { zone, view, router };
  });
  const copies = transitRouters.flatMap((name) =>
    [...loadedZones.values()].flatMap(({ name: zone, view }) =>
      view.nbIndexes.routerByTransitRouter.find(name).map((router) => ({ zone, view, router })),
    ),
  );
  return [...own, ...copies];
}
