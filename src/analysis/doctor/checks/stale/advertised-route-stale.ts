import { excludeLostSwitchRows } from "#analysis/doctor/facts/zones/lost-transit-switches";
import { defineCheck } from "#analysis/doctor/model/check";
import type { StaleRowKind } from "#analysis/doctor/reporting/stale-rows";
import { findStaleRows } from "#analysis/doctor/reporting/stale-rows";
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
