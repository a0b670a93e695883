import { findEdgeNetwork } from "#analysis/routing/edge-networks";
import type { TraceService } from "#analysis/routing/packet";
import type { NatRule, TraceEndpoint } from "#analysis/trace/index";
import {
  createNetworkEndpoint,
  getChassisClass,
  indexLoadBalancers,
  listNatRules,
} from "#analysis/trace/index";
import { findBoundChassis } from "#core/model/gateways/chassis";
import type { RowRef, ZoneView } from "#core/model/index";
import { listRouterPorts, loadBalancerRef, routerRef } from "#core/model/index";
import { getRouterAddresses } from "#core/model/routing/next-hops";
import { getTracedProtocol } from "#core/model/tables/enumerations";
import { findPortsByAddressKey } from "#core/model/workloads/switch-ports";
import type { Address } from "#core/net/prefix";
import { formatAddress, formatPrefix } from "#core/net/prefix";
import { parseVip, splitBackends } from "#core/net/vips";
import type { LogicalRouter, LogicalRouterPort } from "#core/schema/nb";
import { compareNatural } from "#core/util/natural-order";
import { isInterconnectionPort } from "#deployment/ports/resolved-ports";

import type { FlowEnd } from "./router-hosts.ts";
import {
  listHosts,
  listInsideAddresses,
  listNeighborHosts,
  selectExamples,
  selectPartners,
} from "./router-hosts.ts";

/** A request and its reply. */
export interface RouterFlow {
  readonly from: FlowEnd;
  readonly to: FlowEnd;
  /** The only service that the destination accepts. Absent if it accepts all. */
  readonly service?: TraceService;
  /** The NAT rule or load balancer that the flow stands for. */
  readonly rule?: RowRef;
}

/**
 * Lists the flows that stand for a router's traffic. Each network, and each class of rules, is paired with a few hosts of each class,
 * so the number of flows grows linearly with the size of the router.
 */
export function listRouterFlows(view: ZoneView, router: LogicalRouter): RouterFlow[] {
  const ports = listRouterPorts(view, router).filter((port) => !isInterconnectionPort(view, port));
  const own = listHosts(view, router);
  const neighbors = ports.flatMap((port) =>
    listNeighborHosts(view, port).filter((host) => host.router !== router._uuid),
  );
  const partners = [...selectPartners(own), ...neighbors];
  const listPartners = ({ family }: Address) => partners.filter(({ address }) => address.family === family);
  const createEnd = (address: Address, label: string) => ({ router: router._uuid, address, label });

  const routed = own.flatMap((host) =>
    listPartners(host.address)
      .filter(({ port }) => port !== host.port)
      .flatMap((partner) => [
        { from: host, to: partner },
        // Two own partners list each other.
        ...(partner.router === host.router && partners.includes(host) ? [] : [{ from: partner, to: host }]),
      ]),
  );
  const translated = ports.flatMap((port) =>
    selectNatRules(view, router, port).flatMap(({ nat, row: rule, external, logical }) => {
      const others = listPartners(external);
      const outside = others.filter((partner) => partner.port === port || partner.router !== router._uuid);
      const inside = listInsideAddresses(view, router, logical, own);
      const floating = { ...createEnd(external, formatAddress(external)), isAtRouter: true } as const;
      return [
        ...inside.flatMap((address) =>
          outside.map((to) => ({ from: createEnd(address, nat.logical_ip), to, rule })),
        ),
        ...others.map((from) => ({ from, to: floating, rule })),
      ];
    }),
  );
  const balanced = selectVips(view, router).flatMap(({ loadBalancer, text, port, address }) => {
    const to = { ...createEnd(address, text), isAtRouter: true } as const;
    const protocol = getTracedProtocol(loadBalancer.protocol) ?? "tcp";
    const service = port === null ? {} : ({ service: { protocol, port } } as const);
    return listPartners(address).map((from) => ({
      from,
      to,
      ...service,
      rule: loadBalancerRef(loadBalancer),
    }));
  });
  return [...routed, ...translated, ...balanced];
}

/** Locates the end of a flow. Returns null if its router does not exist. */
export function locateFlowEnd(zone: string, view: ZoneView, end: FlowEnd): TraceEndpoint | null {
  const { address, isAtRouter } = end;
  const router = view.nb.Logical_Router.get(end.router);
  if (router === undefined) return null;
  if (!isAtRouter) return createNetworkEndpoint(zone, view, router, address);
  const target = { zone, address, router, network: null };
  return { at: { zone, row: routerRef(router) }, addresses: [address], target };
}

function selectNatRules(view: ZoneView, router: LogicalRouter, port: LogicalRouterPort): NatRule[] {
  const rules = listNatRules(view, router, port).toSorted((a, b) => compareNatural(a.row.name, b.row.name));
  return selectExamples(rules, ({ nat, external, logical }) => [
    [nat.type, nat.match, [...nat.options], nat.gateway_port, nat.allowed_ext_ips, nat.exempted_ext_ips],
    [nat.external_mac === null, logical.length],
    [external, logical].map((address) => describePlace(view, router, address)),
  ]);
}

function selectVips(view: ZoneView, router: LogicalRouter) {
  const vips = [...indexLoadBalancers(view, router).vips.values()]
    .flat()
    .sort((left, right) => compareNatural(left.text, right.text))
    .flatMap((vip) => [parseVip(vip.text) ?? []].flat().map((address) => ({ ...vip, address })));
  return selectExamples(vips, ({ loadBalancer, text, port, address }) => {
    const backends = splitBackends(loadBalancer.vips.get(text) ?? "").flatMap((key) => parseVip(key) ?? []);
    return [
      [loadBalancer.protocol, [...loadBalancer.options], loadBalancer.health_check.length, port === null],
      describePlace(view, router, address),
      [...new Set(backends.map((backend) => describePlace(view, router, backend)))].sort(),
    ];
  });
}

/** Returns a key that is equal for the addresses of one network whose ports are on chassis of one class. */
function describePlace(view: ZoneView, router: LogicalRouter, address: Address): string {
  const key = formatAddress(address);
  const chassis = findPortsByAddressKey(view, key).map(({ name }) => findBoundChassis(view, name));
  const network = findEdgeNetwork(view, router, address);
  return JSON.stringify([
    network ? formatPrefix(network.prefix) : address.family,
    getRouterAddresses(view, router).has(key),
    chassis.map((row) => row && getChassisClass(view, row)),
  ]);
}
