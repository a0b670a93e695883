import { defineCheck } from "#analysis/doctor/model/check";
import type { Finding } from "#analysis/fixes/finding";
import { showRowFix } from "#analysis/fixes/fixes";
import { listUsedMonitors } from "#analysis/trace/index";
import type { RowRef, ZoneView } from "#core/model/index";
import { listLoadBalancers, listRouterPorts } from "#core/model/index";
import { findAttachedSwitch } from "#core/model/routing/next-hops";
import { getBoundChassisUuid } from "#core/model/tables/bound-chassis";
import { isMonitorOnline } from "#core/model/tables/southbound-enumerations";
import type { LoadBalancer } from "#core/schema/nb";
import type { ServiceMonitor } from "#core/schema/sb";
import { isBackendStopped } from "#core/sync/reconcilers/index";
import { getDomainRows } from "#deployment/domains/domain-rows";
import { hasTransit, listRoutingDomains } from "#deployment/domains/routing-domains";
import { hasControllerBehavior } from "#deployment/state/controller-release";
import type { DeploymentState, LoadedZone } from "#deployment/state/deployment-state";

export const stoppedBackendOnline = defineCheck({
  code: "IC0223",
  name: "stopped-backend-online",
  subject: "tenant",
  severity: "warning",
  title: "a stopped load balancer backend stays online",
  // If the load balancer is in a peer zone, no routing domain leads to the request.
  needsAllDomains: true,
  *findIn(zone, _planned, deployment) {
    yield* findOnlineRequests(zone);
    yield* findOnlineMonitors(zone, deployment);
  },
});

/** Finds the backends of other zones' load balancers. With this project's controller, IC0206 reports the pending change. */
function* findOnlineRequests(zone: LoadedZone): Iterable<Finding> {
  if (hasControllerBehavior(zone, "reports-stopped-backends")) return;
  for (const request of zone.view.icSb.Service_Monitor) {
    if (!isMonitorOnline(request) || !isBackendStopped(zone.view, request)) continue;
    const { _uuid: uuid, ip, port, logical_port: name, source_availability_zone: source } = request;
    const row: RowRef = { database: "icSb", table: "Service_Monitor", uuid, name };
    yield {
      zone: zone.name,
      text: `backend ${ip} port ${port} (${name}) has stopped, but OVN's controller leaves it online: zone ${source} still sends connections to it`,
      rows: [row],
      key: [...getBackendKey(request), source],
      fix: [showRowFix(zone.name, row)],
    };
  }
}

/** Finds the backends of the zone's own load balancers. */
function* findOnlineMonitors(
  { name: zone, view }: LoadedZone,
  deployment: DeploymentState,
): Iterable<Finding> {
  const abandoned = new Set([...view.sb.Service_Monitor].filter((monitor) => isAbandoned(view, monitor)));
  if (abandoned.size === 0) return;
  for (const loadBalancer of listConnectedLoadBalancers(deployment, zone))
    for (const monitor of listUsedMonitors(view, loadBalancer)) {
      // Several VIPs can share a monitor.
      if (!abandoned.delete(monitor)) continue;
      const { _uuid: uuid, ip, port, logical_port: name } = monitor;
      const row: RowRef = { database: "sb", table: "Service_Monitor", uuid, name };
      yield {
        zone,
        text: `backend ${ip} port ${port} (${name}) has no chassis, but stays online: load balancer ${loadBalancer.name} still sends connections to it`,
        rows: [row],
        key: getBackendKey(monitor),
        fix: [showRowFix(zone, row)],
      };
    }
}

/**
 * Checks whether an online monitor has lost the chassis that probed its backend. The port is then still `up`. If a
 * chassis releases the port instead, the port is down, and ovn-northd marks the monitor as offline.
 */
function isAbandoned({ sbIndexes }: ZoneView, monitor: ServiceMonitor): boolean {
  if (monitor.remote || !isMonitorOnline(monitor)) return false;
  const binding = sbIndexes.portByName.get(monitor.logical_port);
  return binding?.up === true && getBoundChassisUuid(binding) === undefined;
}

/** Lists the load balancers of a zone's interconnected routers, and of their switches. */
function listConnectedLoadBalancers(deployment: DeploymentState, zone: string): Set<LoadBalancer> {
  const rows = getDomainRows(deployment, listRoutingDomains(deployment).filter(hasTransit));
  return new Set(
    rows.listRouters(zone).flatMap(({ view, router }) => {
      const switches = listRouterPorts(view, router).flatMap((port) => findAttachedSwitch(view, port) ?? []);
      return [router, ...switches].flatMap((owner) => listLoadBalancers(view, owner));
    }),
  );
}

function getBackendKey(
  monitor: Pick<ServiceMonitor, "logical_port" | "ip" | "port"> & { protocol: string | null },
) {
  return [monitor.logical_port, monitor.ip, `${monitor.protocol ?? "tcp"}=${monitor.port}`];
}
