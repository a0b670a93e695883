import { defineStaleRowCheck } from "#core/analysis/doctor/framework/stale-row-check";
import { excludeLostSwitchRows } from "#core/analysis/doctor/shared/lost-transit-switches";
import { icSbctlFix } from "#core/analysis/fixes/fixes";

export const advertisedRouteStale = defineStaleRowCheck({
  code: "IC0703",
  name: "advertised-route-stale",
  severity: "error",
  title: "IC-SB contains a route that its zone should no longer advertise",
  table: "Route",
  what: "stale advertised route",
  why: "in IC-SB",
  filterRows: excludeLostSwitchRows,
  remove: ({ uuid }) => [icSbctlFix("--if-exists", "destroy", "Route", uuid)],
});
