import { defineStaleRowCheck } from "#core/analysis/doctor/framework/stale-row-check";
import { icSbctlFix } from "#core/analysis/fixes/fixes";

export const gatewayStale = defineStaleRowCheck({
  code: "IC0704",
  name: "gateway-stale",
  severity: "warning",
  title: "a registered gateway no longer exists in its zone",
  table: "Gateway",
  what: "stale gateway",
  why: "in IC-SB",
  remove: ({ uuid }) => [icSbctlFix("--if-exists", "destroy", "Gateway", uuid)],
});
