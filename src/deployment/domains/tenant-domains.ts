/**
 * Narrows a routing domain to the routers and routes that one tenant sees. Prefixes and addresses are comparable only
 * within such a tenant domain. `tenants.ts` defines the tenants.
 */

import type { RowRef } from "#core/model/index";
import { findIcRoutesOnSwitch, memoizeByIdentity, routerRef } from "#core/model/index";
import { findAdvertisingPort } from "#core/model/routing/next-hops";
import type { Route } from "#core/schema/ic-sb";
import { groupByKeys } from "#core/util/group-by";
import { getOrCreate } from "#core/util/maps";
import { compareNatural } from "#core/util/natural-order";
import { findZoneByUuid } from "../ports/resolved-ports.ts";
import type { DeploymentState } from "../state/deployment-state.ts";
import type { RouterMember, RoutingDomain, RoutingDomainMember } from "./routing-domains.ts";
import { compareDatapaths, findRoutingDomain, hasTransit } from "./routing-domains.ts";
import { listRowDomains, listRowMembers } from "./row-domains.ts";
import { divideAtSharedTransits } from "./shared-transits.ts";
import { listPartnerTenants } from "./tenant-intent.ts";
import { listAdmittedPorts } from "./tenant-routes.ts";
import type { Tenant, TenantPort, TenantShare } from "./tenants.ts";
import { findRoutePort, findRouteTenant, findTenant, findTransitTenants } from "./tenants.ts";

const getCache = memoizeByIdentity((_: DeploymentState) => ({
  portsByPart: new Map<RoutingDomain, TenantPort[]>(),
  domainByTenant: new Map<Tenant, RoutingDomain>(),
  domainByTenants: new Map<string, RoutingDomain>(),
  ids: new Map<Tenant, number>(),
}));

/** Lists the ports of a domain's routers on shared transits. */
export function listDomainTenantPorts(deployment: DeploymentState, domain: RoutingDomain): TenantPort[] {
  return domain.routers.flatMap(({ zone, uuid }) =>
    (findTenant(deployment, { kind: "router", zone, uuid })?.ports ?? []).filter(
      ({ router }) => router === uuid,
    ),
  );
}

/**
 * Lists the ports through which a member reaches the shared transits. The ports can belong to other routers on the
 * path. The list is empty if the member is itself a shared transit.
 */
export function listMemberTenantPorts(
  deployment: DeploymentState,
  member: RoutingDomainMember,
): TenantPort[] {
  if (!findTenant(deployment, member)?.ports.length) return [];
  const part = divideAtSharedTransits(deployment)(member);
  const { portsByPart } = getCache(deployment);
  return part === null ? [] : getOrCreate(portsByPart, part, () => listDomainTenantPorts(deployment, part));
}

/** Like `findRoutingDomain`, but returns `getTenantDomain` for the member of a tenant. */
export function findTenantDomain(
  deployment: DeploymentState,
  member: RoutingDomainMember,
): RoutingDomain | null {
  const [domain, tenant] = [findRoutingDomain(deployment, member), findTenant(deployment, member)];
  // A router without a transit exchanges no routes, even if it stays in a tenant.
  return domain && tenant && hasTransit(domain) ? getTenantDomain(deployment, tenant) : domain;
}

/**
 * Returns a tenant with those that it is meant to reach, and those whose routes it learns anyway. Equal sets of
 * tenants get the same object.
 */
export function getTenantDomain(deployment: DeploymentState, tenant: Tenant): RoutingDomain {
  if (tenant.ports.length === 0) return tenant.domain;
  return getOrCreate(getCache(deployment).domainByTenant, tenant, () => {
    const admitted = tenant.ports.flatMap((port) => [...listAdmittedPorts(deployment, port)]);
    return uniteTenants(deployment, [
      ...listPartnerTenants(deployment, tenant),
      ...admitted.map((port) => port.tenant),
    ]);
  });
}

/** Returns the domain that consists of some tenants. Equal sets of tenants get the same object. */
export function uniteTenants(deployment: DeploymentState, tenants: readonly Tenant[]): RoutingDomain {
  const { domainByTenants, ids } = getCache(deployment);
  const distinct = [...new Set(tenants)];
  const key = distinct.map((tenant) => getOrCreate(ids, tenant, () => ids.size)).sort((a, b) => a - b);
  return getOrCreate(domainByTenants, key.join(), () => {
    const parts = distinct.flatMap((tenant) => tenant.parts);
    const ports = distinct.flatMap((tenant) => tenant.ports);
    const unite = <T>(select: (part: RoutingDomain) => readonly T[]) => parts.flatMap(select);
    const sortNames = (names: readonly string[]) => [...new Set(names)].sort(compareNatural);
    const byTransit = groupByKeys(ports, ({ transit }) => [transit]);
    // A port whose router is unknown belongs to no part, and no part lists the switch of a lost port.
    const unplaced = ports.filter(({ router }) => router === undefined);
    return {
      routers: unite((part) => part.routers).sort(compareDatapaths),
      switches: unite((part) => part.switches).sort(compareDatapaths),
      transitSwitches: sortNames([
        ...unite((part) => part.transitSwitches),
        ...[...unplaced, ...ports.filter(({ isLost }) => isLost)].map(({ transit }) => transit),
      ]),
      transitRouters: sortNames(unite((part) => part.transitRouters)),
      unreadZones: sortNames([...unite((part) => part.unreadZones), ...unplaced.map(({ zone }) => zone)]),
      complete: unplaced.length === 0 && parts.every((part) => part.complete),
      tenants: new Map(
        [...byTransit].map(([name, own]) => [name, new Set(own.map((port) => port.tenantName))]),
      ),
    };
  });
}

/** Checks whether a domain includes a tenant of one of its shared transits. */
export function includesTenant(
  { tenants }: RoutingDomain,
  { transit, tenantName }: Omit<TenantShare, "tag">,
): boolean {
  return tenants?.get(transit)?.has(tenantName) ?? true;
}

/** Checks whether an IC-SB route belongs to a tenant outside the tenant domain of a router. */
export function isForeignRoute(deployment: DeploymentState, router: string, route: Route): boolean {
  const owner = findRouteTenant(deployment, route);
  const [port] = (owner && findTransitTenants(deployment, owner.transit)?.portsByRouter.get(router)) ?? [];
  return (
    owner !== null && port !== undefined && !includesTenant(getTenantDomain(deployment, port.tenant), owner)
  );
}

/** Like `listRowDomains`, for tenant domains. */
export function listRowTenantDomains(deployment: DeploymentState, row: RowRef): RoutingDomain[] {
  const domains = listRowTenantPorts(deployment, row).map(({ tenant }) =>
    getTenantDomain(deployment, tenant),
  );
  return domains.length > 0 ? [...new Set(domains)] : listRowDomains(deployment, row);
}

/**
 * Lists the transit ports that determine which tenants a row belongs to:
 * - For the row of a transit port, that port.
 * - For an IC-SB route, the port that advertises it.
 * - For another row, such as a static route, the ports of the routers that contain the row.
 *
 * The list is empty for a row that all tenants share, such as their transit switch.
 */
export function listRowTenantPorts(deployment: DeploymentState, row: RowRef): TenantPort[] {
  return listRowMembers(deployment, row).flatMap((member) => {
    if (member.kind !== "router") {
      const ports = findTransitTenants(deployment, member.name)?.ports;
      if (ports === undefined) return listMemberTenantPorts(deployment, member);
      return ports.get(findRowPortName(deployment, row) ?? "") ?? [];
    }
    const reached = listMemberTenantPorts(deployment, member);
    const candidates = [
      reached.filter(({ routerPort }) => routerPort?._uuid === row.uuid),
      reached.filter(({ router }) => router === member.uuid),
    ];
    return candidates.find(({ length }) => length > 0) ?? reached;
  });
}

/** Returns the name of the transit switch port that a row of the switch describes, or that advertises the row. */
export function findRowPortName({ ic }: DeploymentState, { table, uuid, name }: RowRef): string | undefined {
  if (table === "Logical_Switch_Port" || table === "Port_Binding") return name;
  const route = table === "Route" ? ic.icSb.Route.get(uuid) : undefined;
  return route && findAdvertisingPort(ic, route)?.logical_port;
}

/** Lists the tenants that the routers with a name have. The list is empty if the zone was not read. */
export function listRouterTenants(deployment: DeploymentState, zone: string, name: string): TenantPort[] {
  const routers = deployment.loadedZones.get(zone)?.view.nb.Logical_Router.index("name").find(name) ?? [];
  return routers.flatMap((router) => listRowTenantPorts(deployment, routerRef(router)));
}

/** Lists the routers of a zone that have a name. The list is empty if the zone was not read. */
export function listNamedRouters(
  { loadedZones }: DeploymentState,
  zone: string,
  name: string,
): RouterMember[] {
  const rows = loadedZones.get(zone)?.view.nb.Logical_Router.index("name").find(name) ?? [];
  return rows.map(({ _uuid: uuid }) => ({ kind: "router", zone, uuid }));
}

/** A network at an end of a path. */
export interface PathEnd {
  readonly zone: string;
  /** The name of the router; null if it is unknown. */
  readonly router: string | null;
  readonly prefix: string;
}

/**
 * Lists the tenants with a shared transit that have some networks. A network without a router belongs to the tenants
 * that advertise it on `transits`.
 */
export function listNetworkTenants(
  deployment: DeploymentState,
  networks: readonly PathEnd[],
  transits: readonly string[],
): Tenant[] {
  const tenants = networks.flatMap(({ zone, router, prefix }) => {
    if (router !== null)
      return listNamedRouters(deployment, zone, router).flatMap(
        (member) => findTenant(deployment, member) ?? [],
      );
    return transits.flatMap((transit) =>
      findIcRoutesOnSwitch(deployment.ic, transit, prefix)
        .filter((route) => findZoneByUuid(deployment, route.availability_zone)?.name === zone)
        .flatMap((route) => findRoutePort(deployment, route)?.tenant ?? []),
    );
  });
  return [...new Set(tenants)].filter(({ ports }) => ports.length > 0);
}
