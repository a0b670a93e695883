/**
 * Defines the tenants that share one transit switch and are separated by route tags.
 *
 * Tags define tenants only on a switch where at least one readable port has an `allow:` tag rule. Elsewhere, tags
 * commonly name sites or prevent loops. On such a switch, each port belongs to at most one tenant:
 *
 * - A port with a tag belongs to that tag. If it also allows other tags, as a peering or a service does, it learns
 *   the routes of those tenants, but neither belongs to them nor merges them.
 * - A port without a tag that allows exactly one tag belongs to that tag. Any other port without a tag belongs to no
 *   tenant. These ports are reported together, as `SWITCH/(untagged)`.
 * - A port of a zone that was not read has the tag of its IC-SB routes. Its tag rules are unknown.
 *
 * Tags separate routes, not packets, so all tenants of a switch remain in one routing domain.
 */
import { memoizeByIdentity } from "#core/model/index";
import { findAdvertisingPort } from "#core/model/routing/next-hops";
import { findPeerRouterPort } from "#core/model/workloads/switch-ports";
import { hostKeys } from "#core/net/port-addresses";
import type { Route } from "#core/schema/ic-sb";
import { PORT_ROUTER_KEY, ROUTE_TAG_KEY, ROUTE_TAG_OPTION, WITHDRAWN_KEY } from "#core/schema/keys/index";
import type { LogicalRouterPort } from "#core/schema/nb";
import { checkTag, getTagRules } from "#core/sync/reconcilers/index";
import { groupByKeys } from "#core/util/group-by";
import { getOrCreate } from "#core/util/maps";
import { findZoneByUuid } from "../ports/resolved-ports.ts";
import type { DeploymentState } from "../state/deployment-state.ts";
import { isLoaded } from "../state/deployment-state.ts";

/** One tenant of a transit switch, or the ports of the switch that belong to no tenant. */
export interface TagTenant {
  readonly transit: string;
  /** Null for a port that belongs to no tenant, or whose tag is unknown. */
  readonly tag: string | null;
}

/** A router's port on a transit switch whose tenants are defined by tags. */
export interface TenantPort extends TagTenant {
  /** The name of the port on the transit switch. */
  readonly name: string;
  readonly zone: string;
  /** The UUID of the Logical_Router; undefined if IC-SB does not record it for a zone that was not read. */
  readonly router: string | undefined;
  /** Undefined if the zone was not read. */
  readonly routerPort: LogicalRouterPort | undefined;
}

/** The tenants of one transit switch. */
export interface TagTenants {
  /** All router ports, by the name of the port on the transit switch. */
  readonly ports: ReadonlyMap<string, TenantPort>;
  readonly portsByTenant: ReadonlyMap<string | null, readonly TenantPort[]>;
  readonly portsByAllowedTag: ReadonlyMap<string | null, readonly TenantPort[]>;
  /** The keys are the UUIDs of the routers. */
  readonly portsByRouter: ReadonlyMap<string, readonly TenantPort[]>;
}

const getCache = memoizeByIdentity((_: DeploymentState) => new Map<string, TagTenants | null>());

/** Returns the tenants of a transit switch, or null if tags define no tenants on it. The result is cached. */
export function findTagTenants(deployment: DeploymentState, transit: string): TagTenants | null {
  return getOrCreate(getCache(deployment), transit, () => {
    const readable = listReadablePorts(deployment, transit);
    if (!readable.some(({ routerPort }) => listAllowedTags(routerPort) !== null)) return null;
    const ports = [...listUnreadPorts(deployment, transit), ...readable];
    return {
      ports: new Map(ports.map((port) => [port.name, port])),
      portsByTenant: groupByKeys(ports, ({ tag }) => [tag]),
      portsByAllowedTag: groupByKeys(ports, ({ routerPort }) => listAllowedTags(routerPort) ?? []),
      portsByRouter: groupByKeys(ports, ({ router }) => (router === undefined ? [] : [router])),
    };
  });
}

/** Returns the name of a tenant, such as `ts1/red`. */
export function formatTenant({ transit, tag }: TagTenant): string {
  return `${transit}/${tag ?? "(untagged)"}`;
}

/** Lists the tenants of a transit switch. The list is empty if tags define no tenants on it. */
export function listTagTenants(deployment: DeploymentState, transit: string): TagTenant[] {
  const tags = findTagTenants(deployment, transit)?.portsByTenant.keys() ?? [];
  return Array.from(tags, (tag) => ({ transit, tag }));
}

export function listTenantPorts(
  deployment: DeploymentState,
  { transit, tag }: TagTenant,
): readonly TenantPort[] {
  return findTagTenants(deployment, transit)?.portsByTenant.get(tag) ?? [];
}

/**
 * Lists the tenants with which a port is meant to exchange routes. For a port of the tenant red, these are:
 * - red itself;
 * - the tenants whose routes the port learns;
 * - the tenants that have a port with red in its `allow:` rule. A port that learns red only because it
 *   accepts every tag does not count.
 */
export function listRelatedTenants(deployment: DeploymentState, port: TenantPort): TagTenant[] {
  const { transit, tag: own, routerPort } = port;
  const tenants = findTagTenants(deployment, transit);
  const learned =
    listAllowedTags(routerPort) ??
    [...(tenants?.portsByTenant.keys() ?? [])].filter(
      (tag) => routerPort !== undefined && learnsTag(routerPort, tag ?? undefined),
    );
  const learning = tenants?.portsByAllowedTag.get(own)?.map(({ tag }) => tag) ?? [];
  return Array.from(new Set([own, ...learned, ...learning]), (tag) => ({ transit, tag }));
}

/** Returns the tenant of an IC-SB route, or null if tags define no tenants on its switch. */
export function findRouteTenant(deployment: DeploymentState, route: Route): TagTenant | null {
  const transit = route.transit_switch;
  const ports = findTagTenants(deployment, transit)?.ports;
  if (ports === undefined) return null;
  const tag =
    ROUTE_TAG_KEY.get(route) || ports.get(findAdvertisingPort(deployment.ic, route)?.logical_port ?? "")?.tag;
  return { transit, tag: tag ?? null };
}

const getRouteCache = memoizeByIdentity(
  (_: DeploymentState) => new Map<string, Map<string | null, { route: Route; position: number }[]>>(),
);

/** Lists the IC-SB routes of some tenants of a switch, in the order of all routes of the switch. */
export function listTenantRoutes(
  deployment: DeploymentState,
  transit: string,
  tags: Iterable<string | null>,
): Route[] {
  const byTag = getOrCreate(getRouteCache(deployment), transit, () => {
    const all = deployment.ic.icSbIndexes.routeBySwitch.find(transit);
    const numbered = all.map((route, position) => ({ route, position }));
    return groupByKeys(numbered, ({ route }) => [findRouteTenant(deployment, route)?.tag ?? null]);
  });
  return [...tags]
    .flatMap((tag) => byTag.get(tag) ?? [])
    .sort((a, b) => a.position - b.position)
    .map(({ route }) => route);
}

/** Checks whether a route belongs to a tenant with which a router is not meant to exchange routes on that switch. */
export function isForeignRoute(deployment: DeploymentState, router: string, route: Route): boolean {
  const owner = findRouteTenant(deployment, route);
  const ports = owner && findTagTenants(deployment, owner.transit)?.portsByRouter.get(router);
  if (!ports) return false;
  return !ports.some((port) => getRelatedTags(deployment)(port).has(owner.tag));
}

const getRelatedTags = memoizeByIdentity((deployment: DeploymentState) =>
  memoizeByIdentity(
    (port: TenantPort) => new Set(listRelatedTenants(deployment, port).map(({ tag }) => tag)),
  ),
);

/** Lists the tags of a port's `allow:` rule. Returns null if it has no such rule, or was not read. */
export function listAllowedTags(port: LogicalRouterPort | undefined): string[] | null {
  const rules = port && getTagRules(port);
  return rules?.action === "allow" ? [...rules.tags] : null;
}

/**
 * Checks whether the tag options of a port accept the routes with a tag.
 *
 * @param tag undefined for untagged routes
 */
export function learnsTag(port: LogicalRouterPort, tag: string | undefined): boolean {
  return checkTag({ warn: () => {} }, port, tag) === null;
}

function listReadablePorts({ loadedZones }: DeploymentState, transit: string): TenantPort[] {
  return [...loadedZones.values()].flatMap(({ name: zone, view }) =>
    view.nbIndexes.switchByTransitSwitch
      .find(transit)
      .flatMap(({ ports }) => ports)
      .flatMap((uuid) => {
        const port = view.nb.Logical_Switch_Port.get(uuid);
        const routerPort = port && findPeerRouterPort(view, port);
        if (port === undefined || routerPort === undefined || WITHDRAWN_KEY.has(port)) return [];
        const router = view.nbIndexes.routerByPort.get(routerPort._uuid)?._uuid;
        return { transit, name: port.name, zone, router, routerPort, tag: findTenantTag(routerPort) };
      }),
  );
}

/** Returns the tag of the tenant to which a router port belongs, or null if it is untagged. */
export function findTenantTag(port: LogicalRouterPort): string | null {
  const [only = null, ...others] = listAllowedTags(port) ?? [];
  return ROUTE_TAG_OPTION.get(port) || (others.length === 0 ? only : null);
}

function listUnreadPorts(deployment: DeploymentState, transit: string): TenantPort[] {
  const { portBySwitch, routeBySwitch } = deployment.ic.icSbIndexes;
  const routesByNexthop = groupByKeys(routeBySwitch.find(transit), ({ nexthop }) => hostKeys([nexthop]));
  return portBySwitch.find(transit).flatMap((binding) => {
    const zone = findZoneByUuid(deployment, binding.availability_zone);
    if (zone === undefined || isLoaded(zone)) return [];
    const routes = hostKeys([binding.address])
      .flatMap((key) => routesByNexthop.get(key) ?? [])
      .filter((route) => route.availability_zone === binding.availability_zone);
    const [tag, ...others] = new Set(routes.map((route) => ROUTE_TAG_KEY.get(route)));
    return {
      transit,
      name: binding.logical_port,
      zone: zone.name,
      router: PORT_ROUTER_KEY.get(binding),
      routerPort: undefined,
      tag: (others.length === 0 && tag) || null,
    };
  });
}
