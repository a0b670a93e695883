/** Divides a range of addresses among the networks at and behind a router, so that each address is accounted for. */

import { findIntendedPort, getEdgeNetworks } from "#analysis/routing/edge-networks";
import type { ZoneView } from "#core/model/index";
import { listOwnStaticRoutes, listRouterPorts, memoizeByIdentity } from "#core/model/index";
import {
  findAdjacentRouterPort,
  findAttachedSwitch,
  getRouterAddresses,
} from "#core/model/routing/next-hops";
import { matchesDestination } from "#core/model/tables/enumerations";
import { isConnectedOrigin } from "#core/model/tables/southbound-enumerations";
import { isOnTransitSwitch } from "#core/model/transit/transit-ports";
import { findPeerRouterPort, listSwitchPorts } from "#core/model/workloads/switch-ports";
import type { Prefix } from "#core/net/prefix";
import { clearHostBits, formatPrefix, parseNetwork, parseNexthop, parseRoutePrefix } from "#core/net/prefix";
import { TRANSIT_ROUTER_OPTION } from "#core/schema/keys/index";
import type { LogicalRouterPort } from "#core/schema/nb";
import { groupByKeys } from "#core/util/group-by";
import { getOrCreate } from "#core/util/maps";
import { listPeerNetworks } from "#deployment/domains/peer-networks";
import type { DomainRouter, DomainState } from "../ends/domains.ts";
import { findDomainRouter } from "../ends/domains.ts";
import type { NetworkState } from "../ends/networks.ts";
import { isConnected, isOnlyAdvertised, listOwnNetworks, listServices } from "../ends/networks.ts";
import { encodePrefix } from "../packets/encoding.ts";
import type { Interval } from "../packets/packet-space.ts";
import { Partition } from "../packets/partition.ts";

/** A router of a zone that was read, or all routers of a peer. */
export type RouterLocation = Pick<NetworkState, "domain" | "zone" | "owner">;

/** The addresses that belong to one network. */
export interface AddressBlock {
  /**
   * - `hosts`: the addresses of hosts, a VIP or a DNAT address.
   * - `router`: an address of a router port.
   * - `unassigned`: addresses for which the router has no network.
   */
  readonly role: "hosts" | "router" | "unassigned";
  /** The prefix is the most specific one among the network and the routes that lead to it. */
  readonly network: NetworkState;
  /** The router port of a connected or routed network. */
  readonly port: LogicalRouterPort | undefined;
  readonly addresses: readonly Interval[];
}

/**
 * The routes of a router to one prefix that lead to other routers of its zone without using a transit switch.
 */
export interface InnerRoute {
  readonly prefix: Prefix;
  /** Empty if the next hop is on no network of the router. */
  readonly routers: readonly DomainRouter[];
}

/** `reserved` addresses cannot belong to a host or to the router. */
type TableEntry = Omit<AddressBlock, "addresses"> | InnerRoute | "reserved" | "unassigned";

/**
 * Divides a prefix by the longest match in a router, and then in each router behind it. The blocks contain every
 * address, except for the first and last address of a network, the links between routers, and neighboring routers.
 *
 * @param isBehind decides whether the next hop of a route is behind the router; if not, the addresses are unassigned
 */
export function divideAddresses(
  location: RouterLocation,
  prefix: Prefix,
  isBehind: (next: DomainRouter, route: Prefix) => boolean,
): AddressBlock[] {
  const visit = (at: RouterLocation, outer: Prefix, within: Interval[], path: readonly RouterLocation[]) => {
    const narrow = (inner: Prefix) => (inner.length < outer.length ? outer : inner);
    const table = getTable(at, prefix.family);
    const classes = groupByKeys(
      within.flatMap((range) => table.divide(range)),
      ({ label }) => [label],
    );
    return [...classes].flatMap(([entry, addresses]): AddressBlock[] => {
      if (entry === "reserved") return [];
      if (entry === "unassigned") return [createUnassignedBlock(location, outer, addresses)];
      if ("role" in entry) {
        const own = narrow(entry.network.prefix);
        return [{ ...entry, network: { ...entry.network, prefix: own, key: formatPrefix(own) }, addresses }];
      }
      const route = narrow(entry.prefix);
      const behind = entry.routers
        .filter((next) => isBehind(next, route) && !path.some(({ owner }) => owner === next))
        .map((owner) => ({ ...at, owner }));
      return behind.length === 0
        ? [createUnassignedBlock(location, entry.routers.length === 0 ? route : outer, addresses)]
        : behind.flatMap((next) => visit(next, route, addresses, [...path, next]));
    });
  };
  return visit(location, clearHostBits({ ...prefix, length: 0 }), [encodePrefix(prefix)], [location]);
}

export function createUnassignedBlock(
  location: RouterLocation,
  prefix: Prefix,
  addresses: readonly Interval[],
): AddressBlock {
  return { role: "unassigned", network: createNetwork(location, prefix), port: undefined, addresses };
}

function createNetwork({ domain, zone, owner }: RouterLocation, prefix: Prefix): NetworkState {
  return { domain, zone, owner, prefix, key: formatPrefix(prefix), kind: "routed", services: [] };
}

const getTableCache = memoizeByIdentity((_: DomainState) => new Map<string, Partition<TableEntry>>());

function getTable(location: RouterLocation, family: 4 | 6): Partition<TableEntry> {
  const { domain, zone, owner } = location;
  return getOrCreate(getTableCache(domain), `${family} ${zone} ${owner?.router._uuid}`, () => {
    const entries = owner === null ? listPeerEntries(location) : listRouterEntries(domain, owner);
    const intervals = entries
      .filter(([prefix]) => prefix.family === family)
      .map(([prefix, label]) => ({ ...encodePrefix(prefix), label }));
    const margins = intervals
      .filter(({ first, last, label }) => typeof label === "object" && "role" in label && last - first > 1n)
      .flatMap(({ first, last }) => [first, last])
      .map((address) => ({ first: address, last: address, label: "reserved" as const }));
    return new Partition<TableEntry>([...margins, ...intervals], "unassigned");
  });
}

/** Among the entries for one prefix, the last one applies. */
type PrefixEntry = readonly [prefix: Prefix, entry: TableEntry];

function listPeerEntries(location: RouterLocation): PrefixEntry[] {
  const { deployment, domain } = location.domain;
  return listPeerNetworks(deployment, domain).flatMap((peer): PrefixEntry[] => {
    const prefix = peer.zone === location.zone ? parseNetwork(peer.key) : null;
    if (prefix === null) return [];
    const kind = isConnectedOrigin(peer.origin) ? "connected" : "routed";
    const network = { ...createNetwork(location, prefix), peer, kind } as const;
    return [[prefix, { role: "hosts", network, port: undefined }]];
  });
}

function listRouterEntries(domain: DomainState, owner: DomainRouter): PrefixEntry[] {
  const { zone, view, router } = owner;
  const ports = listRouterPorts(view, router);
  const parseAll = (texts: readonly string[]) => texts.flatMap((text) => parseNetwork(text) ?? []);
  const toEntry = (network: NetworkState, role: AddressBlock["role"] = "hosts"): PrefixEntry => [
    network.prefix,
    { role, network, port: getEdgeNetworks(view, router).get(network.key)?.port },
  ];
  const networks = listOwnNetworks(domain, owner);
  const reserved = parseAll([
    ...ports.flatMap((port) => port.networks),
    ...ports.flatMap((port) => listNeighborAddresses(view, port)),
    ...view.nb.NAT.follow(router.nat).flatMap(({ external_ip }) =>
      external_ip.includes("/") ? [] : external_ip,
    ),
  ]);
  return [
    ...networks
      .filter((network) => !isConnected(network))
      .map(
        (network): PrefixEntry =>
          isOnlyAdvertised(network) ? [network.prefix, "unassigned"] : toEntry(network),
      ),
    ...listInnerRoutes(domain, owner).map((route): PrefixEntry => [route.prefix, route]),
    ...reserved.map((prefix): PrefixEntry => [prefix, "reserved"]),
    ...networks.filter(isConnected).map((network) => toEntry(network)),
    ...listServices(domain, owner).map((service) => toEntry(service)),
    ...parseAll([...getRouterAddresses(view, router)]).map((prefix) =>
      toEntry(createNetwork({ domain, zone, owner }, prefix), "router"),
    ),
  ];
}

/** Lists the addresses of the router ports on the switch of a port, unless it is a transit switch. */
function listNeighborAddresses(view: ZoneView, port: LogicalRouterPort): string[] {
  const ls = isOnTransitSwitch(view, port) ? undefined : findAttachedSwitch(view, port);
  return (ls === undefined ? [] : listSwitchPorts(view, ls))
    .flatMap((link) => findPeerRouterPort(view, link)?.networks ?? [])
    .map((network) => network.replace(/\/.*/, ""));
}

export function listInnerRoutes(domain: DomainState, { zone, view, router }: DomainRouter): InnerRoute[] {
  const ports = listRouterPorts(view, router);
  const routes = new Map<string, { prefix: Prefix; routers: DomainRouter[] }>();
  for (const route of listOwnStaticRoutes(view, router)) {
    const prefix = parseRoutePrefix(route.ip_prefix);
    const nexthop = parseNexthop(route.nexthop);
    const port = findIntendedPort(view, ports, route);
    if (!matchesDestination(route.policy) || !prefix || !nexthop || isOnTransitSwitch(view, port)) continue;
    const next = view.nbIndexes.routerByPort.get(port && findAdjacentRouterPort(view, port, nexthop)?._uuid);
    if (port !== undefined && (next === undefined || TRANSIT_ROUTER_OPTION.has(next))) continue;
    const network = clearHostBits(prefix);
    const { routers } = getOrCreate(routes, formatPrefix(network), () => ({ prefix: network, routers: [] }));
    if (next !== undefined) routers.push(findDomainRouter(domain, { zone, view, router: next }));
  }
  return [...routes.values()];
}
