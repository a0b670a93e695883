import { icSbctlFix } from "#core/diagnostics/fixes";
import { defineStaleRowCheck } from "#core/doctor/framework/stale-row-check";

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
