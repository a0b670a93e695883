import { icSbctlFix } from "#core/diagnostics/fixes";
import { defineStaleRowCheck } from "#core/doctor/framework/stale-row-check";

export const datapathStale = defineStaleRowCheck({
  code: "IC0708",
  name: "datapath-stale",
  severity: "warning",
  title: "a deleted transit switch or router still holds a tunnel key",
  table: "Datapath_Binding",
  what: "stale datapath",
  why: "left by a deleted transit switch or router",
  isShared: true,
  remove: ({ uuid }) => [icSbctlFix("--if-exists", "destroy", "Datapath_Binding", uuid)],
});
