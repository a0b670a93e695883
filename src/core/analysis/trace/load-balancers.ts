/** Matches packets against load balancer VIPs and sends them to the backends. */

import type { RowRef, ZoneView } from "#core/model/index";
import { isTrue } from "#core/model/index";
import { isSameAddress, parseAddress } from "#core/net/prefix";
import { parseVip, parseVipPort } from "#core/net/vips";
import type { LoadBalancer } from "#core/schema/nb";
import type { TracePacket } from "../routing/packet.ts";
import { commitConnection } from "./connections.ts";
import type { TraceState } from "./trace-state.ts";
import { addObstacle } from "./trace-state.ts";
import { checkSettings } from "./unsupported-settings.ts";

/** A load balancer with a VIP that matches a packet. */
export interface VipMatch {
  readonly loadBalancer: LoadBalancer;
  readonly row: RowRef;
  /** The key in `Load_Balancer.vips`. */
  readonly vip: string;
  /** Each backend is `ADDRESS` or `ADDRESS:PORT`. */
  readonly backends: readonly string[];
}

/**
 * Finds the VIP that matches a request's destination. A VIP with a port takes precedence over a VIP without a
 * port.
 */
export function findMatchingVip(
  loadBalancers: readonly LoadBalancer[],
  { destination, service, isReply }: TracePacket,
): VipMatch | null {
  if (isReply) return null;
  let found: VipMatch | null = null;
  for (const loadBalancer of loadBalancers)
    for (const [vip, backends] of loadBalancer.vips) {
      if (!matchesEndpoint(loadBalancer, vip, destination, service)) continue;
      found = { loadBalancer, row: loadBalancerRef(loadBalancer), vip, backends: splitBackends(backends) };
      if (parseVipPort(vip) !== null) return found;
    }
  return found;
}

/** Whether a packet is a reply from a backend of one of the load balancers. */
export function isFromBackend(loadBalancers: readonly LoadBalancer[], packet: TracePacket): boolean {
  return (
    packet.isReply &&
    loadBalancers.some((loadBalancer) =>
      listBackends(loadBalancer).some((backend) =>
        matchesEndpoint(loadBalancer, backend, packet.source, packet.service),
      ),
    )
  );
}

/** Lists the backends of all VIPs, each as `ADDRESS` or `ADDRESS:PORT`. */
export function listBackends({ vips }: LoadBalancer): string[] {
  return [...vips.values()].flatMap(splitBackends);
}

/**
 * Checks whether a load balancer changes how its router handles every packet from a backend, even if the client
 * contacted the backend directly (lr_in_gw_redirect and lr_out_snat, observed in 26.03.1).
 */
export function affectsBackendTraffic({ options }: LoadBalancer): boolean {
  return ["use_stateless_nat", "distributed"].some((key) => isTrue(options.get(key)));
}

/** Makes the verdict unknown for a packet from a backend for which `affectsBackendTraffic` holds. */
export function checkBackendTraffic(trail: TraceState, loadBalancers: readonly LoadBalancer[]): TraceState {
  const { source, service, isReply } = trail.packet;
  const found = loadBalancers
    .filter(affectsBackendTraffic)
    .find((one) =>
      listBackends(one).some((text) => matchesEndpoint(one, text, source, isReply ? service : null)),
    );
  return found === undefined ? trail : checkSettings(trail, loadBalancerRef(found), found);
}

/** Reports a load balancer whose VIPs are templates, because a template can match any destination. */
export function checkTemplates(trail: TraceState, loadBalancers: readonly LoadBalancer[]): TraceState {
  const template = loadBalancers.find(({ vips }) => [...vips.keys()].some((vip) => vip.includes("^")));
  return template === undefined ? trail : checkSettings(trail, loadBalancerRef(template), template);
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
  const trail = checkSettings(before, row, loadBalancer);
  const { packet } = trail;
  const { view } = trail.zone;
  const isChecked = hasHealthCheck(view, loadBalancer, vip);
  const usable = isChecked
    ? backends.filter((backend) => isBackendOnline(view, loadBalancer, backend))
    : backends;
  const states = usable.flatMap((backend) => {
    const destination = parseVip(backend);
    if (destination?.family !== packet.destination.family) return [];
    const service = packet.service && {
      ...packet.service,
      port: parseVipPort(backend) ?? packet.service.port,
    };
    return [commitConnection(trail, table, { row, packet: { ...packet, destination, service } })];
  });
  if (states.length > 0) return states;
  const text = isChecked
    ? `no backend of load balancer ${row.name} passes the health check for ${vip}`
    : `load balancer ${row.name} has no backends`;
  return [addObstacle(trail, { cause: "no-backend", text, row })];
}

/** Whether a VIP has a health check. OVN does not support health checks for SCTP (ovn-nb(5)). */
function hasHealthCheck(
  { nb }: ZoneView,
  { health_check: checks, protocol }: LoadBalancer,
  vip: string,
): boolean {
  return protocol !== "sctp" && checks.some((uuid) => nb.Load_Balancer_Health_Check.get(uuid)?.vip === vip);
}

/**
 * Whether a VIP with a health check uses a backend. The status of its service monitor must be `online` or
 * empty (ovn-northd(8)). A backend without a valid entry in `ip_port_mappings` has no monitor, and is not used
 * (observed in 23.03.1 and 26.03.1).
 */
function isBackendOnline({ sb }: ZoneView, loadBalancer: LoadBalancer, backend: string): boolean {
  const address = parseVip(backend);
  if (address === null) return false;
  const isBackendAddress = (text: string) => {
    const parsed = parseAddress(text.replace(/^\[(.*)\]$/, "$1"));
    return parsed !== null && isSameAddress(parsed, address);
  };
  const [, mapping = ""] = [...loadBalancer.ip_port_mappings].find(([ip]) => isBackendAddress(ip)) ?? [];
  const [logicalPort = ""] = mapping.split(":");
  return sb.Service_Monitor.indexBy("logical port", (monitor) => monitor.logical_port)
    .find(logicalPort)
    .some(
      ({ ip, port, protocol, status }) =>
        isBackendAddress(ip) &&
        Number(port) === (parseVipPort(backend) ?? 0) &&
        (protocol ?? "tcp") === (loadBalancer.protocol ?? "tcp") &&
        (status ?? "online") === "online",
    );
}

function loadBalancerRef({ _uuid: uuid, name }: LoadBalancer): RowRef {
  return { database: "nb", table: "Load_Balancer", uuid, name };
}

function splitBackends(text: string): string[] {
  return text.split(",").map((backend) => backend.trim());
}

/**
 * Whether a VIP or backend matches an address and a service. The VIP or backend is given as `ADDRESS` or
 * `ADDRESS:PORT`.
 */
function matchesEndpoint(
  { protocol }: LoadBalancer,
  text: string,
  address: TracePacket["source"],
  service: TracePacket["service"],
): boolean {
  const [own, port] = [parseVip(text), parseVipPort(text)];
  if (own === null || !isSameAddress(own, address)) return false;
  return port === null || (service?.port === port && service.protocol === (protocol ?? "tcp"));
}
