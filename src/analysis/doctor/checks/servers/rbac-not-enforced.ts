import { defineCheck } from "#analysis/doctor/model/check";
import { enableRbacFix } from "#analysis/fixes/fixes";
import { describeLostRbac, IC_DATABASES } from "#core/model/index";
import { isDatabaseDump } from "#deployment/state/database-dump";

export const rbacNotEnforced = defineCheck({
  code: "IC0913",
  name: "rbac-not-enforced",
  subject: "interconnection",
  severity: "warning",
  degrades: "failure-foreseeable",
  title: "RBAC was enabled, but an IC database no longer enforces it",
  requires: [],
  *find({ ic, dumps }) {
    for (const database of IC_DATABASES) {
      const dump = dumps[database];
      const text = isDatabaseDump(dump) ? describeLostRbac(ic, database, dump.hasZoneRole) : null;
      if (text !== null) yield { zone: null, text, rows: [], key: [database], fix: [enableRbacFix()] };
    }
  },
});
