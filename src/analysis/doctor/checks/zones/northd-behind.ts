import { listPendingNorthdRows } from "#analysis/doctor/facts/zones/northd-progress";
import { skipIfUnknown } from "#analysis/doctor/facts/zones/zone-liveness";
import { defineCheck } from "#analysis/doctor/model/check";
import { getNorthdRowKey } from "#analysis/doctor/reporting/pending-changes";
import { restartNorthdFix } from "#analysis/fixes/fixes";
import { createLagId } from "#core/model/diagnostics/faults";
import type { RowRef } from "#core/model/index";

export const northdBehind = defineCheck({
  code: "IC0209",
  leadsTo: "IC0101",
  name: "northd-behind",
  subject: "interconnection",
  severity: "error",
  awaits: "northd",
  title: "ovn-northd is not working, or has not processed changes in the NB",
  requires: [],
  stage: "databases",
  inChange: { validation: "skip" },
  skipReasonIn: ({ liveness, view }) =>
    listPendingNorthdRows(view).length > 0 ? null : skipIfUnknown("ovn-northd", liveness.northd),
  *findIn({ name: zone, liveness: { northd } }, { northdRows: missing }) {
    const rows = describeRows(missing);
    const finding = {
      zone,
      rows: missing.slice(0, 1),
      fix: [restartNorthdFix(zone)],
      key: [],
      faults: [createLagId(zone, "northd")],
    };
    if (northd.state === "not-working") {
      const effect = rows === null ? "" : `, and has not processed ${rows}`;
      yield { ...finding, text: `ovn-northd of zone ${zone} ${northd.text}${effect}` };
    } else if (rows !== null)
      yield {
        ...finding,
        pending: missing.map(getNorthdRowKey),
        text: `ovn-northd has not processed ${rows}: the daemon is stopped, hung or lagging`,
      };
  },
});

function describeRows([first, ...others]: readonly RowRef[]): string | null {
  if (first === undefined) return null;
  const kind =
    { Logical_Switch: "switch", Logical_Router: "router", Logical_Switch_Port: "remote port" }[first.table] ??
    "the gateway chassis of port";
  return `${kind} ${first.name}${others.length === 0 ? "" : ` (and ${others.length} more)`}`;
}
