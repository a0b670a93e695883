import { nbctlFix } from "#core/diagnostics/fixes";
import { defineStaleRowCheck } from "#core/doctor/framework/stale-row-check";

export const switchStale = defineStaleRowCheck({
  code: "IC0706",
  name: "switch-stale",
  severity: "warning",
  title: "a logical switch remains after its transit switch was deleted",
  table: "Logical_Switch",
  what: "logical switch",
  why: "left by a deleted transit switch",
  remove: ({ uuid }, { name }) => [nbctlFix(name, ["--if-exists", "ls-del", uuid])],
});
