import { chassisSettingFix, listGatewayChassis } from "#core/diagnostics/fixes";
import type { FleetCheck } from "#core/doctor/framework/check";
import { isLocalChassis } from "#core/model/index";

export const gatewayMissing: FleetCheck = {
  code: "IC0101",
  name: "gateway-missing",
  severity: "error",
  title: "a zone has no interconnection gateway",
  requires: ["icSb"],
  *find({ ic, zones }) {
    const { gatewayByZone } = ic.icSbIndexes;
    for (const { name, row, view } of zones.values()) {
      if (row === undefined || gatewayByZone.has(row._uuid)) continue;
      // One that holds nothing at all may be left from a zone that is gone: that is a finding of its own.
      if (view === null && !ic.zoneOwnsRows(row._uuid)) continue;
      // A gateway that no controller has made known yet is the controller's fault.
      if (view !== null && listGatewayChassis({ view }).length > 0) continue;
      const chassis =
        view === null ? [] : [...view.sb.Chassis].filter((one) => isLocalChassis(view, one.name));
      const [first = { name: "", hostname: "" }] = chassis;
      const known = chassis.length === 0 ? "it has no chassis" : "none of its chassis is one";
      const fix = chassisSettingFix(name, first, "ovn-is-interconn=true");
      yield {
        zone: name,
        text: `no other zone can reach zone ${name}: it has ${view === null ? "registered no gateway" : `no interconnection gateway (${known})`}`,
        rows: [{ database: "icSb", table: "Availability_Zone", uuid: row._uuid, name }],
        fix: [
          view === null ? { ...fix, condition: "none of its chassis is one, and its controller runs" } : fix,
        ],
      };
    }
  },
};
