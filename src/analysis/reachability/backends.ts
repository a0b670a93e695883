/**
 * Finds the VIPs that lose packets because a backend in another zone is unreachable. The paths between zones do not
 * show this loss, because the client and the VIP can be in one zone.
 */

import type { RowRef } from "#core/model/index";
import { listLoadBalancers, memoizeByIdentity } from "#core/model/index";
import { findAttachedSwitch } from "#core/model/next-hops";
import type { Address, Prefix } from "#core/net/prefix";
import { formatAddress, formatSupernet } from "#core/net/prefix";
import { parseVip, parseVipPort } from "#core/net/vips";
import type { LoadBalancer } from "#core/schema/nb";
import { groupByKeys } from "#core/util/group-by";
import { reportProgress } from "#core/util/progress";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { withMemoization } from "#deployment/state/deployment-state";
import { FAULT_CATALOG } from "../faults/catalog.ts";
import type { PacketPath, TraceObstacle, TraceService } from "../trace/index.ts";
import { tracePacket } from "../trace/index.ts";
import { splitBackends } from "../trace/load-balancers.ts";
import { createNetworkEndpoint, getEdgeNetworks } from "../trace/network-endpoints.ts";
import type { DomainRouter, DomainState } from "./domains.ts";
import { groupDomains } from "./domains.ts";
import type { LocatedNetwork } from "./networks.ts";
import { isConnected, listNetworkEnds } from "./networks.ts";
import { decodeAddress } from "./packets/encoding.ts";

/** The loss of the packets between the clients on one network and one backend. */
export interface BackendLoss {
  /** The zone of the load balancer. */
  readonly zone: string;
  readonly loadBalancer: RowRef;
  /** The key in `Load_Balancer.vips`. */
  readonly vip: string;
  /** The address of the backend. */
  readonly backend: string;
  /** null if no known network has the backend, as after a peer has withdrawn its routes. */
  readonly backendZone: string | null;
  readonly direction: "requests" | "replies";
  readonly obstacle: TraceObstacle;
  /** The arguments of the `ovn-icctl trace` command that reproduces the loss. */
  readonly trace: readonly string[];
}

/** A host that stands for all hosts on its network. */
interface Client {
  readonly network: LocatedNetwork;
  readonly owner: DomainRouter;
  readonly address: Address;
}

interface Vip {
  readonly text: string;
  readonly address: Prefix;
  readonly service: TraceService | null;
}

/** Returns the networks with the longest prefix that contains an address. */
type NetworkLookup<T> = (address: Address) => readonly T[];

/** Traces one request from each network to each VIP that has a backend outside of its own zone. */
export const findBackendLosses = memoizeByIdentity((state: DeploymentState): BackendLoss[] => {
  const deployment = state.withOptionalIc();
  return withMemoization(deployment, () => groupDomains([deployment]).flat().flatMap(findDomainLosses));
});

function findDomainLosses(domain: DomainState): BackendLoss[] {
  return [...groupByKeys(domain.routers, ({ zone }) => [zone])].flatMap(([zone, routers]) => {
    const ofRouters = new Set(routers.flatMap(({ view, router }) => listLoadBalancers(view, router)));
    const own = routers.flatMap((owner) =>
      [...getEdgeNetworks(owner.view, owner.router)].flatMap(([key, { kind, prefix }]) =>
        kind === "connected" ? { key, prefix, loadBalancers: listSwitchLoadBalancers(owner, key) } : [],
      ),
    );
    const findOwn = createNetworkLookup(own);
    const all = new Set([...ofRouters, ...own.flatMap(({ loadBalancers }) => loadBalancers)]);
    return [...all].flatMap((loadBalancer) =>
      selectVips(domain, loadBalancer, (backend) => findOwn(backend).length === 0).flatMap((vip) =>
        selectClients(domain, zone, vip)
          .filter(
            ({ owner, network }) =>
              ofRouters.has(loadBalancer) ||
              listSwitchLoadBalancers(owner, network.key).includes(loadBalancer),
          )
          .flatMap((client) => traceVip(client, zone, loadBalancer, vip)),
      ),
    );
  });
}

function listSwitchLoadBalancers({ view, router }: DomainRouter, network: string): LoadBalancer[] {
  const port = getEdgeNetworks(view, router).get(network)?.port;
  const ls = port && findAttachedSwitch(view, port);
  return ls === undefined ? [] : listLoadBalancers(view, ls);
}

function createNetworkLookup<T extends Pick<LocatedNetwork, "key" | "prefix">>(
  networks: readonly T[],
): NetworkLookup<T> {
  const byKey = groupByKeys(networks, ({ key }) => [key]);
  const lengths = [...new Set(networks.map(({ prefix }) => prefix.length))].sort((a, b) => b - a);
  return (address) =>
    lengths.map((length) => byKey.get(formatSupernet(address, length))).find((found) => found) ?? [];
}

const getDomainHosts = memoizeByIdentity((domain: DomainState) => {
  const ends = listNetworkEnds([domain]).flatMap(({ states: [network], addresses: [range] }) =>
    network && range && isConnected(network) ? { network, first: range.first } : [],
  );
  const clients = ends.flatMap(({ network, first }): Client[] => {
    const { owner, prefix } = network;
    return owner === null ? [] : [{ network, owner, address: decodeAddress(prefix.family, first) }];
  });
  // A physical network can also be reached through an uplink.
  const internal = ends.flatMap(({ network }) => (network.kind === "connected" ? network : []));
  return { clients, findNetworks: createNetworkLookup(internal) };
});

/** Lists the VIPs that have a remote backend. One VIP stands for all whose remote backends are on the same networks. */
function selectVips(
  domain: DomainState,
  { vips, protocol }: LoadBalancer,
  isRemote: (backend: Address) => boolean,
): Vip[] {
  if (protocol === "sctp") return [];
  const byNetworks = new Map<string, Vip>();
  for (const [text, backends] of vips) {
    const [address, port] = [parseVip(text), parseVipPort(text)];
    const networks = splitBackends(backends)
      .flatMap((backend) => parseVip(backend) ?? [])
      .filter(isRemote)
      .map((backend) => getDomainHosts(domain).findNetworks(backend)[0]?.key ?? formatAddress(backend));
    if (address === null || networks.length === 0) continue;
    const service = port === null ? null : ({ protocol: protocol === "udp" ? "udp" : "tcp", port } as const);
    byNetworks.set([...new Set(networks)].sort().join(), { text, address, service });
  }
  return [...byNetworks.values()];
}

/** Selects the clients in a VIP's zone, or those of the other zones if it has none. */
function selectClients(domain: DomainState, zone: string, vip: Vip): Client[] {
  const all = getDomainHosts(domain).clients.filter(({ address }) => address.family === vip.address.family);
  const local = all.filter(({ owner }) => owner.zone === zone);
  return local.length > 0 ? local : all;
}

function traceVip(client: Client, zone: string, { _uuid }: LoadBalancer, vip: Vip): BackendLoss[] {
  reportProgress();
  const { network, owner, address } = client;
  const locate = (host: Address) => createNetworkEndpoint(owner.zone, owner.view, owner.router, host);
  const traced = tracePacket(network.domain.deployment, locate(address), locate(vip.address), vip.service);
  if (traced === null) return [];
  const trace = [
    `${owner.zone}/${formatAddress(address)}%${owner.record}`,
    formatAddress(vip.address),
    ...(vip.service === null ? [] : [`--${vip.service.protocol}=${vip.service.port}`]),
  ];
  // Other zones are not expected to have a route to a physical network, or to a prefix that they use themselves.
  const expectsReplies =
    owner.zone === zone && network.kind === "connected" && network.localZones.length === 0;
  return traced.forward.paths.flatMap((request): BackendLoss[] => {
    const position = request.steps.findIndex(
      ({ kind, row }) => kind === "load-balancer" && row.uuid === _uuid,
    );
    const step = request.steps[position];
    const backend = step?.kind === "load-balancer" ? parseVip(step.to) : null;
    if (step === undefined || backend === null) return [];
    const zones = getDomainHosts(network.domain)
      .findNetworks(backend)
      .map((one) => one.zone);
    if (zones.includes(zone)) return [];
    const [backendZone = null] = zones;
    const common = {
      zone,
      loadBalancer: step.row,
      vip: vip.text,
      backend: formatAddress(backend),
      backendZone,
      trace,
    };
    const obstacle = findLoss(request, backendZone !== null);
    if (obstacle !== undefined)
      return obstacle.after > position ? [{ ...common, direction: "requests", obstacle }] : [];
    if (!expectsReplies || request.verdict === "unreachable") return [];
    return traced.return.paths
      .filter(({ steps: [first] }) => first?.zone === backendZone)
      .flatMap((reply) => findLoss(reply, true) ?? [])
      .map((obstacle) => ({ ...common, direction: "replies", obstacle }));
  });
}

/**
 * Returns the obstacle that loses a packet, unless an ACL or a policy drops the packet on purpose.
 *
 * @param isInOtherZone whether the destination is known to be in another zone, so that a default route cannot lead to it
 */
function findLoss({ obstacles }: PacketPath, isInOtherZone: boolean): TraceObstacle | undefined {
  const lacksRoute = ({ cause }: TraceObstacle) => cause === "no-route" || cause === "discard-route";
  const first = obstacles.find((one) => one.certain || (isInOtherZone && lacksRoute(one)));
  if (first === undefined || lacksRoute(first)) return first;
  return isInOtherZone && FAULT_CATALOG[first.cause].verdict !== "blocked" ? first : undefined;
}
