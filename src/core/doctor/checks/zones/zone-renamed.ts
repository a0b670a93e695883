import { defineDiagnosticCheck } from "#core/doctor/framework/diagnostic-check";
import { FORMER_ZONE_REASON, findFormerZone, suggestFormerZoneFix } from "#core/reconcilers/index";

export const zoneRenamed = defineDiagnosticCheck({
  code: "IC0203",
  name: "zone-renamed",
  severity: "error",
  title: "a zone was renamed, and its former name's row has what is its own",
  reasons: [FORMER_ZONE_REASON],
  fix: (_diagnostic, { name, view }) => {
    const former = findFormerZone(view);
    if (former === null) return [];
    const { command } = suggestFormerZoneFix(view, former.row);
    const condition = `${former.row.name} is its former name`;
    return [{ zone: command[0] === "ovn-nbctl" ? name : null, argv: command, condition }];
  },
});
