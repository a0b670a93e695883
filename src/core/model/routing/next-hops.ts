/**
 * Resolves a next hop address to the port and zone behind it.
 *
 * An address identifies a port only on one link, because tenants reuse addresses on other switches. Every lookup
 * therefore starts from a router port or a switch. Two sources can differ until the controllers converge:
 * - `resolveNexthop` uses IC-SB. It identifies the owner of an address, even in a zone that was not read.
 * - `resolveNeighbor` uses the sending zone's NB. It identifies the port to which that zone delivers a packet.
 */

import { getLinkLocalMac, hostKeys } from "../../net/port-addresses.ts";
import type { Address } from "../../net/prefix.ts";
import { formatAddress, parseNexthop, parsePrefix, prefixContains, unmapIpv4 } from "../../net/prefix.ts";
import type { PortBinding, Route } from "../../schema/ic-sb.ts";
import { TRANSIT_ROUTER_OPTION } from "../../schema/keys/index.ts";
import type {
  BFD,
  LogicalRouter,
  LogicalRouterPort,
  LogicalRouterStaticRoute,
  LogicalSwitch,
  LogicalSwitchPort,
} from "../../schema/nb.ts";
import { listRouterPorts } from "../gateways/gateway-ports.ts";
import { detectNorthdRelease, hasBehavior } from "../releases/releases.ts";
import { isSessionDown } from "../tables/enumerations.ts";
import { joinKey, normalizeRouteName } from "../tables/keys.ts";
import { memoizeByIdentity, memoizePerPass } from "../tables/memoize.ts";
import { isRouterPortType } from "../tables/southbound-enumerations.ts";
import {
  findOwnedBinding,
  findTransitSwitchOfRouterPort,
  isOnTransitSwitch,
  isPortInEveryZone,
} from "../transit/transit-ports.ts";
import {
  findPeerRouterPort,
  findPortSwitch,
  findPortsByAddressKey,
  hasLocalnetPort,
  hasPortAddress,
} from "../workloads/switch-ports.ts";
import type { ZoneView } from "../zone/zone-view.ts";
import { defineIndexes } from "../zone/zone-view.ts";

/**
 * The place to which a router sends a packet. `transit` is the name of the transit switch or transit router, and
 * `zone` is a name in IC-SB.
 */
export type Nexthop =
  /** A port on a transit switch. It can belong to the sending zone. */
  | {
      readonly kind: "transit-switch";
      readonly transit: string;
      readonly zone: string;
      readonly binding: PortBinding;
    }
  /**
   * The transit router port through which the packet enters or leaves a transit router. `zone` is null if no
   * zone has registered the port, if every zone has its own copy, or if IC-SB was not read.
   */
  | {
      readonly kind: "transit-router";
      readonly transit: string;
      readonly zone: string | null;
      readonly port: string;
    }
  /** No registered port on the transit switch has the address (`absent`), or IC-SB was not read (`unknown`). */
  | { readonly kind: "absent" | "unknown"; readonly transit: string }
  /** The output port leads to neither a transit switch nor a transit router. */
  | { readonly kind: "local" }
  /** The router has no output port for the next hop, so it sends nothing. */
  | { readonly kind: "no-output-port" };

/** The columns of a static route that select its output port. */
export type NexthopColumns = Pick<LogicalRouterStaticRoute, "nexthop" | "output_port">;

/** The next hop of a static route that drops packets. */
export const DISCARD_NEXTHOP = "discard";

const getIndexes = defineIndexes(({ icSb }) => ({
  // A transit router can have the same name as a transit switch.
  portBySwitchAndAddress: icSb.Port_Binding.indexBy("switch and address", (row) =>
    isRouterPortType(row.type)
      ? undefined
      : hostKeys([row.address]).map((address) => joinKey(row.transit_switch, address)),
  ),
}));

export const getPortNetworks = memoizeByIdentity(({ networks }: LogicalRouterPort) =>
  networks.flatMap((text) => parsePrefix(text) ?? []),
);

/**
 * Finds a static route's output port. Returns undefined if ovn-northd ignores the route: no port matches, the
 * route's BFD session is down, or the address family of the next hop is unusable. The port may be disabled.
 */
export function findOutputPort(
  view: ZoneView,
  router: LogicalRouter,
  route: LogicalRouterStaticRoute,
): LogicalRouterPort | undefined {
  if (findDownBfdSession(view, route) !== undefined || hasUnsupportedFamily(view, route)) return undefined;
  return selectUsablePort(listRouterPorts(view, router), route);
}

/**
 * Formats the place to which a static route sends packets: its next hop, or its output port if it has no next hop.
 *
 * @example formatRouteTarget("", "lr1-ls1"); // "port lr1-ls1"
 */
export function formatRouteTarget(nexthop: string, port: string | null): string {
  if (nexthop !== "") return nexthop;
  return port === null ? "no next hop" : `port ${port}`;
}

/**
 * States that ovn-northd ignores a static route for which `findOutputPort` finds no port, and why.
 *
 * @param name how the text refers to the route's destination
 */
export function describeIgnoredRoute(
  view: ZoneView,
  router: LogicalRouter,
  route: LogicalRouterStaticRoute,
  name = normalizeRouteName(route.ip_prefix),
): string {
  return `${formatIgnoredRoute(router, name)}, because ${explainIgnoredRoute(view, router, route)}`;
}

/** States that ovn-northd ignores a static route for which `findDownBfdSession` finds a session. */
export function describeBfdDownRoute(router: LogicalRouter, route: LogicalRouterStaticRoute): string {
  return `${formatIgnoredRoute(router, normalizeRouteName(route.ip_prefix))}: ${describeBfdDown(route)}`;
}

const formatIgnoredRoute = (router: LogicalRouter, name: string) =>
  `router ${router.name} ignores its route to ${name}`;

const describeBfdDown = ({ nexthop }: LogicalRouterStaticRoute) => `the BFD session with ${nexthop} is down`;

function explainIgnoredRoute(view: ZoneView, router: LogicalRouter, route: LogicalRouterStaticRoute): string {
  const { nexthop, output_port: name } = route;
  if (nexthop === "" && name === null) return "the route has neither a next hop nor an output port";
  const port = selectOutputPort(listRouterPorts(view, router), route);
  if (port === undefined)
    return name === null ? `next hop ${nexthop} is on none of its networks` : `it has no port ${name}`;
  if (findDownBfdSession(view, route) !== undefined) return describeBfdDown(route);
  return hasUnsupportedFamily(view, route)
    ? `ovn-northd ${detectNorthdRelease(view).release} does not support a next hop of the other address family (${nexthop})`
    : `port ${port.name} has no IPv4 address from which to reach next hop ${nexthop}`;
}

/** Like `selectOutputPort`, but the port must have an address of the next hop's family. */
export function selectUsablePort(ports: readonly LogicalRouterPort[], route: NexthopColumns) {
  const port = selectOutputPort(ports, route);
  if (port === undefined || parseNexthop(route.nexthop)?.family !== 4) return port;
  // The port needs a source address for ARP. For IPv6, every port has a link-local address.
  return getPortNetworks(port).some(({ family }) => family === 4) ? port : undefined;
}

function hasUnsupportedFamily(
  view: ZoneView,
  { ip_prefix: prefix, nexthop }: LogicalRouterStaticRoute,
): boolean {
  if (nexthop === "" || prefix.includes(":") === nexthop.includes(":")) return false;
  return detectNorthdRelease(view).certain && !hasBehavior(view, "nexthop-of-other-family");
}

/**
 * Finds the BFD session that keeps a static route out of the flows. ovn-northd uses a route while its session is
 * `up` or `init`, and disregards a session with another address than the next hop (observed in 23.03.1 and 26.03.1).
 */
export function findDownBfdSession(
  { nb }: ZoneView,
  { bfd, nexthop }: LogicalRouterStaticRoute,
): BFD | undefined {
  const session = nb.BFD.follow(bfd);
  return session?.dst_ip === nexthop && isSessionDown(session) ? session : undefined;
}

/** Selects the port that `output_port` names, or else the first port whose network contains the next hop. */
export function selectOutputPort(
  ports: readonly LogicalRouterPort[],
  { nexthop, output_port: name }: NexthopColumns,
): LogicalRouterPort | undefined {
  if (name !== null) return ports.find((port) => port.name === name);
  const address = parseNexthop(nexthop);
  return address === null ? undefined : ports.find((port) => isOnPortNetwork(port, address));
}

/** Checks whether an address is in one of a router port's networks. */
export function isOnPortNetwork(port: LogicalRouterPort, address: Address): boolean {
  return findPortAddressFor(port, address) !== undefined;
}

/** Finds the router port's address in the same subnet as `address`. */
export function findPortAddressFor(port: LogicalRouterPort, address: Address): Address | undefined {
  const found = getPortNetworks(port).find((prefix) => prefixContains(prefix, address));
  return found && { family: found.family, words: found.words };
}

/** Returns the name of the transit router that has the given port or the port's peer. */
export function findTransitRouterOfLink(view: ZoneView, port: LogicalRouterPort): string | undefined {
  return findTransitRouterEnd(view, port)?.transit;
}

/**
 * Resolves an address that a router sends to through a given port. If several ports on a transit switch have
 * the address, the port whose name sorts last is used, so that a simulation and a replica agree.
 *
 * @param address null for a route without a next hop. On a link to or from a transit router, the port alone
 * determines the result.
 * @example resolveNexthop(view, port, parseNexthop("169.254.100.2")).kind; // "transit-switch"
 */
export function resolveNexthop(view: ZoneView, port: LogicalRouterPort, address: Address | null): Nexthop {
  const getZoneName = (row: PortBinding) =>
    view.icSb.Availability_Zone.follow(row.availability_zone)?.name ?? "";
  const end = findTransitRouterEnd(view, port);
  if (end !== undefined) {
    const binding = findOwnedBinding(view, end.port);
    return { kind: "transit-router", ...end, zone: binding === undefined ? null : getZoneName(binding) };
  }
  const transit = findTransitSwitchOfRouterPort(view, port);
  if (transit === undefined) return { kind: "local" };
  const binding = listPortsWithAddress(view, transit, address).at(-1);
  if (binding !== undefined) return { kind: "transit-switch", transit, zone: getZoneName(binding), binding };
  return { kind: view.has("icSb", "Port_Binding", "address") ? "absent" : "unknown", transit };
}

/**
 * Resolves the configured next hop of a static or learned route, even if the route's BFD session is down.
 *
 * @example resolveRouteNexthop(view, router, route).kind; // "transit-switch"
 */
export function resolveRouteNexthop(view: ZoneView, router: LogicalRouter, route: NexthopColumns): Nexthop {
  const port = selectOutputPort(listRouterPorts(view, router), route);
  return port === undefined
    ? { kind: "no-output-port" }
    : resolveNexthop(view, port, parseNexthop(route.nexthop));
}

/**
 * Finds the port that has the next hop address of an IC-SB route. If several ports have the address, a port of
 * the advertising zone is preferred.
 */
export function findAdvertisingPort(view: ZoneView, route: Route): PortBinding | undefined {
  const ports = listPortsWithAddress(view, route.transit_switch, parseNexthop(route.nexthop));
  return ports.findLast((port) => port.availability_zone === route.availability_zone) ?? ports.at(-1);
}

/** Finds the port of a local router that has an address and is on the same link as `port`. */
export function findAdjacentRouterPort(
  view: ZoneView,
  port: LogicalRouterPort,
  address: Address,
): LogicalRouterPort | undefined {
  const sharesSwitch = (other: LogicalRouterPort) => {
    const ls = findAttachedSwitch(view, other);
    return ls !== undefined && ls._uuid === findAttachedSwitch(view, port)?._uuid;
  };
  return listRouterPortKeys(address)
    .flatMap((key) => view.nbIndexes.routerPortByAddress.find(key))
    .find((other) => other._uuid !== port._uuid && (other.name === port.peer || sharesSwitch(other)));
}

/**
 * Checks whether the zone's NB has another port with an address on the same link as `port`. NAT addresses and
 * VIPs do not count.
 */
export function hasAdjacentPort(view: ZoneView, port: LogicalRouterPort, address: Address): boolean {
  if (findAdjacentRouterPort(view, port, address) !== undefined) return true;
  const ls = findAttachedSwitch(view, port);
  const found = ls && findConfiguredPort(view, ls, address);
  return found !== undefined && findPeerRouterPort(view, found)?._uuid !== port._uuid;
}

/** Finds the switch that a router port is connected to. */
export function findAttachedSwitch(view: ZoneView, { name }: LogicalRouterPort): LogicalSwitch | undefined {
  const switchPort = view.nbIndexes.switchPortByRouterPort.find(name).find(({ type }) => type === "router");
  return switchPort && findPortSwitch(view, switchPort);
}

/** Checks whether a router port leads to a physical network. */
export function isExternalPort(view: ZoneView, port: LogicalRouterPort): boolean {
  const ls = findAttachedSwitch(view, port);
  return ls !== undefined && hasLocalnetPort(view, ls);
}

/** Checks whether a router port leads only to other routers, as a peer or over a join switch. Its networks have no hosts. */
export function isOnRouterLink(view: ZoneView, port: LogicalRouterPort): boolean {
  if (port.peer !== null) return true;
  const ls = findAttachedSwitch(view, port);
  return ls !== undefined && isJoinSwitch(view, ls);
}

const isJoinSwitch = memoizePerPass((view: ZoneView, ls: LogicalSwitch) => {
  const routers = new Set<LogicalRouter | undefined>();
  for (const uuid of ls.ports) {
    const port = view.nb.Logical_Switch_Port.get(uuid);
    const peer = port && findPeerRouterPort(view, port);
    if (peer === undefined) return false;
    routers.add(view.nbIndexes.routerByPort.get(peer._uuid));
  }
  // Count routers instead of ports. A switch that has no VM yet can have several ports of one router, one for
  // each subnet, and is not a join switch.
  return routers.size > 1;
});

function findTransitRouterEnd(view: ZoneView, port: LogicalRouterPort) {
  const { nbIndexes } = view;
  for (const end of [port, nbIndexes.routerPortByName.get(port.peer)]) {
    const transit = end && TRANSIT_ROUTER_OPTION.get(nbIndexes.routerByPort.get(end._uuid));
    if (end === undefined || transit === undefined) continue;
    // A port that every zone has sends to other zones over its transit switch.
    if (isPortInEveryZone(view, end.name) && isOnTransitSwitch(view, end)) continue;
    return { transit, port: end.name };
  }
  return undefined;
}

/** Lists the registered ports of a transit switch that have an address, sorted by name. */
function listPortsWithAddress(view: ZoneView, transitSwitch: string, address: Address | null): PortBinding[] {
  return address === null
    ? []
    : findRegisteredPorts(view, transitSwitch, listRouterPortKeys(unmapIpv4(address)));
}

/** Like `listPortsWithAddress`, for any of the MAC and IP addresses that `hostKeys` returns. */
export function findRegisteredPorts(
  view: ZoneView,
  transitSwitch: string,
  keys: readonly string[],
): PortBinding[] {
  return keys
    .flatMap((key) => getIndexes(view).portBySwitchAndAddress.find(joinKey(transitSwitch, key)))
    .sort((a, b) => (a.logical_port < b.logical_port ? -1 : 1));
}

/** Lists the index keys under which a router port with an address can be found. */
function listRouterPortKeys(address: Address): string[] {
  const mac = getLinkLocalMac(address);
  return mac === null ? [formatAddress(address)] : [formatAddress(address), mac];
}

/** Finds the port of a switch whose own addresses, or whose router port's addresses, include `address`. */
export function findConfiguredPort(
  view: ZoneView,
  ls: LogicalSwitch,
  address: Address,
): LogicalSwitchPort | undefined {
  const configured = getAddressOwners(view, formatAddress(address)).get(ls._uuid);
  const mac = getLinkLocalMac(address);
  if (configured !== undefined || mac === null) return configured;
  // A VM chooses its own link-local address.
  const derived = getAddressOwners(view, mac).get(ls._uuid);
  return derived?.type === "router" || derived?.type === "remote" ? derived : undefined;
}

/**
 * Like `findConfiguredPort`, but only if ovn-northd has flows for the address. It has none for the link-local address
 * of a remote port, which needs neighbor discovery (observed in 26.03.1 and 26.09.0).
 */
export function findStaticNeighbor(
  view: ZoneView,
  ls: LogicalSwitch,
  address: Address,
): LogicalSwitchPort | undefined {
  const port = findConfiguredPort(view, ls, address);
  return port?.type === "remote" && !hasPortAddress(port, formatAddress(address)) ? undefined : port;
}

/**
 * Returns the port of each switch that has an address. Every tenant can use the same address. Among duplicates on
 * one switch, the name that sorts last is used, because the order of rows depends on how they were read.
 */
const getAddressOwners = memoizePerPass((view: ZoneView, key: string) => {
  const ofRouters = view.nbIndexes.routerPortByAddress
    .find(key)
    .flatMap(({ name }) => view.nbIndexes.switchPortByRouterPort.find(name))
    .filter(({ type }) => type === "router");
  const ports = [ofRouters, findPortsByAddressKey(view, key)].flatMap((group) =>
    group.toSorted((a, b) => (a.name < b.name ? -1 : 1)),
  );
  return new Map(ports.map((port) => [findPortSwitch(view, port)?._uuid, port]));
});

/** Returns the addresses of a router's ports, as `formatAddress` prints them. */
export const getRouterAddresses = memoizePerPass(
  (view: ZoneView, router: LogicalRouter) =>
    new Set(hostKeys(listRouterPorts(view, router).flatMap(({ networks }) => networks))),
);
