/** Finds the addresses of hosts that a load balancer treats differently from the rest of their network. */
import { findAttachedSwitch } from "#core/deployment/next-hops";
import { hasLocalnetPort } from "#core/deployment/switch-ports";
import { groupByKeys, listLoadBalancers, listRouterPorts, networkKey } from "#core/model/index";
import type { Prefix } from "#core/net/prefix";
import { clearHostBits, formatAddress, formatPrefix, parseNetwork } from "#core/net/prefix";
import { parseVip, parseVipPort } from "#core/net/vips";
import type { LoadBalancer } from "#core/schema/nb";
import type { TraceService } from "../routing/packet.ts";
import { affectsBackendTraffic, listBackends } from "../trace/load-balancers.ts";
import type { DomainRouter } from "./domains.ts";

/** A VIP or a backend. */
export interface LoadBalancerAddress {
  readonly loadBalancer: LoadBalancer;
  readonly prefix: Prefix;
  /** null if all protocols are affected. */
  readonly service: TraceService | null;
}

/**
 * Lists the VIPs that are in a VM network of another zone. Such a VIP takes the traffic for the host with that
 * address. Other VIPs are either destinations of their own, or irrelevant to paths between zones.
 */
export function listShadowingVips(routers: readonly DomainRouter[]): LoadBalancerAddress[] {
  const links = routers.flatMap(listVmLinks);
  const attached = [
    ...routers.map(({ zone, view, router }) => ({ zone, loadBalancers: listLoadBalancers(view, router) })),
    ...links.map(({ zone, view, ls }) => ({ zone, loadBalancers: listLoadBalancers(view, ls) })),
  ].filter(({ loadBalancers }) => loadBalancers.length > 0);
  if (attached.length === 0) return [];
  const byNetwork = groupByKeys(links, ({ port }) => port.networks.map(networkKey));
  const lengths = [...new Set([...byNetwork.keys()].flatMap((key) => parseNetwork(key)?.length ?? []))];
  const isRemoteHost = (zone: string, vip: Prefix) =>
    lengths
      .filter((length) => length <= vip.length)
      .flatMap((length) => byNetwork.get(formatPrefix(clearHostBits({ ...vip, length }))) ?? [])
      .some(
        (link) =>
          link.zone !== zone && link.view.nbIndexes.routerPortByAddress.find(formatAddress(vip)).length === 0,
      );
  return [...groupByKeys(attached, ({ zone }) => [zone])].flatMap(([zone, own]) =>
    [...new Set(own.flatMap(({ loadBalancers }) => loadBalancers))]
      .flatMap((one) => parseAddresses(one, [...one.vips.keys()]))
      .filter(({ prefix }) => isRemoteHost(zone, prefix)),
  );
}

/** Lists the backends whose packets a router treats differently even if they belong to no load-balanced connection. */
export function listAffectedBackends({ view, router }: DomainRouter): LoadBalancerAddress[] {
  return listLoadBalancers(view, router)
    .filter(affectsBackendTraffic)
    .flatMap((one) => parseAddresses(one, listBackends(one)));
}

/** Lists the ports of a router that lead to a switch for VMs. */
function listVmLinks({ zone, view, router }: DomainRouter) {
  return listRouterPorts(view, router).flatMap((port) => {
    const ls = findAttachedSwitch(view, port);
    if (ls === undefined || ls.other_config.has("interconn-ts") || hasLocalnetPort(view, ls)) return [];
    return [{ zone, view, port, ls }];
  });
}

function parseAddresses(loadBalancer: LoadBalancer, texts: readonly string[]): LoadBalancerAddress[] {
  const protocol = loadBalancer.protocol ?? "tcp";
  if (protocol === "sctp") return [];
  return texts.flatMap((text) => {
    const [prefix, port] = [parseVip(text), parseVipPort(text)];
    return prefix === null
      ? []
      : { loadBalancer, prefix, service: port === null ? null : { protocol, port } };
  });
}
