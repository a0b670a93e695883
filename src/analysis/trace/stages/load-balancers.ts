/** Matches packets against load balancer VIPs and sends them to the backends. */

import type { TraceService } from "#analysis/routing/packet";
import { getIpProtocol, IP_PROTOCOLS } from "#analysis/routing/packet";
import { groupEqualRows } from "#analysis/routing/row-copies";
import type { RowRef, ZoneView } from "#core/model/index";
import { listLoadBalancerUuids, loadBalancerRef, memoizePerPass } from "#core/model/index";
import { isOnPortNetwork } from "#core/model/routing/next-hops";
import { getTracedProtocol } from "#core/model/tables/enumerations";
import { findPeerRouterPort, findPortSwitch, listSwitchPorts } from "#core/model/workloads/switch-ports";
import { formatAddress } from "#core/net/prefix";
import { parseVip, parseVipPort, splitBackends } from "#core/net/vips";
import { DISTRIBUTED_OPTION, STATELESS_NAT_OPTION } from "#core/schema/keys/index";
import type { LoadBalancer, LogicalRouter, LogicalSwitch } from "#core/schema/nb";
import { groupByKeys } from "#core/util/group-by";
import { findPortOwner } from "#deployment/ports/resolved-ports";
import { findOriginalPort } from "#deployment/ports/switch-links";
import type { DeploymentState } from "#deployment/state/deployment-state";
import type { LookupContext } from "../state/lookups.ts";
import { recordLookup } from "../state/lookups.ts";
import type { TraceState } from "../state/trace-state.ts";
import { addObstacle } from "../state/trace-state.ts";
import { bypassTranslation, commitConnection } from "./connections.ts";
import { findPassingBackends } from "./health-checks.ts";
import { checkSettings, reportUnsupported } from "./unsupported-settings.ts";

/** A load balancer with a VIP that matches a packet. */
export interface VipMatch {
  readonly loadBalancer: LoadBalancer;
  readonly row: RowRef;
  /** The key in `Load_Balancer.vips`. */
  readonly vip: string;
  /** Each backend is `ADDRESS` or `ADDRESS:PORT`. */
  readonly backends: readonly string[];
}

/** A VIP or a backend of a load balancer. */
export interface LoadBalancerEndpoint {
  readonly loadBalancer: LoadBalancer;
  /** `ADDRESS` or `ADDRESS:PORT`. */
  readonly text: string;
  readonly port: number | null;
}

type Owner = LogicalRouter | LogicalSwitch;

/** Returns the VIPs and backends of a router or switch by address. Most switches of a cluster share one result. */
export const indexLoadBalancers = memoizePerPass((view: ZoneView, owner: Owner) =>
  buildIndex(view, listLoadBalancerUuids(view, owner).join()),
);

const buildIndex = memoizePerPass(({ nb }: ZoneView, uuids: string) => {
  const all = nb.Load_Balancer.follow(uuids.split(","));
  const distinct = groupEqualRows(all, ({ vips }) => [...vips.keys()][0]).flatMap((copies) =>
    copies.slice(0, 1),
  );
  const index = (list: (loadBalancer: LoadBalancer) => string[]) =>
    groupByKeys(
      distinct.flatMap((loadBalancer) =>
        list(loadBalancer).map(
          (text): LoadBalancerEndpoint => ({ loadBalancer, text, port: parseVipPort(text) }),
        ),
      ),
      ({ text }) => [parseVip(text)].flatMap((address) => (address === null ? [] : formatAddress(address))),
    );
  return {
    vips: index(({ vips }) => [...vips.keys()]),
    backends: index(({ vips }) => [...vips.values()].flatMap(splitBackends)),
    template: all.find(({ vips }) => [...vips.keys()].some((vip) => vip.includes("^"))),
  };
});

function lookupEndpoints(
  trace: LookupContext,
  owner: Owner,
  kind: "vips" | "backends",
  service: TraceService | null,
): LoadBalancerEndpoint[] {
  const { zone, packet } = trace;
  const index = indexLoadBalancers(zone.view, owner)[kind];
  if (index.size === 0) return [];
  recordLookup(trace, { kind: "load-balancers", owner });
  const candidates = index.get(formatAddress(kind === "vips" ? packet.destination : packet.source)) ?? [];
  return candidates.filter(
    ({ loadBalancer, port }) =>
      port === null ||
      (service?.port === port && service.protocol === getTracedProtocol(loadBalancer.protocol)),
  );
}

/**
 * Finds the VIP that matches a request's destination. A VIP with a port takes precedence over a VIP without a
 * port.
 */
export function findMatchingVip(trace: LookupContext, owner: Owner): VipMatch | null {
  const all = trace.packet.isReply ? [] : lookupEndpoints(trace, owner, "vips", trace.packet.service);
  const found = all.find(({ port }) => port !== null) ?? all.at(-1);
  if (found === undefined) return null;
  const { loadBalancer, text: vip } = found;
  return {
    loadBalancer,
    row: loadBalancerRef(loadBalancer),
    vip,
    backends: splitBackends(loadBalancer.vips.get(vip) ?? ""),
  };
}

/** Lists the VIPs without a port that have the destination address of a request or a reply. */
export function listPortlessVips(trace: LookupContext, owner: Owner): LoadBalancerEndpoint[] {
  return lookupEndpoints(trace, owner, "vips", null);
}

/** Whether a packet is a reply from a backend of one of a router's load balancers. */
export function isFromBackend(trace: LookupContext, router: LogicalRouter): boolean {
  return trace.packet.isReply && lookupEndpoints(trace, router, "backends", trace.packet.service).length > 0;
}

/**
 * Checks whether a load balancer changes how its router handles every packet from a backend, even if the client
 * contacted the backend directly (lr_in_gw_redirect and lr_out_snat, observed in 26.03.1).
 */
export function affectsBackendTraffic(loadBalancer: LoadBalancer): boolean {
  return STATELESS_NAT_OPTION.get(loadBalancer) || DISTRIBUTED_OPTION.get(loadBalancer);
}

/** Makes the verdict unknown for a packet from a backend for which `affectsBackendTraffic` holds. */
export function checkBackendTraffic(trace: TraceState, router: LogicalRouter): TraceState {
  const { service, isReply } = trace.packet;
  const found = lookupEndpoints(trace, router, "backends", isReply ? service : null)
    .map(({ loadBalancer }) => loadBalancer)
    .find(affectsBackendTraffic);
  return found === undefined ? trace : checkSettings(trace, loadBalancerRef(found), found);
}

/** Reports a load balancer whose VIPs are templates, because a template can match any destination. */
export function checkTemplates(trace: TraceState, owner: Owner): TraceState {
  const { template } = indexLoadBalancers(trace.zone.view, owner);
  return template === undefined ? trace : checkSettings(trace, loadBalancerRef(template), template);
}

/** Reports a router on a switch that may answer for an unresolved address, because one of its VIPs is a template. */
export function checkNeighborTemplates(
  deployment: DeploymentState,
  trace: TraceState,
  ls: LogicalSwitch,
): TraceState {
  if (trace.packet.header === undefined) return trace;
  for (const port of listSwitchPorts(trace.zone.view, ls)) {
    const own = findOriginalPort(deployment, trace.zone.view, port);
    const router = own?.view.nbIndexes.routerByPort.get(findPeerRouterPort(own.view, own.port)?._uuid);
    const template = own && router && indexLoadBalancers(own.view, router).template;
    if (template === undefined) continue;
    const zone = findPortOwner(deployment, port.name)?.name ?? trace.zone.name;
    const row = loadBalancerRef(template);
    const text = `template load balancer ${row.name} can have a VIP on switch ${ls.name}`;
    return reportUnsupported(trace, row, text, zone);
  }
  return trace;
}

/**
 * Makes the verdict for a set of packets (see `TracePacket.header`) unknown if a VIP that `findMatchingVip`
 * does not select can translate some of them. Such a VIP is a template, uses SCTP, or duplicates the selected
 * VIP with other backends.
 */
export function checkOtherVips(before: TraceState, owner: Owner): TraceState {
  const { packet, zone } = before;
  if (packet.header === undefined) return before;
  const trace = checkTemplates(before, owner);
  const selected = findMatchingVip(trace, owner);
  const mayBeSctp = (getIpProtocol(packet) ?? IP_PROTOCOLS.sctp) === IP_PROTOCOLS.sctp;
  const all = indexLoadBalancers(zone.view, owner).vips.get(formatAddress(packet.destination)) ?? [];
  const sctp = all.find(
    ({ loadBalancer, port }) => getTracedProtocol(loadBalancer.protocol) === null && port !== null,
  );
  if (mayBeSctp && sctp !== undefined) {
    const row = loadBalancerRef(sctp.loadBalancer);
    return reportUnsupported(trace, row, `trace does not simulate SCTP load balancer ${row.name}`);
  }
  if (selected === null) return trace;
  const duplicate = lookupEndpoints(trace, owner, "vips", packet.service).find(
    ({ loadBalancer, text }) =>
      parseVipPort(text) === parseVipPort(selected.vip) &&
      loadBalancer.vips.get(text) !== selected.loadBalancer.vips.get(selected.vip),
  );
  if (duplicate === undefined) return trace;
  const row = loadBalancerRef(duplicate.loadBalancer);
  return reportUnsupported(
    trace,
    row,
    `load balancers ${row.name} and ${selected.row.name} both have VIP ${selected.vip}`,
  );
}

/**
 * Returns one trace state for each backend of a VIP, except those that fail its health check.
 * @param table the connection tracking table that stores the selected backend
 */
export function selectBackends(
  before: TraceState,
  table: string,
  { loadBalancer, row, vip, backends }: VipMatch,
): TraceState[] {
  const checked = checkSettings(before, row, loadBalancer);
  const trace = isVipOnLink(before) ? checkSettings(checked, row, loadBalancer, "on-link-vip") : checked;
  const { packet } = trace;
  const { view } = trace.zone;
  const passing = findPassingBackends(view, loadBalancer, vip);
  const states = backends.flatMap((backend) => {
    const isOffline = passing !== null && !passing.has(backend);
    if (isOffline && packet.header === undefined) return [];
    const destination = parseVip(backend);
    if (destination?.family !== packet.destination.family) return [];
    const port = parseVipPort(backend);
    const service = port === null ? packet.service : packet.service && { ...packet.service, port };
    const sent = commitConnection(trace, table, { row, packet: { ...packet, destination, service } });
    if (!isOffline) return [sent];
    const text = `backend ${backend} of load balancer ${row.name} receives requests when it passes the health check`;
    return [addObstacle(sent, { cause: "not-translated", text, row, certain: false })];
  });
  const untracked = bypassTranslation(trace, row);
  if (states.length > 0) return [...states, ...untracked];
  const text =
    passing !== null
      ? `no backend of load balancer ${row.name} passes the health check for ${vip}`
      : `load balancer ${row.name} has no backends for ${vip}`;
  return [addObstacle(trace, { cause: "no-backend", text, row }), ...untracked];
}

/** Checks whether `selectBackends` has found no backend. The trace ends there, because the packet has no destination. */
export function lacksBackend({ obstacles }: TraceState): boolean {
  return obstacles.at(-1)?.cause === "no-backend";
}

/** Checks whether the previous hop may have resolved the VIP itself, instead of the address of a router. */
function isVipOnLink({ steps, packet: { destination }, zone: { view } }: TraceState): boolean {
  const sent = steps.findLast((step) => step.kind === "router");
  if (sent !== undefined) return sent.nexthop === formatAddress(destination);
  const [first] = steps;
  const vm = view.nb.Logical_Switch_Port.get(first?.row.uuid);
  const ls = vm === undefined ? view.nb.Logical_Switch.get(first?.row.uuid) : findPortSwitch(view, vm);
  const gateways = ls === undefined ? [] : listGatewayPorts(view, ls);
  return gateways.length === 0 || gateways.some((port) => isOnPortNetwork(port, destination));
}

const listGatewayPorts = memoizePerPass((view: ZoneView, ls: LogicalSwitch) =>
  listSwitchPorts(view, ls).flatMap((port) => findPeerRouterPort(view, port) ?? []),
);
