import { defineDiagnosticCheck } from "#analysis/doctor/framework/diagnostic-check";
import { renameZoneFix } from "#analysis/doctor/shared/zones";
import { UNNAMED_ZONE_REASON } from "#core/sync/reconcilers/index";

export const zoneNameMissing = defineDiagnosticCheck({
  code: "IC0201",
  leadsTo: "IC0205",
  name: "zone-name-missing",
  severity: "error",
  title: "a zone has no name, so it cannot be registered in IC-SB",
  reasons: [UNNAMED_ZONE_REASON],
  fix: (_diagnostic, zone) => [renameZoneFix(zone, zone.dumps.name)],
});
