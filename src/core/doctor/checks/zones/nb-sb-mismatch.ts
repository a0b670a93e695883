import { restartNorthdFix } from "#core/diagnostics/fixes";
import type { FleetCheck } from "#core/doctor/framework/check";
import { detectDatabaseMismatches } from "#core/doctor/shared/mismatched-databases";
import { nbGlobalRef } from "#core/model/index";
import { isDatabaseDump } from "#core/state/database-dump";

export const nbSbMismatch: FleetCheck = {
  code: "IC0210",
  leadsTo: "IC0101",
  name: "nb-sb-mismatch",
  severity: "error",
  title: "a northbound and a southbound database are named for one zone, and are not of one",
  requires: [],
  *find(_fleet, rawFleet) {
    for (const { zone, owner } of detectDatabaseMismatches(rawFleet)) {
      const { name, view, dumps } = zone;
      const where = dumps !== null && isDatabaseDump(dumps.sb) ? ` (${dumps.sb.remote})` : "";
      const whose =
        owner === null ? "it is another zone's, or ovn-northd has long ended" : `it is zone ${owner}'s`;
      yield {
        zone: name,
        text: `the southbound database that was named for zone ${name}${where} has nothing of its northbound one: ${whose}`,
        rows: [nbGlobalRef(view)],
        fix: owner === null ? [{ ...restartNorthdFix(name), condition: "both are the zone's own" }] : [],
      };
    }
  },
};
