/**
 * Finds the VIPs that lose packets because a backend in another zone is unreachable. The paths between zones do not
 * show this loss, because the client and the VIP can be in one zone.
 */

import type { Fault } from "#core/model/diagnostics/faults";
import type { RowRef } from "#core/model/index";
import { listLoadBalancers, loadBalancerRef, memoizeByIdentity } from "#core/model/index";
import { findAttachedSwitch } from "#core/model/routing/next-hops";
import { getTracedProtocol } from "#core/model/tables/enumerations";
import type { Address, Prefix } from "#core/net/prefix";
import { formatAddress } from "#core/net/prefix";
import { parseVip, parseVipPort, splitBackends } from "#core/net/vips";
import type { LoadBalancer } from "#core/schema/nb";
import { groupByKeys } from "#core/util/group-by";
import { getOrCreate } from "#core/util/maps";
import { reportProgress } from "#core/util/progress";
import { listTransits } from "#deployment/domains/routing-domains";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { withMemoization } from "#deployment/state/deployment-state";
import { omitIgnoredOptions } from "#deployment/state/ignored-options";
import { FAULT_CATALOG } from "../faults/catalog.ts";
import { getEdgeNetworks } from "../routing/edge-networks.ts";
import type { TraceService } from "../routing/packet.ts";
import type { PacketPath, TraceObstacle } from "../trace/index.ts";
import { createNetworkEndpoint, listUnprobedBackends, tracePacket } from "../trace/index.ts";
import type { DomainRouter, DomainState } from "./ends/domains.ts";
import { groupDomains } from "./ends/domains.ts";
import { createNetworkLookup } from "./ends/network-lookup.ts";
import type { LocatedNetwork } from "./ends/networks.ts";
import { isConnected, listNetworkEnds } from "./ends/networks.ts";
import { decodeAddress } from "./packets/encoding.ts";

/** The loss of the packets between one backend and the clients on one network, or its health check. */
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
  readonly direction: "requests" | "replies" | "probes";
  readonly obstacle: Fault;
  /** The arguments of the `ovn-icctl trace` command that reproduces the loss. Probes cannot be traced. */
  readonly trace?: readonly string[];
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
  /** The networks of the remote backends, sorted. */
  readonly networks: readonly string[];
}

/** The result of the requests from one client to one VIP. */
interface VipTrace {
  readonly losses: readonly BackendLoss[];
  /** Equal for the clients of one router that have the same losses. null if the trace is inconclusive. */
  readonly outcome: string | null;
}

/** The transit switches and routers of the domains that a change can affect, by simulated state. */
const changedTransits = new WeakMap<DeploymentState, ReadonlySet<string>>();

/** Restricts `findBackendLosses` for the states before and after a change. Other domains have the same losses in both. */
export function restrictBackendLosses(
  states: readonly DeploymentState[],
  changed: readonly DomainState[],
): void {
  const transits = new Set(changed.flatMap(({ domain }) => listTransits(domain)));
  // The checks examine a state without its ignored options.
  for (const state of states) changedTransits.set(omitIgnoredOptions(state), transits);
}

/** Traces the requests to each VIP that has a backend outside of its own zone. */
export const findBackendLosses = memoizeByIdentity((state: DeploymentState): BackendLoss[] => {
  const deployment = state.withOptionalIc();
  const changed = changedTransits.get(state);
  const isSelected = ({ domain }: DomainState) =>
    !changed || listTransits(domain).some((name) => changed.has(name));
  return withMemoization(deployment, () =>
    groupDomains([deployment]).flat().filter(isSelected).flatMap(findDomainLosses),
  );
});

function findDomainLosses(domain: DomainState): BackendLoss[] {
  if (domain.routers.every(({ view }) => view.nb.Load_Balancer.size === 0)) return [];
  return [...groupByKeys(domain.routers, ({ zone }) => [zone])].flatMap(([zone, routers]) => {
    const ofRouters = new Set(routers.flatMap(({ view, router }) => listLoadBalancers(view, router)));
    const own = routers.flatMap((owner) =>
      [...getEdgeNetworks(owner.view, owner.router)].flatMap(([key, { kind, prefix }]) =>
        kind === "connected" ? { key, prefix, loadBalancers: listSwitchLoadBalancers(owner, key) } : [],
      ),
    );
    const findOwn = createNetworkLookup(own);
    const all = new Set([...ofRouters, ...own.flatMap(({ loadBalancers }) => loadBalancers)]);
    const outcomesByKind = new Map<string, Map<Client, string>>();
    const traced = [...all].flatMap((loadBalancer) =>
      selectVips(domain, loadBalancer, (backend) => findOwn(backend).length === 0).flatMap((vip) => {
        const isOnRouter = ofRouters.has(loadBalancer);
        const clients = selectClients(domain, zone, vip).filter(
          (client) => isOnRouter || getClientLoadBalancers(client).has(loadBalancer),
        );
        const kind = JSON.stringify([
          isOnRouter,
          vip.networks,
          vip.service?.protocol,
          [...loadBalancer.options],
        ]);
        const outcomes = getOrCreate(outcomesByKind, kind, () => new Map<Client, string>());
        return traceClients(clients, outcomes, (client) => traceVip(client, zone, loadBalancer, vip));
      }),
    );
    return [
      ...traced,
      ...[...all].flatMap((loadBalancer) => [...findProbeLosses(domain, zone, loadBalancer)]),
    ];
  });
}

/** Finds the backends in other zones that have no service monitor. OVN never selects them, so no trace leads there. */
function* findProbeLosses(domain: DomainState, zone: string, row: LoadBalancer): Iterable<BackendLoss> {
  const view = domain.deployment.loadedZones.get(zone)?.view;
  if (view === undefined) return;
  for (const vip of row.vips.keys())
    for (const address of listUnprobedBackends(view, row, vip).flatMap((text) => parseVip(text) ?? [])) {
      const networks = getDomainHosts(domain).findNetworks(address);
      const backendZone = networks[0]?.zone;
      if (backendZone === undefined || networks.some((network) => network.zone === zone)) continue;
      const loadBalancer = loadBalancerRef(row);
      const backend = formatAddress(address);
      const text = `it has no service monitor and gets no traffic; ip_port_mappings must map it to PORT:SOURCE_IP:${backendZone}`;
      const obstacle: Fault = { cause: "no-backend", zone, text };
      yield { zone, loadBalancer, vip, backend, backendZone, direction: "probes", obstacle };
    }
}

/**
 * Traces the requests from the clients to one VIP.
 *
 * Clients that had the same outcome with a similar VIP are assumed to behave alike. If one of them has that
 * outcome again, the others are skipped. N networks and M VIPs therefore usually need N + M traces.
 *
 * @param outcomes the last outcome of each client with a similar VIP; updated by this function
 */
function traceClients(
  clients: readonly Client[],
  outcomes: Map<Client, string>,
  trace: (client: Client) => VipTrace,
): BackendLoss[] {
  const seen = new Set<string | undefined>();
  return clients.flatMap((client) => {
    if (seen.has(outcomes.get(client))) return [];
    const { losses, outcome } = trace(client);
    if (outcome !== null) {
      outcomes.set(client, outcome);
      seen.add(outcome);
    }
    return losses;
  });
}

const getClientLoadBalancers = memoizeByIdentity(
  ({ owner, network }: Client) => new Set(listSwitchLoadBalancers(owner, network.key)),
);

function listSwitchLoadBalancers({ view, router }: DomainRouter, network: string): LoadBalancer[] {
  const port = getEdgeNetworks(view, router).get(network)?.port;
  const ls = port && findAttachedSwitch(view, port);
  return ls === undefined ? [] : listLoadBalancers(view, ls);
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
  const traced = getTracedProtocol(protocol);
  if (traced === null) return [];
  const byNetworks = new Map<string, Vip>();
  for (const [text, backends] of vips) {
    const address = parseVip(text);
    const port = parseVipPort(text);
    const remote = splitBackends(backends)
      .flatMap((backend) => parseVip(backend) ?? [])
      .filter(isRemote);
    const networks = [...new Set(remote.map((backend) => getBackendNetwork(domain, backend)))].sort();
    if (address === null || networks.length === 0) continue;
    const service = port === null ? null : { protocol: traced, port };
    byNetworks.set(networks.join(), { text, address, service, networks });
  }
  return [...byNetworks.values()];
}

/** Returns the prefix of a backend's network, or its address if the network is unknown. */
function getBackendNetwork(domain: DomainState, backend: Address): string {
  return getDomainHosts(domain).findNetworks(backend)[0]?.key ?? formatAddress(backend);
}

/** Selects the clients in a VIP's zone, or those of the other zones if it has none. */
function selectClients(domain: DomainState, zone: string, vip: Vip): Client[] {
  const all = getDomainHosts(domain).clients.filter(({ address }) => address.family === vip.address.family);
  const local = all.filter(({ owner }) => owner.zone === zone);
  return local.length > 0 ? local : all;
}

function traceVip(client: Client, zone: string, { _uuid }: LoadBalancer, vip: Vip): VipTrace {
  reportProgress();
  const { network, owner, address } = client;
  const locate = (host: Address) => createNetworkEndpoint(owner.zone, owner.view, owner.router, host);
  const traced = tracePacket(network.domain.deployment, locate(address), locate(vip.address), vip.service);
  if (traced === null) return { losses: [], outcome: null };
  const trace = [
    `${owner.zone}/${formatAddress(address)}%${owner.record}`,
    formatAddress(vip.address),
    ...(vip.service === null ? [] : [`--${vip.service.protocol}=${vip.service.port}`]),
  ];
  // Other zones are not expected to have a route to a physical network, or to a prefix that they use themselves.
  const expectsReplies =
    owner.zone === zone && network.kind === "connected" && network.localZones.length === 0;
  const tried = new Set<string>();
  const losses = traced.forward.paths.flatMap((request): BackendLoss[] => {
    const position = request.steps.findIndex(
      ({ kind, row }) => kind === "load-balancer" && row.uuid === _uuid,
    );
    const step = request.steps[position];
    const backend = step?.kind === "load-balancer" ? parseVip(step.to) : null;
    if (step === undefined || backend === null) return [];
    tried.add(getBackendNetwork(network.domain, backend));
    const zones = getDomainHosts(network.domain)
      .findNetworks(backend)
      .map((hostNetwork) => hostNetwork.zone);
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
  const works = traced.verdict === "reachable" || traced.verdict === "peer";
  const isConclusive =
    (works || losses.length > 0) && vip.networks.every((vipNetwork) => tried.has(vipNetwork));
  const lost = new Set(losses.map(({ direction, backendZone }) => `${direction} ${backendZone}`));
  return { losses, outcome: isConclusive ? [owner.router._uuid, ...[...lost].sort()].join() : null };
}

/**
 * Returns the obstacle that loses a packet, unless an ACL or a policy drops the packet on purpose.
 *
 * @param isInOtherZone whether the destination is known to be in another zone, so that a default route cannot lead to it
 */
function findLoss({ obstacles }: PacketPath, isInOtherZone: boolean): TraceObstacle | undefined {
  const lacksRoute = ({ cause }: TraceObstacle) => cause === "no-route" || cause === "discard-route";
  const first = obstacles.find((obstacle) => obstacle.certain || (isInOtherZone && lacksRoute(obstacle)));
  if (first === undefined || lacksRoute(first)) return first;
  return isInOtherZone && FAULT_CATALOG[first.cause].verdict !== "blocked" ? first : undefined;
}
