import { defineStaleRowCheck } from "#core/analysis/doctor/framework/stale-row-check";
import { excludeLostSwitchRows } from "#core/analysis/doctor/shared/lost-transit-switches";
import { icSbctlFix } from "#core/analysis/fixes/fixes";

export const portStale = defineStaleRowCheck({
  code: "IC0705",
  name: "port-stale",
  severity: "warning",
  title: "a registered port no longer exists in its zone",
  table: "Port_Binding",
  what: "stale port binding",
  why: "in IC-SB",
  filterRows: excludeLostSwitchRows,
  remove: ({ uuid }) => [icSbctlFix("--if-exists", "destroy", "Port_Binding", uuid)],
});
