import { defineStaleRowCheck } from "#core/analysis/doctor/framework/stale-row-check";
import { deleteSwitchFix } from "#core/analysis/fixes/automatic-fixes";

export const switchStale = defineStaleRowCheck({
  code: "IC0706",
  name: "switch-stale",
  severity: "warning",
  title: "a logical switch remains after its transit switch was deleted",
  table: "Logical_Switch",
  what: "logical switch",
  why: "left by a deleted transit switch",
  remove: ({ uuid }, { name, view: { nb } }) => {
    const row = nb.Logical_Switch.get(uuid);
    if (row === undefined) return [];
    const fix = deleteSwitchFix(name, row);
    const isUnused =
      row.acls.length === 0 && row.ports.every((port) => nb.Logical_Switch_Port.get(port)?.type === "remote");
    return [isUnused ? fix : { ...fix, condition: "its ports and ACLs are no longer needed" }];
  },
});
