import { defineCheck } from "#analysis/doctor/model/check";

export const zoneEmpty = defineCheck({
  code: "IC0207",
  name: "zone-empty",
  subject: "interconnection",
  severity: "warning",
  title: "a registered zone has no gateways, ports or routes",
  requires: ["icSb"],
  *find({ ic, zones }) {
    for (const { kind, name, row } of zones.values()) {
      if (row === undefined || kind === "loaded" || ic.zoneOwnsRows(row._uuid)) continue;
      yield {
        zone: null,
        text: `zone ${name} is registered but has no gateways, ports or routes; it may be new, removed or renamed`,
        rows: [{ database: "icSb", table: "Availability_Zone", uuid: row._uuid, name }],
        fix: [],
      };
    }
  },
});
