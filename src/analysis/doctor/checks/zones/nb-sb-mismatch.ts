import { detectDatabaseMismatches } from "#analysis/doctor/facts/zones/mismatched-databases";
import { defineCheck } from "#analysis/doctor/model/check";
import { restartNorthdFix } from "#analysis/fixes/fixes";
import { nbGlobalRef } from "#core/model/index";
import { isDatabaseDump } from "#deployment/state/database-dump";

export const nbSbMismatch = defineCheck({
  code: "IC0210",
  leadsTo: "IC0205",
  name: "nb-sb-mismatch",
  subject: "interconnection",
  severity: "error",
  title: "the NB and SB configured for a zone do not belong together",
  stage: "databases",
  requires: [],
  *find(_deployment, rawDeployment) {
    for (const { zone, owner } of detectDatabaseMismatches(rawDeployment)) {
      const { name, view, dumps } = zone;
      const where = isDatabaseDump(dumps.sb) ? ` (${dumps.sb.remote})` : "";
      const whose =
        owner === null
          ? "the SB belongs to another zone, or ovn-northd has been down for a long time"
          : `the SB belongs to zone ${owner}`;
      yield {
        zone: name,
        text: `the SB configured for zone ${name}${where} does not match its NB: ${whose}`,
        rows: [nbGlobalRef(view)],
        fix: owner === null ? [restartNorthdFix(name, "both databases belong to this zone")] : [],
      };
    }
  },
});
