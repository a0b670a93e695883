import { defineCheck } from "#analysis/doctor/model/check";
import { showRowFix } from "#analysis/fixes/fixes";
import type { RowRef } from "#core/model/index";
import { isMonitorOnline } from "#core/model/tables/southbound-enumerations";
import { isBackendStopped } from "#core/sync/reconcilers/index";
import { hasControllerBehavior } from "#deployment/state/controller-release";

/** With this project's controller, the same rows are a pending change, which IC0206 reports. */
export const stoppedBackendOnline = defineCheck({
  code: "IC0223",
  name: "stopped-backend-online",
  subject: "tenant",
  severity: "warning",
  title: "OVN's controller leaves a stopped load balancer backend online",
  // If the load balancer is in a peer zone, no routing domain leads to the request.
  needsAllDomains: true,
  *findIn(zone) {
    if (hasControllerBehavior(zone, "reports-stopped-backends")) return;
    for (const request of zone.view.icSb.Service_Monitor) {
      if (!isMonitorOnline(request) || !isBackendStopped(zone.view, request)) continue;
      const { _uuid: uuid, ip, port, logical_port: name, source_availability_zone: source } = request;
      const row: RowRef = { database: "icSb", table: "Service_Monitor", uuid, name };
      yield {
        zone: zone.name,
        text: `backend ${ip} port ${port} (${name}) has stopped, but OVN's controller leaves it online: zone ${source} still sends connections to it`,
        rows: [row],
        key: [name, ip, `${request.protocol ?? "tcp"}=${port}`, source],
        fix: [showRowFix(zone.name, row)],
      };
    }
  },
});
