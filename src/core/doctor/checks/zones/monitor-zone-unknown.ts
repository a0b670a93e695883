import { buildBackendZoneArgs, nbctlFix } from "#core/diagnostics/fixes";
import type { ZoneCheck } from "#core/doctor/framework/check";

/** northd asks another zone to watch a backend there; nobody does if there is none of that name. */
export const monitorZoneUnknown: ZoneCheck = {
  code: "IC0208",
  name: "monitor-zone-unknown",
  severity: "warning",
  title: "a load balancer's backend is in a zone that there isn't",
  *findIn({ name, view }) {
    for (const monitor of view.sb.Service_Monitor) {
      const zone = monitor.options.get("az-name");
      if (!monitor.remote || zone === undefined || view.icSbIndexes.zoneByName.has(zone)) continue;
      const { _uuid: uuid, ip, port, logical_port: logicalPort } = monitor;
      const argv = buildBackendZoneArgs(view, monitor, "ZONE");
      yield {
        zone: name,
        text: `backend ${ip} port ${port} is said to be in zone ${zone}, which there isn't: nobody checks whether it answers`,
        rows: [{ database: "sb", table: "Service_Monitor", uuid, name: logicalPort }],
        fix: argv === null ? [] : [nbctlFix(name, argv, { placeholders: ["ZONE"] })],
      };
    }
  },
};
