/** Determines the networks of peers, from IC-SB and from the routes that lead to their ports. */

import type { ZoneView } from "../model/index.ts";
import {
  joinKey,
  listOwnStaticRoutes,
  listRouterPorts,
  memoizeByRow,
  memoizePerPass,
  networkKey,
} from "../model/index.ts";
import { hostKey, hostKeys } from "../net/port-addresses.ts";
import type { PortBinding } from "../schema/ic-sb.ts";
import type { LogicalRouter } from "../schema/nb.ts";
import { getDomainRows } from "./domain-rows.ts";
import { resolveRouteNextHop, selectOutputPort } from "./next-hops.ts";
import type { RoutingDomain } from "./routing-domains.ts";
import type { DeploymentState } from "./state/deployment-state.ts";
import { isPeer } from "./state/deployment-state.ts";
import { findZoneByUuid } from "./transit-ports.ts";

/** A network behind some transit ports of a peer. */
export interface PeerNetwork {
  readonly zone: string;
  /** The canonical prefix. */
  readonly key: string;
  /** Whether the peer advertises the network as that of a router port. */
  readonly isConnected: boolean;
  readonly ports: readonly PortBinding[];
}

/** Lists the networks that peers advertise in a routing domain, and those to which a readable zone routes through them. */
export function listPeerNetworks(deployment: DeploymentState, domain: RoutingDomain): PeerNetwork[] {
  if (domain.unreadZones.length === 0) return [];
  const { portByName, routeBySwitch } = deployment.ic.icSbIndexes;
  const found = new Map<string, PeerNetwork>();
  const add = (
    prefix: string,
    port: PortBinding | undefined,
    isConnected = false,
    owner = port?.availability_zone,
  ) => {
    const zone = owner === undefined ? undefined : findZoneByUuid(deployment, owner);
    if (zone === undefined || !isPeer(zone)) return;
    const key = networkKey(prefix);
    const known = found.get(joinKey(zone.name, key)) ?? { zone: zone.name, key, isConnected, ports: [] };
    const isNew = port !== undefined && !known.ports.includes(port);
    found.set(joinKey(zone.name, key), isNew ? { ...known, ports: [...known.ports, port] } : known);
  };
  for (const transit of domain.transitSwitches)
    for (const { ip_prefix, nexthop, origin, availability_zone } of routeBySwitch.find(transit))
      add(
        ip_prefix,
        findPortByAddress(deployment, transit, nexthop),
        origin === "connected",
        availability_zone,
      );
  for (const { view, router } of getDomainRows(deployment, [domain]).listRouters()) {
    for (const [prefix, port] of listStaticTransitRoutes(view, router)) add(prefix, port);
    for (const { name, networks, options } of listRouterPorts(view, router))
      if (options.has("interconn-tr")) for (const network of networks) add(network, portByName.get(name));
  }
  return [...found.values()];
}

/** Lists the prefix and the next port of each of a router's own routes over a transit switch or transit router port. */
export const listStaticTransitRoutes = memoizePerPass((view: ZoneView, router: LogicalRouter) =>
  listOwnStaticRoutes(view, router).flatMap((route): [string, PortBinding][] => {
    const hop = resolveRouteNextHop(view, router, route);
    const port = router.options.has("interconn-tr")
      ? selectOutputPort(listRouterPorts(view, router), route)
      : undefined;
    const binding =
      hop.kind === "transit-switch" ? hop.binding : view.icSbIndexes.portByName.get(port?.name ?? "");
    return binding === undefined || route.policy === "src-ip" ? [] : [[route.ip_prefix, binding]];
  }),
);

/** Finds the port in IC-SB that has an IP address on a transit switch. */
export function findPortByAddress(
  { ic }: DeploymentState,
  transit: string,
  address: string,
): PortBinding | undefined {
  const key = hostKey(address) ?? "";
  return ic.icSbIndexes.portBySwitch.find(transit).find((port) => getPortAddresses(port).includes(key));
}

const getPortAddresses = memoizeByRow(({ address }: PortBinding) => hostKeys([address]));
