import { nbctlFix } from "#core/diagnostics/fixes";
import { defineStaleRowCheck } from "#core/doctor/framework/stale-row-check";

export const switchStale = defineStaleRowCheck({
  code: "IC0706",
  name: "switch-stale",
  severity: "warning",
  title: "a logical switch is left of a transit switch that is gone",
  table: "Logical_Switch",
  what: "logical switch",
  why: "of transit switches that are gone",
  remove: ({ uuid }, { name }) => [nbctlFix(name, ["--if-exists", "ls-del", uuid])],
});
