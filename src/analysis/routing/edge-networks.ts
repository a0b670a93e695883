/** Finds the networks at which packets leave OVN's routers. */

import type { ZoneView } from "#core/model/index";
import {
  listDynamicRoutes,
  listOwnStaticRoutes,
  listRouterPorts,
  memoizeByIdentity,
  memoizePerPass,
} from "#core/model/index";
import type { NexthopColumns } from "#core/model/routing/next-hops";
import {
  findAdjacentRouterPort,
  findAttachedSwitch,
  findTransitRouterOfLink,
  isOnRouterLink,
  selectOutputPort,
} from "#core/model/routing/next-hops";
import { matchesDestination } from "#core/model/tables/enumerations";
import { findOwnedBinding, isOnTransitSwitch } from "#core/model/transit/transit-ports";
import type { Address, Prefix } from "#core/net/prefix";
import {
  clearHostBits,
  formatPrefix,
  formatSupernet,
  parseNetwork,
  parseNexthop,
  parseRoutePrefix,
} from "#core/net/prefix";
import type { LogicalRouter, LogicalRouterPort } from "#core/schema/nb";

/** A network at which packets leave OVN's routers. */
export interface EdgeNetwork {
  /** A `routed` network is behind a next hop that is not a logical router, such as a VM or a physical router. */
  readonly kind: "connected" | "routed";
  /** The network, without host bits. */
  readonly prefix: Prefix;
  readonly port: LogicalRouterPort;
}

/** Returns a router's edge networks by prefix. A connected network takes precedence over a route to it. */
export const getEdgeNetworks = memoizePerPass(
  (view: ZoneView, router: LogicalRouter): ReadonlyMap<string, EdgeNetwork> => {
    const ports = listRouterPorts(view, router);
    const routes = [
      ...listDynamicRoutes(view, router).map(({ ip_prefix, nexthop, logical_port: binding }) => ({
        ip_prefix,
        nexthop,
        output_port: view.sb.Port_Binding.follow(binding)?.logical_port ?? null,
      })),
      ...listOwnStaticRoutes(view, router).filter(({ policy }) => matchesDestination(policy)),
    ];
    const routed = routes.flatMap((route): EdgeNetwork[] => {
      const prefix = parseRoutePrefix(route.ip_prefix);
      const port = findIntendedPort(view, ports, route);
      if (prefix === null || port === undefined || !isEdge(view, port, parseNexthop(route.nexthop)))
        return [];
      return [{ kind: "routed", prefix: clearHostBits(prefix), port }];
    });
    const connected = ports
      .filter((port) => isEdge(view, port, null) && !isOnRouterLink(view, port))
      .flatMap((port) =>
        port.networks.flatMap((text): EdgeNetwork[] => {
          const prefix = parseNetwork(text);
          return prefix === null ? [] : [{ kind: "connected", prefix, port }];
        }),
      );
    return new Map([...routed, ...connected].map((network) => [formatPrefix(network.prefix), network]));
  },
);

export function findEdgeNetwork(
  view: ZoneView,
  router: LogicalRouter,
  address: Address,
): EdgeNetwork | undefined {
  const networks = getEdgeNetworks(view, router);
  for (const length of listEdgeLengths(networks)) {
    const network = networks.get(formatSupernet(address, length));
    if (network !== undefined) return network;
  }
  return undefined;
}

const listEdgeLengths = memoizeByIdentity((networks: ReadonlyMap<string, EdgeNetwork>) =>
  [...new Set([...networks.values()].map(({ prefix }) => prefix.length))].sort((left, right) => right - left),
);

/**
 * Returns the port through which a route is meant to send packets. This is normally the result of
 * `selectOutputPort`. If `output_port` names another port although only a transit port leads to the next hop,
 * the transit port is returned.
 */
export function findIntendedPort(view: ZoneView, ports: readonly LogicalRouterPort[], route: NexthopColumns) {
  const named = selectOutputPort(ports, route);
  if (route.output_port === null) return named;
  const onLink = selectOutputPort(named ? [named, ...ports] : ports, { ...route, output_port: null });
  return isOnTransitSwitch(view, onLink) ? onLink : named;
}

/** Caches `isOnTransitSwitch`, because each path needs it at each hop. */
export const isOnTransitSwitchCached = memoizePerPass((view: ZoneView, port: LogicalRouterPort) =>
  isOnTransitSwitch(view, port),
);

/** Checks whether a packet that a router sends through a port reaches neither another zone nor another router. */
export function isEdge(view: ZoneView, port: LogicalRouterPort, nexthop: Address | null): boolean {
  // A route to a peer that does not exist can still be advertised, so its network remains the end of paths.
  if (port.peer !== null)
    return nexthop !== null && view.nbIndexes.routerPortByName.get(port.peer) === undefined;
  if (isOnTransitSwitchCached(view, port)) return false;
  const isRemote =
    findTransitRouterOfLink(view, port) !== undefined &&
    findAttachedSwitch(view, port) === undefined &&
    !isUnlinkedOwnPort(view, port);
  return !isRemote && (nexthop === null || findAdjacentRouterPort(view, port, nexthop) === undefined);
}

/** Checks whether the zone owns a port of a transit router, and none of its routers names that port as its peer. */
function isUnlinkedOwnPort(view: ZoneView, { name }: LogicalRouterPort): boolean {
  const binding = findOwnedBinding(view, name);
  return (
    binding !== undefined && view.isOwnRow(binding) && !view.nb.Logical_Router_Port.index("peer").has(name)
  );
}
