import { nbctlFix } from "#core/diagnostics/fixes";
import { defineStaleRowCheck } from "#core/doctor/framework/stale-row-check";

export const routerStale = defineStaleRowCheck({
  code: "IC0707",
  name: "router-stale",
  severity: "warning",
  title: "a logical router is left of a transit router that is gone",
  table: "Logical_Router",
  what: "logical router",
  why: "of transit routers that are gone",
  remove: ({ uuid }, { name }) => [nbctlFix(name, ["--if-exists", "lr-del", uuid])],
});
