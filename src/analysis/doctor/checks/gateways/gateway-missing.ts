import type { DeploymentCheck } from "#analysis/doctor/framework/check";
import { chassisSettingFix } from "#analysis/fixes/fixes";
import { listGatewayChassis } from "#core/model/chassis";
import { isLocalChassis } from "#core/model/index";

export const gatewayMissing: DeploymentCheck = {
  code: "IC0101",
  name: "gateway-missing",
  severity: "error",
  title: "a zone has no interconnection gateway",
  requires: ["icSb"],
  *find({ ic, zones }) {
    const { gatewayByZone } = ic.icSbIndexes;
    for (const { name, row, view } of zones.values()) {
      if (row === undefined || gatewayByZone.has(row._uuid)) continue;
      // Skip a zone that owns no rows in IC-SB, because check IC0207 reports it.
      if (view === null && !ic.zoneOwnsRows(row._uuid)) continue;
      // Skip a zone whose gateways exist but are not registered in IC-SB, because check IC0107 reports it.
      if (view !== null && listGatewayChassis(view).length > 0) continue;
      const chassis =
        view === null ? [] : [...view.sb.Chassis].filter((one) => isLocalChassis(view, one.name));
      // The operator must choose among several chassis.
      const [only = { name: "", hostname: "" }] = chassis.length === 1 ? chassis : [];
      const known = chassis.length === 0 ? "no chassis found" : "no chassis sets ovn-is-interconn";
      const fix = chassisSettingFix(name, only, "ovn-is-interconn=true");
      yield {
        zone: name,
        text: `zone ${name} is unreachable: it has ${view === null ? "no registered gateway" : `no interconnection gateway (${known})`}`,
        rows: [{ database: "icSb", table: "Availability_Zone", uuid: row._uuid, name }],
        fix: [
          view === null
            ? { ...fix, condition: "the controller is running and no chassis sets ovn-is-interconn" }
            : fix,
        ],
      };
    }
  },
};
