/** Chooses the hosts on the networks of a router and of its neighbors, between which `router-flows.ts` lists flows. */

import type { EdgeNetwork } from "#analysis/routing/edge-networks";
import { findEdgeNetwork, getEdgeNetworks } from "#analysis/routing/edge-networks";
import { listProbeAddresses } from "#analysis/routing/transit-routes";
import { getChassisClass, indexLoadBalancers, listHostChassis } from "#analysis/trace/index";
import { findRedirectChassis } from "#core/model/gateways/chassis";
import type { ZoneView } from "#core/model/index";
import { hasGatewayChassis, memoizePerPass } from "#core/model/index";
import { findAttachedSwitch, getRouterAddresses } from "#core/model/routing/next-hops";
import { findPeerRouterPort, listSwitchPorts } from "#core/model/workloads/switch-ports";
import { hostKeys } from "#core/net/port-addresses";
import type { Address, Prefix } from "#core/net/prefix";
import { formatAddress, isLinkLocal, prefixContains } from "#core/net/prefix";
import type { LogicalRouter, LogicalRouterPort, LogicalSwitch } from "#core/schema/nb";
import { groupByKeys, selectDistinct } from "#core/util/group-by";
import { compareNatural } from "#core/util/natural-order";

/** A host, a NAT address or a VIP. It has no rows, so that it can be located in another state. */
export interface FlowEnd {
  /** The UUID of the router that leads to the address. */
  readonly router: string;
  readonly address: Address;
  /** The network or address, for messages. */
  readonly label: string;
  /** Set for a NAT address or a VIP, which belongs to the router even if it lies in one of its networks. */
  readonly isAtRouter?: true;
}

/** One host that stands for its network. */
export interface Host extends FlowEnd {
  readonly port: LogicalRouterPort;
  /** Equal for the hosts that a router's gateway ports affect alike. */
  readonly hostClass: string;
}

/** Returns one host on each of a router's networks, in a stable order. */
export function listHosts(view: ZoneView, router: LogicalRouter): Host[] {
  return [...getEdgeNetworks(view, router)]
    .sort(([left], [right]) => compareNatural(left, right))
    .flatMap(([label, network]) => {
      const address = findHostAddress(view, router, network);
      if (address === undefined) return [];
      const { port, kind } = network;
      const ls = findAttachedSwitch(view, port);
      const chassis = ls === undefined ? [] : listHostChassis(view, ls);
      const traits = [
        kind,
        address.family,
        hasGatewayChassis(port) ? port.name : [...port.options],
        chassis.map((row) => row && getChassisClass(view, row)),
      ];
      return { router: router._uuid, address, label, port, hostClass: JSON.stringify(traits) };
    });
}

/** A default route stands for the Internet, and its own first address is not a valid source. */
const INTERNET_PREFIXES: Readonly<Record<4 | 6, Prefix>> = {
  4: { family: 4, words: [0xc0000200], length: 24 },
  6: { family: 6, words: [0x20010db8, 0xffff0000, 0, 0], length: 48 },
};

function findHostAddress(view: ZoneView, router: LogicalRouter, network: EdgeNetwork): Address | undefined {
  const { prefix } = network;
  if (isLinkLocal(prefix) && prefix.family === 6) return undefined;
  const preferred = prefix.length === 0 ? listProbeAddresses(INTERNET_PREFIXES[prefix.family]) : [];
  return [...preferred, ...listProbeAddresses(prefix)].find(
    (address) =>
      findEdgeNetwork(view, router, address)?.prefix.length === prefix.length &&
      !isRouterOwned(view, router, address),
  );
}

/** Checks whether an address belongs to the router itself, to one of its NAT rules or to one of its VIPs. */
function isRouterOwned(view: ZoneView, router: LogicalRouter, address: Address): boolean {
  const key = formatAddress(address);
  return (
    getRouterAddresses(view, router).has(key) ||
    indexLoadBalancers(view, router).vips.has(key) ||
    getNatAddresses(view, router).has(key)
  );
}

const getNatAddresses = memoizePerPass(
  (view: ZoneView, router: LogicalRouter) =>
    new Set(hostKeys(view.nb.NAT.follow(router.nat).map(({ external_ip: address }) => address))),
);

/** Returns an address to which a NAT rule applies, on one of the router's networks. */
export function listInsideAddresses(
  view: ZoneView,
  router: LogicalRouter,
  logical: Prefix,
  hosts: readonly Host[],
) {
  const candidates = listProbeAddresses(logical).filter((address) => {
    const network = findEdgeNetwork(view, router, address);
    return network !== undefined && !hasGatewayChassis(network.port) && !isRouterOwned(view, router, address);
  });
  if (candidates.length > 0) return candidates.slice(0, 1);
  const host = hosts.find(
    ({ port, address }) => !hasGatewayChassis(port) && prefixContains(logical, address),
  );
  return host === undefined ? [] : [host.address];
}

/** Selects the hosts that stand for the others as the far end of a flow. */
export function selectPartners(hosts: readonly Host[]): Host[] {
  return selectExamples(hosts, ({ hostClass }) => hostClass);
}

/** Keeps two members of each class. A host cannot be its own partner, and one rule may already be broken. */
export function selectExamples<T>(items: readonly T[], getTraits: (item: T) => unknown): T[] {
  const byClass = groupByKeys(items, (item) => [JSON.stringify(getTraits(item))]);
  return [...byClass.values()].flatMap((members) => members.slice(0, 2));
}

/** Selects the partners behind the routers at the other end of a port's link, or on its switch. */
export function listNeighborHosts(view: ZoneView, port: LogicalRouterPort): readonly Host[] {
  const ls = findAttachedSwitch(view, port);
  const peer = view.nbIndexes.routerPortByName.get(port.peer);
  return ls === undefined ? selectPartners(listHostsBehind(view, peer)) : listHostsBehindSwitch(view, ls);
}

/** All routers of a zone can share the switch of their uplinks. */
const listHostsBehindSwitch = memoizePerPass((view: ZoneView, ls: LogicalSwitch) =>
  selectPartners(
    listSwitchPorts(view, ls)
      .flatMap((link) => findPeerRouterPort(view, link) ?? [])
      .sort((left, right) => compareNatural(left.name, right.name))
      .flatMap((port) => listHostsBehind(view, port)),
  ),
);

/** Returns one host of each class that reaches a switch or link through a router port. */
function listHostsBehind(view: ZoneView, port: LogicalRouterPort | undefined): Host[] {
  const router = port && view.nbIndexes.routerByPort.get(port._uuid);
  if (port === undefined || router === undefined) return [];
  const place = JSON.stringify([findRedirectChassis(view, port.name)?.name, router.nat.length > 0]);
  const hosts = listHosts(view, router).filter((host) => host.port !== port);
  return selectDistinct(hosts, ({ hostClass }) => hostClass).map((host) => ({
    ...host,
    hostClass: place + host.hostClass,
  }));
}
