/**
 * Defines which routers are meant to reach each other. Two routers are if any of these conditions holds:
 * - They have the same tenant.
 * - One is a service of the other's hub: the manifest that owns the hub has attached it.
 * - On a shared transit, the `allow:` rules of both name each other's tag.
 * - On a shared transit, the filters of both admit each other's prefixes. The filters of a zone that was not read are
 *   assumed to mirror those of the other side.
 * - A `reachable` assertion names both.
 *
 * An `unreachable` assertion overrides these conditions for its traffic.
 *
 * Intent labels a result, and only a trace proves it.
 */
import { joinKey, listRouterPorts, memoizeByIdentity } from "#core/model/index";
import type { Assertion } from "#core/model/transit/assertions";
import { listStoredAssertions, splitEnd } from "#core/model/transit/assertions";
import { isOnTransitSwitch } from "#core/model/transit/transit-ports";
import { parsePrefix, prefixContains } from "#core/net/prefix";
import { CREATOR_KEY } from "#core/schema/keys/index";
import { groupByKeys } from "#core/util/group-by";
import { getOrCreate } from "#core/util/maps";
import type { DeploymentState } from "../state/deployment-state.ts";
import { findAssertedRouters } from "./asserted-routers.ts";
import { listAttachedRouters } from "./local-parts.ts";
import { listAllowedTags } from "./route-tags.ts";
import type { RouterMember } from "./routing-domains.ts";
import { findSharedTransit, findTransitRow, isHub } from "./shared-transits.ts";
import { listAdmittedPorts } from "./tenant-routes.ts";
import type { Tenant, TenantPort, TransitTenants } from "./tenants.ts";
import { findTenant, findTransitTenants } from "./tenants.ts";

/** A network of a router. An assertion can select a router of a zone that was not read only by a prefix. */
interface RouterNetwork {
  readonly zone: string;
  readonly prefix: string;
}

/**
 * Checks whether the requests of one router are meant to reach another. Only an `unreachable` assertion makes the two
 * directions differ. One that covers only some traffic does not count; see `listAssertionsBetween`.
 *
 * @param getNetworks lists the networks of the two routers
 */
export function isMeantToReach(
  deployment: DeploymentState,
  from: RouterMember,
  to: RouterMember,
  getNetworks?: () => readonly RouterNetwork[],
): boolean {
  if (isForbidden(deployment, from, to)) return false;
  const [own, other] = [findTenant(deployment, from), findTenant(deployment, to)];
  if (own !== null && own === other) return true;
  return (
    isDeclaredPair(deployment, [from, to], getNetworks) ||
    (own?.ports ?? []).some((port) =>
      (other?.ports ?? []).some(
        (peer) => peer.transit === port.transit && admitEachOther(deployment, port, peer),
      ),
    )
  );
}

/**
 * Checks the two conditions that a user states explicitly: one router is a service of the other's hub, or a
 * `reachable` assertion names both. A change cannot meet them by accident, as it can by omitting a filter.
 */
export function isDeclaredPair(
  deployment: DeploymentState,
  [a, b]: readonly [RouterMember, RouterMember],
  getNetworks?: () => readonly RouterNetwork[],
): boolean {
  const isDeclared = (from: RouterMember, to: RouterMember) =>
    findTenant(deployment, to)?.ports.some(({ transit }) => servesHub(deployment, from, transit)) === true ||
    listAssertionsBetween(deployment, from, to, getNetworks).some(({ expect }) => expect === "reachable");
  return isDeclared(a, b) || isDeclared(b, a);
}

/** Lists the tenants that have a router which a router of `tenant` is meant to reach, or the reverse. Includes `tenant`. */
export function listPartnerTenants(deployment: DeploymentState, tenant: Tenant): readonly Tenant[] {
  return getPartners(deployment)(tenant);
}

/** Checks whether `listPartnerTenants` has `other`. */
export function arePartners(deployment: DeploymentState, tenant: Tenant, other: Tenant): boolean {
  return getPartnerSets(deployment)(tenant).has(other);
}

const getPartnerSets = memoizeByIdentity((deployment: DeploymentState) =>
  memoizeByIdentity((tenant: Tenant) => new Set(listPartnerTenants(deployment, tenant))),
);

const getPartners = memoizeByIdentity((deployment: DeploymentState) =>
  memoizeByIdentity((tenant: Tenant) => {
    const asserted = tenant.parts
      .flatMap(({ routers }) => routers)
      .flatMap(({ zone, uuid }) => getAssertedPaths(deployment).get(joinKey(zone, uuid)) ?? [])
      .flatMap(({ assertion, from, to }) => (assertion.expect === "reachable" ? [from, to] : []))
      .flatMap(({ zone, uuid }) => (uuid && findTenant(deployment, { kind: "router", zone, uuid })) || [])
      .filter(({ domain }) => domain === tenant.domain);
    const neighbors = tenant.ports.flatMap((port) => listPartnerPorts(deployment, port));
    return [...new Set([tenant, ...asserted, ...neighbors.map((port) => port.tenant)])];
  }),
);

/** Lists the other ports of a port's transit that it is meant to reach, apart from tenancy and `reachable` assertions. */
function listPartnerPorts(deployment: DeploymentState, port: TenantPort): TenantPort[] {
  const transit = findTransitTenants(deployment, port.transit);
  if (transit === null) return [];
  const { services, byTag } = indexPorts(deployment)(transit);
  const candidates =
    port.routerPort === undefined
      ? transit.allPorts
      : [
          ...listAdmittedPorts(deployment, port),
          ...(listAllowedTags(port.routerPort) ?? []).flatMap((tag) => byTag.get(tag) ?? []),
        ];
  const partners = services.has(port)
    ? transit.allPorts
    : [...services, ...candidates.filter((other) => admitEachOther(deployment, port, other))];
  const isIsolated = (other: TenantPort) => {
    const [a, b] = [toRouter(port), toRouter(other)];
    return isForbidden(deployment, a, b) && isForbidden(deployment, b, a);
  };
  return partners.filter((other) => !isIsolated(other));
}

const indexPorts = memoizeByIdentity((deployment: DeploymentState) =>
  memoizeByIdentity(({ name, allPorts }: TransitTenants) => ({
    services: new Set(allPorts.filter((port) => servesHub(deployment, toRouter(port), name))),
    byTag: groupByKeys(allPorts, ({ tag }) => [tag]),
  })),
);

/** Returns the router of a port. An unknown router gets a UUID that no row has. */
export function toRouter({ zone, router = "" }: Pick<TenantPort, "zone" | "router">): RouterMember {
  return { kind: "router", zone, uuid: router };
}

/** Checks the conditions about tag rules and filters for two ports of one transit. */
function admitEachOther(deployment: DeploymentState, a: TenantPort, b: TenantPort): boolean {
  const readable = (
    [
      [a, b],
      [b, a],
    ] as const
  ).filter(([port]) => port.routerPort !== undefined);
  if (readable.length === 0) return findSharedTransit(deployment, a.transit)?.hasTagRules !== true;
  return (
    readable.every(([port, { tag }]) => tag !== null && listAllowedTags(port.routerPort)?.includes(tag)) ||
    readable.every(([port, other]) => listAdmittedPorts(deployment, port).has(other))
  );
}

/** Checks whether a router is a service of a transit: the transit is a hub, and its manifest has attached the router. */
export function servesHub(deployment: DeploymentState, router: RouterMember, transit: string): boolean {
  if (!isHub(deployment, transit)) return false;
  const hub = findTransitTenants(deployment, transit);
  const lost = hub?.portsByRouter.get(router.uuid)?.filter(({ isLost }) => isLost) ?? [];
  return (
    lost.some(({ owner }) => owner !== undefined && owner === hub?.owner) ||
    hasOwnerOfTransit(deployment, router, transit)
  );
}

/** Checks whether the manifest that owns a transit, shared or private, has attached a router. */
export function hasOwnerOfTransit(
  deployment: DeploymentState,
  router: RouterMember,
  transit: string,
): boolean {
  const owner = CREATOR_KEY.get(findTransitRow(deployment, transit));
  return owner !== undefined && listRouterOwners(deployment, router).includes(owner);
}

/**
 * Checks whether a tenant provides a service to another, so that a broken path between them is only the other's outage.
 * Without manifests, the provider is the one that is meant to reach more tenants.
 */
export function isProviderOf(deployment: DeploymentState, provider: Tenant, client: Tenant): boolean {
  const isService = (tenant: Tenant, { ports }: Tenant) =>
    listServedHubs(deployment)(tenant).some((hub) => ports.some(({ transit }) => transit === hub));
  const [serves, isServed] = [isService(provider, client), isService(client, provider)];
  if (serves || isServed) return !isServed;
  const partners = listPartnerTenants(deployment, provider);
  return partners.length > listPartnerTenants(deployment, client).length && partners.includes(client);
}

const listServedHubs = memoizeByIdentity((deployment: DeploymentState) =>
  memoizeByIdentity(({ ports }: Tenant) =>
    ports.flatMap((port) => (servesHub(deployment, toRouter(port), port.transit) ? port.transit : [])),
  ),
);

/** Lists the manifests that have attached a router. The list is empty for a router of a zone that was not read. */
export function listRouterOwners(deployment: DeploymentState, id: RouterMember): readonly string[] {
  return getOrCreate(getOwnerCache(deployment), joinKey(id.zone, id.uuid), () =>
    listAttachedRouters(deployment, id).flatMap(({ view, router }) =>
      listRouterPorts(view, router)
        .filter((port) => isOnTransitSwitch(view, port))
        .flatMap(({ name }) => view.nbIndexes.switchPortByRouterPort.find(name))
        .flatMap((port) => CREATOR_KEY.get(port) ?? []),
    ),
  );
}

/** A router of a hub is in many pairs. */
const getOwnerCache = memoizeByIdentity((_: DeploymentState) => new Map<string, readonly string[]>());

/** Checks whether an `unreachable` assertion covers all requests from one router to another. */
export function isForbidden(deployment: DeploymentState, from: RouterMember, to: RouterMember): boolean {
  return listAssertionsBetween(deployment, from, to).some(
    ({ expect, from_prefix, to_prefix, protocol }) =>
      expect === "unreachable" && (from_prefix ?? to_prefix ?? protocol) === undefined,
  );
}

/**
 * Lists the stored assertions about the requests from one router to another.
 *
 * @param getNetworks lists the networks of the two routers
 */
export function listAssertionsBetween(
  deployment: DeploymentState,
  from: RouterMember,
  to: RouterMember,
  getNetworks: () => readonly RouterNetwork[] = () => [],
): Assertion[] {
  const paths = getAssertedPaths(deployment);
  if (paths.size === 0) return [];
  const isEnd = (end: RouterMember, { zone, uuid, prefix }: AssertedRouter) =>
    zone === end.zone &&
    (deployment.loadedZones.has(zone)
      ? uuid === end.uuid
      : getNetworks().some((network) => network.zone === zone && isWithin(prefix, network.prefix)));
  const [own = [], other = []] = [from, to].map(({ zone, uuid }) => paths.get(joinKey(zone, uuid)));
  return [...new Set([...own, ...other])]
    .filter((path) => isEnd(from, path.from) && isEnd(to, path.to))
    .map(({ assertion }) => assertion);
}

/** An end of an assertion. `uuid` is undefined unless the name selects one router of a zone that was read. */
interface AssertedRouter {
  readonly zone: string;
  readonly uuid: string | undefined;
  readonly prefix: string | undefined;
}

/** All assertions, by the zone and UUID of each end. */
const getAssertedPaths = memoizeByIdentity((deployment: DeploymentState) => {
  const locate = (end: string, prefix: string | undefined): AssertedRouter => {
    const [router, other] = findAssertedRouters(deployment, end);
    return { zone: splitEnd(end).zone, uuid: other === undefined ? router?._uuid : undefined, prefix };
  };
  const paths = [...deployment.ic.icNb.Transit_Switch]
    .flatMap(({ external_ids }) => listStoredAssertions(external_ids))
    .flatMap(({ assertions }) => assertions)
    .map((assertion) => ({
      assertion,
      from: locate(assertion.from, assertion.from_prefix),
      to: locate(assertion.to, assertion.to_prefix),
    }));
  return groupByKeys(paths, ({ from, to }) => [from, to].map(({ zone, uuid = "" }) => joinKey(zone, uuid)));
});

function isWithin(inner: string | undefined, outer: string): boolean {
  const [prefix, network] = [parsePrefix(inner ?? ""), parsePrefix(outer)];
  return prefix !== null && network !== null && network.length > 0 && prefixContains(network, prefix);
}
