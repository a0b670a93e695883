/** Determines the networks of peers, from IC-SB and from the routes that lead to their ports. */

import type { ZoneView } from "#core/model/index";
import {
  isAggregateRoute,
  joinKey,
  listOwnStaticRoutes,
  listRouterPorts,
  memoizeByIdentity,
  memoizePerPass,
  networkKey,
} from "#core/model/index";
import { resolveRouteNexthop, selectOutputPort } from "#core/model/routing/next-hops";
import { listPolicyHops } from "#core/model/routing/policies";
import { matchesDestination } from "#core/model/tables/enumerations";
import { findOwnedBinding } from "#core/model/transit/transit-ports";
import { hostKey, hostKeys } from "#core/net/port-addresses";
import type { PortBinding, Route } from "#core/schema/ic-sb";
import { PORT_ROUTER_KEY, TRANSIT_ROUTER_OPTION } from "#core/schema/keys/index";
import type { LogicalRouter, LogicalRouterPolicy } from "#core/schema/nb";
import { findZoneByUuid } from "../ports/resolved-ports.ts";
import type { DeploymentState, ZoneState } from "../state/deployment-state.ts";
import { isPeer } from "../state/deployment-state.ts";
import { getDomainRows } from "./domain-rows.ts";
import type { RoutingDomain } from "./routing-domains.ts";
import type { TenantPort } from "./tenants.ts";
import { findTransitTenants } from "./tenants.ts";

/** A network behind some transit ports of a peer. */
export interface PeerNetwork {
  readonly zone: string;
  /** The canonical prefix. */
  readonly key: string;
  /** The origin of the peer's route in IC-SB; null for an aggregate, or if the network is not advertised. */
  readonly origin: Route["origin"] | null;
  readonly ports: readonly PortBinding[];
  /** Set if the switch is shared. Each tenant has its own network with this prefix. */
  readonly tenant: TenantPort | undefined;
}

/** Lists the networks that peers advertise in a routing domain, and those to which a readable zone routes through them. */
export function listPeerNetworks(deployment: DeploymentState, domain: RoutingDomain): PeerNetwork[] {
  return listRemoteNetworks(deployment, domain, isPeer);
}

/** Like `listPeerNetworks`, for any zones whose NB was not read. */
export function listRemoteNetworks(
  deployment: DeploymentState,
  domain: RoutingDomain,
  isSelected: (zone: ZoneState) => boolean,
): PeerNetwork[] {
  if (domain.unreadZones.length === 0) return [];
  const found = new Map<string, PeerNetwork>();
  const add = (prefix: string, port: PortBinding | undefined, route?: Route) => {
    const owner = (route ?? port)?.availability_zone;
    const origin = route === undefined || isAggregateRoute(route) ? null : route.origin;
    const zone = owner === undefined ? undefined : findZoneByUuid(deployment, owner);
    if (zone === undefined || !isSelected(zone) || isOfReadableRouter(deployment, port)) return;
    const key = networkKey(prefix);
    const tenant = port && findTransitTenants(deployment, port.transit_switch)?.ports.get(port.logical_port);
    const id = joinKey(zone.name, key, tenant?.tenantName ?? "");
    const known = found.get(id) ?? { zone: zone.name, key, origin, ports: [], tenant };
    const isNew = port !== undefined && !known.ports.includes(port);
    found.set(id, isNew ? { ...known, ports: [...known.ports, port] } : known);
  };
  const rows = getDomainRows(deployment, [domain]);
  for (const route of rows.listRoutes())
    add(
      route.ip_prefix,
      findPortByAddress(deployment, route.transit_switch, route.nexthop, route.availability_zone),
      route,
    );
  for (const { view, router } of rows.listRouters()) {
    for (const [prefix, port] of listStaticTransitRoutes(view, router)) add(prefix, port);
    for (const port of listRouterPorts(view, router))
      if (TRANSIT_ROUTER_OPTION.has(port))
        for (const network of port.networks) add(network, findOwnedBinding(view, port.name));
  }
  return [...found.values()];
}

/**
 * Lists a router's configured routes that lead over a transit switch or through a transit router port. Each
 * entry has the route's prefix and the IC-SB port that receives the traffic. The policies of
 * `listPolicyRoutes` count as routes. Learned routes and `src-ip` routes are omitted.
 */
export const listStaticTransitRoutes = memoizePerPass((view: ZoneView, router: LogicalRouter) =>
  [...listOwnStaticRoutes(view, router), ...listPolicyRoutes(view, router)].flatMap(
    (route): [string, PortBinding][] => {
      const hop = resolveRouteNexthop(view, router, route);
      const port = TRANSIT_ROUTER_OPTION.has(router)
        ? selectOutputPort(listRouterPorts(view, router), route)
        : undefined;
      const binding = hop.kind === "transit-switch" ? hop.binding : findOwnedBinding(view, port?.name);
      return binding === undefined || !matchesDestination(route.policy) ? [] : [[route.ip_prefix, binding]];
    },
  ),
);

/** Lists the reroute policies that match only a destination, as routes. Kube-OVN uses them instead of static routes. */
function listPolicyRoutes(view: ZoneView, { policies }: LogicalRouter) {
  return policies.flatMap((uuid) => {
    const row = view.nb.Logical_Router_Policy.get(uuid);
    const prefix = row && findPolicyDestination(row);
    if (row === undefined || prefix === undefined) return [];
    return listPolicyHops(view, row).map((hop) => ({ ...hop, ip_prefix: prefix, policy: null }));
  });
}

/** Returns the destination prefix of a policy that matches nothing else. */
export function findPolicyDestination({ match }: LogicalRouterPolicy): string | undefined {
  return match.match(/^ip[46]\.dst *== *([\w.:/]+)$/)?.[1];
}

/** A renamed zone can leave its earlier registration behind, which looks like a peer. */
function isOfReadableRouter({ loadedZones }: DeploymentState, port: PortBinding | undefined): boolean {
  const router = PORT_ROUTER_KEY.get(port);
  return [...loadedZones.values()].some(({ view }) => view.nb.Logical_Router.get(router) !== undefined);
}

/**
 * @internal Finds the port in IC-SB that has an IP address on a transit switch.
 * @param expectedZone the UUID of the zone whose port is preferred if several ports have the address
 */
export function findPortByAddress(
  { ic }: DeploymentState,
  transit: string,
  address: string,
  expectedZone: string | undefined,
): PortBinding | undefined {
  const key = hostKey(address) ?? "";
  const ports = ic.icSbIndexes.portBySwitch.find(transit);
  const hasAddress = (port: PortBinding) => getPortAddresses(port).includes(key);
  return (
    ports.find((port) => port.availability_zone === expectedZone && hasAddress(port)) ??
    ports.find(hasAddress)
  );
}

const getPortAddresses = memoizeByIdentity(({ address }: PortBinding) => hostKeys([address]));
