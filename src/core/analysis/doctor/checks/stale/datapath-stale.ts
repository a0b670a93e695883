import { defineStaleRowCheck } from "#core/analysis/doctor/framework/stale-row-check";
import { deleteDatapathFix } from "#core/analysis/fixes/automatic-fixes";

export const datapathStale = defineStaleRowCheck({
  code: "IC0708",
  name: "datapath-stale",
  severity: "warning",
  title: "a deleted transit switch or router still holds a tunnel key",
  table: "Datapath_Binding",
  what: "stale datapath",
  why: "left by a deleted transit switch or router",
  isShared: true,
  remove: ({ uuid }, { view }) => {
    const row = view.icSb.Datapath_Binding.get(uuid);
    if (row === undefined) return [];
    const fix = deleteDatapathFix(row);
    const hasPorts = view.icSbIndexes.portBySwitch.has(row.transit_switch);
    return [hasPorts ? { ...fix, condition: "its ports are no longer needed" } : fix];
  },
});
