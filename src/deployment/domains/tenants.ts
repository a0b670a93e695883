/**
 * Defines the tenants of a deployment. `tenant-intent.ts` defines which routers are meant to reach each other.
 *
 * Each routing domain is cut at its shared transits (`shared-transits.ts`). Parts that have the same tag on such a
 * transit form one tenant, and so do parts whose untagged ports have the same owner. The owner `default` and the owner
 * of the transit itself group nothing, because those manifests can list many tenants. Any other part is a tenant of
 * its own, and so is a routing domain without a shared transit.
 *
 * A router stays in its tenant while the remaining rows show that it has lost its transit port (`lost-links.ts`).
 *
 * A tenant names and selects. It never proves isolation, so no trace may be skipped because of it.
 */
import { joinKey, memoizeByIdentity } from "#core/model/index";
import { findAdvertisingPort } from "#core/model/routing/next-hops";
import type { Route } from "#core/schema/ic-sb";
import { DEFAULT_MANIFEST_NAME, ROUTE_TAG_KEY } from "#core/schema/keys/index";
import { groupByKeys, groupLinked } from "#core/util/group-by";
import { getOrCreate } from "#core/util/maps";
import { compareNatural } from "#core/util/natural-order";
import type { DeploymentState } from "../state/deployment-state.ts";
import { listNearestTransits } from "./local-parts.ts";
import { groupLostLinks } from "./lost-links.ts";
import type { RoutingDomain, RoutingDomainMember } from "./routing-domains.ts";
import { findRoutingDomain, hasTransit, listRoutingDomains, listTransits } from "./routing-domains.ts";
import type { SharedPort, SharedTransit } from "./shared-transits.ts";
import { divideAtSharedTransits, findSharedTransit } from "./shared-transits.ts";

/** The routers, switches and private transits of one customer or project. */
export interface Tenant {
  /** The routing domain that contains the tenant. If a lost port has divided it, this is the part with the switch. */
  readonly domain: RoutingDomain;
  /**
   * The tenant's parts of `domain`, and those that a lost port has separated from it. Each part also lists the shared
   * transits at which it ends.
   */
  readonly parts: readonly RoutingDomain[];
  /** The transit switches and transit routers that only this tenant uses, sorted by name. */
  readonly privateTransits: readonly string[];
  /** The tenant's ports on shared transits, including the lost ones. */
  readonly ports: readonly TenantPort[];
}

/** The rows of one tenant on a shared transit. */
export interface TenantShare {
  readonly transit: string;
  /**
   * The name under which the state of these rows is reported. It is the first of these that exists:
   * - `SWITCH/TAG`, if tags define tenants on the switch
   * - the tenant's private transit switch or transit router
   * - `HUB/OWNER`
   * - `HUB/ZONE/ROUTER`, with the name of the port if the zone was not read
   *
   * `SWITCH/(untagged)` stands for the rows whose tag cannot be read.
   */
  readonly tenantName: string;
  readonly tag: string | null;
}

/** A tenant's port on a shared transit. */
export interface TenantPort extends SharedPort, TenantShare {
  readonly tenant: Tenant;
}

/** The tenants of one shared transit. */
export interface TransitTenants extends Omit<SharedTransit, "ports"> {
  /** The connected router ports, by the name of the port on the transit. The other members include the lost ones. */
  readonly ports: ReadonlyMap<string, TenantPort>;
  readonly allPorts: readonly TenantPort[];
  readonly portsByTenantName: ReadonlyMap<string, readonly TenantPort[]>;
  /** The keys are the UUIDs of the routers. */
  readonly portsByRouter: ReadonlyMap<string, readonly TenantPort[]>;
}

/** The tenants of one routing domain. */
interface DomainTenants {
  readonly tenants: readonly Tenant[];
  readonly byPart: ReadonlyMap<RoutingDomain, Tenant>;
  readonly byTransit: ReadonlyMap<string, TransitTenants>;
}

const getCache = memoizeByIdentity((_: DeploymentState) => new Map<RoutingDomain, DomainTenants>());

function getDomainTenants(deployment: DeploymentState, domain: RoutingDomain): DomainTenants {
  const [first = domain, ...separated] = getRejoinedDomains(deployment).get(domain) ?? [];
  return getOrCreate(getCache(deployment), first, () => divideDomain(deployment, first, separated));
}

/**
 * Groups the routing domains that lost ports have separated. Each group starts with the domain of a switch. A router
 * that keeps another transit does not rejoin a private switch, because each of the two has a state of its own.
 */
const getRejoinedDomains = memoizeByIdentity((deployment: DeploymentState) => {
  const pairs = [...groupLostLinks(deployment).values()].flat().flatMap(({ transit: name, router }) => {
    const former = findRoutingDomain(deployment, { kind: "transit-switch", name });
    const current = findRoutingDomain(deployment, router);
    if (former === null || current === null) return [];
    return hasTransit(current) && findSharedTransit(deployment, name) === null ? [] : [[former, current]];
  });
  const groups = groupLinked(pairs, (pair) => pair).map((group) => [...new Set(group.flat())]);
  return new Map(groups.flatMap((group) => group.map((domain) => [domain, group] as const)));
});

/** Lists the tenants of all routing domains that have a transit and are in use. */
export function listTenants(deployment: DeploymentState): Tenant[] {
  const domains = listRoutingDomains(deployment).filter(
    (domain) =>
      hasTransit(domain) &&
      (domain.routers.length + domain.switches.length > 0 || getRejoinedDomains(deployment).has(domain)),
  );
  const divided = new Set(domains.map((domain) => getDomainTenants(deployment, domain)));
  return [...divided].flatMap(({ tenants }) => tenants);
}

/** Lists the tenants of a whole routing domain, and of the domains that lost ports have separated from it. */
export function listDomainTenants(deployment: DeploymentState, domain: RoutingDomain): readonly Tenant[] {
  return getDomainTenants(deployment, domain).tenants;
}

/** Returns the tenant of a router or a private transit. Returns null for a shared transit, or an unknown member. */
export function findTenant(deployment: DeploymentState, member: RoutingDomainMember): Tenant | null {
  const domain = findRoutingDomain(deployment, member);
  if (domain === null) return null;
  const { byPart } = getDomainTenants(deployment, domain);
  const part = byPart.has(domain) ? domain : divideAtSharedTransits(deployment)(member);
  return (part && byPart.get(part)) ?? null;
}

/** Returns the tenants of a shared transit, or null if the transit is private. */
export function findTransitTenants(deployment: DeploymentState, name: string): TransitTenants | null {
  if (findSharedTransit(deployment, name) === null) return null;
  const kind = deployment.ic.icNbIndexes.transitRouterByName.has(name) ? "transit-router" : "transit-switch";
  const domain = findRoutingDomain(deployment, { kind, name });
  return (domain && getDomainTenants(deployment, domain).byTransit.get(name)) ?? null;
}

/** Checks whether a routing domain, or a part of one, has a shared transit. */
export function hasSharedTransit(deployment: DeploymentState, domain: RoutingDomain | null): boolean {
  return listTransits(domain).some((name) => findSharedTransit(deployment, name) !== null);
}

/** Lists the tenants' shares of a transit. The list is empty if the transit is private. */
export function listTenantShares(deployment: DeploymentState, transit: string): TenantShare[] {
  const groups = findTransitTenants(deployment, transit)?.portsByTenantName.values() ?? [];
  return [...groups].flatMap(([port]) =>
    port ? { transit, tenantName: port.tenantName, tag: port.tag } : [],
  );
}

/** Lists the ports of a tenant on a shared transit. */
export function listTenantPorts(
  deployment: DeploymentState,
  { transit, tenantName }: Omit<TenantShare, "tag">,
): readonly TenantPort[] {
  return findTransitTenants(deployment, transit)?.portsByTenantName.get(tenantName) ?? [];
}

/** Returns the share for the rows of a switch that have a tag, or whose tenant cannot be determined. */
export function getTagShare(transit: string, tag: string | null): TenantShare {
  return { transit, tenantName: `${transit}/${tag ?? "(untagged)"}`, tag };
}

/** Returns the port that advertises a route on a shared transit. */
export function findRoutePort(deployment: DeploymentState, route: Route): TenantPort | undefined {
  const ports = findTransitTenants(deployment, route.transit_switch)?.ports;
  return ports?.get(findAdvertisingPort(deployment.ic, route)?.logical_port ?? "");
}

/** Returns the tenant of an IC-SB route, or null if its switch is private, or is a hub on which no port advertises it. */
export function findRouteTenant(deployment: DeploymentState, route: Route): TenantShare | null {
  const transit = findTransitTenants(deployment, route.transit_switch);
  if (transit === null) return null;
  const tag = transit.hasTagRules ? ROUTE_TAG_KEY.get(route) : undefined;
  if (tag) return getTagShare(transit.name, tag);
  return findRoutePort(deployment, route) ?? (transit.hasTagRules ? getTagShare(transit.name, null) : null);
}

/** Checks whether a deployment has several tenants, including those that were not read. */
export function hasTenants(deployment: DeploymentState): boolean {
  const { Transit_Switch: switches, Transit_Router: routers } = deployment.ic.icNb;
  if ((deployment.scope?.transitCount ?? 0) > switches.size + routers.size) return true;
  return getTenancy(deployment).hasSeveral;
}

const getTenancy = memoizeByIdentity((deployment: DeploymentState) => {
  const tenants = listTenants(deployment);
  return {
    hasSeveral: tenants.length > 1 || tenants.some((tenant) => hasStatePerTransit(deployment, tenant)),
  };
});

/**
 * Checks whether an unmarked switch may link several customers in a tenant. That is assumed if a zone has routers
 * that are attached to different transits, and not linked in the zone. Each transit then has a state of its own.
 */
export function hasStatePerTransit(deployment: DeploymentState, { parts }: Tenant): boolean {
  return parts.some(({ routers }) => {
    const byZone = groupByKeys(routers, ({ zone, name }) => (name === null ? [] : [zone]));
    const listNearest = ({ zone, uuid }: (typeof routers)[number]) =>
      listNearestTransits(deployment, { kind: "router", zone, uuid }).join();
    return [...byZone.values()].some((own) => new Set(own.map(listNearest)).size > 1);
  });
}

/** A part of a routing domain with its ports. A port whose router is unknown has no part. */
interface Piece {
  readonly part: RoutingDomain | null;
  readonly ports: readonly SharedPort[];
}

function divideDomain(
  deployment: DeploymentState,
  domain: RoutingDomain,
  separated: readonly RoutingDomain[],
): DomainTenants {
  const domains = [domain, ...separated];
  const transits = domains.flatMap(listTransits);
  const shared = transits.flatMap((name) => findSharedTransit(deployment, name) ?? []);
  if (shared.length === 0) {
    const tenant = { domain, parts: domains, privateTransits: transits, ports: [] };
    return {
      tenants: [tenant],
      byPart: new Map(domains.map((part) => [part, tenant])),
      byTransit: new Map(),
    };
  }
  const findPart = divideAtSharedTransits(deployment);
  // A part belongs to the private switch that it has lost.
  const listSeparatedParts = (part: RoutingDomain | null) =>
    listTransits(part)
      .flatMap((name) =>
        findSharedTransit(deployment, name) ? [] : (groupLostLinks(deployment).get(name) ?? []),
      )
      .flatMap(({ router }) => findPart(router) ?? []);
  const listKeys = (piece: Piece) => [
    piece.part ?? piece,
    ...listSeparatedParts(piece.part),
    ...piece.ports.flatMap((port) =>
      port.tag === null ? (findGroupingOwner(deployment, port) ?? []) : joinKey(port.transit, port.tag),
    ),
  ];
  const tenants = groupLinked(listPieces(deployment, domains, shared), listKeys).map((pieces) =>
    createTenant(deployment, domain, pieces),
  );
  const portsByName = new Map(
    tenants.flatMap(({ ports }) => ports).map((port) => [joinKey(port.transit, port.zone, port.name), port]),
  );
  const describeTransit = (transit: SharedTransit): [string, TransitTenants] => {
    const ports = transit.ports.flatMap(
      ({ zone, name }) => portsByName.get(joinKey(transit.name, zone, name)) ?? [],
    );
    return [
      transit.name,
      {
        ...transit,
        ports: new Map(ports.filter(({ isLost }) => !isLost).map((port) => [port.name, port])),
        allPorts: ports,
        portsByTenantName: groupByKeys(ports, ({ tenantName }) => [tenantName]),
        portsByRouter: groupByKeys(ports, ({ router }) => (router === undefined ? [] : [router])),
      },
    ];
  };
  return {
    tenants,
    byPart: new Map(tenants.flatMap((tenant) => tenant.parts.map((part) => [part, tenant] as const))),
    byTransit: new Map(shared.map(describeTransit)),
  };
}

function listPieces(
  deployment: DeploymentState,
  domains: readonly RoutingDomain[],
  shared: readonly SharedTransit[],
): Piece[] {
  const findPart = divideAtSharedTransits(deployment);
  const members = domains.flatMap((domain): RoutingDomainMember[] => [
    ...domain.routers.map(({ zone, uuid }) => ({ kind: "router", zone, uuid }) as const),
    ...domain.transitSwitches.map((name) => ({ kind: "transit-switch", name }) as const),
    ...domain.transitRouters.map((name) => ({ kind: "transit-router", name }) as const),
  ]);
  const portsByPart = groupByKeys(
    shared.flatMap(({ ports }) => ports),
    ({ zone, router: uuid }) => [uuid === undefined ? null : findPart({ kind: "router", zone, uuid })],
  );
  return [
    ...Array.from(new Set(members.flatMap((member) => findPart(member) ?? [])), (part) => ({
      part,
      ports: portsByPart.get(part) ?? [],
    })),
    ...(portsByPart.get(null) ?? []).map((port) => ({ part: null, ports: [port] })),
  ];
}

/** Returns the owner of a port, unless that manifest can list many tenants. */
function findGroupingOwner(deployment: DeploymentState, { transit, owner }: SharedPort): string | undefined {
  return owner === DEFAULT_MANIFEST_NAME || owner === findSharedTransit(deployment, transit)?.owner
    ? undefined
    : owner;
}

function createTenant(deployment: DeploymentState, domain: RoutingDomain, pieces: readonly Piece[]): Tenant {
  const parts = pieces.flatMap(({ part }) => part ?? []);
  const isPrivate = (name: string) => findSharedTransit(deployment, name) === null;
  const privateTransits = parts.flatMap(listTransits).filter(isPrivate).sort(compareNatural);
  const own = pieces.flatMap((piece) => piece.ports);
  const ports: TenantPort[] = [];
  const tenant = { domain, parts, privateTransits, ports };
  const nameTenant = (port: SharedPort): string => {
    const { transit, tag, zone, router: uuid } = port;
    const isTagUnknown = port.routerPort === undefined && findSharedTransit(deployment, transit)?.hasTagRules;
    if (tag !== null || isTagUnknown) return getTagShare(transit, tag).tenantName;
    const nearest = uuid === undefined ? [] : listNearestTransits(deployment, { kind: "router", zone, uuid });
    return nearest.find(isPrivate) ?? privateTransits[0] ?? nameHubTenant(deployment, transit, own);
  };
  for (const port of own) ports.push({ ...port, tenantName: nameTenant(port), tenant });
  return tenant;
}

/** Names a tenant that has neither a private transit nor a tag on `transit`, by its ports on all shared transits. */
function nameHubTenant(deployment: DeploymentState, transit: string, ports: readonly SharedPort[]): string {
  const untagged = ports.filter((port) => port.transit === transit && port.tag === null);
  const shared = findSharedTransit(deployment, transit);
  // The name of a tag takes precedence over an equal name of an owner.
  const owners = untagged
    .flatMap((port) => findGroupingOwner(deployment, port) ?? [])
    .filter((owner) => shared === null || !getTags(shared).has(owner));
  const routers = untagged.map(({ zone, router: uuid, name }) => {
    const table = deployment.loadedZones.get(zone)?.view.nb.Logical_Router;
    const router = table?.get(uuid);
    const isUnique = router?.name && table?.index("name").find(router.name).length === 1;
    return `${zone}/${isUnique ? router.name : (router?._uuid ?? name)}`;
  });
  return `${transit}/${(owners.length > 0 ? owners : routers).sort(compareNatural)[0]}`;
}

const getTags = memoizeByIdentity(({ ports }: SharedTransit) => new Set(ports.map(({ tag }) => tag)));
