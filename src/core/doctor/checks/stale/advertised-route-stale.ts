import { icSbctlFix } from "#core/diagnostics/fixes";
import { defineStaleRowCheck } from "#core/doctor/framework/stale-row-check";
import { excludeLostSwitchRows } from "#core/doctor/shared/lost-transit-switches";

export const advertisedRouteStale = defineStaleRowCheck({
  code: "IC0703",
  name: "advertised-route-stale",
  severity: "error",
  title: "a zone still advertises what it doesn't have",
  table: "Route",
  what: "route",
  why: "that it still advertises, and doesn't have any more",
  filterRows: excludeLostSwitchRows,
  remove: ({ uuid }) => [icSbctlFix("--if-exists", "destroy", "Route", uuid)],
});
