import { icSbctlFix } from "#core/diagnostics/fixes";
import { defineStaleRowCheck } from "#core/doctor/framework/stale-row-check";
import { excludeLostSwitchRows } from "#core/doctor/shared/lost-transit-switches";

export const advertisedRouteStale = defineStaleRowCheck({
  code: "IC0703",
  name: "advertised-route-stale",
  severity: "error",
  title: "a zone advertises a route that it no longer has",
  table: "Route",
  what: "stale advertised route",
  why: "in IC-SB",
  filterRows: excludeLostSwitchRows,
  remove: ({ uuid }) => [icSbctlFix("--if-exists", "destroy", "Route", uuid)],
});
