/**
 * Finds the shared transits, at which one tenant ends and the next begins, and the routers' ports on them.
 *
 * A transit switch or transit router is shared if it is a hub, which is marked as `shared`. A switch is also shared if
 * tags define tenants on it, which requires a readable port with an `allow:` tag rule. Elsewhere, tags commonly name
 * sites or prevent loops.
 */
import { listRouterPorts, memoizeByIdentity } from "#core/model/index";
import { isSharedTransit } from "#core/model/transit/shared-transits";
import { findPeerRouterPort } from "#core/model/workloads/switch-ports";
import { hostKeys } from "#core/net/port-addresses";
import { CREATOR_KEY, PORT_ROUTER_KEY, ROUTE_TAG_KEY, WITHDRAWN_KEY } from "#core/schema/keys/index";
import type { LogicalRouterPort } from "#core/schema/nb";
import { groupByKeys } from "#core/util/group-by";
import { getOrCreate } from "#core/util/maps";
import { findZoneByUuid } from "../ports/resolved-ports.ts";
import type { DeploymentState } from "../state/deployment-state.ts";
import { isLoaded } from "../state/deployment-state.ts";
import { groupLostLinks } from "./lost-links.ts";
import { findTenantTag, listAllowedTags } from "./route-tags.ts";
import { divideRoutingDomains } from "./routing-domains.ts";

/** A router's port on a shared transit. */
export interface SharedPort {
  readonly transit: string;
  /** The name of the port on the transit switch or transit router. */
  readonly name: string;
  readonly zone: string;
  /** The UUID of the Logical_Router; undefined if IC-SB does not record it for a zone that was not read. */
  readonly router: string | undefined;
  /** Undefined if the zone was not read. */
  readonly routerPort: LogicalRouterPort | undefined;
  /** Null unless tags define tenants on the switch. A port of a zone that was not read has the tag of its routes. */
  readonly tag: string | null;
  /** The manifest that has created or adopted the port; undefined without one, or if the zone was not read. */
  readonly owner: string | undefined;
  /** Set if only the router port remains. `name` is then the name of the router port. */
  readonly isLost?: true;
}

/** A transit switch or transit router that several tenants may use. */
export interface SharedTransit {
  readonly name: string;
  /** Whether tags define tenants on it. */
  readonly hasTagRules: boolean;
  /** The manifest that owns it. */
  readonly owner: string | undefined;
  readonly ports: readonly SharedPort[];
}

/** Checks whether the named transit switch or transit router is marked as shared. */
export function isHub(deployment: DeploymentState, name: string): boolean {
  const row = findTransitRow(deployment, name);
  return row !== undefined && isSharedTransit(row);
}

/** Removes the hubs from a list of names. A list that has only hubs is returned unchanged. */
export function preferPrivate(deployment: DeploymentState, transits: readonly string[]): readonly string[] {
  const own = transits.filter((name) => !isHub(deployment, name));
  return own.length > 0 ? own : transits;
}

/** Returns the IC-NB row of a transit switch or transit router. */
export function findTransitRow(deployment: DeploymentState, name: string) {
  const { icNbIndexes } = deployment.ic;
  return icNbIndexes.transitSwitchByName.get(name) ?? icNbIndexes.transitRouterByName.get(name);
}

const getCache = memoizeByIdentity((_: DeploymentState) => new Map<string, SharedTransit | null>());

/** Returns a shared transit, or null if the named transit switch or transit router is private. The result is cached. */
export function findSharedTransit(deployment: DeploymentState, name: string): SharedTransit | null {
  return getOrCreate(getCache(deployment), name, () => {
    const onSwitch = [...listSwitchPorts(deployment, name), ...listLostPorts(deployment, name)];
    const hasTagRules = onSwitch.some(({ routerPort }) => listAllowedTags(routerPort) !== null);
    if (!hasTagRules && !isHub(deployment, name)) return null;
    const ports = [...listUnreadPorts(deployment, name), ...onSwitch, ...listRouterLinks(deployment, name)];
    return {
      name,
      hasTagRules,
      owner: CREATOR_KEY.get(findTransitRow(deployment, name)),
      ports: hasTagRules ? ports : ports.map((port) => ({ ...port, tag: null })),
    };
  });
}

/** Checks whether tags define tenants on a transit switch. */
export function hasTagRules(deployment: DeploymentState, name: string): boolean {
  return findSharedTransit(deployment, name)?.hasTagRules === true;
}

/**
 * Returns a function that finds the part of a routing domain that a member reaches without crossing a shared transit.
 * It returns null for a shared transit itself.
 */
export const divideAtSharedTransits = memoizeByIdentity((deployment: DeploymentState) =>
  divideRoutingDomains(deployment, (name) => findSharedTransit(deployment, name) !== null),
);

/**
 * Like `divideAtSharedTransits`, but cuts only at hubs and at `transit`. The join guard uses it to find the links that
 * a change creates, because a tag rule, which the same change can add, must not turn a link into a boundary.
 */
export function divideAtHubs(deployment: DeploymentState, transit?: string) {
  return divideRoutingDomains(deployment, (name) => name === transit || isHub(deployment, name));
}

/** Lists the routers' ports on any transit switch, including a private one. */
export function listTransitSwitchPorts(deployment: DeploymentState, name: string): SharedPort[] {
  return [...listUnreadPorts(deployment, name), ...listSwitchPorts(deployment, name)];
}

function listSwitchPorts({ loadedZones }: DeploymentState, transit: string): SharedPort[] {
  return [...loadedZones.values()].flatMap(({ name: zone, view }) =>
    view.nbIndexes.switchByTransitSwitch
      .find(transit)
      .flatMap(({ ports }) => ports)
      .flatMap((uuid) => {
        const port = view.nb.Logical_Switch_Port.get(uuid);
        const routerPort = port && findPeerRouterPort(view, port);
        if (port === undefined || routerPort === undefined || WITHDRAWN_KEY.has(port)) return [];
        const router = view.nbIndexes.routerByPort.get(routerPort._uuid)?._uuid;
        const [tag, owner] = [findTenantTag(routerPort), CREATOR_KEY.get(port)];
        return { transit, name: port.name, zone, router, routerPort, tag, owner };
      }),
  );
}

function listLostPorts(deployment: DeploymentState, transit: string): SharedPort[] {
  return (groupLostLinks(deployment).get(transit) ?? []).map(({ router, routerPort, owner }) => ({
    transit,
    name: routerPort.name,
    zone: router.zone,
    router: router.uuid,
    routerPort,
    tag: findTenantTag(routerPort),
    owner,
    isLost: true,
  }));
}

/** Lists the ports of the routers that are peers of a transit router. */
function listRouterLinks({ loadedZones }: DeploymentState, transit: string): SharedPort[] {
  return [...loadedZones.values()].flatMap(({ name: zone, view }) =>
    view.nbIndexes.routerByTransitRouter
      .find(transit)
      .flatMap((copy) => listRouterPorts(view, copy))
      .flatMap(({ name }) =>
        view.nb.Logical_Router_Port.index("peer")
          .find(name)
          .map((routerPort) => {
            const router = view.nbIndexes.routerByPort.get(routerPort._uuid)?._uuid;
            return { transit, name, zone, router, routerPort, tag: null, owner: CREATOR_KEY.get(routerPort) };
          }),
      ),
  );
}

function listUnreadPorts(deployment: DeploymentState, transit: string): SharedPort[] {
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
      owner: undefined,
    };
  });
}
