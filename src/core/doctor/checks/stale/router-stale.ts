import { nbctlFix } from "#core/diagnostics/fixes";
import { defineStaleRowCheck } from "#core/doctor/framework/stale-row-check";

export const routerStale = defineStaleRowCheck({
  code: "IC0707",
  name: "router-stale",
  severity: "warning",
  title: "a logical router remains after its transit router was deleted",
  table: "Logical_Router",
  what: "logical router",
  why: "left by a deleted transit router",
  remove: ({ uuid }, { name }) => [nbctlFix(name, ["--if-exists", "lr-del", uuid])],
});
