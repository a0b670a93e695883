import { defineCheck } from "#analysis/doctor/framework/check";
import type { StaleRowKind } from "#analysis/doctor/framework/stale-rows";
import { findStaleRows } from "#analysis/doctor/framework/stale-rows";
import { excludeLostSwitchRows } from "#analysis/doctor/shared/lost-transit-switches";
import { icSbctlFix } from "#analysis/fixes/fixes";

export const advertisedRouteStale = defineCheck({
  code: "IC0703",
  name: "advertised-route-stale",
  subject: "interconnection",
  severity: "error",
  title: "IC-SB contains a route that its zone should no longer advertise",
  awaits: "controller",
  findIn: (zone, planned, deployment) => findStaleRows(ADVERTISED_ROUTES, zone, planned, deployment),
});

const ADVERTISED_ROUTES: StaleRowKind = {
  table: "Route",
  what: "stale advertised route",
  why: "in IC-SB",
  filterRows: excludeLostSwitchRows,
  remove: ({ uuid }) => [icSbctlFix("--if-exists", "destroy", "Route", uuid)],
};
