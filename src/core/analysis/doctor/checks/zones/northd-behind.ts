import type { ZoneCheck } from "#core/analysis/doctor/framework/check";
import { listPendingNorthdRows } from "#core/analysis/doctor/shared/northd-progress";
import { restartNorthdFix } from "#core/analysis/fixes/fixes";

export const northdBehind: ZoneCheck = {
  code: "IC0209",
  leadsTo: "IC0101",
  name: "northd-behind",
  severity: "error",
  title: "ovn-northd has not processed changes in the NB",
  *findIn({ name: zone, view }) {
    const missing = listPendingNorthdRows(view);
    const [first] = missing;
    if (first === undefined) return;
    const what =
      { Logical_Switch: "switch", Logical_Router: "router" }[first.table] ?? "the gateway chassis of port";
    const more = missing.length === 1 ? "" : ` (and ${missing.length - 1} more)`;
    yield {
      zone,
      text: `ovn-northd has not processed ${what} ${first.name}${more}: it is stopped, hung or lagging`,
      rows: [first],
      fix: [restartNorthdFix(zone)],
      key: zone,
    };
  },
};
