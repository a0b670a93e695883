/** Finds the ends of the paths in a group of routing domains, and sorts them into classes. */

import type { PathCause, PathNetwork } from "#analysis/paths/paths";
import { findIntendedPort, getEdgeNetworks } from "#analysis/routing/edge-networks";
import type { TraceService } from "#analysis/routing/packet";
import type { Fault } from "#core/model/diagnostics/faults";
import { isGatewayRouter } from "#core/model/gateways/chassis";
import type { RowRef } from "#core/model/index";
import {
  groupByKeys,
  hasGatewayChassis,
  joinKey,
  listLoadBalancers,
  listOwnStaticRoutes,
  listRouterPorts,
  memoizeByIdentity,
  networkKey,
  STATIC_ROUTES_BY_NETWORK,
} from "#core/model/index";
import {
  findAttachedSwitch,
  getRouterAddresses,
  isExternalPort,
  isOnPortNetwork,
} from "#core/model/routing/next-hops";
import { getTracedProtocol, matchesDestination, translatesOnlySource } from "#core/model/tables/enumerations";
import { isConnectedOrigin, isStaticOrigin } from "#core/model/tables/southbound-enumerations";
import { isOnTransitSwitch } from "#core/model/transit/transit-ports";
import { hasVmPort } from "#core/model/workloads/switch-ports";
import { hostKey } from "#core/net/port-addresses";
import type { Prefix } from "#core/net/prefix";
import {
  formatAddress,
  formatPrefix,
  formatSupernet,
  isHostPrefix,
  isLinkLocal,
  isLoopback,
  isMulticast,
  parseAddress,
  parseNetwork,
  prefixContains,
  prefixesOverlap,
} from "#core/net/prefix";
import { parseVip, parseVipPort } from "#core/net/vips";
import type { LogicalRouterPort, LogicalSwitch, LogicalSwitchPort } from "#core/schema/nb";
import { getOrCreate } from "#core/util/maps";
import { getDomainRows } from "#deployment/domains/domain-rows";
import type { PeerNetwork } from "#deployment/domains/peer-networks";
import { listPeerNetworks } from "#deployment/domains/peer-networks";
import { getTenantDomain, includesTenant, listMemberTenantPorts } from "#deployment/domains/tenant-domains";
import type { TenantPort } from "#deployment/domains/tenants";
import { hasSharedTransit } from "#deployment/domains/tenants";
import { findZoneByUuid } from "#deployment/ports/resolved-ports";
import { isLoaded, isPeer } from "#deployment/state/deployment-state";
import { encodeAddress } from "../packets/encoding.ts";
import type { Interval } from "../packets/packet-space.ts";
import { AddressSpace } from "./address-space.ts";
import type { DomainRouter, DomainState } from "./domains.ts";
import { listIgnoredDestinations } from "./ignored-routes.ts";
import type { TenantState } from "./linked-tenants.ts";
import { groupLinkedTenants } from "./linked-tenants.ts";
import { describePort } from "./port-traits.ts";
import type { ShadowedHost } from "./shadowed-hosts.ts";
import { listShadowedHosts } from "./shadowed-hosts.ts";

/** A network in one state of the deployment. */
export interface NetworkState {
  readonly domain: DomainState;
  readonly zone: string;
  /** null for a host, or if the zone was not read. */
  readonly owner: DomainRouter | null;
  /** Set for the kind `host`. */
  readonly host?: Host;
  readonly peer?: PeerNetwork;
  readonly prefix: Prefix;
  /** The canonical text of `prefix`. */
  readonly key: string;
  /**
   * - `connected`: a network of VMs. `isSource` decides at which networks paths start.
   * - `external`: a connected physical network.
   * - `routed`: the destination of a route that leaves OVN's routers, or of a route of a zone that was not read.
   * - `service`: a VIP or a DNAT address.
   * - `host`: an address of a VM, which is the source and the destination of layer 2 paths.
   */
  readonly kind: "connected" | "external" | "routed" | "service" | "host";
  /** The protocols and ports that a VIP accepts; empty if it accepts all. */
  readonly services: readonly TraceService[];
  /** Set for a VIP that has no backends. It takes its address from other networks, but is not an end of paths. */
  readonly isIdle?: boolean;
  /** Set if a fault has removed the link to the domain. It breaks all paths of the network. */
  readonly fault?: Fault;
}

/** The VM that is an end of layer 2 paths. */
export interface Host {
  readonly ls: LogicalSwitch;
  readonly port: LogicalSwitchPort;
  /** Equal for the addresses of one state that are on-link for each other. */
  readonly link: string;
  /** The port of the only router on the VM's subnet, which can be in another zone. */
  readonly gateway: LogicalRouterPort | undefined;
  /** Whether `gateway` is a transit router port of which every zone has its own copy. */
  readonly isRoutedInEveryZone: boolean;
}

/** A network with the zones that use the same prefix locally, so that they cannot route to this network. */
export interface LocatedNetwork extends NetworkState {
  readonly localZones: readonly string[];
  /** The VIPs of this address that have lost their last running backend since the earlier state of a comparison. */
  readonly stoppedVips?: readonly Vip[];
  /** Set if the network has lost its physical hosts since the earlier state of a comparison. */
  readonly lostUplink?: PathCause;
}

export interface Vip {
  /** The key in `Load_Balancer.vips`. */
  readonly text: string;
  /** null if the VIP accepts all protocols and ports. */
  readonly service: TraceService | null;
  readonly backends: readonly Prefix[];
  readonly loadBalancer: RowRef;
}

/** An end of paths, in all states of the deployment. */
export interface PathEnd {
  readonly network: PathNetwork;
  /** An entry is undefined if the network does not exist in that state. */
  readonly states: readonly (LocatedNetwork | undefined)[];
  /** The addresses that a host or a service can have, in ascending order. */
  readonly addresses: readonly Interval[];
  /** Equal for the ends that are attached alike, so that only the lookups of their addresses can distinguish them. */
  readonly traits: string;
  /** The VMs among `addresses` that are within a more specific network, by their encoded address. */
  readonly shadowed?: ReadonlyMap<bigint, readonly ShadowedHost[]>;
  /** The position of the network's group of linked tenants. Paths exist only within a group. Absent for a VM. */
  readonly tenantGroup?: number;
}

/** Lists the networks of a group of domains that have a host address. The list is empty if none can be a source. */
export function listNetworkEnds(domains: readonly DomainState[]): PathEnd[] {
  return groupLinkedTenants(domains).flatMap(listTenantEnds);
}

/**
 * Lists the ends of paths in one group of tenants. Each group has its own address space, so that equal or
 * nested prefixes of other tenants hide no addresses.
 */
function listTenantEnds(domains: readonly TenantState[], tenantGroup: number): PathEnd[] {
  const own = domains.map(listRouterNetworks);
  const isShared = domains.some(({ domain, routers }) => routers.length > 0 && domain.unreadZones.length > 0);
  if (!isShared && !own.flat().some(isSource)) return [];
  const space = new AddressSpace();
  const networks = new Map<string, (LocatedNetwork | undefined)[]>();
  const readZones = new Set(domains.flatMap(({ routers }) => routers.map(({ zone }) => zone)));
  for (const [i, domain] of domains.entries()) {
    const listed = listNetworks(domain, own[i] ?? [], space);
    const ofPeers = groupByKeys(listed, ({ zone, key, peer }) => (peer ? [joinKey(zone, key)] : []));
    for (const network of listed) {
      // Skip a network of an unread zone if the zone was read in another state. That state lists the same
      // network together with its router.
      if (network.owner === null && readZones.has(network.zone)) continue;
      const { zone, key, owner, peer } = network;
      // Identify a peer's network by its tenant only if the peer has the prefix more than once. The switch
      // may be shared in only one state, and the network would then not match across states.
      const tenant = ofPeers.get(joinKey(zone, key))?.length === 1 ? null : peer?.tenant?.tenantName;
      const states = getOrCreate(networks, joinKey(zone, owner?.key ?? tenant ?? "", key), () => []);
      states[domain.index] = Object.assign(network, { domain: domain.whole });
      space.setRole(key, "network");
    }
  }
  const earlier = domains.find(({ index }) => index === 0)?.deployment;
  const hosts = domains.flatMap((domain) => listShadowedHosts(domain, space, earlier));
  space.reassign(hosts);
  const shadowed = groupByKeys(hosts, ({ network }) => [network]);
  return [...networks.values()].flatMap((states) => {
    const latest = states.findLast((state) => state !== undefined);
    const addresses = latest === undefined ? [] : space.listHostAddresses(latest.key);
    if (latest === undefined || addresses.length === 0) return [];
    const network = { zone: latest.zone, router: latest.owner?.router.name ?? null, prefix: latest.key };
    return {
      network,
      states,
      addresses,
      traits: states.map((state) => state && describeAttachment(state)).join(),
      tenantGroup,
      ...(shadowed.has(latest.key) && {
        shadowed: groupByKeys(shadowed.get(latest.key) ?? [], ({ address }) => [encodeAddress(address)]),
      }),
    };
  });
}

/** Lists the networks of a group of tenants. Those without paths, such as filtered routes, are included. */
export function listKnownNetworks(domain: DomainState): NetworkState[] {
  const own = listRouterNetworks(domain);
  const others = listNetworks(domain, own, new AddressSpace());
  const services = domain.routers.flatMap((owner) => listServices(domain, owner));
  return [...new Set([...own, ...services, ...others.filter(({ kind }) => kind !== "service")])].filter(
    isRoutable,
  );
}

function listRouterNetworks(domain: DomainState): NetworkState[] {
  return [...domain.routers.flatMap((owner) => listOwnNetworks(domain, owner)), ...listLostNetworks(domain)];
}

/** Checks whether routers forward packets to a network. */
export function isRoutable({ prefix }: Pick<NetworkState, "prefix">): boolean {
  return !isLinkLocal(prefix) && !isLoopback(prefix) && !isMulticast(prefix);
}

/** Checks whether paths start at a network. IC-SB does not show which routes of a peer lead to VMs. */
export function isSource(network: NetworkState): boolean {
  const { kind, peer, prefix } = network;
  if (kind === "external") return hasRoutedVms(network);
  return kind === "connected" || kind === "host" || (peer !== undefined && prefix.length > 0);
}

/** Checks whether a physical network has VMs behind the router, as a tenant's VLAN does, instead of being its uplink. */
function hasRoutedVms({ owner, key }: NetworkState): boolean {
  if (owner === null) return false;
  const { view, router } = owner;
  const networks = getEdgeNetworks(view, router);
  const port = networks.get(key)?.port;
  if (port === undefined || hasGatewayChassis(port) || isGatewayRouter(router)) return false;
  if (["0.0.0.0/0", "::/0"].some((route) => networks.get(route)?.port === port)) return false;
  const ls = findAttachedSwitch(view, port);
  return ls !== undefined && hasVmPort(view, ls);
}

export function describeAttachment(network: NetworkState): string {
  const { owner, kind, key, peer, fault } = network;
  if (peer !== undefined) return peer.ports.map((port) => port.logical_port).join();
  // Each VIP or DNAT address needs its own trace, because it can accept other ports. So does the network of
  // each ignored route, because it has its own fault.
  if (kind === "service" || (kind === "routed" && fault !== undefined)) return key;
  const port = owner && getEdgeNetworks(owner.view, owner.router).get(key)?.port;
  const traits = owner && port ? describePort(owner.view, port) : "";
  return kind === "routed" && isOnlyAdvertised(network) ? `advertised ${traits}` : traits;
}

/**
 * Checks whether a network exists only to be advertised. Its route has the router's own address as the next hop, and
 * is a summary of the router's networks, or a host route such as Incus writes for a network forward.
 */
export function isOnlyAdvertised({ owner, prefix, key }: NetworkState): boolean {
  if (owner === null || prefix.length === 0) return false;
  const { view, router } = owner;
  const addresses = getRouterAddresses(view, router);
  const routes = STATIC_ROUTES_BY_NETWORK.find(view, router, key);
  if (!routes.some(({ nexthop }) => addresses.has(hostKey(nexthop) ?? ""))) return false;
  return (
    isHostPrefix(prefix) ||
    [...getEdgeNetworks(view, router)].some(
      ([other, otherNetwork]) => other !== key && prefixContains(prefix, otherNetwork.prefix),
    )
  );
}

/** Reserves the addresses that no host can have: those on transit links, and those for which a router answers. */
function reserveRouterAddresses({ view, router }: DomainRouter, space: AddressSpace): void {
  const ports = listRouterPorts(view, router);
  for (const network of ports.flatMap(({ networks }) => networks))
    for (const prefix of [network, network.replace(/\/.*/, "")]) space.setRole(prefix, "reserved");
  for (const { external_ip: text } of view.nb.NAT.follow(router.nat)) {
    const external = parseAddress(text);
    if (external !== null && ports.some((port) => isOnPortNetwork(port, external)))
      space.setRole(text, "reserved");
  }
}

/** Returns a function that checks whether a VIP is in a VM network of another zone, and takes the traffic of a host there. */
function createShadowTest(own: readonly NetworkState[]): (service: NetworkState) => boolean {
  const connected = own.filter(({ kind }) => kind === "connected");
  const byKey = groupByKeys(connected, ({ key }) => [key]);
  const lengths = [...new Set(connected.map(({ prefix }) => prefix.length))];
  return ({ zone, prefix }) =>
    lengths.some((length) =>
      byKey.get(formatSupernet(prefix, length))?.every((network) => network.zone !== zone),
    );
}

/** Lists the connected networks, and the other networks that are advertised or that another zone routes to. */
function listNetworks(
  domain: DomainState,
  own: readonly NetworkState[],
  space: AddressSpace,
): LocatedNetwork[] {
  for (const owner of [...domain.routers, ...domain.lostAttachments]) reserveRouterAddresses(owner, space);
  const external = own.filter(({ kind }) => kind === "external");
  const services = domain.routers.flatMap((owner) => listServices(domain, owner));
  const isShadowing = createShadowTest(own);
  for (const service of services) if (!isShadowing(service)) space.setRole(service.key, "reserved");
  for (const { key } of own) space.setRole(key, "local");
  // A floating IP or a VIP is reached through an uplink that the zones share, unless it has a route of its own.
  const internal = services.filter(({ zone, owner, prefix, key }) => {
    if (!external.some((network) => network.zone !== zone && prefixContains(network.prefix, prefix)))
      return true;
    return owner !== null && getEdgeNetworks(owner.view, owner.router).get(key)?.kind === "routed";
  });
  const isOffered = getOfferTest(domain);
  const ownKeys = new Set([...own, ...internal].map(({ key }) => key));
  const translated = domain.routers
    .flatMap(({ view, router }) => view.nb.NAT.follow(router.nat))
    .flatMap(({ external_ip }) => parseVip(external_ip) ?? [])
    .map((prefix) => ({ prefix }));
  const connected = own.filter(isConnected);
  const ofPeers = listPeerNetworks(domain.deployment, domain.domain).flatMap((peer): NetworkState[] => {
    const { zone, key, origin } = peer;
    const prefix = parseNetwork(key);
    const kind = isConnectedOrigin(origin) ? "connected" : "routed";
    // A peer can advertise its route back to a network of the configured zones, or to the range of their VIPs.
    if (prefix === null || (kind === "routed" && ownKeys.has(key))) return [];
    const isCovered = (network: { prefix: Prefix }) => prefixContains(prefix, network.prefix);
    const leadsBack =
      isStaticOrigin(origin) &&
      prefix.length > 0 &&
      (services.some(isCovered) || translated.some(isCovered)) &&
      !connected.some(isCovered);
    if (leadsBack) space.setRole(key, "reserved");
    return leadsBack ? [] : [{ domain, zone, owner: null, peer, prefix, key, kind, services: [] }];
  });
  const byPrefix = groupByKeys([...own, ...internal, ...ofPeers], ({ key }) => [key]);
  // Reserve each NAT address that is in no known network, so that it is not mistaken for a host behind a
  // default route.
  const lengths = [...new Set([...own, ...ofPeers].flatMap(({ prefix }) => prefix.length || []))];
  for (const { prefix } of translated)
    if (!lengths.some((length) => byPrefix.has(formatSupernet(prefix, length))))
      space.setRole(formatPrefix(prefix), "reserved");
  // A VIP without backends is not an endpoint, and neither is its router's host route to that VIP.
  const idle = groupByKeys(services, ({ isIdle, key }) => (isIdle ? [key] : []));
  return [...own, ...internal, ...listIgnoredNetworks(domain, [...own, ...services])]
    .filter(({ owner, key }) => !idle.get(key)?.some((service) => service.owner === owner))
    .filter((network) => isConnected(network) || isOffered(network))
    .concat(ofPeers, listUnreadNetworks(domain))
    .filter(isRoutable)
    .map((network) => {
      // A route to another zone's connected network is a diversion, not a network of its own.
      const local = byPrefix
        .get(network.key)
        ?.filter((other) => other.zone !== network.zone && (isConnected(other) || !isConnected(network)))
        .filter((other) => isOfRelatedTenant(network, other));
      const localZones = local === undefined ? [] : [...new Set(local.map(({ zone }) => zone))].sort();
      return Object.assign(network, { localZones });
    });
}

/**
 * Checks whether the tenants of two networks are meant to exchange routes. The result is also true if either
 * network has no port on a shared transit.
 */
export function isOfRelatedTenant(network: NetworkState, other: NetworkState): boolean {
  const visible = listTenantDomains(network);
  if (visible.length === 0) return true;
  const others = listTenantPorts(other);
  return others.length === 0 || visible.some((domain) => others.some((port) => includesTenant(domain, port)));
}

const listTenantDomains = memoizeByIdentity((network: NetworkState) => {
  const { deployment, domain } = network.domain;
  if (!hasSharedTransit(deployment, domain)) return [];
  return listTenantPorts(network).map(({ tenant }) => getTenantDomain(deployment, tenant));
});

/**
 * Lists the ports through which a network reaches the shared transits. Cached, because the tenants of a hub often have
 * equal prefixes, which are compared in pairs.
 */
export const listTenantPorts = memoizeByIdentity(
  ({ domain: { deployment }, zone, owner, peer }: NetworkState): readonly TenantPort[] => {
    if (owner === null) return peer?.tenant ? [peer.tenant] : [];
    return listMemberTenantPorts(deployment, { kind: "router", zone, uuid: owner.router._uuid });
  },
);

/** Checks whether a network is on a port of its router. */
export function isConnected({ kind }: NetworkState): boolean {
  return kind === "connected" || kind === "external";
}

export function listOwnNetworks(domain: DomainState, owner: DomainRouter): NetworkState[] {
  const { zone, view, router } = owner;
  const addresses = getRouterAddresses(view, router);
  // A port with a host prefix, such as a loopback address, has no address for a host.
  const networks = [...getEdgeNetworks(view, router)].filter(
    ([, { prefix }]) => !(isHostPrefix(prefix) && addresses.has(formatAddress(prefix))),
  );
  return networks.map(([key, { kind, prefix, port }]) => ({
    domain,
    zone,
    owner,
    prefix,
    key,
    kind: kind === "connected" && isExternalPort(view, port) ? "external" : kind,
    services: [],
  }));
}

/**
 * Lists the networks behind the routes that ovn-northd ignores. A route that overlaps a known network is a
 * diversion or a summary, and defines no network. The list is empty if a zone was not read, because that zone
 * may have an overlapping network.
 */
function listIgnoredNetworks(domain: DomainState, known: readonly NetworkState[]): NetworkState[] {
  if (domain.domain.unreadZones.length > 0) return [];
  return domain.routers.flatMap((owner) =>
    listIgnoredDestinations(domain, owner)
      .filter(
        (destination) =>
          !known.some(({ prefix }) => prefix.length > 0 && prefixesOverlap(prefix, destination.prefix)),
      )
      .map((destination) => ({
        ...destination,
        domain,
        zone: owner.zone,
        owner,
        kind: "routed",
        services: [],
      })),
  );
}

function listLostNetworks(domain: DomainState): NetworkState[] {
  return domain.lostAttachments.flatMap((owner): NetworkState[] => {
    const { zone, fault, networks } = owner;
    if (networks === undefined)
      return listOwnNetworks(domain, owner).flatMap((network) =>
        network.kind === "connected" ? { ...network, fault } : [],
      );
    return networks
      .flatMap((text) => parseNetwork(text) ?? [])
      .map((prefix) => ({
        domain,
        zone,
        owner,
        prefix,
        key: formatPrefix(prefix),
        kind: "connected",
        services: [],
        fault,
      }));
  });
}

/** Groups the VIPs and the NAT rules of a router by their address, as a canonical prefix. */
export function groupServiceAddresses({ view, router }: Pick<DomainRouter, "view" | "router">) {
  const vips = listLoadBalancers(view, router).flatMap((loadBalancer) =>
    [...loadBalancer.vips].map(([vip, backends]) => ({
      text: vip,
      port: parseVipPort(vip),
      protocol: getTracedProtocol(loadBalancer.protocol),
      isIdle: backends.trim() === "",
      loadBalancer,
    })),
  );
  const translated = view.nb.NAT.follow(router.nat).map(({ type, external_ip: text }) => ({
    text,
    port: null,
    protocol: translatesOnlySource(type) ? null : ("tcp" as const),
    isIdle: false,
    loadBalancer: null,
  }));
  const byAddress = groupByKeys([...vips, ...translated], ({ text }) => {
    const prefix = parseVip(text);
    return prefix === null ? [] : [formatPrefix(prefix)];
  });
  // A router answers for its own addresses, whether or not it also translates them.
  for (const { networks } of listRouterPorts(view, router))
    for (const network of networks) byAddress.delete(networkKey(network.replace(/\/.*/, "")));
  return byAddress;
}

export function listServices(domain: DomainState, owner: DomainRouter): NetworkState[] {
  const { zone } = owner;
  return [...groupServiceAddresses(owner)].flatMap(([key, entries]): NetworkState[] => {
    const prefix = parseNetwork(key);
    const traceable = entries.filter(({ protocol }) => protocol !== null);
    if (prefix === null || traceable.length === 0) return [];
    const usable = traceable.filter(({ isIdle }) => !isIdle);
    const services = usable.flatMap(({ port, protocol }): TraceService[] =>
      port === null || protocol === null ? [] : [{ protocol, port }],
    );
    return [
      {
        domain,
        zone,
        owner,
        prefix,
        key,
        kind: "service",
        services: services.length < usable.length ? [] : services,
        isIdle: usable.length === 0,
      },
    ];
  });
}

/** The canonical prefixes that each zone advertises in a domain. */
type AdvertisedPrefixes = ReadonlyMap<string, ReadonlySet<string>>;

const groupAdvertisedPrefixes = memoizeByIdentity(
  ({ deployment, domain }: DomainState): AdvertisedPrefixes => {
    const routes = getDomainRows(deployment, [domain]).listRoutes();
    return new Map(
      [...groupByKeys(routes, (route) => [route.availability_zone])].flatMap(([uuid, own]) => {
        const zone = findZoneByUuid(deployment, uuid);
        return zone === undefined
          ? []
          : [[zone.name, new Set(own.map((route) => networkKey(route.ip_prefix)))]];
      }),
    );
  },
);

/** Lists the advertised routes of the configured zones that were not read. */
function listUnreadNetworks(domain: DomainState): NetworkState[] {
  const advertised = groupAdvertisedPrefixes(domain);
  const networks: NetworkState[] = [];
  for (const zone of domain.deployment.zones.values())
    for (const key of !isLoaded(zone) && !isPeer(zone) ? (advertised.get(zone.name) ?? []) : []) {
      const prefix = parseNetwork(key);
      if (prefix !== null)
        networks.push({ domain, zone: zone.name, owner: null, prefix, key, kind: "routed", services: [] });
    }
  return networks;
}

/**
 * Returns a test for whether other zones are meant to reach a network. That is so if the network is within a
 * route that its zone advertises, or within another zone's static route over a transit switch.
 *
 * A default route does not cover more specific networks here. For example, 10.0.0.0/8 covers 10.0.1.0/24, but
 * 0.0.0.0/0 covers only itself.
 */
export const getOfferTest = memoizeByIdentity((domain: DomainState) => {
  const advertised = groupAdvertisedPrefixes(domain);
  const routed = groupByKeys(
    domain.routers.flatMap(({ zone, view, router }) =>
      listOwnStaticRoutes(view, router)
        .filter((route) =>
          isOnTransitSwitch(view, findIntendedPort(view, listRouterPorts(view, router), route)),
        )
        .map((route) => ({ zone, route })),
    ),
    ({ route }) => (matchesDestination(route.policy) ? [networkKey(route.ip_prefix)] : []),
  );
  return ({ zone, prefix }: Pick<NetworkState, "zone" | "prefix">): boolean => {
    for (let { length } = prefix; length >= Math.min(prefix.length, 1); length--) {
      const key = formatSupernet(prefix, length);
      if (advertised.get(zone)?.has(key) || routed.get(key)?.some((route) => route.zone !== zone))
        return true;
    }
    return false;
  };
});
