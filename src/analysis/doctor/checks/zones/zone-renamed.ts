import { defineCheck } from "#analysis/doctor/framework/check";
import { reportDiagnostics } from "#analysis/doctor/framework/report-diagnostics";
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
      return [{ zone: command[0] === "ovn-nbctl" ? name : null, argv: command, condition }];
    },
  }),
});
