import { defineCheck } from "#analysis/doctor/model/check";
import { reportDiagnostics } from "#analysis/doctor/reporting/report-diagnostics";
import { nbctlFix } from "#analysis/fixes/fixes";
import { setColumn } from "#analysis/fixes/nb-writes";
import { FORMER_ZONE_REASON, findFormerZone, suggestFormerZoneFix } from "#core/sync/reconcilers/index";

export const zoneRenamed = defineCheck({
  code: "IC0203",
  name: "zone-renamed",
  subject: "interconnection",
  severity: "error",
  title: "a zone was renamed, but its rows are still registered under the old name",
  findIn: reportDiagnostics({
    reasons: [FORMER_ZONE_REASON],
    fix: (_diagnostic, { name, view }) => {
      const former = findFormerZone(view);
      if (former === null) return [];
      const { command } = suggestFormerZoneFix(view, former.row);
      const condition = `the zone was previously named ${former.row.name}`;
      const restoreName = nbctlFix(name, [setColumn("NB_Global", ".", "name", former.row.name)]);
      return [{ ...(command[0] === "ovn-nbctl" ? restoreName : { zone: null, argv: command }), condition }];
    },
  }),
});
