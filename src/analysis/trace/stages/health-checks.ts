/** Decides which backends of a VIP pass its health check (ovn-nb(5), Load_Balancer_Health_Check). */

import type { ZoneView } from "#core/model/index";
import { memoizeByIdentity } from "#core/model/index";
import { hasBehavior } from "#core/model/releases/releases";
import { getTracedProtocol } from "#core/model/tables/enumerations";
import { getProbeProtocol, isMonitorOnline } from "#core/model/tables/southbound-enumerations";
import { hostKey } from "#core/net/port-addresses";
import { parsePortMapping } from "#core/net/port-mappings";
import { formatAddress } from "#core/net/prefix";
import { parseVip, parseVipPort, splitBackends } from "#core/net/vips";
import { FAIL_OPEN_OPTION } from "#core/schema/keys/index";
import type { LoadBalancer } from "#core/schema/nb";
import type { ServiceMonitor } from "#core/schema/sb";
import { groupByKeys } from "#core/util/group-by";

/**
 * Returns the backends that get the requests to a VIP. Returns null if the VIP has no health check.
 *
 * The status of a backend's service monitor must be `online` or empty (ovn-northd(8)). A backend without a valid entry
 * in `ip_port_mappings` has no monitor, and is never used (observed in 23.03.1, 26.03.1 and 26.09.90).
 */
export function findPassingBackends(
  view: ZoneView,
  loadBalancer: LoadBalancer,
  vip: string,
): Set<string> | null {
  const check = findHealthCheck(view, loadBalancer, vip);
  if (check === undefined) return null;
  const probed = listBackendMonitors(view, loadBalancer, vip).filter(({ monitors }) => monitors.length > 0);
  const online = probed.filter(({ monitors }) => monitors.some(isMonitorOnline));
  const failsOpen =
    online.length === 0 && FAIL_OPEN_OPTION.get(check) && hasBehavior(view, "health-check-fails-open");
  return new Set((failsOpen ? probed : online).map(({ backend }) => backend));
}

/** Lists the backends that the health check of a VIP cannot probe, because they have no service monitor. */
export function listUnprobedBackends(view: ZoneView, loadBalancer: LoadBalancer, vip: string): string[] {
  if (findHealthCheck(view, loadBalancer, vip) === undefined) return [];
  return listBackendMonitors(view, loadBalancer, vip).flatMap(({ backend, monitors }) =>
    monitors.length === 0 ? backend : [],
  );
}

/** Lists the service monitors that the health checks of a load balancer use. */
export function listUsedMonitors(view: ZoneView, loadBalancer: LoadBalancer): ServiceMonitor[] {
  return [...loadBalancer.vips.keys()]
    .filter((vip) => findHealthCheck(view, loadBalancer, vip) !== undefined)
    .flatMap((vip) => listBackendMonitors(view, loadBalancer, vip).flatMap(({ monitors }) => monitors));
}

/** OVN does not support health checks for SCTP (ovn-nb(5)). */
function findHealthCheck({ nb }: ZoneView, { health_check: checks, protocol }: LoadBalancer, vip: string) {
  if (getTracedProtocol(protocol) === null) return undefined;
  return nb.Load_Balancer_Health_Check.follow(checks).find((check) => check.vip === vip);
}

function listBackendMonitors(view: ZoneView, loadBalancer: LoadBalancer, vip: string) {
  return splitBackends(loadBalancer.vips.get(vip) ?? "").map((backend) => ({
    backend,
    monitors: listMonitors(view, loadBalancer, backend),
  }));
}

function listMonitors(view: ZoneView, loadBalancer: LoadBalancer, backend: string) {
  const address = parseVip(backend);
  if (address === null) return [];
  const ip = formatAddress(address);
  const text = getPortMappings(loadBalancer).get(ip)?.[0]?.[1] ?? "";
  const mapping = parsePortMapping(text, hasBehavior(view, "health-check-port"));
  if (mapping === null) return [];
  const probeProtocol = mapping.probeProtocol ?? getTracedProtocol(loadBalancer.protocol);
  return view.sb.Service_Monitor.indexBy(
    "logical port and endpoint",
    (monitor) => `${monitor.logical_port} ${toIpKey(monitor.ip)} ${monitor.port}`,
  )
    .find(`${mapping.logicalPort} ${ip} ${mapping.probePort ?? parseVipPort(backend) ?? 0}`)
    .filter((monitor) => getProbeProtocol(monitor) === probeProtocol);
}

const getPortMappings = memoizeByIdentity(({ ip_port_mappings }: LoadBalancer) =>
  groupByKeys(ip_port_mappings, ([ip]) => [toIpKey(ip)]),
);

const toIpKey = (text: string) => hostKey(text.replace(/^\[(.*)\]$/, "$1"));
