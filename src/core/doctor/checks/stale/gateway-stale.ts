import { icSbctlFix } from "#core/diagnostics/fixes";
import { defineStaleRowCheck } from "#core/doctor/framework/stale-row-check";

export const gatewayStale = defineStaleRowCheck({
  code: "IC0704",
  name: "gateway-stale",
  severity: "warning",
  title: "a gateway is registered that its zone doesn't have",
  table: "Gateway",
  what: "gateway",
  why: "that is registered, and no interconnection gateway any more",
  remove: ({ uuid }) => [icSbctlFix("--if-exists", "destroy", "Gateway", uuid)],
});
