/**
 * Narrows a routing domain to the routers and routes that one router sees, if route tags define tenants in it.
 * Prefixes and addresses are comparable only within such a tenant domain. `tag-tenants.ts` defines the tenants.
 */
import type { RowRef } from "#core/model/index";
import { memoizeByIdentity, routerRef } from "#core/model/index";
import { findAdvertisingPort } from "#core/model/routing/next-hops";
import { groupByKeys } from "#core/util/group-by";
import { getOrCreate } from "#core/util/maps";
import { compareNatural } from "#core/util/natural-order";
import type { DeploymentState } from "../state/deployment-state.ts";
import type { RoutingDomain, RoutingDomainMember } from "./routing-domains.ts";
import { divideRoutingDomains, findRoutingDomain } from "./routing-domains.ts";
import { listRowDomains, listRowMembers } from "./row-domains.ts";
import type { TagTenant, TenantPort } from "./tag-tenants.ts";
import { findTagTenants, formatTenant, listRelatedTenants, listTenantPorts } from "./tag-tenants.ts";

const getCache = memoizeByIdentity((deployment: DeploymentState) => ({
  /**
   * Finds the routers and switches that a member reaches without crossing a transit switch on which tags
   * define tenants.
   */
  findPart: divideRoutingDomains(deployment, (name) => findTagTenants(deployment, name) !== null),
  portsByPart: new Map<RoutingDomain, TenantPort[]>(),
  domainByPart: new Map<RoutingDomain, RoutingDomain | null>(),
  domainByTenants: new Map<string, RoutingDomain>(),
}));

/** Lists the ports of a domain's routers on the switches that have tenants by tag. */
export function listDomainTenantPorts(deployment: DeploymentState, domain: RoutingDomain): TenantPort[] {
  return domain.transitSwitches.flatMap((name) => {
    const ports = findTagTenants(deployment, name)?.portsByRouter;
    return ports === undefined ? [] : domain.routers.flatMap(({ uuid }) => ports.get(uuid) ?? []);
  });
}

/**
 * Lists the ports through which a member reaches the transit switches on which tags define tenants. The ports
 * can belong to other routers on the path. The list is empty if the member is itself such a switch.
 */
export function listMemberTenantPorts(
  deployment: DeploymentState,
  member: RoutingDomainMember,
): TenantPort[] {
  if (!hasTagTenants(deployment, findRoutingDomain(deployment, member))) return [];
  const { findPart, portsByPart } = getCache(deployment);
  const part = findPart(member);
  return part === null ? [] : getOrCreate(portsByPart, part, () => listDomainTenantPorts(deployment, part));
}

/** Checks whether tags define tenants on any switch of a domain. */
export function hasTagTenants(deployment: DeploymentState, domain: RoutingDomain | null): boolean {
  return domain?.transitSwitches.some((name) => findTagTenants(deployment, name) !== null) === true;
}

/**
 * Like `findRoutingDomain`, but omits the tenants with which the member exchanges no routes. Members with the same
 * tenants get the same object.
 */
export function findTenantDomain(
  deployment: DeploymentState,
  member: RoutingDomainMember,
): RoutingDomain | null {
  const ports = listMemberTenantPorts(deployment, member);
  const { findPart, domainByPart } = getCache(deployment);
  const part = ports.length === 0 ? null : findPart(member);
  if (part === null) return findRoutingDomain(deployment, member);
  return getOrCreate(domainByPart, part, () => uniteRelatedTenants(deployment, ports));
}

/** Returns the tenant domain of a port's router. */
export function findPortDomain(deployment: DeploymentState, port: TenantPort): RoutingDomain {
  const { zone, router: uuid } = port;
  const domain = uuid === undefined ? null : findTenantDomain(deployment, { kind: "router", zone, uuid });
  return domain ?? uniteRelatedTenants(deployment, [port]);
}

function uniteRelatedTenants(deployment: DeploymentState, ports: readonly TenantPort[]): RoutingDomain {
  return uniteTenants(
    deployment,
    ports.flatMap((port) => listRelatedTenants(deployment, port)),
  );
}

/** Lists the distinct tenant domains of a routing domain. They overlap where tenants exchange routes. */
export function listTenantDomains(deployment: DeploymentState, domain: RoutingDomain): RoutingDomain[] {
  if (!hasTagTenants(deployment, domain)) return [domain];
  const domains = domain.routers.flatMap(
    ({ zone, uuid }) => findTenantDomain(deployment, { kind: "router", zone, uuid }) ?? [],
  );
  return [...new Set(domains)];
}

/** Returns the domain that consists of some tenants of one routing domain, with everything behind their ports. */
export function uniteTenants(deployment: DeploymentState, tenants: readonly TagTenant[]): RoutingDomain {
  const { findPart, domainByTenants } = getCache(deployment);
  const distinct = new Map(tenants.map((tenant) => [formatTenant(tenant), tenant]));
  return getOrCreate(domainByTenants, JSON.stringify([...distinct.keys()].sort()), () => {
    const ports = [...distinct.values()].flatMap((tenant) => listTenantPorts(deployment, tenant));
    const parts = new Set(
      ports.flatMap(({ zone, router: uuid }) => (uuid && findPart({ kind: "router", zone, uuid })) || []),
    );
    const unite = <T>(select: (part: RoutingDomain) => readonly T[]) => [...parts].flatMap(select);
    const sortNames = (names: readonly string[]) => [...new Set(names)].sort(compareNatural);
    const byTransit = groupByKeys(distinct.values(), ({ transit }) => [transit]);
    const untagged = unite((part) => part.transitSwitches).filter(
      (name) => !findTagTenants(deployment, name),
    );
    return {
      routers: unite((part) => part.routers),
      switches: unite((part) => part.switches),
      transitSwitches: sortNames([...byTransit.keys(), ...untagged]),
      transitRouters: sortNames(unite((part) => part.transitRouters)),
      unreadZones: sortNames(unite((part) => part.unreadZones)),
      complete: [...parts].every((part) => part.complete),
      tenants: new Map([...byTransit].map(([name, own]) => [name, new Set(own.map((tenant) => tenant.tag))])),
    };
  });
}

/** Checks whether a domain includes a tenant of one of its switches. */
export function includesTenant({ tenants }: RoutingDomain, { transit, tag }: TagTenant): boolean {
  return tenants?.get(transit)?.has(tag) ?? true;
}

/** Like `listRowDomains`, for tenant domains. */
export function listRowTenantDomains(deployment: DeploymentState, row: RowRef): RoutingDomain[] {
  const domains = listRowTenantPorts(deployment, row).map((port) => findPortDomain(deployment, port));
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
      const ports = findTagTenants(deployment, member.name)?.ports;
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
export function listRouterTenants(deployment: DeploymentState, zone: string, name: string): TagTenant[] {
  const routers = deployment.loadedZones.get(zone)?.view.nb.Logical_Router.index("name").find(name) ?? [];
  return routers.flatMap((router) => listRowTenantPorts(deployment, routerRef(router)));
}
