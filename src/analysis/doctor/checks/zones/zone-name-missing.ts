import { renameZoneFix } from "#analysis/doctor/facts/zones/zone-names";
import { defineCheck } from "#analysis/doctor/model/check";
import { reportDiagnostics } from "#analysis/doctor/reporting/report-diagnostics";
import { UNNAMED_ZONE_REASON } from "#core/sync/reconcilers/index";

export const zoneNameMissing = defineCheck({
  code: "IC0201",
  leadsTo: "IC0205",
  name: "zone-name-missing",
  subject: "interconnection",
  severity: "error",
  title: "a zone has no name, so it cannot be registered in IC-SB",
  requires: "inferred-ic",
  findIn: reportDiagnostics({
    reasons: [UNNAMED_ZONE_REASON],
    fix: (_diagnostic, zone) => [renameZoneFix(zone, zone.dumps.name)],
  }),
});
