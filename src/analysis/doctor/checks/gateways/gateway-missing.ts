import { defineCheck } from "#analysis/doctor/framework/check";
import { chassisSettingFix } from "#analysis/fixes/fixes";
import { listGatewayChassis } from "#core/model/chassis";
import { isLocalChassis } from "#core/model/index";
import { createNoGatewayId } from "#deployment/port-outages";
import { findView } from "#deployment/state/deployment-state";

export const gatewayMissing = defineCheck({
  code: "IC0101",
  name: "gateway-missing",
  subject: "interconnection",
  severity: "error",
  title: "a zone has no interconnection gateway",
  requires: ["icSb"],
  *find({ ic, zones }) {
    const { gatewayByZone } = ic.icSbIndexes;
    for (const zone of zones.values()) {
      const { name, row } = zone;
      const view = findView(zone);
      if (row === undefined || gatewayByZone.has(row._uuid)) continue;
      // Skip a zone that owns no rows in IC-SB, because check IC0207 reports it.
      if (view === undefined && !ic.zoneOwnsRows(row._uuid)) continue;
      // Skip a zone whose gateways exist but are not registered in IC-SB, because check IC0107 reports it.
      if (view !== undefined && listGatewayChassis(view).length > 0) continue;
      const chassis =
        view === undefined ? [] : [...view.sb.Chassis].filter((one) => isLocalChassis(view, one.name));
      // The operator must choose among several chassis.
      const [only = { name: "", hostname: "" }] = chassis.length === 1 ? chassis : [];
      const known = chassis.length === 0 ? "no chassis found" : "no chassis sets ovn-is-interconn";
      const fix = chassisSettingFix(name, only, "ovn-is-interconn=true");
      yield {
        zone: name,
        text: `zone ${name} is unreachable: it has ${view === undefined ? "no registered gateway" : `no interconnection gateway (${known})`}`,
        rows: [{ database: "icSb", table: "Availability_Zone", uuid: row._uuid, name }],
        faults: [createNoGatewayId(name)],
        fix: [
          view === undefined
            ? { ...fix, condition: "the controller is running and no chassis sets ovn-is-interconn" }
            : fix,
        ],
      };
    }
  },
});
