import { icSbctlFix } from "#core/diagnostics/fixes";
import { defineStaleRowCheck } from "#core/doctor/framework/stale-row-check";
import { excludeLostSwitchRows } from "#core/doctor/shared/lost-transit-switches";

export const portStale = defineStaleRowCheck({
  code: "IC0705",
  name: "port-stale",
  severity: "warning",
  title: "a port is registered that its zone doesn't have",
  table: "Port_Binding",
  what: "port",
  why: "that is registered, and no port on a transit switch any more",
  filterRows: excludeLostSwitchRows,
  remove: ({ uuid }) => [icSbctlFix("--if-exists", "destroy", "Port_Binding", uuid)],
});
