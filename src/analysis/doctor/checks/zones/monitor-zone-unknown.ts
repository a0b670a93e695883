import { defineCheck } from "#analysis/doctor/model/check";
import { buildBackendZoneWrites, nbctlFix } from "#analysis/fixes/fixes";
import { TARGET_ZONE_OPTION } from "#core/schema/keys/index";

/**
 * A health check runs in the backend's own zone. If that zone does not exist, the backend is not monitored.
 */
export const monitorZoneUnknown = defineCheck({
  code: "IC0208",
  name: "monitor-zone-unknown",
  subject: "tenant",
  severity: "warning",
  title: "a load balancer backend is mapped to an unknown zone",
  *findIn({ name, view }) {
    for (const monitor of view.sb.Service_Monitor) {
      const zone = TARGET_ZONE_OPTION.get(monitor);
      if (!monitor.remote || zone === undefined || view.icSbIndexes.zoneByName.has(zone)) continue;
      const { _uuid: uuid, ip, port, logical_port: logicalPort } = monitor;
      const writes = buildBackendZoneWrites(view, monitor, "ZONE");
      yield {
        zone: name,
        text: `backend ${ip} port ${port} is mapped to unknown zone ${zone}: its health check does not run`,
        rows: [{ database: "sb", table: "Service_Monitor", uuid, name: logicalPort }],
        fix: writes.length === 0 ? [] : [nbctlFix(name, writes, { placeholders: ["ZONE"] })],
      };
    }
  },
});
