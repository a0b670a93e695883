import { icSbctlFix } from "#core/diagnostics/fixes";
import { defineStaleRowCheck } from "#core/doctor/framework/stale-row-check";
import { excludeLostSwitchRows } from "#core/doctor/shared/lost-transit-switches";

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
