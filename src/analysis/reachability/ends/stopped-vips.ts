/**
 * Finds the VIPs that have lost their last running backend. A probe stands for any host of a backend's network, so
 * only a comparison of two states shows this loss.
 */

import { isDeepStrictEqual } from "node:util";
import type { PathCause } from "#analysis/paths/paths";
import type { TraceService } from "#analysis/routing/packet";
import { groupByKeys, joinKey, loadBalancerRef, memoizeByIdentity } from "#core/model/index";
import { listPortAddresses, listSwitchPorts } from "#core/model/workloads/switch-ports";
import type { Prefix } from "#core/net/prefix";
import { formatAddress, formatPrefix, parsePrefix } from "#core/net/prefix";
import { parseVip, splitBackends } from "#core/net/vips";
import { selectDistinct } from "#core/util/group-by";
import { formatNameList } from "#core/util/summarize-names";
import { listRunningVms } from "#deployment/ports/running-vms";
import type { DomainRouter } from "./domains.ts";
import { createNetworkLookup, findInterface } from "./network-lookup.ts";
import type { LocatedNetwork, NetworkState, PathEnd, Vip } from "./networks.ts";
import { groupServiceAddresses, listOwnNetworks } from "./networks.ts";

/** A backend is `unknown` if it can be a host that OVN does not bind, or is in a zone that was not read. */
type BackendState = "running" | "not-running" | "unknown";

/** Sets `stoppedVips` in the later state of each VIP that had a running VM as a backend, and now lists none that runs. */
export function markStoppedVips(ends: readonly PathEnd[]): PathEnd[] {
  const tenants = groupByKeys(ends, ({ tenantGroup }) => [tenantGroup]);
  const getLookups = memoizeByIdentity(
    (own: readonly PathEnd[]) => [createBackendLookup(own, 0), createBackendLookup(own, 1)] as const,
  );
  return ends.map((end) => {
    const [before, after] = end.states;
    if (before?.kind !== "service" || after?.kind !== "service") return end;
    const [getOldState, getState] = getLookups(tenants.get(end.tenantGroup) ?? []);
    const wasRunning = ({ text, service }: Vip) =>
      listVips(before)
        .filter((old) => old.text === text && old.service?.protocol === service?.protocol)
        .some(({ backends }) => backends.some((backend) => getOldState(backend) === "running"));
    const stoppedVips = listVips(after)
      .filter(
        ({ backends }) =>
          backends.length > 0 && backends.every((backend) => getState(backend) === "not-running"),
      )
      .filter(wasRunning);
    return stoppedVips.length === 0 ? end : { ...end, states: [before, { ...after, stoppedVips }] };
  });
}

/** Returns a cause if a request is for a VIP in `stoppedVips`. */
export function findStoppedVip(network: LocatedNetwork, request: TraceService | null): PathCause | null {
  const { zone, stoppedVips } = network;
  if (stoppedVips === undefined) return null;
  const vips = listVips(network);
  // A VIP with a port takes precedence over one without.
  const vip =
    vips.find(
      ({ service }) => service && service.protocol === request?.protocol && service.port === request.port,
    ) ?? vips.find(({ service }) => service === null);
  if (vip === undefined || !stoppedVips.some((stopped) => isDeepStrictEqual(stopped, vip))) return null;
  const { loadBalancer: row } = vip;
  const backends = formatNameList(vip.backends.map(formatAddress));
  const text = `no backend of ${vip.text} in load balancer ${row.name} is a running VM: ${backends}`;
  // A trace from a network ignores the state of single VMs, so it would not show this cause.
  return {
    verdict: "not-connected",
    cause: "no-backend",
    zone,
    row,
    text,
    trace: null,
  };
}

/** Checks whether a cause is from `findStoppedVip`. Backends that fail their health checks break a path instead. */
export function isStoppedVip({ verdict, cause }: PathCause): boolean {
  return cause === "no-backend" && verdict === "not-connected";
}

/** Returns a function that finds the state of a backend among the networks of one tenant, in one state. */
function createBackendLookup(ends: readonly PathEnd[], index: number): (backend: Prefix) => BackendState {
  const networks = ends.flatMap(({ states }) => states[index] ?? []);
  // A route to an uplink is not an end of paths, but can lead to a backend.
  const routed = selectDistinct(networks, ({ zone, owner }) => joinKey(zone, owner?.key ?? ""))
    .flatMap(({ domain, owner }) => (owner === null ? [] : listOwnNetworks(domain, owner)))
    .filter(({ kind }) => kind === "routed");
  const findNetworks = createNetworkLookup([...networks, ...routed]);
  return (backend) => {
    const states = findNetworks(backend).map((network) =>
      network.kind === "connected" && network.owner !== null ? getHostLookup(network)(backend) : "unknown",
    );
    if (states.includes("running")) return "running";
    return states.includes("unknown") ? "unknown" : "not-running";
  };
}

const getServiceAddresses = memoizeByIdentity((owner: DomainRouter) => groupServiceAddresses(owner));

const listVips = memoizeByIdentity(({ owner, key }: NetworkState): readonly Vip[] => {
  const entries = (owner && getServiceAddresses(owner).get(key)) ?? [];
  return entries.flatMap(({ text, port, protocol, loadBalancer }): Vip | [] => {
    // Skip NAT rules, and SCTP, which no probe uses.
    if (loadBalancer === null || protocol === null) return [];
    return {
      text,
      service: port === null ? null : { protocol, port },
      loadBalancer: loadBalancerRef(loadBalancer),
      backends: splitBackends(loadBalancer.vips.get(text) ?? "").flatMap(
        (backend) => parseVip(backend) ?? [],
      ),
    };
  });
});

/** Returns a function that finds the state of an address on a network of VMs. */
const getHostLookup = memoizeByIdentity((network: NetworkState): ((address: Prefix) => BackendState) => {
  const { ls } = findInterface(network);
  if (network.owner === null || ls === undefined) return () => "not-running";
  const { view } = network.owner;
  const ports = listSwitchPorts(view, ls);
  const hosts = new Map<string, BackendState>();
  for (const port of ports)
    for (const prefix of listPortAddresses(port).flatMap((text) => parsePrefix(text) ?? []))
      hosts.set(formatPrefix(prefix), port.type === "" ? "not-running" : "unknown");
  for (const { key } of listRunningVms(view, ls)) hosts.set(key, "running");
  // A port with the address `unknown` can have further hosts behind it, such as nested guests.
  const unlisted = ports.some(({ addresses }) => addresses.includes("unknown")) ? "unknown" : "not-running";
  return (address) => hosts.get(formatPrefix(address)) ?? unlisted;
});
