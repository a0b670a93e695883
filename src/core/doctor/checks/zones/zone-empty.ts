import { icSbctlFix } from "#core/diagnostics/fixes";
import type { FleetCheck } from "#core/doctor/framework/check";

export const zoneEmpty: FleetCheck = {
  code: "IC0207",
  name: "zone-empty",
  severity: "warning",
  title: "a zone is registered, and has nothing",
  requires: ["icSb"],
  *find({ ic, zones }) {
    for (const { name, row, view } of zones.values()) {
      if (row === undefined || view !== null || ic.zoneOwnsRows(row._uuid)) continue;
      yield {
        zone: null,
        text: `zone ${name} is registered, and has no gateway, port or route: is it gone, or was it renamed?`,
        rows: [{ database: "icSb", table: "Availability_Zone", uuid: row._uuid, name }],
        fix: [
          {
            ...icSbctlFix("--if-exists", "destroy", "Availability_Zone", row._uuid),
            condition: "it is gone for good",
          },
        ],
      };
    }
  },
};
