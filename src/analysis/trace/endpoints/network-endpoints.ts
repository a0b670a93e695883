/**
 * Endpoints that stand for any host on a router's network. A trace between such endpoints starts and ends at the
 * switch, so the state and the filters of a single VM port do not affect it.
 */
import { findBoundChassis, isIcGateway } from "#core/model/gateways/chassis";
import type { ZoneView } from "#core/model/index";
import {
  listDynamicRoutes,
  listOwnStaticRoutes,
  listRouterPorts,
  memoizeByIdentity,
  memoizePerPass,
  routerRef,
  switchRef,
} from "#core/model/index";
import type { NexthopColumns } from "#core/model/routing/next-hops";
import {
  findAdjacentRouterPort,
  findAttachedSwitch,
  findTransitRouterOfLink,
  isExternalPort,
  isOnRouterLink,
  selectOutputPort,
} from "#core/model/routing/next-hops";
import { isOnTransitSwitch } from "#core/model/transit/transit-ports";
import { listSwitchPorts } from "#core/model/workloads/switch-ports";
import type { Address } from "#core/net/prefix";
import {
  clearHostBits,
  formatPrefix,
  formatSupernet,
  isSameAddress,
  parseNetwork,
  parseNexthop,
  parseRoutePrefix,
} from "#core/net/prefix";
import { DATAPATH_TYPE_KEY } from "#core/schema/keys/index";
import type { LogicalRouter, LogicalRouterPort, LogicalSwitch, LogicalSwitchPort } from "#core/schema/nb";
import type { Chassis } from "#core/schema/sb";
import type { EdgeNetwork, NetworkTarget, TraceState } from "../state/trace-state.ts";

/** The port of a host that no ACL names, and that has no port security. */
export const ANY_HOST_PORT: LogicalSwitchPort = {
  _uuid: "",
  name: "",
  type: "",
  options: new Map(),
  addresses: [],
  dynamic_addresses: null,
  port_security: [],
  mirror_rules: [],
  peer: null,
  up: null,
  enabled: null,
  external_ids: new Map(),
};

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
      ...listOwnStaticRoutes(view, router).filter(({ policy }) => policy !== "src-ip"),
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
function isEdge(view: ZoneView, port: LogicalRouterPort, nexthop: Address | null): boolean {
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
  const binding = view.icSbIndexes.portByName.get(name);
  return (
    binding !== undefined && view.isOwnRow(binding) && !view.nb.Logical_Router_Port.index("peer").has(name)
  );
}

/**
 * Locates an address behind a router. If no edge network contains the address, the endpoint is at the router, as
 * for a VIP or a NAT address.
 * @param own the host's network, which takes precedence over a more specific connected network
 */
export function createNetworkEndpoint(
  zone: string,
  view: ZoneView,
  router: LogicalRouter,
  address: Address,
  own?: EdgeNetwork,
) {
  const longest = findEdgeNetwork(view, router, address);
  const network = own?.kind === "connected" && longest?.kind === "connected" ? own : longest;
  const ls = network && findAttachedSwitch(view, network.port);
  const target: NetworkTarget = { zone, address, router, network: network ?? null };
  return { at: { zone, row: ls ? switchRef(ls) : routerRef(router) }, addresses: [address], target };
}

function findEdgeNetwork(view: ZoneView, router: LogicalRouter, address: Address): EdgeNetwork | undefined {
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

/** Checks whether a packet that a router has sent through a port has reached the network of the trace's target. */
export function hasReachedTarget(
  { target, zone, packet, steps }: TraceState,
  port: LogicalRouterPort,
  nexthop: Address,
): boolean {
  if (target === null) return false;
  const isOnLink = isSameAddress(nexthop, packet.destination);
  // The address stands for any host on an external network, even if another tenant's router has it.
  const isTarget = isOnLink && target.network?.port === port && isSameAddress(nexthop, target.address);
  if (!isEdge(zone.view, port, isTarget && isExternalPort(zone.view, port) ? null : nexthop)) return false;
  if (isOnRouterLink(zone.view, port)) return false;
  // A load balancer or a NAT rule has selected another host.
  if (!isSameAddress(packet.destination, target.address)) return isOnLink;
  const { network } = target;
  if (network === null) return false;
  // Any router on the network's switch can deliver the packet.
  if (network.kind === "connected")
    return (
      isOnLink &&
      zone.name === target.zone &&
      findAttachedSwitch(zone.view, port) === findAttachedSwitch(zone.view, network.port)
    );
  // Several routers, also in different zones, can lead to the same external network.
  return steps.findLast((step) => step.kind === "router")?.route?.network === formatPrefix(network.prefix);
}

/**
 * Lists one chassis of each class among the chassis of a switch's VMs. Each gateway is a class of its own, and other
 * chassis differ by their tunnel settings. The list is `[null]` if no VM is bound.
 */
export const listHostChassis = memoizePerPass(
  (view: ZoneView, ls: LogicalSwitch): readonly (Chassis | null)[] => {
    const bound = new Set(
      listSwitchPorts(view, ls).flatMap(
        ({ type, name }) => (type === "" && findBoundChassis(view, name)) || [],
      ),
    );
    const sorted = [...bound].sort((left, right) => (left.name < right.name ? 1 : -1));
    const classes = new Map(sorted.map((chassis) => [getChassisClass(view, chassis), chassis]));
    return classes.size === 0 ? [null] : [...classes.values()].reverse();
  },
);

/** Returns a key that is equal for the chassis that a trace treats alike. */
export const getChassisClass = memoizePerPass((view: ZoneView, chassis: Chassis): string => {
  if (isIcGateway(chassis) || view.sbIndexes.portByChassis.find(chassis._uuid).some(isRouterBinding))
    return chassis.name;
  const encaps = view.sb.Encap.follow(chassis.encaps).map(({ type, ip, options }) =>
    JSON.stringify([type, ip.includes(":"), [...options]]),
  );
  return JSON.stringify([encaps.sort(), chassis.transport_zones, DATAPATH_TYPE_KEY.get(chassis)]);
});

function isRouterBinding({ type }: { readonly type: string }): boolean {
  return type === "chassisredirect" || type === "l3gateway";
}
