import { icSbctlFix } from "#core/diagnostics/fixes";
import { defineStaleRowCheck } from "#core/doctor/framework/stale-row-check";

export const datapathStale = defineStaleRowCheck({
  code: "IC0708",
  name: "datapath-stale",
  severity: "warning",
  title: "a key is in use by a transit switch or router that is gone",
  table: "Datapath_Binding",
  what: "datapath",
  why: "of transit switches or routers that are gone",
  isShared: true,
  remove: ({ uuid }) => [icSbctlFix("--if-exists", "destroy", "Datapath_Binding", uuid)],
});
